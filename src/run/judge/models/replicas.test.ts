import { type HistoryEvent, pairOperations } from 'knossos-ts';
import { expect, test } from 'vitest';
import type { Instant } from '../../../core/time.ts';
import { type Mark, marksOf, markEvent } from '../../history/marks.ts';
import { checkConvergence, stalenessReport } from './replicas.ts';

const nodes = ['n1', 'n2'];

/** Returns a history that writes 1 and then 2 to x, reads 1, and ends with the given marks. */
const history = (...marks: readonly Mark[]): HistoryEvent[] =>
  [
    { time: 1, process: 0, type: 'invoke', f: 'write', key: 'x', value: 1 } as const,
    { time: 2, process: 0, type: 'ok', f: 'write', key: 'x', value: 1 } as const,
    { time: 3, process: 0, type: 'invoke', f: 'write', key: 'x', value: 2 } as const,
    { time: 4, process: 0, type: 'ok', f: 'write', key: 'x', value: 2 } as const,
    { time: 9, process: 1, type: 'invoke', f: 'read', key: 'x', value: null } as const,
    { time: 9, process: 1, type: 'ok', f: 'read', key: 'x', value: 1 } as const,
    ...marks.map((mark, offset) => markEvent((10 + offset) as Instant, mark)),
  ].map((event, index) => ({ index, ...event }));

const healed: Mark = { mark: 'phase', phase: 'quiesce' };
const peek = (pass: number, node: string, value: number | null): Mark => ({
  mark: 'peek',
  round: pass,
  node,
  values: { x: value },
});

const judged = (...marks: readonly Mark[]) => {
  const events = history(...marks);
  return checkConvergence(pairOperations(events), marksOf(events), nodes, { isComplete: true, onlyCompare: false });
};

test('replicas converge at the time when the last replica is first seen with its final value', () => {
  const found = judged(healed, peek(1, 'n1', 2), peek(1, 'n2', 1), peek(2, 'n1', 2), peek(2, 'n2', 2));

  expect(found?.report).toEqual({ valid: true, keys: 1, nodes: 2, agreed: 1, after: 4, lost: 0 });
  expect(found?.found.valid).toBe(true);
});

test('replicas that differ in the last pass have not converged, and the message names them', () => {
  const found = judged(healed, peek(1, 'n1', 2), peek(1, 'n2', 1));

  expect(found?.report).toMatchObject({ valid: false, agreed: 0, after: null });
  expect(found?.found.refutation?.sentence).toBe('Replicas diverged on key x: n1 ended with 2 and n2 with 1.');
});

test('an excuse covers divergence, but not a key that every replica has lost', () => {
  const options = { isComplete: true, onlyCompare: false, keepsKeys: true, excuse: 'two versions' };
  const histories = [2, null].map((value) => history(healed, peek(1, 'n1', value), peek(1, 'n2', null)));
  const found = histories.map((events) => checkConvergence(pairOperations(events), marksOf(events), nodes, options));

  expect(found.map((one) => one?.report.valid)).toEqual(['unknown', false]);
});

test('a node that abstains in the last pass does not diverge, whatever it held before', () => {
  const abstains: Mark = { mark: 'peek', round: 2, node: 'n2', values: {} };
  const found = judged(healed, peek(1, 'n1', 2), peek(1, 'n2', 1), peek(2, 'n1', 2), abstains);

  expect(found?.found).toMatchObject({
    valid: true,
    summary: '2 nodes converged on 1 key within 1 ms in the final phase; 0 keys had more than one copy to compare',
  });
});

test('convergence is unknown if a node did not respond in the last pass', () => {
  const found = judged(healed, peek(1, 'n1', 2), peek(1, 'n2', 2), peek(2, 'n1', 2));

  expect(found?.found).toMatchObject({ valid: 'unknown' });
  expect(found?.found.summary).toContain('n2');
});

test('a lost acknowledged write is counted, but does not violate the model', () => {
  const found = judged(healed, peek(1, 'n1', 1), peek(1, 'n2', 1));

  expect(found?.report).toMatchObject({ valid: true, lost: 1 });
});

test('there is no result if the nodes were never read', () => {
  expect(judged(healed)).toBeNull();
});

const limits = { isLinearizable: false, milliseconds: 5_000, bytes: 2 ** 20 };

test('a read of a value overwritten 5 ns earlier is stale by one write', () => {
  expect(stalenessReport(pairOperations(history()), limits)).toEqual({
    reads: 1,
    stale: 1,
    undecided: 0,
    writes: {
      p50: 1,
      p99: 1,
      max: 1,
      histogram: [
        { upTo: 0, count: 0 },
        { upTo: 1, count: 1 },
      ],
    },
    age: {
      p50: 5,
      p99: 5,
      max: 5,
      histogram: [0, 1, 2, 4, 8].map((upTo) => ({ upTo, count: upTo === 8 ? 1 : 0 })),
    },
    // Delta is only accurate to a microsecond, so the read at 9 ns is moved to the very start.
    delta: { kind: 'delta', nanoseconds: 10 },
  });
});

test('Delta-atomicity is 0 for a linearizable history, and unknown after a timeout', () => {
  const deltaWith = (more: Partial<typeof limits>) =>
    stalenessReport(pairOperations(history()), { ...limits, ...more })?.delta;

  expect(deltaWith({ isLinearizable: true })).toEqual({ kind: 'delta', nanoseconds: 0 });
  expect(deltaWith({ milliseconds: 0 })).toEqual({ kind: 'unknown', seconds: 0 });
});
