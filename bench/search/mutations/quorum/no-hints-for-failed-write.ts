import type { Mutation } from '../mutation.ts';
import { write } from '../../../../systems/quorum/testing/bodies.ts';
import type { TestCluster } from '../../../../systems/quorum/testing/cluster.ts';

export const mutation: Mutation<TestCluster> = {
  summary: 'Hints are kept only for acknowledged writes, so a failed write never reaches the remaining replicas.',
  source: 'http://docs.datastax.com/en/cassandra/2.1/cassandra/dml/dml_about_hh_c.html',
  edits: [
    {
      file: 'systems/quorum/protocol.ts',
      from: "if (round.kind === 'query' || !settings.handoff) return;",
      to: "if (round.kind === 'query' || !round.isComplete || !settings.handoff) return;",
    },
  ],
  needs: ['read=1', 'writeBack=off', 'readRepair=off', 'antiEntropy=off'],
  options: { values: { read: 1, writeBack: 'off', readRepair: 'off', antiEntropy: 'off' } },
  script(cluster) {
    cluster.write('n2', 1);
    cluster.isolate('n1');
    cluster.request('n1', write(2, 2));
    cluster.advance(1_500);
    cluster.heal();
    cluster.advance(5_000);
    return [cluster.read('n1'), cluster.read('n2'), cluster.read('n3')];
  },
  right: [2, 2, 2],
  wrong: [2, 1, 1],
};
