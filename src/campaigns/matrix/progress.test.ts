import { describe, expect, it } from 'vitest';
import type { CommandRecord } from '../../report/run-summary.ts';
import { type MatrixPlan, type MatrixRecord, Progress, requireSameCells } from './progress.ts';
import { fakeRow } from './testing/rows.ts';

const plan: MatrixPlan = {
  asked: { systems: 'raft', seed: '1' },
  cells: ['a', 'b', 'c', 'd'],
  own: [0, 1, 2, 3],
  shard: null,
  whyLeft: () => ({ sentence: 'Interrupted.', repeat: 'harness matrix --resume' }),
};

const record: CommandRecord = {
  schema: 1,
  id: '20261201T020000.000Z-0001',
  command: 'matrix',
  startedAt: '2026-12-01T02:00:00.000Z',
  seconds: 10,
  exitCode: 2,
  rows: [],
  skipped: [],
};

/** Cell c finished before a, b is unsupported, and d has not run. */
function interrupted(): CommandRecord {
  const progress = new Progress(plan, null);
  progress.skip(1, 'No clocks here.');
  progress.add(2, fakeRow('c'));
  progress.add(0, fakeRow('a'));
  return progress.complete(record);
}

describe('the progress of a matrix', () => {
  it('is recorded in cell order', () => {
    expect(interrupted()).toEqual({
      ...record,
      rows: [fakeRow('a'), fakeRow('c')],
      skipped: [{ title: 'b', reason: 'No clocks here.' }],
      gaps: [{ title: 'd', brief: 'not run', sentence: 'Interrupted.', repeat: 'harness matrix --resume' }],
      matrix: { asked: plan.asked, cells: plan.cells, rows: [0, 2], skipped: [1], left: [3] },
    });
  });

  it('resumes in the same record with the cells that have no row', () => {
    const progress = new Progress(plan, interrupted());
    expect(progress.left).toEqual([1, 3]);
    progress.skip(1, 'No clocks here.');
    progress.add(3, fakeRow('d'));
    const whole = progress.complete({ ...record, id: 'other', startedAt: 'later', seconds: 5 });
    expect(whole).toMatchObject({ id: record.id, startedAt: record.startedAt, seconds: 15, matrix: { left: [] } });
    expect(whole.rows.map(({ title }) => title)).toEqual(['a', 'c', 'd']);
  });

  it('ignores the cells of other shards', () => {
    const shard = { index: 2, count: 2 };
    const progress = new Progress({ ...plan, own: [1, 3], shard }, null);
    expect(progress.left).toEqual([1, 3]);
    expect(progress.complete(record).shard).toEqual(shard);
  });

  it('exits 1 for a violation, else 2 for anything undecided or missing, else 0', () => {
    const codes = (...given: readonly (0 | 1 | 2)[]): number => {
      const progress = new Progress({ ...plan, own: given.map((_, cell) => cell) }, null);
      for (const [cell, exitCode] of given.entries()) progress.add(cell, fakeRow('x', { exitCode }));
      return progress.exitCode;
    };
    expect([codes(0, 0), codes(0, 2, 1), codes(0, 2), codes()]).toEqual([0, 1, 2, 2]);
    const progress = new Progress(plan, null);
    progress.add(0, fakeRow('a'));
    expect(progress.exitCode).toBe(2);
    for (const cell of [1, 2, 3]) progress.skip(cell, 'Not here.');
    expect(progress.exitCode).toBe(0);
  });

  it('counts skipped cells as a gap with --fail-on-skip, unless there is a violation', () => {
    const progress = new Progress({ ...plan, failsOnSkip: true, own: [0, 1] }, null);
    progress.add(0, fakeRow('a'));
    progress.skip(1, 'No clocks here.');
    expect(progress.exitCode).toBe(2);
    expect(progress.complete(record)).toMatchObject({
      skipped: [{ title: 'b', reason: 'No clocks here.' }],
      gaps: [{ title: 'skipped cells', brief: 'not allowed' }],
    });
    progress.add(0, fakeRow('a', { exitCode: 1 }));
    expect(progress.exitCode).toBe(1);
  });
});

it('resuming fails if the cells differ, and names the difference', () => {
  const earlier = interrupted() as MatrixRecord;
  requireSameCells(earlier, plan.cells);
  expect(() => requireSameCells(earlier, ['a', 'b', 'c'])).toThrow('had different cells: d was removed.');
  expect(() => requireSameCells(earlier, [...plan.cells, 'e'])).toThrow('had different cells: e was added.');
});
