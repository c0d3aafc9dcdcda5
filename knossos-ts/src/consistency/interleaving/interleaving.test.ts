import { expect, test } from 'vitest';
import { checkSync } from '../../check-history.ts';
import type { HistoryEvent } from '../../history/operation.ts';
import { Script } from '../../testing/script.ts';
import type { ModelsOptions } from '../options.ts';
import { historyOf } from '../testing/history-of.ts';

const judge = (history: readonly HistoryEvent[], options: Partial<ModelsOptions> = {}) =>
  checkSync(history, { models: ['sequential'], initial: 0, ...options }).verdicts.get('sequential');

test.each([
  ['a lagging reader', true, ['w x 1; w x 2; w x 1', '; ; r x 1; r x 2']],
  ['a reader that goes backward', false, ['w x 1; w x 1; w x 2', 'r x 2; r x 1']],
  ['an indeterminate write that takes effect late', true, ['w x 1; w x 2', 'r x 2; r x 1', '?w x 1']],
  ['an indeterminate write that is needed twice', false, ['w x 2; r x 1; w x 2; r x 1; w x 1', '?w x 1']],
  ['keys that have an order each, but none together', false, ['w x 1; w x 1; r x 1; r y 0', 'w y 1; r x 0']],
  ['a rewritten initial value', true, ['w x 1; w x 0', '; ; r x 0; r x 1; r x 0']],
  ['a stale list with a repeated element', true, ['a x 1; a x 1', '; ; l x 1; l x 1,1']],
])('with repeated values, the verdict on %s is %s', (_, valid, sessions) => {
  expect(judge(historyOf(...sessions))?.valid).toBe(valid);
});

test('a counterexample keeps the writes that could explain its reads, and no others', () => {
  const verdict = judge(historyOf('r x 1; r x 0', 'w x 1; w x 3', 'w x 1; r x 3; w y 1'));
  expect(verdict).toMatchObject({
    counterexample: {
      sentence:
        'Process 0 read 1 from key x, then read 0 from key x. No sequential order explains that, with or without the 2 other updates that could matter.',
      operations: [{ output: 1 }, { input: 1 }, { input: 1 }, { output: 0 }],
      verified: true,
    },
  });
});

test('a read of a set may need an indeterminate add, and an add that waits for another key', () => {
  const script = new Script('x').does(0, 'read', null, [1, 2]).invoke(1, 'add', 1).info(1, 'add');
  const { events } = script.does(2, 'add', 9, 9).does(2, 'add', 2, null);
  const history = events.map((event) => (event.value === 9 ? { ...event, key: 'y' } : event));
  expect(judge(history, { dataType: 'set', initial: null })).toEqual({ valid: true });
});

test('an exhausted budget gives unknown', () => {
  // Given an odd count, which none of the many subsets of the even amounts explains.
  const script = new Script().does(0, 'read', null, 1_001);
  for (let process = 1; process <= 50; process++) script.does(process, 'add', 2 * process, null);
  const within = (budget: object) => judge(script.events, { dataType: 'counter', budget });
  expect(within({ bytes: 100_000 })).toMatchObject({ valid: 'unknown', reason: 'memory' });
  expect(within({ milliseconds: 50 })).toMatchObject({ valid: 'unknown', reason: 'time' });
});

test('a history without keys is explained without a key', () => {
  expect(judge(new Script(null).does(1, 'read', null, 6).events)).toMatchObject({
    counterexample: { sentence: 'Process 1 observed 6, but no operation wrote that value.' },
  });
});
