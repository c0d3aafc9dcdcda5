import type { Mutation } from '../mutation.ts';
import { write } from '../../../../systems/two-phase-commit/testing/bodies.ts';
import type { TestCluster } from '../../../../systems/two-phase-commit/testing/cluster.ts';

export const mutation: Mutation<TestCluster> = {
  summary:
    'A coordinator forgets a commit when most workers have acknowledged, and answers the others that what it does not know was aborted.',
  source: 'https://github.com/yugabyte/yugabyte-db/issues/267',
  edits: [
    {
      file: 'systems/two-phase-commit/coordinator.ts',
      from: 'if (acks.size < peers.length) return;',
      to: 'if (2 * acks.size < peers.length) return;',
    },
    {
      file: 'systems/two-phase-commit/coordinator.ts',
      from: 'return decision === null ? [] : { id, decision };',
      to: "return journal.isReady(id) ? [] : { id, decision: decision ?? 'abort' };",
    },
  ],
  script(cluster) {
    cluster.says('n1', write(1));
    const request = cluster.request('n1', write(2));
    cluster.settle('prepare', 'vote-commit');
    cluster.intercept('n1', 'n3');
    cluster.advance(200);
    return [cluster.saidTo(request), cluster.read('n1'), cluster.read('n3')];
  },
  right: ['write_ok', 2, 2],
  wrong: ['write_ok', 2, 1],
};
