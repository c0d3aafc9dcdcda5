import type { Mutation } from '../mutation.ts';
import { write } from '../../../../systems/testing/session-bodies.ts';
import type { TestCluster } from '../../../../systems/craq/testing/cluster.ts';

export const mutation: Mutation<TestCluster> = {
  summary:
    'The chain is sorted by node name, so a node that has just joined, and lacks the latest write, can become the head.',
  source: 'https://www.usenix.org/legacy/event/usenix09/tech/full_papers/terrace/terrace.pdf',
  edits: [
    {
      file: 'systems/craq/configuration.ts',
      from: '...joining.filter(mayStay)];',
      to: '...joining.filter(mayStay)].toSorted();',
    },
  ],
  script(cluster) {
    const session = cluster.seed();
    cluster.crash('n1');
    cluster.until('n2', 'n2-n3');
    cluster.start('n1');
    cluster.cut('n1', 'n3');
    cluster.until('n1', 'n2-n3');
    cluster.heal();
    // n1 has caught up and may join. Another write commits before n1 joins.
    cluster.fire('n1', 'tick');
    cluster.deliver('n1', 'n3', 'fetch');
    cluster.deliver('n3', 'n1', 'copy');
    const writing = cluster.request('n2', write(session, 2, 2));
    cluster.settle('update', 'acknowledge');
    cluster.advance(3_000);
    return [cluster.result(writing), cluster.read('n1')];
  },
  right: ['write_ok', 2],
  wrong: ['write_ok', 1],
};
