import type { Mutation } from '../mutation.ts';
import { read, write } from '../../../../systems/two-phase-commit/testing/bodies.ts';
import type { TestCluster } from '../../../../systems/two-phase-commit/testing/cluster.ts';

export const mutation: Mutation<TestCluster> = {
  summary:
    'A node that starts again knows the transactions on which it has voted commit, but has not locked their keys.',
  source: 'https://github.com/CUBRID/cubrid/pull/7554',
  edits: [
    {
      file: 'systems/two-phase-commit/journal.ts',
      from: 'record.writes.slice(0, 1) } : record);',
      to: 'record.writes.slice(0, 1) } : record);\n      this.#locks.clear();',
    },
  ],
  script(cluster) {
    cluster.says('n1', write(1));
    const request = cluster.request('n1', write(2));
    cluster.settle('prepare', 'vote-commit');
    cluster.crash('n3');
    cluster.start('n3');
    const reading = cluster.request('n3', read());
    cluster.settle();
    return [cluster.saidTo(request), cluster.saidTo(reading)];
  },
  right: ['write_ok', 2],
  wrong: ['write_ok', 1],
};
