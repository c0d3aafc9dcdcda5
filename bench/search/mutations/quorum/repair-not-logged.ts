import type { Mutation } from '../mutation.ts';
import { write } from '../../../../systems/quorum/testing/bodies.ts';
import type { TestCluster } from '../../../../systems/quorum/testing/cluster.ts';

export const mutation: Mutation<TestCluster> = {
  summary: 'Versions from read repair and anti-entropy are stored in memory but not persisted.',
  source: 'https://github.com/datastax/cassandra/pull/493',
  edits: [
    {
      file: 'systems/quorum/replica.ts',
      from: 'else this.store(version, disk);',
      to: 'else if (isNewer(version, this.get(version.key))) this.#versions.set(version.key, version);',
    },
  ],
  script(cluster) {
    cluster.write('n2', 1);
    cluster.isolate('n1');
    cluster.request('n1', write(2, 2));
    cluster.settle();
    cluster.heal();
    // Anti-entropy copies the write from n1 to n2, so a read finds it on both.
    cluster.fire('n1', 'upkeep');
    cluster.settle();
    cluster.isolate('n3');
    const before = cluster.read('n1');
    cluster.crash('n2');
    cluster.start('n2');
    cluster.heal();
    cluster.isolate('n1');
    return [before, cluster.read('n2')];
  },
  right: [2, 2],
  wrong: [2, 1],
};
