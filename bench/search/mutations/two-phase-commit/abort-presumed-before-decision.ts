import type { Mutation } from '../mutation.ts';
import { write } from '../../../../systems/two-phase-commit/testing/bodies.ts';
import type { TestCluster } from '../../../../systems/two-phase-commit/testing/cluster.ts';

export const mutation: Mutation<TestCluster> = {
  summary:
    'A coordinator that is asked about a transaction on which it still collects votes answers that it is aborted.',
  source: 'https://github.com/citusdata/citus/issues/1030',
  edits: [
    {
      file: 'systems/two-phase-commit/coordinator.ts',
      from: 'return decision === null ? [] : { id, decision };',
      to: "return { id, decision: decision ?? 'abort' };",
    },
  ],
  script(cluster) {
    cluster.says('n1', write(1));
    const request = cluster.request('n1', write(2));
    const late = cluster.intercept('n1', 'n3');
    cluster.settle();
    cluster.fire('n2', 'upkeep');
    cluster.settle();
    cluster.release(late);
    cluster.settle();
    return [cluster.saidTo(request), cluster.read('n1'), cluster.read('n2')];
  },
  right: ['write_ok', 2, 2],
  wrong: ['write_ok', 2, 1],
};
