import { execa } from 'execa';
import { test } from 'vitest';
import { identify } from './process-table.ts';

const importOf = (path: string): string => JSON.stringify(import.meta.resolve(path));

/** Runs the code in a process whose clients may block for half a second. `client(f)` calls `f` as a client. */
function runWatched(code: string) {
  const input = `
    import { execSync } from 'node:child_process';
    import { pbkdf2Sync } from 'node:crypto';
    import { setTimeout as sleep } from 'node:timers/promises';
    import { watchClients } from ${importOf('./client-watch.ts')};
    import { isolated, onUnownedError } from ${importOf('../client-isolation.ts')};
    onUnownedError((error) => console.error(error.message));
    const block = (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
    const client = (run) => isolated(() => {}, run);
    watchClients(500);
    ${code}`;
  return execa(process.execPath, ['--input-type=module'], { input, reject: false });
}

const message = /^The store's client blocked the event loop for 0.5 s[^\n]*$/;

test.concurrent.for([
  ['loops in a timer', 'client(() => setTimeout(() => { for (;;); }))'],
  ['loops over promises', 'client(async () => { for (;;) await null; })'],
  ['sleeps after an await', 'await client(async () => { await sleep(1); block(); })'],
])('ends a process whose client %s', async ([, code], { expect }) => {
  expect(await runWatched(code!)).toMatchObject({ exitCode: 254, stderr: expect.stringMatching(message) });
});

test.concurrent('also ends the programs that a client waits for', async ({ expect }) => {
  const { exitCode, stdout } = await runWatched(
    `client(() => execSync('sleep 600 >/dev/null & echo $!; wait', { stdio: ['ignore', 'inherit', 'ignore'] }))`,
  );
  expect([exitCode, stdout]).toEqual([254, expect.stringMatching(/^\d+$/)]);
  await expect.poll(() => identify(Number(stdout))).toBeNull();
});

test.concurrent('kills a process whose client is in a native call that does not return', async ({ expect }) => {
  expect(await runWatched(`client(() => pbkdf2Sync('', '', 2e9, 64, 'sha512'))`)).toMatchObject({
    signal: 'SIGKILL',
    stderr: expect.stringMatching(message),
  });
});

test.concurrent('ignores a block in the code of harness, also right after the code of a client', async ({ expect }) => {
  expect(await runWatched(`await client(() => sleep(1).then(() => {})); execSync('sleep 2')`)).toMatchObject({
    exitCode: 0,
    stderr: '',
  });
});
