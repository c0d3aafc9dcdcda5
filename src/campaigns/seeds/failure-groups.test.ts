import { expect, it } from 'vitest';
import type { NodeWarning } from '../../core/observed/node-warnings.ts';
import { identifyFinding, toGroupKey } from '../../run/facts/failure-identity.ts';
import { groupFailures, selectExamples } from './failure-groups.ts';
import type { SeedResult } from '../seed-result.ts';
import { fakeSeedResult } from '../testing/seed-results.ts';

const group = (...failures: readonly Partial<SeedResult>[]) =>
  groupFailures(failures.map((one, seed) => fakeSeedResult(seed, one))).map((all) => all.map(({ seed }) => seed));
const finding = (kind: string, text: string) => ({
  identity: toGroupKey([identifyFinding({ kind, node: 'n1', at: 0, text })]),
});
const warned = (...kinds: readonly NodeWarning['kind'][]) => ({
  warnings: kinds.map((kind) => ({ kind, at: 0, nodes: [], term: 1, text: '' })),
});

it('separates anomalies', () => {
  expect(group({ identity: 'stale read' }, { identity: 'lost write' }, { identity: 'stale read' })).toEqual([
    [0, 2],
    [1],
  ]);
});

it('separates crashes by message and line, but not by node or value', () => {
  const reasons = [
    'n1: index -1 (raft.go:241)',
    'n2: index 1,024 (raft.go:241)',
    'n1: index -1 (raft.go:300)',
    'n1: nil map (raft.go:241)',
  ];
  expect(group(...reasons.map((reason) => finding('crash', reason)))).toEqual([[0, 1], [2], [3]]);
});

it('selects another anomaly before another warning of the same anomaly', () => {
  const failures = [{}, {}, warned('lost-entry'), warned('double-vote'), { identity: 'stale read' }];
  const results = failures.map((one, seed) => fakeSeedResult(seed, one));
  expect(selectExamples(results, 3).map(({ seed }) => seed)).toEqual([0, 4, 2]);
});

it('groups stalls of different nodes', () => {
  expect(group(finding('liveness', 'No progress: n1'), finding('liveness', 'No progress: n1 and n2'))).toEqual([
    [0, 1],
  ]);
});

it('separates broken rules, ignoring their consequences', () => {
  expect(group(warned('replaced-commit', 'lost-entry'), warned('double-vote'), warned('lost-entry'), {})).toEqual([
    [0, 2],
    [1],
    [3],
  ]);
});
