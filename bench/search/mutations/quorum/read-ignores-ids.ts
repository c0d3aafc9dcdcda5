import type { Mutation } from '../mutation.ts';
import { write } from '../../../../systems/quorum/testing/bodies.ts';
import type { TestCluster } from '../../../../systems/quorum/testing/cluster.ts';

export const mutation: Mutation<TestCluster> = {
  summary: 'Reads compare only stamp counters, so the first reply wins among writes with equal counters.',
  source: 'https://github.com/scylladb/scylladb/issues/10966',
  edits: [
    {
      file: 'systems/quorum/protocol.ts',
      from: '(isNewer(version, newest) ? version : newest)',
      to: '((version?.stamp.counter ?? 0) > (newest?.stamp.counter ?? 0) ? version : newest)',
    },
  ],
  script(cluster) {
    cluster.isolate('n3');
    cluster.request('n3', write(1, 1, 'A'));
    cluster.ask('n1', write(2, 1, 'B'));
    const first = cluster.read('n1');
    cluster.heal();
    return [first, cluster.read('n3'), cluster.read('n1')];
  },
  right: [2, 2, 2],
  wrong: [2, 1, 2],
};
