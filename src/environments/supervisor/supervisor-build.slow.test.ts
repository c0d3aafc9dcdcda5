import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { compiledPath } from '../os/compiled-path.ts';
import { needs } from '../testing/needs.ts';
import { whyNoPlatform } from './testing/facilities.ts';

const builder = compiledPath(new URL('./supervisor-build.js', import.meta.url));
const compiling = "Compiling the simulation's supervisor. This is done once, and takes about 10 s.";
const waiting = "Waiting for another command to compile the simulation's supervisor.";
const generous = { timeout: 30_000 };

describe('concurrent commands', needs(whyNoPlatform), () => {
  let root = '';
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'build-test-'));
    // This compiler counts its calls, and blocks until the file `hold` is removed.
    const hold = `for _ in $(seq 1200); do [ -e ${root}/hold ] || break; sleep 0.05; done`;
    const script = `echo >>${root}/calls; ${hold}; for out; do :; done; echo built >"$out"; chmod +x "$out"; echo >>${root}/ends`;
    writeFileSync(join(root, 'cc'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    writeFileSync(join(root, 'hold'), '');
  });
  afterEach(() => rmSync(root, { recursive: true, maxRetries: 3 }));

  const countCalls = (): number => (existsSync(join(root, 'calls')) ? readFileSync(join(root, 'calls')).length : 0);
  const build = () =>
    execa(process.execPath, ['-e', 'import(process.argv[1]).then((one) => one.buildSupervisor())', builder], {
      env: { PATH: `${root}:${process.env['PATH']}`, XDG_CACHE_HOME: join(root, 'cache') },
      reject: false,
    });

  /** Starts a command that compiles, and another that waits for it. */
  async function startTwo() {
    const first = build();
    await expect.poll(countCalls, generous).toBe(1);
    const second = build();
    let output = '';
    second.stderr.on('data', (chunk: Buffer) => (output += chunk.toString()));
    await expect.poll(() => output.trim(), generous).toBe(waiting);
    return { first, second };
  }

  it('compile the supervisor once, and say what they wait for', async () => {
    const { first, second } = await startTwo();
    rmSync(join(root, 'hold'));
    expect([await first, await second, await build()]).toMatchObject([
      { exitCode: 0, stderr: compiling },
      { exitCode: 0, stderr: waiting },
      { exitCode: 0, stderr: '' },
    ]);
    expect(countCalls()).toBe(1);
  });

  it('take over from a command that was killed, even while its compiler still runs', async () => {
    const { first, second } = await startTwo();
    first.kill('SIGKILL');
    await expect.poll(countCalls, generous).toBe(2);
    rmSync(join(root, 'hold'));
    expect(await second).toMatchObject({ exitCode: 0, stderr: `${waiting}\n${compiling}` });
    // The first compiler must have ended too, or it would add a file while the folder is being removed.
    await expect.poll(() => readFileSync(join(root, 'ends')).length, generous).toBe(2);
  });
});
