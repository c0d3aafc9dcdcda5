/** A simulated server must leave nothing on the machine, however harness ends. */
import { existsSync, mkdirSync, readFileSync, readdirSync } from 'node:fs';
import { basename } from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { projectWith, replaceText } from './simulated-stores.ts';
import { program } from './temp-project.ts';

const processesNamed = (marker: string): readonly string[] =>
  readdirSync('/proc').filter((pid) => {
    try {
      return readFileSync(`/proc/${pid}/cmdline`, 'utf8').startsWith(`${marker}\0`);
    } catch {
      return false;
    }
  });

/** Creates both kinds of shared memory and a temporary file, and then starts a child and a daemon named `marker`. */
const litter = (marker: string, key: number): string => `
import ctypes
assert ctypes.CDLL(None).shmget(${key}, 4096, 0o1600) >= 0
open("/dev/shm/${marker}", "w").close()
open("/tmp/${marker}", "w").close()
for is_daemon in (False, True):
    if os.fork() == 0:
        if is_daemon:
            os.setsid()
            if os.fork() != 0: os._exit(0)
        os.execlp("sleep", "${marker}", "100000")
recover()`;

it('SIGKILL of harness leaves no process, file or shared memory', needs(whyNoServers), async () => {
  using project = await projectWith('Python');
  const marker = `${basename(project.folder)}-litter`;
  const key = 0x48000000 + process.pid;
  replaceText(project, 'store.py', '\nrecover()', litter(marker, key));
  mkdirSync(project.path('tmp'));
  const args = [program, ...'test --env sim --node-count 1 --rate 25 --time-limit 3600'.split(' ')];
  const options = { cwd: project.folder, env: { TMPDIR: project.path('tmp') }, reject: false };
  const harness = execa(process.execPath, args, options);
  onTestFinished(() => void harness.kill('SIGKILL'));
  await expect.poll(() => processesNamed(marker).length, { timeout: 200_000 }).toBe(2);

  harness.kill('SIGKILL');

  const findLeftovers = (): readonly string[] => [
    ...processesNamed(marker),
    ...readdirSync(project.path('tmp')).filter((name) => name.startsWith('harness-programs-')),
    ...[`/dev/shm/${marker}`, `/tmp/${marker}`].filter((path) => existsSync(path)),
    ...(readFileSync('/proc/sysvipc/shm', 'utf8').match(new RegExp(`^ *${key} `, 'm')) ?? []),
  ];
  await expect.poll(findLeftovers, { timeout: 60_000 }).toEqual([]);
});
