import { expect, it } from 'vitest';
import type { NodeWarning } from '../core/node-warnings.ts';
import { groupFailures } from './failure-groups.ts';
import type { SeedResult } from './seed-result.ts';
import { fakeSeedResult } from './testing/seed-results.ts';

const group = (...failures: readonly Partial<SeedResult>[]) =>
  groupFailures(failures.map((one, seed) => fakeSeedResult(seed, one))).map((all) => all.map(({ seed }) => seed));
const finding = (kind: string, reason: string) => ({ findings: [kind], reasons: [reason] });
const warned = (...kinds: readonly NodeWarning['kind'][]) => ({
  warnings: kinds.map((kind) => ({ kind, at: 0, nodes: [], term: 1, text: '' })),
});

it('separates anomalies', () => {
  expect(group({ headline: 'stale read' }, { headline: 'lost write' }, { headline: 'stale read' })).toEqual([
    [0, 2],
    [1],
  ]);
});

it('separates crashes by message and line, but not by node, time or value', () => {
  const reasons = [
    'n1 crashed at 1.20 s: index -1 (raft.go:241)',
    'n2 crashed at 800 ms: index 1,024 (raft.go:241)',
    'n1 crashed at 1.20 s: index -1 (raft.go:300)',
    'n1 crashed at 1.20 s: nil map (raft.go:241)',
  ];
  expect(group(...reasons.map((reason) => finding('exit', reason)))).toEqual([[0, 1], [2], [3]]);
});

it('groups stalls of different nodes', () => {
  expect(group(finding('liveness', 'n1 stalled'), finding('liveness', 'n1 and n2 stalled'))).toEqual([[0, 1]]);
});

it('separates broken rules, ignoring their consequences', () => {
  expect(group(warned('replaced-commit', 'lost-entry'), warned('double-vote'), warned('lost-entry'), {})).toEqual([
    [0, 2],
    [1],
    [3],
  ]);
});
