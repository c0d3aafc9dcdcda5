/** Failures of the harness itself are never reported as failures of the system. */
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { program } from './harness-program.ts';

const failing = (how: string): string =>
  `data:text/javascript,const wait = setInterval(() => {
    if (process.listenerCount('uncaughtException') === 0) return;
    clearInterval(wait);
    ${how}
  }, 5)`.replaceAll(/\s+/g, ' ');

it.each([
  ['thrown', "throw new Error('half a line')"],
  ['rejected', "void Promise.reject(new Error('half a line'))"],
])('an unhandled error that is %s exits with 255 and no stack trace', async (_, how) => {
  const ended = await execa(process.execPath, ['--import', failing(how), program, 'doctor', '--env', 'local'], {
    reject: false,
  });
  expect(ended.stderr).toBe('The harness itself failed: half a line\nRun it again with --verbose for the stack trace.');
  expect(ended.exitCode).toBe(255);
});

it('--verbose shows a stack trace with source positions', async () => {
  const broken = 'data:text/javascript,process.stdout.write = () => { throw new Error("broken"); }';
  const ended = await execa(process.execPath, ['--import', broken, program, 'list', '--verbose'], { reject: false });
  expect(ended.stderr).toMatch(/^The harness itself failed: broken\nError: broken\n(?: +at .*\n)+/);
  expect(ended.stderr).toMatch(/ at .*listCommand \(src\/cli\/list\.ts:\d+:\d+\)\n/);
  expect(ended.exitCode).toBe(255);
});

it('an engine that cannot be reached by ssh is reported in one sentence', async () => {
  const env = { DOCKER_HOST: 'ssh://nobody@127.0.0.1:1' };
  const ended = await execa(process.execPath, [program, 'images'], { reject: false, env });
  expect(ended.stderr).toMatchInlineSnapshot(
    `"No Docker engine: nothing is listening at ssh://nobody@127.0.0.1:1. Check DOCKER_HOST, or unset it to use the local engine."`,
  );
  expect(ended.exitCode).toBe(254);
});
