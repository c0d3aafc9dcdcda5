import { execFile } from 'node:child_process';
import { clockVariables } from './clock-variables.ts';

/**
 * Starts another program with the clock file of a node, and returns how many milliseconds it is ahead of this one. It shows
 * the time that the node will see, even if the node is paused or dead.
 */
export function measureClockOffset(library: string, path: string): Promise<number> {
  return new Promise((resolve, reject) => {
    const env = { ...process.env, ...clockVariables(library, path) };
    // Both programs share the machine's monotonic clock, so it shows when the child read its wall clock.
    const script =
      'const [wall, monotonic] = process.argv.slice(1).map(Number);' +
      'process.stdout.write(String(Date.now() - wall - (Number(process.hrtime.bigint()) / 1e6 - monotonic)))';
    const wall = Date.now();
    const monotonic = Number(process.hrtime.bigint()) / 1e6;
    execFile(process.execPath, ['-e', script, String(wall), String(monotonic)], { env }, (error, stdout) =>
      error === null ? resolve(Number(stdout)) : reject(error),
    );
  });
}
