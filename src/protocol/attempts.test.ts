import { expect, test } from 'vitest';
import { nodeId } from '../core/ids.ts';
import { Attempts } from './attempts.ts';

const n1 = nodeId('n1');
const error = { code: null, text: 'no answer' };

test('an operation fails if all of its attempts failed definitely', () => {
  const attempts = new Attempts();
  for (let count = 0; count < 2; count++) attempts.settleAsDefinite(attempts.open(n1, 'effect'));
  attempts.open(n1, 'harmless');

  expect(attempts.outcome(error)).toEqual({ type: 'fail', error });
});

test('one unsettled attempt makes the outcome indeterminate', () => {
  const attempts = new Attempts();
  attempts.open(n1, 'effect');
  attempts.settleAsDefinite(attempts.open(n1, 'effect'));

  expect(attempts.inDoubt).toBe(true);
  expect(attempts.outcome(error)).toEqual({ type: 'info', error });
});

test('ids are never reused, and attempts of the previous operation are forgotten', () => {
  const attempts = new Attempts();
  const early = attempts.open(n1, 'effect');
  attempts.beginOperation();
  const late = attempts.open(nodeId('n2'), 'effect');

  expect([early, late]).toEqual([1, 2]);
  expect([attempts.has(early), attempts.has(late)]).toEqual([false, true]);
  expect(attempts.nodeOf(late)).toBe('n2');
  expect(() => attempts.settleAsDefinite(early)).toThrow('attempt 1 does not belong to the current operation');
});
