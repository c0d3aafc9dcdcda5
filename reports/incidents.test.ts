import { expect, test } from 'vitest';
import { incidentsOf } from './incidents.ts';
import { finding, weakerClaimViolated, older, weakerClaim, valid, violated } from './testing/runs.ts';

const told = ({ run }: ReturnType<typeof valid>): readonly unknown[] =>
  incidentsOf(run).map(({ evidence, models, promised, nodes, faults, keyCount }) => [
    evidence.kind,
    models,
    promised,
    nodes,
    faults,
    keyCount,
  ]);

test('the incidents of a report are taken as they are', () => {
  const { run } = violated();
  expect(incidentsOf(run)).toBe(run.incidents);
});

test('an older report gets an incident for each broken promise, with the faults of that time', () => {
  const during = [{ id: 2, state: 'active' }];
  expect(told(older())).toEqual([['key', ['linearizable'], true, ['n1'], during, 21]]);
  expect(told(weakerClaimViolated())).toEqual([['cycle', ['sequential'], true, ['n1'], during, 0]]);
  expect(told(valid())).toEqual([]);
});

test('where no fault was active, the last one before is named', () => {
  expect(told(finding())).toEqual([['crash', [], true, ['n3'], [], 0]]);
  const { run, history } = finding();
  const late = { ...run.findings[0]!, at: 30e9 };
  expect(told({ run: { ...run, findings: [late] }, history })).toEqual([
    ['crash', [], true, ['n3'], [{ id: 2, state: 'ended' }], 0],
  ]);
});

test('what nobody promised is an incident only where every promise was kept', () => {
  expect(told(weakerClaim())).toEqual([['key', ['linearizable'], false, ['n1'], [{ id: 2, state: 'active' }], 21]]);
});
