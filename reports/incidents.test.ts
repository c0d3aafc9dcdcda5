import { expect, test } from 'vitest';
import { getIncidents } from './incidents.ts';
import { finding, weakerClaimViolated, older, weakerClaim, valid, violated } from './testing/runs.ts';

const summarize = ({ run }: ReturnType<typeof valid>): readonly unknown[] =>
  getIncidents(run).map(({ evidence, models, promised, nodes, faults, keyCount }) => [
    evidence.kind,
    models,
    promised,
    nodes,
    faults,
    keyCount,
  ]);

test('returns the stored incidents unchanged', () => {
  const { run } = violated();
  expect(getIncidents(run)).toBe(run.incidents);
});

test('derives an incident for each violated claim in an older report, with the faults at that time', () => {
  const during = [{ id: 2, state: 'active' }];
  expect(summarize(older())).toEqual([['key', ['linearizable'], true, ['n1'], during, 21]]);
  expect(summarize(weakerClaimViolated())).toEqual([['cycle', ['sequential'], true, ['n1'], during, 0]]);
  expect(summarize(valid())).toEqual([]);
});

test('names the most recent fault if none was active', () => {
  expect(summarize(finding())).toEqual([['crash', [], true, ['n3'], [], 0]]);
  const { run, history } = finding();
  const late = { ...run.findings[0]!, at: 30e9 };
  expect(summarize({ run: { ...run, findings: [late] }, history })).toEqual([
    ['crash', [], true, ['n3'], [{ id: 2, state: 'ended' }], 0],
  ]);
});

test('a violation of an unclaimed model is an incident only if every claim holds', () => {
  expect(summarize(weakerClaim())).toEqual([
    ['key', ['linearizable'], false, ['n1'], [{ id: 2, state: 'active' }], 21],
  ]);
});
