import { describe, expect, test } from 'vitest';
import { laggingStore } from '../../bench/consistency/lagging-store.ts';
import { check, checkSync } from '../check-history.ts';
import { Script } from '../testing/script.ts';
import { historyOf } from './testing/history-of.ts';

const load = { clients: 10, keys: 20, cas: 0.2, writes: 0.3, info: 0.01, behind: 100, seed: 3 };

describe('a long history from a store with lagging readers', () => {
  test('is sequential but not linearizable, even without a hint', async () => {
    const { holds, breaks, linearizability } = await check(
      laggingStore({ ...load, operations: 4_000, violation: undefined }),
      { models: 'all', workers: 0 },
    );
    expect({ holds, breaks, keys: linearizability?.keys.length }).toEqual({
      holds: ['sequential'],
      breaks: ['linearizable'],
      keys: 20,
    });
  });

  test('is refuted by a verified cycle if one read is non-monotonic', () => {
    const history = laggingStore({ ...load, operations: 4_000, violation: 'read goes back' });
    const verdict = checkSync(history, { models: ['sequential'] }).verdicts.get('sequential');
    if (verdict?.valid !== false) throw new Error(`found ${verdict?.valid}`);
    const { cycle, verified, operations } = verdict.counterexample;
    expect([verified, cycle[0]?.from === cycle.at(-1)?.to, operations.length < 30]).toEqual([true, true, true]);
  });
});

describe('a verdict', () => {
  test('names the weaker violated model and explains the violation', () => {
    const { verdicts } = checkSync(historyOf('w x 1; w x 2; r x 1'), { models: 'all', initial: 0 });
    expect(verdicts.get('sequential')).toMatchObject({
      valid: false,
      impliedBy: 'read-your-writes',
      counterexample: {
        verified: true,
        sentence: 'Process 0 went back to an older state: it read 1 from key x after its own newer write of 2 to x.',
      },
    });
  });

  test('describes a process with a negative number like any other', () => {
    const script = new Script().does(-1, 'write', 1, null).does(-1, 'write', 2, null).does(-1, 'read', null, 1);
    expect(checkSync(script.events, { models: ['read-your-writes'] }).verdicts.get('read-your-writes')).toMatchObject({
      counterexample: {
        sentence: 'Process -1 went back to an older state: it read 1 from key 17 after its own newer write of 2 to 17.',
      },
    });
  });

  test('includes evidence that indeterminate operations took effect, even if they observe each other in a cycle', () => {
    const history = historyOf('?c x 7 5', '?c x 5 6', '?c x 5 7', 'r x 6');
    const verdict = checkSync(history, { models: ['sequential'], initial: 0 }).verdicts.get('sequential');
    if (verdict?.valid !== false) throw new Error(`found ${verdict?.valid}`);
    expect(verdict.counterexample.operations.map(({ f, output }) => [f, output])).toContainEqual(['read', 6]);
    // Without the read, it is possible that none of these operations took effect.
    const rest = historyOf('?c x 7 5', '?c x 5 6', '?c x 5 7');
    expect(checkSync(rest, { models: 'all', initial: 0 }).holds).toEqual(['linearizable']);
  });

  test('explains a violated guarantee of one key by operations on that key, even if another path is shorter', () => {
    const history = historyOf('w x 1; w y 4; w x 6', 'r y 4; r x 6; w x 5; r x 1');
    const verdict = checkSync(history, { models: ['read-your-writes'], initial: 0 }).verdicts.get('read-your-writes');
    if (verdict?.valid !== false) throw new Error(`found ${verdict?.valid}`);
    const { operations, verified } = verdict.counterexample;
    expect([verified, ...new Set(operations.map(({ key }) => key))]).toEqual([true, 'x']);
  });

  test('blames the first stale read, not an earlier read of a value that is written later', () => {
    const script = new Script().does(1, 'read', null, 3).does(2, 'write', 1, null).does(2, 'write', 2, null);
    const { events } = script.does(2, 'read', null, 1).does(2, 'read', null, null).does(3, 'write', 3, null);
    const { verdicts } = checkSync(events, { models: ['read-your-writes'] });
    expect(verdicts.get('read-your-writes')).toMatchObject({ valid: false, counterexample: { impossible: 6 } });
  });

  test('is unknown where an observed value has two writers, unless the history has a sequential order', () => {
    const twice = checkSync(historyOf('w x 1; r x 1', 'w x 1; r x 1; r x 0'), { models: 'all', initial: 0 });
    expect(twice.verdicts.get('causal')).toMatchObject({ valid: 'unknown', reason: 'ambiguous' });
    expect(checkSync(historyOf('w x 1; r x 1', 'w x 1; r x 1'), { models: 'all', initial: 0 }).holds).toEqual([
      'linearizable',
    ]);
  });

  test('is false for every model if a value was never written', () => {
    const { verdicts, holds } = checkSync(historyOf('r x 7'), { models: 'all', initial: 0 });
    expect([...verdicts.values()].every(({ valid }) => valid === false)).toBe(true);
    expect(holds).toEqual([]);
    expect(verdicts.get('pram')).toMatchObject({
      counterexample: { sentence: 'Process 0 observed 7 on key x, but no operation wrote that value.' },
    });
  });

  test('is unknown on timeout', () => {
    const history = laggingStore({ ...load, operations: 2_000, violation: undefined });
    const { verdicts } = checkSync(history, { models: ['sequential'], budget: { milliseconds: 0 } });
    expect(verdicts.get('sequential')).toMatchObject({ valid: 'unknown', reason: 'time' });
  });

  test('is unknown when the clocks do not fit into the memory budget', () => {
    // Given a history without a legal order, so that the check needs clocks.
    const history = laggingStore({ ...load, operations: 2_000, violation: 'reads cross' });
    const { verdicts } = checkSync(history, { models: ['causal'], budget: { bytes: 1_000 } });
    expect(verdicts.get('causal')).toMatchObject({ valid: 'unknown', reason: 'memory' });
  });
});

