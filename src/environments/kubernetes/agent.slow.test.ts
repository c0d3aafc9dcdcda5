/** Runs the agent on this machine, in namespaces of its own, against processes in a real cgroup v2. */
import { randomBytes, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  rmdirSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, onTestFinished, test } from 'vitest';
import { ignoreErrors } from '../../core/errors.ts';
import { needs } from '../testing/needs.ts';
import { Agent, readAgentScript } from './agent.ts';
import { type Kubectl, KubectlError } from './kubectl.ts';
import { programVariable } from './remote-program.ts';

const hierarchy = ignoreErrors(() => /^\S+ (\S+) cgroup2 rw/m.exec(readFileSync('/proc/mounts', 'utf8'))?.[1]) ?? '';
const whyNoCgroups = process.getuid?.() === 0 && hierarchy !== '' ? null : 'The test needs root and cgroup v2.';
const xtables = (backend: string): string => `/usr/sbin/xtables-${backend}-multi`;
const whyNoIptables = whyNoCgroups ?? (existsSync(xtables('nft')) ? null : 'The test needs iptables.');

/** Builds the file system of an agent's pod, and runs a command in it. Its arguments are two folders and the command. */
const enterPod = `set -e
mount -t tmpfs tmpfs "$1/root" && cd "$1/root"
for name in bin sbin lib lib64 usr etc dev proc; do
  if [ -L /$name ]; then cp -P /$name .; elif [ -d /$name ]; then mkdir $name && mount --rbind /$name $name; fi
done
mkdir -p state run tmp machine/cgroup
mount --bind "$2" machine/cgroup
cp -R "$1/image" .
shift 2
exec chroot . env PATH=/image:/usr/bin:/bin "$@"`;

/** Returns a command that moves itself into a cgroup first. */
const inCgroup = (cgroup: string, ...command: string[]) => [
  '-c',
  'echo 0 >"$0/cgroup.procs" && exec "$@"',
  cgroup,
  ...command,
];

function removeCgroup(cgroup: string): void {
  for (const entry of readdirSync(cgroup, { withFileTypes: true }))
    if (entry.isDirectory()) removeCgroup(join(cgroup, entry.name));
  rmdirSync(cgroup);
}

/** `prepareImage` fills a folder on the agent's PATH, which lacks /usr/sbin. */
function startMachine(prepareImage: (folder: string) => void = () => {}, variables: object = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'agent-'));
  const root = mkdtempSync(join(hierarchy, 'harness-test-'));
  for (const path of [join(folder, 'root'), join(folder, 'image'), join(root, 'agent')]) mkdirSync(path);
  prepareImage(join(folder, 'image'));
  const stream: Kubectl['stream'] = (args) => {
    const pod = ['unshare', '--mount', '--cgroup', '--net', 'sh', '-c', enterPod, '-', folder, root];
    const child = execa('sh', inCgroup(join(root, 'agent'), ...pod, ...args.slice(args.indexOf('--') + 1)), {
      reject: false,
      buffer: { stdout: false },
      env: { [programVariable]: readAgentScript(), ...variables },
    });
    const ended = child.then(({ stderr }) => new KubectlError(stderr));
    // When kubectl exits, the program in the pod sees the end of its input.
    return { input: child.stdin.on('error', () => {}), output: child.stdout, ended, stop: () => child.stdin.end() };
  };
  const agent = new Agent({ stream }, 'harness-db', 'agent-1', 'n1');
  const stops: (() => unknown)[] = [() => agent.program.close()];
  onTestFinished(async () => {
    for (const stop of stops) stop();
    await expect.poll(() => readFileSync(join(root, 'cgroup.events'), 'utf8')).toContain('populated 0');
    removeCgroup(root);
    rmSync(folder, { recursive: true });
  });

  /** Starts a process that echoes its input, after the shell command `first`. */
  async function startProcess(path: string, first = 'true') {
    const cgroup = join(root, path);
    mkdirSync(cgroup, { recursive: true });
    const child = execa('sh', inCgroup(cgroup, 'sh', '-c', `${first}\nexec cat`), { reject: false, buffer: false });
    stops.push(() => child.kill('SIGKILL'));
    let echoed = '';
    child.stdout.on('data', (chunk) => (echoed += String(chunk)));
    const ping = () => (child.stdin.write('.'), once(child.stdout, 'data'));
    await ping();
    return { child, cgroup, ping, answers: () => echoed.length };
  }
  return { agent, root, startProcess };
}

const newId = (): string => randomBytes(32).toString('hex');
const podSlice = `kubepods.slice/kubepods-pod${randomUUID().replaceAll('-', '_')}.slice`;
const containerd = (id: string): string => `${podSlice}/cri-containerd-${id}.scope`;

