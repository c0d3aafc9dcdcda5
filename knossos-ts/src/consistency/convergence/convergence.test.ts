import { expect, test } from 'vitest';
import type { Value } from '../../history/operation.ts';
import { pairOperations } from '../../intake/pair-operations.ts';
import { Script } from '../../testing/script.ts';
import { CatchingUp, type Peek, judgeConvergence } from './convergence.ts';

const peek = (replica: string, value: Value, time = 100): Peek => ({ replica, key: 'x', value, time });
const twoWrites = pairOperations(new Script('x').does(1, 'write', 1, null).does(2, 'write', 2, null).events);

test('replicas that agree on a written value converge when the last one reaches it', () => {
  const peeks = [peek('n1', 2, 110), peek('n2', 1, 110), peek('n1', 2, 130), peek('n2', 2, 130), peek('n2', 2, 150)];

  const { verdict, timeToConverge, lost } = judgeConvergence(twoWrites, peeks, { since: 100 });

  expect({ verdict, timeToConverge, lost }).toEqual({ verdict: { valid: true }, timeToConverge: 30, lost: [] });
});

test('replicas that end with different values have not converged', () => {
  const { verdict, timeToConverge } = judgeConvergence(twoWrites, [peek('n1', 1), peek('n2', 2)], { since: 100 });
  expect(verdict).toMatchObject({
    valid: false,
    sentence: 'Replicas diverged on key x: n1 ended with 1 and n2 with 2.',
  });
  expect(timeToConverge).toBeUndefined();
});

test('a replica that keeps reaching new values is catching up, but a replica that alternates has diverged', () => {
  const script = new Script('x');
  for (let value = 1; value <= 9; value++) script.does(1, 'write', value, null);
  const operations = pairOperations(script.events);
  const watched = (values: readonly number[]): readonly Peek[] =>
    values.flatMap((value, round) => [peek('n1', 9, 100 * round), peek('n2', value, 100 * round)]);
  const judge = (values: readonly number[]) => judgeConvergence(operations, watched(values), { since: 0 }).verdict;

  expect(judge([1, 2, 3, 4, 5])).toMatchInlineSnapshot(`
    {
      "detail": "replica n2 was still catching up at the last read",
      "valid": "unknown",
    }
  `);
  expect(judge([1, 2, 3, 3, 3]).valid).toBe(false);
  expect(judge([1, 2, 1, 2, 1]).valid).toBe(false);
  expect(judge([1, 3, 5, 7, 9])).toEqual({ valid: true });
});

test('a lagging replica may hold the value of a failed write, but not a value that was never written', () => {
  const script = new Script('x').does(1, 'write', 1, null).does(2, 'write', 9, null);
  for (let value = 2; value <= 5; value++) script.invoke(1, 'write', value).fail(1, 'write');
  const operations = pairOperations(script.events);
  const rounds = [1, 2, 3, 4].flatMap((value, round) => [peek('n1', 9, 100 * round), peek('n2', value, 100 * round)]);
  const judge = (last: number) =>
    judgeConvergence(operations, [...rounds, peek('n1', 9, 400), peek('n2', last, 400)], { since: 0 }).verdict;

  expect(judge(5).valid).toBe('unknown');
  expect(judge(6)).toMatchObject({
    valid: false,
    sentence: 'Replica n2 ended with 6 for key x, but no operation ever tried to write 6.',
  });
});

test('the checker agrees with CatchingUp about when the replicas have settled', () => {
  const script = new Script('x');
  for (let value = 0; value <= 9; value++) script.does(1, 'write', value, null);
  const operations = pairOperations(script.events);
  // The replica reaches a new value in each of the first rounds, and then stays there.
  for (let moves = 1; moves < 9; moves++) {
    const catchingUp = new CatchingUp();
    const peeks: Peek[] = [];
    for (let round = 0; peeks.length === 0 || round <= moves || catchingUp.goesOn(); round++)
      for (const one of [peek('n1', 9, 200 * round), peek('n2', Math.min(round, moves), 200 * round)]) {
        peeks.push(one);
        catchingUp.note(one);
      }
    expect(judgeConvergence(operations, peeks, { since: 0 }).verdict.valid).toBe(false);
  }
});

test('progress on any key counts as catching up, but settled replicas are still compared', () => {
  const script = new Script('y');
  for (let value = 0; value <= 400; value += 100) script.does(1, 'write', value, null);
  const operations = [...twoWrites, ...pairOperations(script.events)];
  const of = (replica: string, key: string, value: number, time: number): Peek => ({ replica, key, value, time });
  const rounds = [0, 100, 200, 300, 400].flatMap((time) => [
    of('n1', 'x', 2, time),
    of('n2', 'x', 1, time),
    of('n2', 'y', time, time),
  ]);
  expect(judgeConvergence(operations, rounds, { since: 0 }).verdict.valid).toBe('unknown');

  const third = [...rounds, of('n3', 'x', 1, 0), of('n3', 'x', 1, 400)];
  expect(judgeConvergence(operations, third, { since: 0 }).verdict).toMatchObject({
    valid: false,
    sentence: 'Replicas diverged on key x: n1 ended with 2 and n3 with 1.',
  });
});

