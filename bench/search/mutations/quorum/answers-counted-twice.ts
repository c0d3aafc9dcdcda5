import type { Mutation } from '../mutation.ts';
import { write } from '../../../../systems/quorum/testing/bodies.ts';
import type { TestCluster } from '../../../../systems/quorum/testing/cluster.ts';

export const mutation: Mutation<TestCluster> = {
  summary: 'Store replies are counted instead of distinct replicas, so a retransmission can count twice.',
  source: 'https://github.com/alphaonedev/ai-memory-mcp/issues/341',
  edits: [
    {
      file: 'systems/quorum/protocol.ts',
      from: 'readonly needed: number;',
      to: `readonly needed: number;
  count?: number;`,
    },
    {
      file: 'systems/quorum/protocol.ts',
      from: 'if (store.isComplete || store.storedOn.size < store.needed) return;',
      to: `store.count = (store.count ?? store.storedOn.size - 1) + 1;
    if (store.isComplete || store.count < store.needed) return;`,
    },
  ],
  options: { nodes: 5 },
  script(cluster) {
    cluster.write('n1', 1);
    cluster.isolate('n1', 'n2');
    const request = cluster.request('n1', write(2, 2));
    cluster.deliver('n1', 'n2', 'store');
    cluster.fire('n1', 'resend');
    cluster.settle();
    return [cluster.response(request)?.type ?? null, cluster.read('n3')];
  },
  right: [null, 1],
  wrong: ['write_ok', 1],
};
