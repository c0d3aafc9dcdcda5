import type { Mutation } from '../mutation.ts';
import { write } from '../../../../systems/two-phase-commit/testing/bodies.ts';
import type { TestCluster } from '../../../../systems/two-phase-commit/testing/cluster.ts';

export const mutation: Mutation<TestCluster> = {
  summary:
    'A coordinator that starts again counts its transactions from 1, and nothing else tells them from those before.',
  source: 'https://github.com/redpanda-data/redpanda/pull/1384',
  edits: [{ file: 'systems/two-phase-commit/transactions.ts', from: '.${life}', to: '' }],
  script(cluster) {
    cluster.says('n1', write(1));
    cluster.request('n1', write(2));
    cluster.settle('prepare');
    const vote = cluster.intercept('n3', 'n1');
    cluster.crash('n1');
    cluster.start('n1');
    cluster.settle();
    cluster.says('n1', write(3));
    const request = cluster.request('n1', write(4));
    const late = cluster.intercept('n1', 'n3');
    cluster.release(vote);
    cluster.settle();
    cluster.release(late);
    cluster.settle();
    return [cluster.saidTo(request), cluster.read('n1'), cluster.read('n3')];
  },
  right: ['write_ok', 4, 4],
  wrong: ['write_ok', 4, 3],
};