test('a final value from a failed write is a violation, but a value from an indeterminate write is not', () => {
  const failed = new Script('x').invoke(1, 'write', 1).fail(1, 'write').invoke(2, 'write', 2).info(2, 'write');
  const judge = (value: Value) =>
    judgeConvergence(pairOperations(failed.events), [peek('n1', value), peek('n2', value)], { since: 0 }).verdict;
  expect(judge(1)).toMatchObject({
    valid: false,
    sentence: 'All replicas ended with 1 for key x, but no successful or indeterminate operation wrote 1.',
  });
  expect([judge(2), judge(null)]).toEqual([{ valid: true }, { valid: true }]);
});

test('an acknowledged write that disappeared without a successor is lost, and the model still holds', () => {
  const { verdict, lost } = judgeConvergence(twoWrites, [peek('n1', 1), peek('n2', 1)], { since: 0 });
  expect({ verdict, lost: lost.map(({ input }) => input) }).toEqual({ verdict: { valid: true }, lost: [2] });
});

test('an append missing from all replicas is lost, and replicas must agree on the order of appends', () => {
  const appends = pairOperations(new Script('x').does(1, 'append', 1, null).does(2, 'append', 2, null).events);
  const { lost } = judgeConvergence(appends, [peek('n1', [2]), peek('n2', [2])], { since: 0 });
  const { verdict } = judgeConvergence(appends, [peek('n1', [1, 2]), peek('n2', [2, 1])], { since: 0 });
  expect([lost.map(({ input }) => input), verdict.valid]).toEqual([[1], false]);
});

test('a write that overlaps the surviving write is not lost, whichever started first', () => {
  const script = new Script('x').invoke(1, 'write', 1).does(2, 'write', 2, null).ok(1, 'write');
  const lost = (value: Value) =>
    judgeConvergence(pairOperations(script.events), [peek('n1', value)], { since: 0 }).lost.length;
  expect([lost(1), lost(2), lost(null)]).toEqual([0, 0, 1]);
});

test('a repeated write is not lost if its value is the final value', () => {
  const again = new Script('x').does(1, 'write', 1, null).does(1, 'write', 2, null).does(1, 'write', 1, null);
  const lost = (value: Value) =>
    judgeConvergence(pairOperations(again.events), [peek('n1', value)], { since: 0 }).lost.map(({ input }) => input);
  expect([lost(1), lost(2), lost(null)]).toEqual([[], [1], [1]]);
});

test('a write is not lost if a cas replaced its value, even an indeterminate cas', () => {
  const cas = (type: 'ok' | 'info') => {
    const script = new Script('x').does(1, 'cas', [null, 1], { swapped: true });
    return type === 'ok'
      ? script.does(2, 'cas', [1, 2], { swapped: true }).does(3, 'write', 3, null)
      : script.invoke(2, 'cas', [1, 2]).info(2, 'cas');
  };
  const lost = (type: 'ok' | 'info', value: Value) =>
    judgeConvergence(pairOperations(cas(type).events), [peek('n1', value)], { since: 0 }).lost.map(
      ({ input }) => input,
    );
  expect([lost('ok', 3), lost('ok', 2), lost('info', 2), lost('info', null)]).toEqual([[], [3], [], []]);
});

test('a register may hold a list, which is one value', () => {
  const list = pairOperations(new Script('x').does(1, 'write', [1, 2], null).events);
  const judge = (value: Value) => judgeConvergence(list, [peek('n1', value)], { since: 0 }).verdict.valid;
  expect([judge([1, 2]), judge([2]), judge([])]).toEqual([true, false, false]);
});

test('the verdict is unknown if a written key was never read, even if all other keys agree', () => {
  const other = new Script('y').does(3, 'write', 3, null).events.map((event) => ({ ...event, index: event.index + 4 }));
  const both = [...new Script('x').does(1, 'write', 1, null).does(2, 'write', 2, null).events, ...other];
  expect(judgeConvergence(pairOperations(both), [peek('n1', 2), peek('n2', 2)], { since: 0 }).verdict)
    .toMatchInlineSnapshot(`
      {
        "detail": "key y was written but not read from any replica after the run",
        "valid": "unknown",
      }
    `);
});

test('the verdict is unknown if a replica was never read or there are no peeks', () => {
  const options = { since: 0, replicas: ['n1', 'n2'] };
  expect(judgeConvergence(twoWrites, [peek('n1', 2)], options).verdict).toMatchInlineSnapshot(`
    {
      "detail": "key x was not read from replica n2 after the run",
      "valid": "unknown",
    }
  `);
  expect(judgeConvergence(twoWrites, [], options).verdict.valid).toBe('unknown');
});
