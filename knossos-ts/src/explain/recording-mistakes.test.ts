import { expect, test } from 'vitest';
import { checkSync } from '../check-history.ts';
import type { DataTypeName } from '../data-types/catalogue.ts';
import { Script } from '../testing/script.ts';
import { analysisText } from '../text/analysis-text.ts';

function explained(dataType: DataTypeName, script: Script): { readonly sentence: string; readonly initial: unknown } {
  const { verdict } = checkSync(script.events, { model: dataType });
  if (verdict.valid !== false) throw new Error(`The history is ${verdict.valid}, not violated`);
  return { sentence: verdict.counterexample.sentence, initial: verdict.counterexample.initial };
}

test.each([
  ['register', new Script().does(1, 'write', 4, null).does(2, 'read', null, '4'), 'number 4'],
  ['register', new Script().does(1, 'write', '4', null).does(2, 'read', null, 4), 'string "4"'],
  ['cas-register', new Script().does(1, 'write', 4, null).does(2, 'cas', ['4', 5], { swapped: true }), 'number 4'],
  ['set', new Script().does(1, 'add', 4, null).does(2, 'read', null, ['4']), 'number 4'],
  ['fifo-queue', new Script().does(1, 'enqueue', 4, null).does(2, 'dequeue', null, '4'), 'number 4'],
  ['list-append', new Script().does(1, 'append', 4, null).does(2, 'read', null, ['4']), 'number 4'],
  [
    'key-value',
    new Script().does(1, 'txn', [['w', 'x', 4]], [['w', 'x', 4]]).does(2, 'txn', [['r', 'x', null]], [['r', 'x', '4']]),
    'number 4',
  ],
] as const)(
  'a %s that returns a value of the wrong type gets a hint about the written value (%#)',
  (model, script, written) => {
    expect(explained(model, script)).toEqual({
      sentence: expect.stringMatching(new RegExp(`; the written value is the ${written}\\.$`)),
      initial: undefined,
    });
  },
);

test.each([
  ['register', new Script().does(2, 'read', null, 0).does(1, 'write', 4, null), 0],
  ['register', new Script().does(2, 'read', null, 0).does(1, 'write', 4, null).does(1, 'write', 0, null), 0],
  ['cas-register', new Script().does(1, 'cas', [0, 4], { swapped: true }).does(2, 'read', null, 4), 0],
  ['set', new Script().does(1, 'read', null, [7, 8]).does(2, 'add', 4, null), [7, 8]],
  ['list-append', new Script().does(1, 'read', null, [7, 8]).does(2, 'append', 4, null), [7, 8]],
  ['fifo-queue', new Script().does(1, 'dequeue', null, 7), [7]],
  ['counter', new Script().does(1, 'read', null, 100).does(1, 'add', 1, null), 100],
] as const)(
  'a value read from a %s before any write is suggested as the initial value (%#)',
  (model, script, initial) => {
    expect(explained(model, script).initial).toEqual(initial);
    expect(checkSync(script.events, { model, initial }).verdict.valid).toBe(true);
  },
);

test('a value that is first read after a write is not suggested as the initial value', () => {
  const script = new Script().does(1, 'write', 4, null).does(2, 'read', null, 0);
  expect(explained('register', script).initial).toBeUndefined();
});

test('a write that is invoked after the read returned does not explain it', () => {
  const script = new Script().does(1, 'write', 4, null).does(2, 'read', null, 0).invoke(3, 'write', 0).fail(3, 'write');
  expect(explained('register', script).sentence).toContain('but nothing had tried to write 0 there by then.');
  const queue = new Script().does(2, 'dequeue', null, 7).invoke(3, 'enqueue', 7).fail(3, 'enqueue');
  expect(explained('fifo-queue', queue).sentence).toContain('but nothing had enqueued 7 there by then');
  const members = new Script().does(2, 'read', null, [7]).invoke(3, 'add', 7).fail(3, 'add');
  expect(explained('set', members).sentence).toContain('but nothing had added 7 there by then');
});

test.each([
  ['register', 'write', 'read', 9],
  ['set', 'add', 'read', [9]],
  ['fifo-queue', 'enqueue', 'dequeue', 9],
] as const)(
  'a %s that shows the value of a failed operation gets a hint to record it as info',
  (model, f, look, seen) => {
    const script = new Script().invoke(1, f, 9).fail(1, f).does(2, look, null, seen);
    const analysis = checkSync(script.events, { model });
    expect(analysis.verdict).toMatchObject({ valid: false, counterexample: { failed: 0 } });
    expect(analysisText(analysis, { model })).toContain('it may have taken effect: record it as info, not fail.');
  },
);

test.each([2, null])('a counter whose add of %j returns the previous count gets a hint', (amount) => {
  const { sentence } = explained('counter', new Script().does(1, 'add', amount, 0).does(2, 'read', null, amount ?? 1));
  expect(sentence).toMatch(/ 0; if an add returns the previous count, record the new count instead\.$/);
  expect(explained('counter', new Script().does(1, 'add', 2, 5)).sentence).not.toContain('record the new count');
});