test('many reads of an empty list and as many unobserved appends are ordered quickly', () => {
  const script = new Script();
  for (let value = 0; value < 10_000; value++) script.does(0, 'read', null, []).does(1, 'append', value, null);
  const { holds } = checkSync(script.events, { models: ['sequential'], budget: { milliseconds: 5_000 } });
  expect(holds).toEqual(['sequential']);
});

describe('a register that holds lists', () => {
  test('is not treated as an append-only list', () => {
    const script = new Script().does(0, 'write', [1, 2], null).does(1, 'read', null, null);
    const { events } = script.does(1, 'read', null, [1, 2]);
    const { holds, breaks } = checkSync(events, { models: 'all' });
    expect({ holds, breaks }).toEqual({ holds: ['sequential'], breaks: ['linearizable'] });
  });

  test('is undecided if others append to it, because the effect of a write on a list is undefined', () => {
    const script = new Script().does(0, 'write', 1, null).does(0, 'append', 2, null).does(0, 'read', null, [2]);
    const { verdicts } = checkSync(script.events, { models: 'all' });
    expect([...new Set([...verdicts.values()].map(({ valid }) => valid))]).toEqual(['unknown']);
    expect(verdicts.get('causal')).toMatchObject({
      detail: 'Expected read or append in a history of lists, found write in operation 0',
    });
  });
});

describe('a failed cas without the current value', () => {
  test('may have seen the successor of either of two writes of the absent value', () => {
    const script = new Script().does(0, 'write', 1, null).does(0, 'cas', [1, 5], { swapped: false });
    const withoutSuccessor = checkSync(script.does(1, 'write', 1, null).events, { models: ['sequential'] });
    expect(withoutSuccessor.breaks).toEqual(['sequential']);
    const { events } = script.does(1, 'write', 2, null).does(0, 'read', null, 2);
    expect(checkSync(events, { models: ['sequential'] }).holds).toEqual(['sequential']);
  });

  const refused = (from: number) => [
    ...historyOf('w x 1', 'r x 1; r x 0'.slice(0, 5)).slice(0, 4),
    { index: 4, time: 4, process: 2, type: 'invoke' as const, f: 'cas', key: 'x', value: [from, 9] },
    { index: 5, time: 5, process: 2, type: 'ok' as const, f: 'cas', key: 'x', value: { swapped: false } },
  ];

  test('is inserted into the order where it fits', () => {
    const { verdicts } = checkSync(refused(0), { initial: 0, models: ['sequential', 'causal'] });
    expect([...verdicts.values()].map(({ valid }) => valid)).toEqual([true, true]);
  });

  test('refutes sequential consistency and leaves weaker models unknown if it fits nowhere', () => {
    // Given a session that reads 1, fails a cas from 1, and reads 1 again, although no other value is written.
    const history = [
      ...historyOf('w x 1', 'r x 1'),
      ...refused(1).slice(4),
      ...historyOf('w x 1', ' ; r x 1').slice(2),
    ].map((event, index) => ({ ...event, index, process: index < 2 ? 0 : 1 }));
    const { verdicts } = checkSync(history, { initial: 0, models: ['sequential', 'pram'] });
    expect(
      [...verdicts.values()].map((verdict) => (verdict.valid === 'unknown' ? verdict.reason : verdict.valid)),
    ).toEqual([false, 'absence']);
  });
});

describe('a hint', () => {
  test('does not change the verdict, whether it is right, wrong or empty', () => {
    const history = historyOf('w x 1; w x 2', 'r x 0; r x 1');
    const judge = (hint: number[]) =>
      checkSync(history, { initial: 0, models: ['sequential'], hint, budget: {} }).verdicts.get('sequential')?.valid;
    expect([judge([2, 0, 6, 4]), judge([0, 2, 4, 6]), judge([])]).toEqual([true, true, true]);
  });
});

test.each<[string, Script, boolean | 'unknown']>([
  ['a rejected write', new Script().does(0, 'write', 1, false).does(0, 'read', null, null), true],
  ['a rejected append', new Script().does(0, 'append', 1, false).does(0, 'read', null, []), true],
  ['a failed cas', new Script().does(0, 'cas', [1, 2], false).does(0, 'read', null, null), true],
  [
    'a rejected write that reported an empty register',
    new Script().does(0, 'write', 1, null).does(0, 'write', 2, { written: false, current: null }),
    false,
  ],
  [
    'a cas whose result reveals nothing',
    new Script().does(0, 'write', 1, null).does(0, 'cas', [1, 2], 7).does(0, 'read', null, 1),
    'unknown',
  ],
  [
    'an unsupported function',
    new Script().does(0, 'write', 1, null).does(0, 'swap', 2, 1).does(0, 'read', null, 2),
    'unknown',
  ],
])('%s is judged by its result, in every model', (_, { events }, valid) => {
  const { verdicts } = checkSync(events, { models: ['linearizable', 'sequential', 'read-your-writes'] });
  expect([...verdicts.values()].map((verdict) => verdict.valid)).toEqual([valid, valid, valid]);
});
