import type { Mutation } from '../mutation.ts';
import { write } from '../../../../systems/quorum/testing/bodies.ts';
import type { TestCluster } from '../../../../systems/quorum/testing/cluster.ts';

export const mutation: Mutation<TestCluster> = {
  summary: 'Anti-entropy compares only stamp counters, so replicas never converge on two writes with equal counters.',
  source: 'https://github.com/basho/riak_kv/issues/1189',
  edits: [
    {
      file: 'systems/quorum/protocol.ts',
      from: 'const theirs = new Map(',
      to: `const isNewer = (one: KeyStamp, other: KeyStamp | null): boolean => one.stamp.counter > (other?.stamp.counter ?? 0);
  const theirs = new Map(`,
    },
  ],
  needs: ['read=1', 'write=1', 'readRepair=off', 'handoff=off'],
  options: { values: { read: 1, write: 1, readRepair: 'off', handoff: 'off' } },
  script(cluster) {
    cluster.isolate('n1');
    cluster.ask('n1', write(1, 1, 'A'));
    cluster.ask('n2', write(2, 1, 'B'));
    cluster.advance(1_500);
    cluster.heal();
    cluster.advance(5_000);
    return [cluster.read('n1'), cluster.read('n2'), cluster.read('n3')];
  },
  right: [2, 2, 2],
  wrong: [1, 2, 2],
};
