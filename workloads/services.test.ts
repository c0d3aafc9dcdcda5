import assert from 'node:assert/strict';
import type { Operation } from 'knossos-ts';
import { describe, expect, it } from 'vitest';
import type { Property } from '../src/generators/workload.ts';
import type { PastOperations } from '../src/protocol/invariants.ts';
import { invariants } from './invariants.ts';
import { jobs } from './jobs.ts';

/** An operation that starts at `called`, and takes one step unless it is indeterminate. */
const at = (called: number, f: string, fields: Partial<Operation> = {}): Operation => ({
  id: called,
  process: 0,
  f,
  key: null,
  input: null,
  output: null,
  type: 'ok',
  called,
  returned: fields.type === 'info' ? Infinity : called + 1,
  invokedAt: called * 1e9,
  completedAt: (called + 1) * 1e9,
  ...fields,
});

function verdict(property: Property | undefined, history: readonly Operation[]): string | boolean | undefined {
  const result = property?.check(history, 100);
  return result?.valid === false ? result.violation.name : result?.valid;
}

describe('jobs', () => {
  const submitted = (['ok', 'ok', 'info', 'fail'] as const).map((type, index) =>
    at(2 * index, 'submit', { type, input: index + 1 }),
  );

  it.each([
    [[1, 2], [1, 2], true, true],
    [[1, 2, 3], [1, 2, 3], true, true],
    [[1, 2], [1, 2, 2], 'duplicate job', true],
    [[1], [1], 'lost job', 'lost job'],
    [[1], [1, 3], 'unknown', 'unknown'],
    [[], [], 'unknown', 'unknown'],
    [[1, 2, 4], [1, 2, 4], 'refused job ran', 'refused job ran'],
  ])('with the executions %j and then %j, exactly once is %s and at least once is %s', (early, last, once, atLeast) => {
    const history = [...submitted, at(102, 'listDone', { output: early }), at(104, 'listDone', { output: last })];
    expect([verdict(jobs.property, history), verdict(jobs.property?.weaker, history)]).toEqual([once, atLeast]);
  });
});

describe('invariants', () => {
  const define = (check: (value: never, past: PastOperations) => unknown, atomic = false) =>
    invariants.forSystem?.({
      kind: 'store',
      own: { operations: { pay: {} }, invariants: { sum: { atomic, check } } },
    } as never).property;
  const read = (called: number, output: number, fields = {}) =>
    at(called, 'readInvariant', { key: 'sum', output, ...fields });
  const isZero = (sum: number) => assert.equal(sum, 0);

  it('are broken for a while only if they are not atomic', () => {
    const history = [read(0, 5), read(102, 5), read(104, 0)];
    expect([verdict(define(isZero), history), verdict(define(isZero, true), history)]).toEqual([true, 'sum']);
  });

  it('fail at the deadline, unless the service is still making progress', () => {
    expect([5, 6].map((early) => verdict(define(isZero), [read(102, early), read(104, 5)]))).toEqual([
      'sum',
      'unknown',
    ]);
  });

  it.each([
    [isZero, 'expected 0, but got 999990'],
    [() => assert.fail('\u001b[32mmoney\u001b[39m was\nmade'), 'money was made'],
  ])('say on one line which assertion failed', (check, message) => {
    const { summary } = define(check, true)!.check([read(0, 999_990)], null);
    expect(summary).toBe(`the invariant "sum" did not hold: ${message}`);
  });

  it.each(['n1', 'n2'])('fail if only %s has a wrong value', (wrong) => {
    const history = ['n1', 'n2', 'n1', 'n2'].map((node, index) => read(102 + index, Number(node === wrong), { node }));
    expect(verdict(define(isZero), history)).toBe('sum');
  });

  it('decide nothing if they could not be read at the deadline', () => {
    expect(verdict(define(isZero), [read(102, 5), read(104, 5, { type: 'fail' })])).toBe('unknown');
    expect(verdict(define(isZero), [read(102, 5, { type: 'fail' })])).toBe('unknown');
  });

  it('see the operations that overlap their read as indeterminate, and none that follow it', () => {
    const pay = (called: number, key: string, fields = {}) => at(called, 'pay', { key, ...fields });
    const history = [
      pay(0, 'done'),
      pay(2, 'refused', { type: 'fail' }),
      pay(4, 'timed out', { type: 'info' }),
      pay(6, 'slow', { returned: 9 }),
      read(8, 0, { returned: 12 }),
      pay(10, 'during'),
      pay(11, 'refused meanwhile', { type: 'fail' }),
      pay(14, 'later'),
    ];
    const seen: unknown[] = [];
    const record = (_: never, past: PastOperations) =>
      void seen.push(...[past.ok, past.failed, past.indeterminate].map((list) => list.map(({ id }) => id)));
    verdict(define(record, true), history);
    expect(seen).toEqual([['done'], ['refused'], ['timed out', 'slow', 'during', 'refused meanwhile']]);
  });

  it.each([
    [(value: { a: { b: 1 } }) => value.a.b, 'has a bug'],
    [async () => true, 'must not be async'],
    [() => 0, 'must return'],
  ])('with a bug in their own code are an error', (check, message) => {
    expect(() => verdict(define(check), [read(102, 0)])).toThrow(message);
  });
});
