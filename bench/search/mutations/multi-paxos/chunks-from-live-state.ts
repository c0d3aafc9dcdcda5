import { openSession, write } from '../../../../systems/testing/session-bodies.ts';
import { type Cluster, elect } from '../multi-paxos-steps.ts';
import type { Mutation } from '../mutation.ts';

export const mutation: Mutation<Cluster> = {
  summary: 'Snapshot chunks are read from the live state machine, which changes during the transfer.',
  source: 'https://github.com/libp2p/go-libp2p-raft/issues/69',
  edits: [
    { file: 'systems/multi-paxos/learner.ts', from: 'chunkAt(snapshot.items,', to: 'chunkAt(node.machine.items(),' },
  ],
  needs: ['snapshotEvery=5', 'snapshotChunk=1'],
  options: { values: { snapshotEvery: 5, snapshotChunk: 1 } },
  script(cluster) {
    elect(cluster, 'n1');
    cluster.call('n1', openSession);
    cluster.isolate('n3');
    for (const value of [1, 2, 3, 4, 5]) cluster.call('n1', write(1, value, value));
    cluster.heal();
    cluster.fire('n1', 'heartbeat');
    cluster.settle('accept', 'fetch');
    const late = cluster.intercept('n1', 'n3');
    // The first chunk has the value from before this write, and the second has the session from after it. n3 therefore
    // skips the write as a duplicate.
    const written = cluster.call('n1', write(1, 6, 6));
    cluster.release(late);
    cluster.settle();
    cluster.crash('n1');
    elect(cluster, 'n3');
    return [written, cluster.read('n3')];
  },
  right: ['write_ok', 6],
  wrong: ['write_ok', 5],
};
