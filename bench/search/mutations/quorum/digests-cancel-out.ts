import type { Mutation } from '../mutation.ts';
import type { TestCluster } from '../../../../systems/quorum/testing/cluster.ts';

export const mutation: Mutation<TestCluster> = {
  summary: 'Anti-entropy compares an XOR of the stamps, so two missing keys with the same stamp cancel out.',
  source: 'https://github.com/ferrosadb/ferrosa/pull/339',
  edits: [
    {
      file: 'systems/quorum/protocol.ts',
      from: 'const theirs = new Map(held.map((one) => [one.key, one]));',
      to: `const theirs = new Map(held.map((one) => [one.key, one]));
  const hash = (all: readonly KeyStamp[]): number => all.reduce((sum, { stamp }) => sum ^ stamp.counter, 0);
  const inRange = replica.keys().filter((key) => (after === null || key > after) && (until === null || key <= until));
  if (hash(held) === hash(inRange.flatMap((key) => replica.get(key) ?? []))) return;`,
    },
  ],
  needs: ['read=1', 'write=1', 'readRepair=off', 'handoff=off'],
  options: { values: { read: 1, write: 1, readRepair: 'off', handoff: 'off' } },
  script(cluster) {
    cluster.isolate('n1');
    for (const key of ['a', 'b']) cluster.write('n1', 1, key);
    cluster.advance(1_500);
    cluster.heal();
    cluster.advance(5_000);
    return [cluster.read('n1'), cluster.read('n2'), cluster.read('n3')];
  },
  right: [1, 1, 1],
  wrong: [1, 'code 20', 'code 20'],
};
