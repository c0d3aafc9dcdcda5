import { expect, it } from 'vitest';
import { readStalledNodes, withOldEffects } from './old-wording.ts';

const effectsOf = (kind: string, text: string): unknown =>
  withOldEffects<Parameters<typeof withOldEffects>[0]>({ kind, held: true, text }).effects;

it('reads the data that each node lost', () => {
  const text =
    'n1 lost power: no response within 200 ms; n1 lost 1,600 unsynced bytes (1 torn write) and 2 metadata changes in a, b/c, d and 4 other files; n2 lost 1 metadata change in log';
  expect(effectsOf('kill', text)).toEqual([
    {
      kind: 'lost-data',
      node: 'n1',
      bytes: 1600,
      metadataChanges: 2,
      tornWrites: 1,
      paths: ['a', 'b/c', 'd'],
      fileCount: 7,
    },
    { kind: 'lost-data', node: 'n2', bytes: 0, metadataChanges: 1, tornWrites: 0, paths: ['log'], fileCount: 1 },
  ]);
});

it.each([
  "n2's write to `1.cpd` failed with ENOSPC, in `makeupDiff`",
  "n2's write to `wal` was cut to 512 of 1,024 bytes",
  'n2 was killed right after its sync of `wal`',
  'n2 lost power right after its sync of `wal`; the disk kept all completed writes',
])('reads the node whose call was affected from "%s"', (text) => {
  expect(effectsOf('disk', text)).toEqual([{ kind: 'affected-call', node: 'n2' }]);
});

it('finds no effect if no call was affected', () => {
  expect(effectsOf('disk', 'the fault is set, but n2 made no such call within 1 s')).toBeUndefined();
});

it('reads the stalled nodes, but not the other healthy nodes', () => {
  const text =
    'With only n1, n2 healthy for 9 s, these operations never succeeded: write at n2. Last error: n3 is down.';
  expect(readStalledNodes(text, ['n1', 'n2', 'n3'])).toEqual(['n2']);
});
