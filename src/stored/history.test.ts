import type { Value } from 'knossos-ts';
import { expect, it } from 'vitest';
import type { Fields } from './format.ts';
import { upgradeHistory } from './history.ts';

/** Returns the values of a history with these marks, after its upgrade. */
const upgrade = (...marks: readonly Fields[]) =>
  upgradeHistory(
    marks.map((value, index) => ({
      index,
      time: 5,
      process: 'nemesis',
      type: 'info',
      f: 'mark',
      key: null,
      value: value as Value,
    })),
    ['n1', 'n2', 'n3'],
  ).map(({ value }) => value as Fields);

const effectsOf = (kind: string, text: string) => upgrade({ mark: 'begun', kind, held: true, text })[0]?.['effects'];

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
  expect(upgrade({ mark: 'finding', kind: 'liveness', text })[0]?.['nodes']).toEqual(['n2']);
});

it('turns a remark about a notice into an observation, and leaves other remarks', () => {
  const observation = { kind: 'differing-replicas', keys: ['k'], nodes: ['n3'], waited: 1 };
  const other = { mark: 'remark', text: 'No cache.', observations: [{ kind: 'store-remark', text: 'No cache.' }] };
  expect(upgrade({ mark: 'remark', text: 'n3 differs.', observations: [observation] }, other)).toEqual([
    { mark: 'observation', observation },
    other,
  ]);
});

it('adds the exit that only a warning records, unless the history has it', () => {
  const text = 'n2 exited with code 3 after one of its threads was paused.';
  const warning = { mark: 'warning', warning: { kind: 'exit-after-stall', at: 4, nodes: ['n2'], term: 0, text } };
  const marks = upgrade(warning);
  const exit = { kind: 'error', status: 3, circumstances: ['thread-stall'] };
  expect(marks).toMatchObject([warning, { observation: { kind: 'exit', node: 'n2', at: 4, text, exit } }]);
  expect(upgrade(...marks)).toEqual(marks);
});

it('adds the crash that only the effect of a disk fault records', () => {
  const text = 'n1 crashed (SIGSEGV)';
  expect(
    upgrade({ mark: 'ended', id: 2, kind: 'disk', text, effects: [{ kind: 'crashed', node: 'n1' }] }),
  ).toMatchObject([
    { effects: [{ kind: 'crashed', node: 'n1', text }] },
    { observation: { node: 'n1', fault: 2, exit: { kind: 'memory-error', circumstances: ['disk-error'] } } },
  ]);
});
