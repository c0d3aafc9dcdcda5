/** End-to-end tests of real servers in simulation. Needs etcd, Python, a C compiler and user namespaces. */
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeEach, expect, it } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { confirmedFaults, doctor, expectRepeats, projectWith, replaceText, simulate } from './simulated-stores.ts';
import { TempProject, program } from './temp-project.ts';

beforeEach(({ skip }) => skip(whyNoServers !== null, whyNoServers ?? ''));

it('etcd is linearizable under faults, and repeats from another folder and environment', async () => {
  const run = await expectRepeats('etcd', '--node-count 3 --nemesis partition,kill --time-limit 3');
  expect(confirmedFaults(run)).toEqual(new Set(['partition', 'kill']));
});

const shortRun = '--node-count 1 --concurrency 2 --rate 25 --time-limit 1 --seed 1';
const ignoreWrites = ['    data[path] = value\n\n\nclass', '\n\nclass'] as const;

it('a violation has a diagram, although the client turned out to have no cas', async () => {
  using project = await projectWith('Python');
  replaceText(project, 'store.py', ...ignoreWrites);
  const { report } = await simulate(project, shortRun);
  expect([report.outcome.kind, 'messageTrace' in report]).toEqual(['violated', true]);
});

it('a violation after a refused UDP broadcast is inconclusive', async () => {
  using project = await projectWith('Python');
  replaceText(project, 'store.py', ...ignoreWrites);
  const send = `import contextlib, socket
with contextlib.suppress(OSError): socket.socket(type=socket.SOCK_DGRAM).sendto(b"", ("10.255.255.255", 7000))`;
  replaceText(project, 'store.py', '\nrecover()', `\n${send}`);
  expect((await simulate(project, shortRun)).report.outcome).toMatchObject({
    exitCode: 2,
    headline: 'Inconclusive: Mystore failed after the simulation had refused a UDP broadcast or multicast.',
  });
});

it('doctor names the behavior that the simulation does not support', async () => {
  using project = await projectWith('Python');
  replaceText(project, 'store.py', '\nrecover()', '\nos.kill(os.getpid(), 19)');
  const reason = expect.stringContaining('it stops a process with SIGSTOP');
  expect(await doctor(project)).toMatchObject({ result: 'unsupported', exitCode: 2, reason, run: null });
});

it('doctor names the setting if user namespaces are forbidden', async () => {
  using mountPoint = new TempProject();
  // The limit applies only within the new namespace. There, root cannot enter another user's private folder, which may
  // hold the checkout, so the checkout is mounted elsewhere.
  const script = `echo 0 >/proc/sys/user/max_user_namespaces
    mount --no-canonicalize --rbind . "$0" && cd "$0" && exec "$@"`;
  const command = [mountPoint.folder, process.execPath, 'bin/harness', 'doctor', '--env', 'sim', '--json'];
  const { stdout } = await execa('unshare', ['--user', '--map-root-user', '--mount', 'sh', '-ec', script, ...command], {
    cwd: join(program, '../..'),
    env: { HARNESS_CONTROL_CONTAINER: 'never', HARNESS_BUILT: `${mountPoint.folder}/` },
  });
  expect(stdout).toMatch(/Stores cannot be simulated .* it needs user namespaces.*sysctl user\.max_user_namespaces/);
});
