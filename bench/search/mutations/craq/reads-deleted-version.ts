import type { Mutation } from '../mutation.ts';
import { read, write } from '../../../../systems/craq/testing/bodies.ts';
import type { TestCluster } from '../../../../systems/craq/testing/cluster.ts';

export const mutation: Mutation<TestCluster> = {
  summary: 'A node looks up the version that the tail named, which it may have deleted since in favour of a newer one.',
  source: 'https://www.usenix.org/legacy/event/usenix09/tech/full_papers/terrace/terrace.pdf',
  edits: [{ file: 'systems/craq/reads.ts', from: 'Math.max(committed, node.store.committed)', to: 'committed' }],
  script(cluster) {
    const session = cluster.withOne();
    cluster.request('n1', write(session, 2, 2));
    cluster.deliver('n1', 'n2', 'update');
    const reading = cluster.request('n2', read());
    cluster.settle('version-query');
    cluster.settle('update', 'acknowledge');
    cluster.settle('version-reply');
    return cluster.said(reading);
  },
  right: 2,
  wrong: 'code 20',
};
