import { expect, it } from 'vitest';
import { shrunkOf } from '../../report/testing/rows.ts';
import { formatMatrix } from './table.ts';
import { fakeRow } from './testing/rows.ts';

const sentence =
  'While n1 (primary) was cut off from n2, n3, n4 and n5, process 0 read 6 from key k2 at node n1, 108 ms after ' +
  'process 9 had its write of 7 acknowledged.';

const replay = (folder: string): string => `harness replay store/${folder}`;

const rows = [
  fakeRow('raft × kill'),
  fakeRow('raft (bug stale-read) × partition', {
    kind: 'violated',
    exitCode: 1,
    seeds: { first: 1, count: 7, failed: 1, wanted: 20 },
    brief: 'linearizability violated',
    sentence,
    failures: 13,
    holds: ['read-your-writes', 'pram'],
  }),
  fakeRow('quorum (writeBack=off, antiEntropy=off) × partition, converge', { holds: ['eventual'] }),
  fakeRow('craq × pause', {
    kind: 'unknown',
    exitCode: 2,
    seeds: { first: 1, count: 0, failed: 0 },
    brief: 'could not be run',
    sentence: 'The engine is gone.',
    holds: [],
    figures: { operations: 0, ok: 0, worked: 0, served: { ok: 0, all: 0 }, recovery: null },
  }),
];
const skipped = ['raft', 'craq'].map((system) => ({ title: `${system} × disk`, reason: 'No disks here.' }));

it('shows every cell, each failure with its command, and the cells that did not run', () => {
  const why = {
    brief: 'not run',
    sentence: 'The matrix was interrupted.',
    repeat: 'harness matrix --resume',
  } as const;
  const gaps = ['craq × kill', 'craq × clock'].map((title) => ({ title, ...why }));
  const text = formatMatrix({ rows, skipped, gaps: [...gaps, { ...gaps[0]!, brief: 'not kept' }] }, replay);
  expect(text).toMatchInlineSnapshot(`
    "
      cell                             held                availability write outage recovery operations
    ✓ raft × kill                      linearizable               99.1%            –    1.2 s     42,104
    ✗ raft (bug stale-read) × partition
                                       read-your-writes +1        99.1%            –    1.2 s     42,104
    ✓ quorum (writeBack=off, antiEntropy=off) × partition, converge
                                       eventual                   99.1%            –    1.2 s     42,104
    ? craq × pause                     –                              –            –        –          0

    The availability is the fraction of operations that succeeded during faults, from the confirmation
    of a fault until its healing. The write outage is the longest time in which the clients kept calling
    and no write succeeded. The recovery is the longest time from the end of a healing until a value was
    written again.

    ✗ raft (bug stale-read) × partition   linearizability violated
      While n1 (primary) was cut off from n2, n3, n4 and n5, process 0 read 6 from key k2 at node n1,
      108 ms after process 9 had its write of 7 acknowledged. (first of 13 failures; 7 of 20 seeds run)
      harness test --plan raft (bug stale-read) × partition --seed 1

    ? craq × pause   could not be run
      The engine is gone.
      harness test --plan craq × pause --seed 1

    Skipped
      raft × disk; craq × disk:
        No disks here.

    Not run
      craq × kill; craq × clock:
        The matrix was interrupted.
        harness matrix --resume

    8 cells: 2 passed, 1 failed, 1 undecided, 2 skipped, 2 not run."
  `);
  const shown = text.split('\n').filter((line) => !line.startsWith('  harness '));
  expect(Math.max(...shown.map((line) => line.length))).toBeLessThanOrEqual(100);
});

it('has no table if no cell ran', () => {
  expect(formatMatrix({ rows: [], skipped }, replay)).toMatchInlineSnapshot(`
    "
    Skipped
      raft × disk; craq × disk:
        No disks here.

    Every cell was skipped, so nothing was tested.

    2 cells: 0 passed, 0 failed, 0 undecided, 2 skipped."
  `);
});

it('shows the commands of the shrunk run and of the original run', () => {
  const row = fakeRow('raft × kill', { exitCode: 1, sentence, shrunk: shrunkOf('raft/small') });
  expect(
    formatMatrix({ rows: [row], skipped: [] }, replay)
      .split('\n')
      .slice(-5, -2),
  ).toEqual([
    '  Process 1 read null from key k1. (20 seeds run) The failure needs a kill of n1.',
    '  shrunk:   harness replay store/raft/small',
    '  original: harness test --plan raft × kill --seed 1',
  ]);
});

it('lists what the passing cells have excused', () => {
  const noted = fakeRow('etcd × disk', { notes: ['Seed 2 had a node that did not start again.'] });
  expect(formatMatrix({ rows: [fakeRow('etcd × kill'), noted], skipped: [] }, replay)).toMatchInlineSnapshot(`
    "
      cell                             held                availability write outage recovery operations
    ✓ etcd × kill                      linearizable               99.1%            –    1.2 s     42,104
    ✓ etcd × disk                      linearizable               99.1%            –    1.2 s     42,104

    The availability is the fraction of operations that succeeded during faults, from the confirmation
    of a fault until its healing. The write outage is the longest time in which the clients kept calling
    and no write succeeded. The recovery is the longest time from the end of a healing until a value was
    written again.

    Passed with notes
      etcd × disk:
        Seed 2 had a node that did not start again.

    2 cells: 2 passed, 0 failed, 0 undecided."
  `);
});
