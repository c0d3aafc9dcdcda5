import type { Mutation } from '../mutation.ts';
import { write } from '../../../../systems/testing/session-bodies.ts';
import type { TestCluster } from '../../../../systems/craq/testing/cluster.ts';

export const mutation: Mutation<TestCluster> = {
  summary: 'A member that needs compacted entries never fetches a snapshot, and stalls forever.',
  source: 'https://github.com/apache/iotdb/pull/3029',
  edits: [{ file: 'systems/craq/protocol.ts', from: 'if (update.base > store.last) startFetch(node, from);', to: '' }],
  needs: ['compactEvery=3'],
  options: { values: { compactEvery: 3 } },
  script(cluster) {
    const session = cluster.seed();
    cluster.crash('n3');
    cluster.until('n1', 'n1-n2');
    cluster.start('n3');
    cluster.cut('n3', 'n2');
    cluster.until('n3', 'n1-n2');
    cluster.heal();
    // n3 has caught up and may join. More writes commit before n3 joins.
    cluster.fire('n3', 'tick');
    cluster.deliver('n3', 'n2', 'fetch');
    cluster.deliver('n2', 'n3', 'copy');
    for (let count = 2; count < 12; count++) cluster.request('n1', write(session, count, count));
    cluster.settle('update', 'acknowledge');
    cluster.advance(20_000);
    return cluster.call('n1', write(session, 12, 12));
  },
  right: 'write_ok',
  wrong: 'code 11',
};
