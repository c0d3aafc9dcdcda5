import type { Mutation } from '../mutation.ts';
import { read, write } from '../../../../systems/two-phase-commit/testing/bodies.ts';
import type { TestCluster } from '../../../../systems/two-phase-commit/testing/cluster.ts';

export const mutation: Mutation<TestCluster> = {
  summary: 'A worker that votes abort, since another transaction has the lock, releases the lock.',
  source: 'https://github.com/hazelcast/hazelcast/pull/5965',
  edits: [
    {
      file: 'systems/two-phase-commit/worker.ts',
      from: "      journal.decide(id, 'abort', step.effects);",
      to: "      journal.prepare(transaction, step.effects);\n      journal.decide(id, 'abort', step.effects);",
    },
  ],
  script(cluster) {
    cluster.says('n1', write(1));
    const first = cluster.request('n1', write(2));
    cluster.settle('prepare', 'vote-commit');
    const late = cluster.intercept('n1', 'n3');
    cluster.settle();
    const second = cluster.says('n2', write(3));
    const reading = cluster.request('n3', read());
    cluster.release(late);
    return [cluster.saidTo(first), second, cluster.saidTo(reading)];
  },
  right: ['write_ok', 'code 30', 2],
  wrong: ['write_ok', 'code 30', 1],
};
