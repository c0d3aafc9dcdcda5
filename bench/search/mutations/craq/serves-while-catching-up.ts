import type { Mutation } from '../mutation.ts';
import { read } from '../../../../systems/testing/bodies.ts';
import { write } from '../../../../systems/testing/session-bodies.ts';
import type { TestCluster } from '../../../../systems/craq/testing/cluster.ts';

export const mutation: Mutation<TestCluster> = {
  summary: 'A node that has just joined serves before it has received everything that was committed meanwhile.',
  source: 'https://github.com/etcd-io/etcd/issues/3879',
  edits: [
    {
      file: 'systems/craq/protocol.ts',
      from: 'update.isCurrent && store.last >= update.last && ',
      to: 'update.isCurrent && ',
    },
  ],
  script(cluster) {
    const session = cluster.seed();
    cluster.crash('n3');
    cluster.until('n1', 'n1-n2');
    cluster.start('n3');
    cluster.cut('n3', 'n2');
    cluster.until('n3', 'n1-n2');
    cluster.heal();
    // n3 has caught up and may join. Another write commits before n3 joins.
    cluster.fire('n3', 'tick');
    cluster.deliver('n3', 'n2', 'fetch');
    cluster.deliver('n2', 'n3', 'copy');
    const writing = cluster.request('n1', write(session, 2, 2));
    cluster.settle('update', 'acknowledge');
    for (let round = 0; round < 10; round++) {
      cluster.settle('renew', 'grant', 'announce', 'scoped', 'acknowledge');
      cluster.release(cluster.intercept('n1', 'n2'));
      // Withhold the entries that n3 lacks.
      cluster.release(cluster.intercept('n2', 'n3').filter(({ text }) => text.includes('"entries":[]')));
    }
    return [cluster.result(writing), cluster.result(cluster.request('n3', read()))];
  },
  right: ['write_ok', 'code 11'],
  wrong: ['write_ok', 1],
};
