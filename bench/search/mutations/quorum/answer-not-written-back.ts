import type { Mutation } from '../mutation.ts';
import { read, write } from '../../../../systems/quorum/testing/bodies.ts';
import type { TestCluster } from '../../../../systems/quorum/testing/cluster.ts';

export const mutation: Mutation<TestCluster> = {
  summary:
    'A read that had to write back answers the newest version that it knows by then, not the one that it wrote back.',
  source: 'https://cassandra.apache.org/doc/latest/operating/read_repair.html',
  edits: [
    {
      file: 'systems/quorum/coordinator.ts',
      from: 'failure, version, holders, needed: w }',
      to: "failure, version, holders, needed: w, latest: () => ({ type: 'read_ok', value: newestOf(answers)?.value ?? null }) }",
    },
    {
      file: 'systems/quorum/coordinator.ts',
      from: 'readonly needed: number;',
      to: `readonly needed: number;
  readonly latest?: () => ResponseBody;`,
    },
    { file: 'systems/quorum/coordinator.ts', from: "'holders' | 'needed'>", to: "'holders' | 'needed' | 'latest'>" },
    {
      file: 'systems/quorum/coordinator.ts',
      from: 'effects.reply(store.request, store.answer);',
      to: 'effects.reply(store.request, store.latest?.() ?? store.answer);',
    },
  ],
  options: { nodes: 5 },
  script(cluster) {
    cluster.write('n1', 1);
    // Each of two writes has reached one replica.
    for (const [name, value] of [
      ['n1', 2],
      ['n5', 3],
    ] as const) {
      cluster.isolate(name);
      cluster.request(name, write(value, value));
      cluster.settle();
      cluster.heal();
    }
    const reading = cluster.request('n2', read);
    for (const name of ['n1', 'n3', 'n5']) {
      cluster.deliver('n2', name, 'query');
      cluster.deliver(name, 'n2', 'query-reply');
    }
    cluster.deliver('n2', 'n3', 'store');
    cluster.deliver('n3', 'n2', 'store-reply');
    cluster.isolate('n2', 'n5');
    const answers = [cluster.response(reading)?.['value'] ?? null, cluster.read('n3')];
    cluster.heal();
    return [...answers, cluster.read('n5')];
  },
  right: [2, 2, 3],
  wrong: [3, 2, 3],
};