describe('with cgroup v2', needs(whyNoCgroups), () => {
  test.each([
    ['containerd and cgroupfs', (id: string) => `kubepods/pod${randomUUID()}/${id}`],
    ['containerd and systemd', containerd],
    ['CRI-O and crun', (id: string) => `${podSlice}/crio-${id}.scope/container`],
  ])('a pause stops only its container, in the layout of %s', async (_title, pathOf) => {
    const { agent, startProcess } = startMachine();
    const id = newId();
    const store = await startProcess(pathOf(id));
    const others = [await startProcess(pathOf(newId())), await startProcess(`${podSlice}/crio-conmon-${id}.scope`)];
    expect(await agent.call('frozen', id)).toBe('');

    await agent.call('freeze', id);
    const answer = store.ping();
    for (const other of others) await other.ping();
    expect([await agent.call('frozen', id), store.answers()]).toEqual(['frozen', 1]);

    await agent.call('thaw', id);
    await answer;
    expect(await agent.call('frozen', id)).toBe('');
  });

  test('an empty cgroup, which the kernel freezes at once, confirms no pause', async () => {
    const { agent, startProcess } = startMachine();
    const exited = newId();
    const killed = newId();
    const first = await startProcess(containerd(exited));
    const second = await startProcess(containerd(killed));
    await agent.call('freeze', killed);
    // Unlike version 1, version 2 lets SIGKILL through to a frozen process.
    for (const { child } of [first, second]) await (child.kill('SIGKILL'), child);

    expect([await agent.call('freeze', exited), await agent.call('frozen', killed)]).toEqual([null, null]);
  });

  test("the cgroup of a container's mount unit is not taken for the container", async () => {
    const { agent, root, startProcess } = startMachine();
    const id = newId();
    // The order of a folder's entries is arbitrary, so several mounts make it likely that one comes first.
    for (let slice = 0; slice < 20; slice++)
      mkdirSync(join(root, `system${slice}.slice/run-containerd-k8s.io-${id}-rootfs.mount`), { recursive: true });
    const { cgroup } = await startProcess(containerd(id));

    await agent.call('freeze', id);
    expect(readFileSync(join(cgroup, 'cgroup.events'), 'utf8')).toContain('frozen 1');
  });

  test('a kill neither counts nor awaits zombies, which keep their cgroup', async () => {
    const { agent, root, startProcess } = startMachine();
    const id = newId();
    const cgroup = join(root, containerd(id));
    mkdirSync(cgroup, { recursive: true });
    // The parent stays outside the container, and never reaps its child.
    await startProcess('runtime', `sh -c 'echo 0 >${cgroup}/cgroup.procs && exec sleep 120' >/dev/null 2>&1 &`);
    await expect.poll(() => agent.call('processes', id)).toBe('sleep 120 ');

    expect([await agent.call('kill', id), await agent.call('kill', id)]).toEqual(['1', null]);
  });

  test('a container is thawed when the agent loses its connection', async () => {
    const { agent, startProcess } = startMachine();
    const id = newId();
    const { cgroup } = await startProcess(containerd(id));
    const events = () => readFileSync(join(cgroup, 'cgroup.events'), 'utf8');
    await agent.call('freeze', id);
    expect(events()).toContain('frozen 1');

    agent.program.close();
    await expect.poll(events).toContain('frozen 0');
  });
});

describe('the check of the firewall', needs(whyNoIptables), () => {
  const withNftables = (image: string) => symlinkSync(xtables('nft'), join(image, 'iptables'));
  /** This is the output of iptables on a kernel without nftables, which a test cannot boot. */
  const error = 'iptables: Failed to initialize nft: Protocol not supported';
  const withoutNftables = (image: string) =>
    writeFileSync(join(image, 'iptables'), `#!/bin/sh\necho '${error}' >&2\nexit 1`, { mode: 0o755 });

  test('passes with nftables', async () => {
    expect(await startMachine(withNftables).agent.checkFirewall()).toBeNull();
  });

  test('names iptables-legacy if the kernel lacks nftables', async () => {
    expect(await startMachine(withoutNftables).agent.checkFirewall()).toMatchInlineSnapshot(`
      {
        "advice": "Add --agent-image IMAGE with an image that has iptables-legacy, or use kill, stop or pause.",
        "cause": "the kernel of the machine n1 lacks nftables, and the agent's image lacks iptables-legacy (iptables: Failed to initialize nft: Protocol not supported)",
      }
    `);
  });

  test('passes without nftables if the image has iptables-legacy', async () => {
    const { agent } = startMachine((image) => {
      withoutNftables(image);
      symlinkSync(xtables('legacy'), join(image, 'iptables-legacy'));
    });
    expect(await agent.checkFirewall()).toBeNull();
  });

  test('names xt_time if only rules with a time fail', async () => {
    // The image's folder has no extensions of iptables.
    expect(await startMachine(withNftables, { XTABLES_LIBDIR: '/image' }).agent.checkFirewall()).toEqual({
      cause: expect.stringMatching(/^the kernel of the machine n1 lacks the module xt_time, .*match .time/),
      advice: expect.stringContaining('Use machines that have xt_time'),
    });
  });
});
