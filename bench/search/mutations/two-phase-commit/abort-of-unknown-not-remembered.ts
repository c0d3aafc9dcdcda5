import type { Mutation } from '../mutation.ts';
import { write } from '../../../../systems/two-phase-commit/testing/bodies.ts';
import type { TestCluster } from '../../../../systems/two-phase-commit/testing/cluster.ts';

export const mutation: Mutation<TestCluster> = {
  summary:
    'A worker acknowledges the abort of a transaction that it has not heard of, and takes its PREPARE for a new one when that arrives.',
  source: 'https://github.com/tikv/tikv/pull/1652',
  edits: [
    {
      file: 'systems/two-phase-commit/worker.ts',
      from: ' && (journal.isOver(id) || journal.decisionOn(id) !== null)',
      to: '',
    },
  ],
  script(cluster) {
    const first = cluster.request('n1', write(1));
    const late = cluster.intercept('n1', 'n3');
    cluster.isolate('n3');
    cluster.advance(700);
    cluster.heal();
    cluster.advance(200);
    cluster.release(late);
    cluster.advance(60_000);
    return [cluster.saidTo(first), cluster.says('n1', write(2))];
  },
  right: ['code 11', 'write_ok'],
  wrong: ['code 11', 'code 30'],
};
