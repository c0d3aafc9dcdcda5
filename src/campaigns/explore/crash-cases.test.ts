import { expect, it } from 'vitest';
import type { CallSite } from '../../core/observed/disk-calls.ts';
import { identifyGroup } from '../seeds/failure-groups.ts';
import { fakeSeedResult } from '../testing/seed-results.ts';
import { type CrashCase, assignSeeds, hasTimeForCases, isCoveredCase, withCase } from './crash-cases.ts';

it('after a calibration of 10 s, a search lists its cases with --for 200s and without --for, but not with --for 100s', () => {
  expect([200, undefined, 100].map((seconds) => hasTimeForCases(10, seconds))).toEqual([true, true, false]);
});

const cases = Array.from({ length: 200 }, (_, index) => index);

it('half of the seeds get the cases in order, but not the first seed', () => {
  const bySeed = assignSeeds(cases, 1000);
  expect([...bySeed.values()]).toEqual(cases);
  expect(bySeed.has(1000)).toBe(false);
  expect(Math.max(...bySeed.keys()) - 1000).toBeCloseTo(400, -1);
});

it.each([2, 3, 6, 12])('the other seeds reach every row of a table with %i rows', (rows) => {
  const bySeed = assignSeeds(cases, 0);
  const others = Array.from({ length: 150 }, (_, seed) => seed).filter((seed) => !bySeed.has(seed));
  expect(new Set(others.map((seed) => seed % rows)).size).toBe(rows);
});

it('shards divide the cases, and each starts with a good one', () => {
  const shards = [1, 2, 3].map((index) => [...assignSeeds(cases, index * 1e9, { index, count: 3 }).values()]);
  expect(shards.map(([first]) => first)).toEqual([0, 1, 2]);
  expect(shards.flat().toSorted((one, other) => one - other)).toEqual(cases);
});

const crashAt = (file: string): CrashCase => ({
  request: { system: 'etcd', seed: 1 },
  siteId: file,
  problem: {
    type: 'call',
    effect: 'kill',
    occurrence: 1,
    site: { call: 'write', file, functions: [] } as unknown as CallSite,
  },
});
const twoCases = {
  bySeed: new Map([
    [1, crashAt('wal')],
    [2, crashAt('db')],
  ]),
  total: 2,
};

it('the same failure at another site has another symptom, and is in another group', () => {
  const lostWrite = { kind: 'violation', claim: 'linearizable', anomaly: 'lost write' } as const;
  const results = [1, 2, 3].map((seed) =>
    withCase(twoCases, fakeSeedResult(seed, { kind: 'violated', symptoms: [lostWrite] })),
  );
  expect(results.map(({ symptoms }) => symptoms)).toEqual([
    [lostWrite, { kind: 'case', outcome: 'failed', fault: 'kill', site: 'write wal' }],
    [lostWrite, { kind: 'case', outcome: 'failed', fault: 'kill', site: 'write db' }],
    [lostWrite],
  ]);
  expect(new Set(results.map(identifyGroup)).size).toBe(3);
});

it('only a case with a verdict counts as covered', () => {
  const results = [fakeSeedResult(1), fakeSeedResult(2, { kind: 'inconclusive' }), fakeSeedResult(3)];
  expect(results.map((result) => isCoveredCase(withCase(twoCases, result)))).toEqual([true, false, false]);
});
