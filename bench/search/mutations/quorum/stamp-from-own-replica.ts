import type { Mutation } from '../mutation.ts';
import type { TestCluster } from '../../../../systems/quorum/testing/cluster.ts';

export const mutation: Mutation<TestCluster> = {
  summary: 'A coordinator waits for R replies, but then derives the new stamp from its own replica alone.',
  source: 'https://github.com/basho/riak_kv/pull/1094',
  edits: [
    {
      file: 'systems/quorum/protocol.ts',
      from: 'findNewest(query.answers)?.stamp',
      to: 'this.#node.replica.get(query.key)?.stamp',
    },
  ],
  script(cluster) {
    cluster.isolate('n3');
    for (const value of [1, 2]) cluster.write('n1', value);
    cluster.heal();
    return [cluster.write('n3', 3)?.type ?? null, cluster.read('n1')];
  },
  right: ['write_ok', 3],
  wrong: ['write_ok', 2],
};
