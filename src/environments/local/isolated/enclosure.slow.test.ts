import { once } from 'node:events';
import { chmodSync, copyFileSync, mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import { ignoreErrors } from '../../../core/errors.ts';
import { whyNoServers } from '../../supervisor/testing/facilities.ts';
import { firstOutput } from '../../testing/first-output.ts';
import { needs } from '../../testing/needs.ts';
import { enclose } from './enclosure.ts';

const whyNoOtherUser = process.getuid?.() === 0 ? null : 'Only root can become another user.';

function createFolder(parent: string): string {
  const folder = mkdtempSync(join(parent, 'enclosure-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  chmodSync(folder, 0o777);
  return folder;
}

describe.for([
  ['the current user', [], null],
  ['an ordinary user', ['setpriv', '--reuid', '54321', '--regid', '54321', '--clear-groups'], whyNoOtherUser],
] as const)('an enclosure of %s', ([, prefix, reason]) => {
  /** Another user may be unable to reach the supervisor's cache, so the test runs a copy. */
  function start(script: string, ...words: readonly string[]) {
    const [program, args] = enclose(['bash', '-c', script, 'bash', ...words]);
    const copy = join(createFolder('/var/tmp'), 'supervisor');
    copyFileSync(program, copy);
    const [first, ...rest] = [...prefix, copy, ...args];
    return execa(first, rest, { cwd: '/', reject: false, extendEnv: false, env: { PATH: '/usr/bin:/bin' } });
  }
  const options = needs(whyNoServers ?? reason);

  it('leaves no file on the machine', options, async () => {
    const folders = [createFolder('/var/tmp'), createFolder('/tmp'), createFolder('/dev/shm')];
    const { stdout } = await start(
      'for one; do echo >"$one/file"; done; echo own >"$TMPDIR/file"; cat "$TMPDIR/file"',
      ...folders,
    );
    expect([stdout, folders.flatMap((folder) => readdirSync(folder))]).toEqual(['own', []]);
  });

  it("has only a loopback interface, on which the machine's servers do not listen", options, async () => {
    const server = createServer((socket) => socket.end());
    onTestFinished(() => void server.close());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const script = 'echo >/dev/tcp/127.0.0.1/$1 && echo connected; tail -n +2 /proc/net/route';
    const port = String((server.address() as AddressInfo).port);
    expect((await execa('bash', ['-c', script, 'bash', port])).stdout).toContain('connected');
    expect(await start(script, port)).toMatchObject({ stdout: '', stderr: expect.stringContaining('refused') });
  });

  it('runs its command as a named user other than root, and returns its exit code', options, async () => {
    expect(await start('id -un; exit 7')).toMatchObject({ stdout: 'node', exitCode: 7 });
  });

  it('ends all its processes when it is killed', options, async () => {
    const name = `enclosed-${process.pid}-${prefix.length}`;
    const isRunning = (): boolean =>
      readdirSync('/proc').some((pid) =>
        ignoreErrors(() => readFileSync(`/proc/${pid}/cmdline`, 'utf8'))?.startsWith(name),
      );
    const child = start('setsid bash -c "exec -a $1 sleep 60" & echo started; wait', name);
    await firstOutput(child.stdout);
    await expect.poll(isRunning).toBe(true);
    child.kill('SIGKILL');
    await expect.poll(isRunning).toBe(false);
  });
});
