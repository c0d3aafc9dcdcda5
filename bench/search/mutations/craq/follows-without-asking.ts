import type { Mutation } from '../mutation.ts';
import { write } from '../../../../systems/craq/testing/bodies.ts';
import type { TestCluster } from '../../../../systems/craq/testing/cluster.ts';

export const mutation: Mutation<TestCluster> = {
  summary:
    "A node that followed its old predecessor assumes that its log also matches the new one's, and truncates nothing.",
  source: 'https://github.com/confluentinc/kafka/pull/176',
  edits: [
    { file: 'systems/craq/chain.ts', from: 'node.isFollowing = node.isHead;', to: 'node.isFollowing ||= node.isHead;' },
  ],
  script(cluster) {
    const session = cluster.withOne();
    // n3 gets from n1 what n2 never got. Then n1 fails, and n2 is needed again.
    cluster.isolate('n2');
    cluster.request('n1', write(session, 2, 2));
    cluster.until('n1', '(n1-n3)');
    cluster.crash('n1');
    cluster.heal();
    cluster.until('n2', 'n2-n3');
    const writing = cluster.request('n2', write(session, 3, 3));
    cluster.advance(500);
    return [cluster.said(writing), cluster.read('n3')];
  },
  right: ['write_ok', 3],
  wrong: ['write_ok', 2],
};
