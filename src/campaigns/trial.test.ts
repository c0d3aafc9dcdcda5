import { expect, test } from 'vitest';
import { judgeTrial } from './trial.ts';

const model = { model: 'linearizable', judged: true, valid: true };
const staleRead = { kind: 'violation', claim: 'linearizable', anomaly: 'stale read' } as const;
const lostWrite = { ...staleRead, changesData: true, anomaly: 'lost write' } as const;
const failing = (...symptoms: object[]) => ({ outcome: { kind: 'violated' }, symptoms });
const missing = (name: string) => ({ outcome: { kind: 'inconclusive' }, coverage: [{ name, met: false }] });
const judge = (changes: object, expectation: Parameters<typeof judgeTrial>[1]) =>
  judgeTrial({ models: [model], coverage: [], outcome: { kind: 'valid' }, ...changes } as never, expectation).verdict;

test.each([
  ['a pass', {}, 'passed'],
  ['a short run without a cas', missing('cas swapped'), 'passed'],
  ['the same violation', failing(lostWrite), 'recurred'],
  ['a stale read', failing(staleRead), 'other-failure'],
  ['a crash', failing({ kind: 'finding', finding: 'exit' }), 'other-failure'],
  ['a fault without effect', missing('faults proven'), 'undecided'],
  ['a claim that was not enforced', { models: [{ ...model, judged: false }] }, 'undecided'],
  ['an undecided claim', { models: [{ ...model, valid: 'unknown' }] }, 'undecided'],
  ['an unexplained observation', { ...missing('cas swapped'), symptoms: [lostWrite] }, 'undecided'],
])('if a lost write is expected, %s gives the verdict in the table', (_name, changes, verdict) => {
  expect(judge(changes, { expects: lostWrite })).toBe(verdict);
});

test('under another seed, any violation of the claim is a recurrence', () => {
  expect(judge(failing(staleRead), { expects: lostWrite, depth: 'kind' })).toBe('recurred');
});

test('a trial that expects no failure passes only if it has tested enough', () => {
  const verdicts = [{}, missing('cas swapped'), failing(staleRead)].map((changes) => judge(changes, {}));
  expect(verdicts).toEqual(['passed', 'undecided', 'other-failure']);
});
