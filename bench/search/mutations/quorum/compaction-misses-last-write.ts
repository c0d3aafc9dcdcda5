import type { Mutation } from '../mutation.ts';
import type { TestCluster } from '../../../../systems/quorum/testing/cluster.ts';

export const mutation: Mutation<TestCluster> = {
  summary: 'A version is logged before it is stored in memory, so a compaction triggered by its record omits it.',
  source: 'https://github.com/basho/bitcask/pull/148',
  edits: [
    {
      file: 'systems/quorum/replica.ts',
      from: 'else this.#versions.set(key,',
      to: 'else if (this.#log === undefined) this.#versions.set(key,',
    },
    {
      file: 'systems/quorum/replica.ts',
      from: 'else this.#write(record, disk);',
      to: 'else this.#write(record, disk);\n    this.#versions.set(version.key, version);',
    },
  ],
  needs: ['compactEvery=5'],
  options: { values: { compactEvery: 5 } },
  script(cluster) {
    for (let value = 1; value <= 5; value++) cluster.write('n1', value);
    cluster.isolate('n3');
    const written = cluster.write('n1', 6)?.type ?? null;
    cluster.crash('n1');
    cluster.start('n1');
    cluster.heal();
    cluster.isolate('n2');
    return [written, cluster.read('n1')];
  },
  right: ['write_ok', 6],
  wrong: ['write_ok', 5],
};
