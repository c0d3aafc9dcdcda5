import { add, openSession, read, remove, write } from '../../../../systems/raft/testing/bodies.ts';
import type { TestCluster } from '../../../../systems/raft/testing/cluster.ts';
import type { Mutation } from '../mutation.ts';

export const mutation: Mutation<TestCluster> = {
  summary: 'A new leader changes the members before an entry of its term is committed, beside a change of another one.',
  source: 'https://github.com/atomix/copycat/issues/23',
  edits: [{ file: 'systems/raft/changes.ts', from: 'commit < office.noOp || ', to: '' }],
  options: { nodes: 5, members: 4 },
  script(cluster) {
    cluster.elect('n1');
    cluster.ask('n1', openSession);
    cluster.ask('n1', write(2, 1, 1));
    // n1 has begun to add n5. n2 is elected by the others, and nobody has its first entry yet.
    cluster.isolate('n1', 'n5');
    cluster.request('n1', add('n5'));
    cluster.settle();
    cluster.loseLeader('n2');
    cluster.settle('pre-vote', 'pre-vote-reply', 'vote', 'vote-reply');
    cluster.inFlight.length = 0;
    // It removes n1, for which n3 is enough.
    cluster.heal();
    cluster.isolate('n2', 'n3');
    cluster.ask('n2', remove('n1'));
    const written = cluster.ask('n2', write(2, 2, 2))?.type ?? null;
    // For n1, there are five members, and n4 and n5 are enough.
    cluster.crash('n1');
    cluster.start('n1');
    for (let attempts = 0; attempts < 2; attempts++) {
      cluster.loseLeader('n1'); // The first time, it only learns the term.
      cluster.settle();
    }
    return [written, cluster.ask('n1', read)?.['value'] ?? null];
  },
  right: [null, 1],
  wrong: ['write_ok', 1],
};
