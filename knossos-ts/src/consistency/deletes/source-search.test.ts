import { expect, test } from 'vitest';
import { checkSync } from '../../check-history.ts';
import type { HistoryEvent, Value } from '../../history/operation.ts';
import { ModelsCheck } from '../check-models.ts';

type Step = readonly [process: number, f: string, value: Value];

const historyOf = (steps: readonly Step[]): HistoryEvent[] =>
  steps
    .flatMap(([process, f, value]) => [
      { process, f, key: 'x', type: 'invoke' as const, value: f === 'read' ? null : value },
      { process, f, key: 'x', type: 'ok' as const, value },
    ])
    .map((event, index) => ({ ...event, index, time: index }));

const writes: readonly Step[] = [
  [0, 'write', 1],
  [0, 'delete', null],
  [0, 'write', 2],
];

test('a stale read of null may have seen an earlier delete', () => {
  const history = historyOf([...writes, [1, 'read', 1], [1, 'read', null]]);
  const { holds, breaks } = checkSync(history, { models: 'all' });
  expect({ holds, breaks }).toEqual({ holds: ['sequential'], breaks: ['linearizable'] });
});

test('a read of null violates a model if none of its possible sources explains it', () => {
  const history = historyOf([...writes, [1, 'read', 2], [1, 'read', null]]);
  const verdict = checkSync(history, { models: ['monotonic-reads'] }).verdicts.get('monotonic-reads');
  const { sentence, verified, impossible } = verdict?.valid === false ? verdict.counterexample : {};
  expect({ sentence, verified, impossible }).toMatchInlineSnapshot(`
    {
      "impossible": 8,
      "sentence": "Process 1 read null from key x, but no delete or initial value explains that: for example, if it saw process 0's delete of x, then process 1 went back to an older state: it read null from key x after it had seen process 0's newer write of 2 to x.",
      "verified": true,
    }
  `);
});

test('linearizability is checked before the search for sources can use up the time', () => {
  const check = new ModelsCheck({ models: ['linearizable', 'monotonic-reads'] });
  for (const _ of check.judgeWeakest(historyOf([...writes, [1, 'read', 2], [1, 'read', null]])));
  expect(check.wantsLinearizability()).toBe(true);
});
