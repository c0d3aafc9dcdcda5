import { describe, expect, test } from 'vitest';
import { type Drift, findDrifts } from './drift.ts';
import type { Figures } from './run-summary.ts';
import { repeatedRuns } from './testing/repeated-runs.ts';
import { rowOf } from './testing/rows.ts';

const rows = (all: readonly Figures[]) => all.map((figures) => rowOf({ figures }));

/** Compares every run with the twenty runs before it, as a nightly job would. */
const alarmsIn = (nights: readonly Figures[]): readonly Drift[] =>
  nights.flatMap((figures, at) => findDrifts(rowOf({ figures }), rows(nights.slice(Math.max(0, at - 20), at))));

/** Permutes the runs. `step` must be coprime to their number. */
const reordered = (nights: readonly Figures[], step: number): readonly Figures[] =>
  nights.map((_, at) => nights[(at * step) % nights.length] as Figures);

describe.each([...repeatedRuns])('%s', (_plan, nights) => {
  const orders = [1, 7, 11, 13, 17, 19, 23, 29].map((step) => reordered(nights, step));
  const usual = nights.slice(0, 20);
  const last = nights[20] as Figures;

  test('ordinary noise is not reported', () => {
    const alarms = orders.flatMap(alarmsIn);
    expect(alarms.length / (orders.length * nights.length * 3)).toBeLessThan(0.003);
  });

  test('one outlier does not mask the next', () => {
    const bad = { ...last, ok: last.ok / 50 };
    expect(findDrifts(rowOf({ figures: bad }), rows([...usual, bad])).map(({ figure }) => figure)).toEqual([
      'throughput',
    ]);
  });
});

test('reports lower throughput, lower availability and slower recovery', () => {
  const nights = repeatedRuns.get('raft × kill') ?? [];
  const last = nights[20] as Figures;
  const served = { ok: Math.round(last.served.all * 0.4), all: last.served.all };
  const worse = { ...last, ok: last.ok / 2, served, recovery: 6e9 };
  expect(findDrifts(rowOf({ figures: worse }), rows(nights.slice(0, 20))).map(({ figure }) => figure)).toEqual([
    'throughput',
    'availability',
    'recovery',
  ]);
});

const steady = rowOf().figures;

test('reports the usual value, and whether the change is an improvement', () => {
  const faster = { ...steady, ok: 3800, recovery: 6e9 };
  expect(findDrifts(rowOf({ figures: faster }), rows(Array.from({ length: 8 }, () => steady)))).toEqual([
    { figure: 'throughput', value: 190, usual: 95, isWorse: false },
    { figure: 'recovery', value: 6e9, usual: 6e8, isWorse: true },
  ]);
});

test('reports nothing if there are too few runs with the same number of seeds', () => {
  const slow = rowOf({ figures: { ...steady, ok: 10 } });
  expect(findDrifts(slow, rows(Array.from({ length: 7 }, () => steady)))).toEqual([]);
  const batches = Array.from({ length: 20 }, () => rowOf({ seeds: { first: 1, count: 20, failed: 0 } }));
  expect(findDrifts(slow, batches)).toEqual([]);
});

test('ignores metrics that a run does not have', () => {
  const calm = { ...steady, ok: 10, served: { ok: 0, all: 0 }, recovery: null, worked: 0 };
  expect(findDrifts(rowOf({ figures: calm }), rows(Array.from({ length: 20 }, () => steady)))).toEqual([]);
});
