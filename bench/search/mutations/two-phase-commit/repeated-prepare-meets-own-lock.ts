import type { Mutation } from '../mutation.ts';
import { write } from '../../../../systems/two-phase-commit/testing/bodies.ts';
import type { TestCluster } from '../../../../systems/two-phase-commit/testing/cluster.ts';

export const mutation: Mutation<TestCluster> = {
  summary:
    'A worker that hears a PREPARE again finds the key locked, by this very transaction, and aborts what it has voted for.',
  source: 'https://github.com/tikv/tikv/pull/12369',
  edits: [
    {
      file: 'systems/two-phase-commit/worker.ts',
      from: "    if (journal.isReady(id)) return vote('vote-commit');\n",
      to: '',
    },
  ],
  script(cluster) {
    cluster.says('n1', write(1));
    const request = cluster.request('n1', write(2));
    cluster.deliver('n1', 'n3', 'prepare');
    const vote = cluster.intercept('n3', 'n1');
    cluster.settle();
    cluster.fire('n1', 'upkeep');
    cluster.release(vote);
    cluster.settle();
    return [cluster.saidTo(request), cluster.read('n2'), cluster.read('n3')];
  },
  right: ['write_ok', 2, 2],
  wrong: ['write_ok', 2, 1],
};
