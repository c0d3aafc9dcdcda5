import type { Mutation } from '../mutation.ts';
import { write } from '../../../../systems/quorum/testing/bodies.ts';
import type { TestCluster } from '../../../../systems/quorum/testing/cluster.ts';

export const mutation: Mutation<TestCluster> = {
  summary: 'What read repair and anti-entropy bring is held in memory and not written to disk.',
  source: 'https://github.com/datastax/cassandra/pull/493',
  edits: [
    {
      file: 'systems/quorum/replica.ts',
      from: 'else this.take(version, disk);',
      to: 'else if (isNewer(version, this.versionOf(version.key))) this.#versions.set(version.key, version);',
    },
  ],
  script(cluster) {
    cluster.write('n2', 1);
    cluster.isolate('n1');
    cluster.request('n1', write(2, 2));
    cluster.settle();
    cluster.heal();
    // n2 gets from n1 what it lacks; a read finds it on both.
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
