import type { Mutation } from '../mutation.ts';
import { write } from '../../../../systems/two-phase-commit/testing/bodies.ts';
import type { TestCluster } from '../../../../systems/two-phase-commit/testing/cluster.ts';

export const mutation: Mutation<TestCluster> = {
  summary: 'A worker lets a transaction pass a lock that its own coordinator holds, as if decisions arrived in order.',
  source: 'https://github.com/hazelcast/hazelcast/issues/10754',
  edits: [
    {
      file: 'systems/two-phase-commit/worker.ts',
      from: 'journal.isLocked(key))',
      to: 'journal.isLocked(key) && !journal.lockOn(key)?.startsWith(`${from}.`))',
    },
  ],
  script(cluster) {
    const first = cluster.request('n1', write(1));
    cluster.settle('prepare', 'vote-commit');
    const late = cluster.intercept('n1', 'n3');
    cluster.settle();
    const second = cluster.says('n1', write(2));
    cluster.release(late);
    return [cluster.saidTo(first), second, cluster.read('n1'), cluster.read('n3')];
  },
  right: ['write_ok', 'code 30', 1, 1],
  wrong: ['write_ok', 'write_ok', 2, 1],
};
