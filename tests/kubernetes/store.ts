/** An etcd cluster in a namespace of its own, and the commands that test it. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { TempProject, program } from '../integration/temp-project.ts';
import { context, createNamespace, kubectl } from './cluster.ts';

export const allowed = { 'harness-ts/faults': 'allowed' };
export const members = ['etcd-0', 'etcd-1', 'etcd-2'] as const;
export const listed = `--services ${members.map((pod) => `${pod}:2379`).join()}`;
export const images = { agentImage: 'localhost/tools:test', relayImage: 'localhost/node:test' };

export const targetFlags = (namespace: string): string[] =>
  `--env kubernetes --context ${context} --namespace ${namespace} --agent-image ${images.agentImage} --relay-image ${images.relayImage}`.split(
    ' ',
  );

export const hasNamespace = async (name: string): Promise<boolean> =>
  (await kubectl(['get', 'namespace', name, '--ignore-not-found'])) !== '';

/** The faults of a schedule. Both last for the whole run. */
export const isolateFirst = {
  kind: 'partition',
  cut: ['n2', 'n3'].flatMap((node) => [
    ['n1', node],
    [node, 'n1'],
  ]),
};
export const pauseSecond = { kind: 'pause', nodes: ['n2'] };

export async function deployEtcd() {
  const namespace = await createNamespace(allowed);
  const project = new TempProject();
  await namespace.kubectl(['apply', '--filename', join(import.meta.dirname, 'etcd.yaml')]);
  await namespace.kubectl(['rollout', 'status', 'statefulset/etcd']);
  const flags = targetFlags(namespace.name);
  const exec = (pod: string, container: string, ...command: string[]) =>
    namespace.kubectl(['exec', pod, '--container', container, '--', ...command], { timeoutMs: 15_000 });
  const testFlags = (more: string) => [
    'test',
    ...flags,
    ...`--client etcd --claim linearizable --rate 20 ${more}`.split(' '),
  ];
  const marks = () =>
    readFileSync(project.path('store/latest/history.jsonl'), 'utf8')
      .split('\n')
      .filter((line) => line.includes('"nemesis"'))
      .map((line) => JSON.parse(line).value);
  return {
    namespace,
    project,
    flags,
    exec,
    marks,
    agents: (...args: string[]) => kubectl(['--namespace', `harness-${namespace.name}`, ...args]),
    test: (more: string) => project.harness(...testFlags(more)),
    /** Starts a run with these faults. Resolves once it has confirmed them. */
    async startFaults(faults: readonly object[], seconds: number) {
      const entries = faults.map((fault) => ({ fault, begunAt: 3e9, endAt: (seconds - 3) * 1e9 }));
      writeFileSync(project.path('faults.json'), JSON.stringify({ timesFrom: 'main-phase', faults: entries }));
      const store = project.path(`store-${Date.now()}`);
      const results = () => readFileSync(join(store, 'latest/results.json'), 'utf8');
      const args = testFlags(`${listed} --schedule faults.json --time-limit ${seconds} --store ${store}`);
      const child = execa(process.execPath, [program, ...args], {
        cwd: project.folder,
        reject: false,
        all: true,
        env: { NO_COLOR: '1' },
      });
      const confirmed = `cat ${store}/*/2*/history.jsonl | grep -c '"begun".*"held":true'`;
      for (let attempt = 0; attempt < 240; attempt++) {
        const { stdout } = await execa('sh', ['-c', `sleep 0.5; ${confirmed}`], { cwd: project.folder, reject: false });
        if (Number(stdout) === faults.length) return { child, results };
        if (child.nodeChildProcess.exitCode !== null) break;
      }
      child.kill();
      throw new Error(`The faults were not confirmed:\n${(await child).all}`);
    },
    /** Whether every member can serve a linearizable read. */
    isHealthy: () =>
      Promise.all(members.map((pod) => exec(pod, 'etcd', 'etcdctl', 'get', 'x'))).then(
        () => true,
        () => false,
      ),
    /** Returns the keys, rules and namespace that harness has left behind. */
    async leftovers() {
      const rules = await Promise.all(members.map((pod) => exec(pod, 'tools', 'iptables-save')));
      const keys = await exec('etcd-0', 'etcd', 'etcdctl', 'get', '--prefix', '--keys-only', '');
      return [
        ...(keys.trim() === '' ? [] : ['keys']),
        ...(rules.join().includes('HARNESS') ? ['rules'] : []),
        ...((await hasNamespace(`harness-${namespace.name}`)) ? ['namespace'] : []),
      ];
    },
    async close() {
      await kubectl(['delete', 'namespace', `harness-${namespace.name}`, '--ignore-not-found']);
      await namespace[Symbol.asyncDispose]();
      project[Symbol.dispose]();
    },
  };
}
