import { execFile } from 'node:child_process';
import { clockVariables } from './clock-variables.ts';

/**
 * Returns how many milliseconds a node's clock is ahead of this process's clock. It runs a helper process with the
 * node's clock file, so it works even while the node is paused or down.
 */
export function measureClockOffset(library: string, path: string): Promise<number> {
  return new Promise((resolve, reject) => {
    const env = { ...process.env, ...clockVariables(library, path) };
    // Both processes share the machine's monotonic clock, which shows when the child read its wall clock.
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
