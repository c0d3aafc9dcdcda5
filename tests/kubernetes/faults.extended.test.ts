import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { needs } from '../../src/environments/testing/needs.ts';
import { whyNoCluster } from './cluster.ts';
import { deployEtcd, isolateFirst, listed, members } from './store.ts';

const page = readFileSync(new URL('../../docs/guides/kubernetes.md', import.meta.url), 'utf8');
const target = '--env kubernetes --context harness-test --namespace db';

describe('etcd on Kubernetes', needs(whyNoCluster), () => {
  let etcd: Awaited<ReturnType<typeof deployEtcd>>;
  beforeAll(async () => void (etcd = await deployEtcd()), 240_000);
  afterAll(() => etcd?.close(), 240_000);

  /** Runs the guide's first command that contains the text, in the test's namespace. `addition` follows that text. */
  function runFromGuide(text: string, addition = '') {
    const command = page.match(/(?<=^ {4}npx harness ).*/gm)?.find((one) => one.includes(text));
    if (command === undefined) throw new Error(`The page has no command with "${text}".`);
    const words = command
      .replace(text, text + addition)
      .replace(target, etcd.flags.join(' '))
      .replaceAll("'", '')
      .split(' ');
    return etcd.project.harness(...words);
  }

  it("gets the guide's output from doctor, which leaves nothing to clean", async () => {
    // The scheduler may put several pods on one machine.
    const { out } = await runFromGuide('doctor');
    const shown = out
      .replace(/^harness .*\n\n/, '')
      .replace(etcd.namespace.name, 'db')
      .replace(/on \d machines?/, 'on 3 machines');

    expect(page).toContain(`\`\`\`text\n${shown}\n\`\`\``);
    expect(await runFromGuide('clean')).toMatchObject({ code: 0, out: 'Nothing to remove.' });
  });

  it('is found, passes under all four faults, and is left as it was', async () => {
    const { code, out, err } = await runFromGuide('partition,kill', ',stop,pause --rate 20');

    expect(`${err}\n${out}`).toContain('all confirmed and healed');
    expect([code, err]).toEqual([0, expect.stringContaining(listed)]);
    const lines = `${err}\n${out}`.match(/^(?: {2}etcd-0, |To skip this step|Nodes: |✓ ).*/gm);
    expect(lines?.filter((line) => page.includes(`\n${line}\n`))).toHaveLength(4);
    const evidence = etcd.marks().flatMap(({ mark, text }) => (mark === 'begun' ? text : []));
    for (const text of [
      'also lost the API server',
      'of the container etcd died of SIGKILL',
      'was deleted',
      'frozen 2 containers',
    ])
      expect(evidence.join()).toContain(text);
    const logs = ['n1', 'n2', 'n3'].map((node) =>
      readFileSync(etcd.project.path(`store/latest/nodes/${node}/node.log`), 'utf8'),
    );
    expect(logs.join().match(/\[etcd\].* etcd Version/g)?.length).toBeGreaterThanOrEqual(5);
    expect(readFileSync(etcd.project.path('store/latest/nodes/events.log'), 'utf8')).toContain('Killing Pod/etcd-');
    expect(await etcd.leftovers()).toEqual([]);
  });

  it('serves stale reads if they are serializable, again in a replay, and the run is checked without the cluster', async () => {
    const { code, out } = await runFromGuide('reads=serializable', ' --rate 20');
    expect({ code, out }).toEqual({ code: 1, out: expect.stringMatching(/stale read[^]*at node n\d \(etcd-\d\)/) });

    expect(await etcd.project.harness('replay')).toMatchObject({ code: 1 });
    const path = process.env.PATH;
    process.env.PATH = '';
    const checked = await runFromGuide('check').finally(() => (process.env.PATH = path));
    expect(checked).toMatchObject({ code: 1, out: expect.stringContaining('(etcd-') });
  });

  it('lets probes and DNS through to an isolated pod, but no other pod, and cuts off its replacement', async () => {
    const { child, results } = await etcd.startFaults([isolateFirst], 600);
    onTestFinished(async () => void (child.kill('SIGINT') && (await child)), 120_000);
    const connects = (pod: string, host: string, port: number) =>
      etcd.exec(pod, 'tools', 'sh', '-c', `timeout 3 socat /dev/null TCP:${host}:${port} && echo yes || echo no`);
    const fromRelay = `require('net').connect(2379, 'etcd-0.etcd.${etcd.namespace.name}', () => process.exit())`;

    await etcd.agents('exec', 'relay', '--', 'node', '-e', fromRelay);
    expect(
      await Promise.all([
        connects('etcd-0', 'kubernetes.default', 443),
        connects('etcd-0', 'etcd-0.etcd', 2379),
        connects('etcd-1', 'kubernetes.default', 443),
      ]),
    ).toEqual(['no', 'yes', 'yes']);
    await etcd.namespace.kubectl(['delete', 'pod', 'etcd-0']);
    // The new pod becomes ready only if its probes get through.
    await etcd.namespace.kubectl(['rollout', 'status', 'statefulset/etcd']);
    expect(
      await Promise.all([connects('etcd-0', 'etcd-1-peer', 2380), connects('etcd-1', 'etcd-0.etcd', 2380)]),
    ).toEqual(['no', 'no']);
    child.kill('SIGINT');
    await child;
    expect(results()).toContain('Kubernetes restarted n1 1 time');
    expect(await etcd.leftovers()).toEqual([]);
  });

  it('does not confirm a partition that a proxy bypasses', async () => {
    const serve = (pod: string, command: string) =>
      etcd.exec(pod, 'tools', 'sh', '-c', `setsid timeout 120 ${command} >/dev/null 2>&1 </dev/null &`);
    const proxy =
      'run proxy --image localhost/tools:test --image-pull-policy Never --grace-period 1 -- socat TCP-LISTEN:7000,fork TCP:etcd-1.etcd:7000';
    await etcd.namespace.kubectl(proxy.split(' '));
    await etcd.namespace.kubectl(['wait', '--for=condition=Ready', 'pod/proxy']);
    const address = await etcd.namespace.kubectl(['get', 'pod', 'proxy', '--output=jsonpath={.status.podIP}']);
    await serve(members[1], 'socat TCP-LISTEN:7000,fork EXEC:cat');
    await serve(members[0], `socat 'SYSTEM:while echo x; do read -r _; sleep 0.1; done' TCP:${address}:7000,retry=9`);

    await expect(etcd.startFaults([isolateFirst], 10)).rejects.toThrow(
      `n1 still exchanges data with n2 through ${address}`,
    );
  });
});
