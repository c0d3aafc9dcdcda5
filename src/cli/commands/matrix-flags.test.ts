import { expect, it } from 'vitest';
import type { CommandRecord } from '../../report/run-summary.ts';
import { findInterrupted } from './matrix-flags.ts';

const matrix = { asked: { systems: 'raft', seed: '1' }, cells: ['a'], rows: [], skipped: [], left: [0] };
const record: CommandRecord = {
  schema: 1,
  id: 'plain',
  command: 'matrix',
  startedAt: '2026-12-01T02:00:00.000Z',
  seconds: 10,
  exitCode: 2,
  rows: [],
  skipped: [],
};
const interrupted = (): CommandRecord => ({ ...record, id: 'newer', matrix });
const finished = { ...record, matrix: { ...matrix, left: [] } };

it('--resume picks the newest interrupted matrix', () => {
  const older = { ...interrupted(), id: 'older' };
  expect(findInterrupted([older, interrupted(), finished, record], { systems: 'raft' }, 'store')).toEqual(
    interrupted(),
  );
});

it('--resume fails if no matrix was interrupted', () => {
  expect(() => findInterrupted([finished, record], {}, 'night')).toThrow(
    'There is no interrupted matrix in night. Remove --resume, or choose another --store.',
  );
});

it('--resume fails if the flags differ, and names the difference', () => {
  expect(() => findInterrupted([interrupted()], { systems: 'craq' }, 'store')).toThrow(
    'The interrupted matrix from 2026-12-01T02:00:00.000Z has --system raft, not --system craq.',
  );
  expect(() => findInterrupted([interrupted()], { set: ['x=1', 'y=2'] }, 'store')).toThrow(
    'has no --set, not --set x=1 --set y=2.',
  );
});
