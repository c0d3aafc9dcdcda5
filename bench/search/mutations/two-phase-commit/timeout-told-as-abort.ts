import type { Mutation } from '../mutation.ts';
import { cas, write } from '../../../../systems/two-phase-commit/testing/bodies.ts';
import type { TestCluster } from '../../../../systems/two-phase-commit/testing/cluster.ts';

export const mutation: Mutation<TestCluster> = {
  summary:
    'When votes are missing the client hears that nothing has happened, but the coordinator goes on collecting them.',
  source: 'https://github.com/cockroachdb/cockroach/issues/103817',
  edits: [
    {
      file: 'systems/two-phase-commit/coordinator.ts',
      from: 'this.#abort(waiting, votesMissing,',
      to: 'this.#refuse(waiting, votesMissing,',
    },
    {
      file: 'systems/two-phase-commit/coordinator.ts',
      from: '  #answer(waiting: Waiting,',
      to: '  #refuse(waiting, error, _why, step) {\n    this.#answer(waiting, error, step);\n    this.#ask(waiting, step);\n  }\n\n  #answer(waiting: Waiting,',
    },
  ],
  script(cluster) {
    cluster.says('n1', write(1));
    cluster.isolate('n3');
    const request = cluster.request('n1', cas(1, 2));
    cluster.advance(700);
    cluster.heal();
    cluster.advance(200);
    return [cluster.saidTo(request), cluster.read('n1')];
  },
  right: ['code 11', 1],
  wrong: ['code 11', 2],
};
