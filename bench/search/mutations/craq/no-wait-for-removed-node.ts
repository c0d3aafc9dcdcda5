import type { Mutation } from '../mutation.ts';
import { write } from '../../../../systems/craq/testing/bodies.ts';
import type { TestCluster } from '../../../../systems/craq/testing/cluster.ts';

export const mutation: Mutation<TestCluster> = {
  summary: 'A new chain serves once its own members have moved on, although a removed node may still hold a lease.',
  source: 'https://github.com/yugabyte/yugabyte-db/issues/18121',
  edits: [
    {
      file: 'systems/craq/keeper.ts',
      from: 'const mayHoldLease = now.former.filter(',
      to: 'const mayHoldLease = now.chain.filter(',
    },
  ],
  options: { nodes: 4 },
  script(cluster) {
    const session = cluster.withOne();
    // n1 does not reach n2 any more, which still has its lease when it is taken out.
    cluster.cut('n1', 'n2');
    cluster.advance(1_000);
    cluster.isolate('n2');
    cluster.advance(100);
    return [cluster.says('n1', write(session, 2, 2)), cluster.read('n2')];
  },
  right: ['code 11', 1],
  wrong: ['write_ok', 1],
};
