import type { Mutation } from '../mutation.ts';
import { write } from '../../../../systems/quorum/testing/bodies.ts';
import type { TestCluster } from '../../../../systems/quorum/testing/cluster.ts';

export const mutation: Mutation<TestCluster> = {
  summary: 'A write that times out is reported as a definite failure, but becomes visible later.',
  source: 'https://jepsen.io/analyses/aerospike-3-99-0-3',
  edits: [
    {
      file: 'systems/quorum/protocol.ts',
      from: 'codes.timeout,',
      to: 'codes.temporarilyUnavailable,',
    },
  ],
  script(cluster) {
    cluster.isolate('n1');
    const request = cluster.request('n1', write(1, 1));
    cluster.advance(1_500);
    cluster.heal();
    return [cluster.response(request)?.['code'] ?? null, cluster.read('n1')];
  },
  right: [0, 1],
  wrong: [11, 1],
};
