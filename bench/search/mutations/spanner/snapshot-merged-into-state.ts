import type { Mutation } from '../mutation.ts';
import { electLeaders, run } from '../spanner-steps.ts';
import type { SpannerTypes } from '../../../../systems/spanner/messages.ts';
import { txn } from '../../../../systems/testing/bodies.ts';
import type { TestCluster } from '../../../../systems/testing/cluster.ts';

export const mutation: Mutation<TestCluster<SpannerTypes>> = {
  summary: 'A follower installs a snapshot without clearing its state, so committed transactions stay prepared.',
  source: 'https://github.com/jgroups-extras/jgroups-raft/issues/301',
  edits: [
    {
      file: 'systems/spanner/shard.ts',
      from: 'for (const map of [this.#values, this.prepared, this.decisions]) map.clear();',
      to: '',
    },
  ],
  needs: ['snapshotEvery=20'],
  options: { values: { snapshotEvery: 20 } },
  script(cluster) {
    electLeaders(cluster);
    cluster.ask('n1', txn(['append', 'x', 1]));
    // Replicating this read's log entry tells n3 that the prepare is committed.
    cluster.ask('n1', txn(['read', 'x', null]));
    cluster.cut('n1', 'n3');
    for (let count = 0; count < 60; count++) {
      cluster.advance(5);
      cluster.ask('n1', txn(['read', 'x', null]));
    }
    cluster.heal();
    cluster.advance(500);
    cluster.crash('n1');
    cluster.wait(1000);
    cluster.fire('n3', 's0/election');
    cluster.advance(500);
    return run(cluster, 'n3', txn(['read', 'x', null]));
  },
  right: [['read', 'x', [1]]],
  wrong: [['read', 'x', [1, 1]]],
};
