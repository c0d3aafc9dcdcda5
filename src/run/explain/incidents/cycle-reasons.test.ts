import { checkSync } from 'knossos-ts';
import { expect, test } from 'vitest';
import { historyOf } from '../../../../knossos-ts/src/consistency/testing/history-of.ts';
import { explainCycle } from './cycle-reasons.ts';

function reasons(...lines: string[]): readonly string[] {
  const verdict = checkSync(historyOf(...lines), { models: 'all', initial: 0 }).verdicts.get('sequential');
  if (verdict?.valid !== false) throw new Error('The history must be a violation');
  const names = new Map<number | 'initial', string>(
    verdict.counterexample.operations.map(({ id, f, key, input, output }) => [
      id,
      `${f} ${key as string} ${JSON.stringify(input ?? output)}`,
    ]),
  );
  return explainCycle(verdict.counterexample).map(
    ({ before, after, rule }) => `${names.get(before)} > ${names.get(after)}: ${rule}`,
  );
}

test('explains a stale read in time order, including the read', () => {
  expect(reasons('w x 1; w x 2; r x 1')).toEqual([
    'write x 1 > write x 2: session',
    'write x 2 > read x 1: session',
    'write x 1 > read x 1: reads-from',
  ]);
});

test('omits edges from the initial value', () => {
  expect(reasons('w x 1; r x 0')).toEqual(['write x 1 > read x 0: session']);
});

test('two swaps of the same value both follow its write', () => {
  expect(reasons('w x 1', '; c x 1 2', '; c x 1 3')).toEqual([
    'write x 1 > cas x [1,2]: reads-from',
    'write x 1 > cas x [1,3]: reads-from',
  ]);
});

test('a cycle over two keys stays a cycle', () => {
  expect(reasons('w x 1; r y 0', 'w y 1; r x 0').toSorted()).toEqual([
    'read x 0 > write x 1: read-before-overwrite',
    'read y 0 > write y 1: read-before-overwrite',
    'write x 1 > read y 0: session',
    'write y 1 > read x 0: session',
  ]);
});

test('two swaps of the initial value remain a cycle, because no write precedes them', () => {
  expect(reasons('c x 0 1', '; c x 0 2')).toEqual([
    'cas x [0,1] > cas x [0,2]: read-before-overwrite',
    'cas x [0,2] > cas x [0,1]: read-before-overwrite',
  ]);
});

test('expands nested inferences into their underlying facts', () => {
  expect(reasons('w x 1; w x 5; w y 7', '; c x 1 2; r y 7; r y 7; r x 2')).toEqual([
    'write x 1 > write x 5: session',
    'write x 1 > cas x [1,2]: reads-from',
    'write x 5 > write y 7: session',
    'write y 7 > read y 7: reads-from',
    'read y 7 > read x 2: session',
    'cas x [1,2] > read x 2: reads-from',
  ]);
});
