/** The result formats that clients record for transactions. An incomplete result leaves the history undecided. */
import { expect, test } from 'vitest';
import type { HistoryEvent, Value } from '../history/operation.ts';
import { checkSync } from './check.ts';

type Model = 'key-value' | 'list-append';

/** Checks sequential transactions, each given by its input and its result. */
const validity = (model: Model, ...transactions: readonly (readonly [input: Value, output: Value])[]) => {
  const events = transactions.flatMap(([input, output], process): HistoryEvent[] => [
    { index: 2 * process, time: 2 * process, process, type: 'invoke', f: 'txn', key: null, value: input },
    { index: 2 * process + 1, time: 2 * process + 1, process, type: 'ok', f: 'txn', key: null, value: output },
  ]);
  return checkSync(events, { model }).verdict.valid;
};

const committed = (parts: Value): Value => ({ committed: true, parts });

test.each([
  ['key-value', 'w', null, 1],
  ['list-append', 'append', [], [1]],
] as const)('%s', (model, write, nothing, one) => {
  const asked = [
    [write, 'x', 1],
    [write, 'y', 2],
  ];
  const read = (seen: Value): readonly [Value, Value] => [[['r', 'x', null]], [['r', 'x', seen]]];
  expect({
    whole: validity(model, [asked, asked], read(one)),
    none: validity(model, [asked, null], read(one)),
    named: validity(model, [asked, committed(asked)], read(one)),
    stale: validity(model, [asked, committed(asked)], read(nothing)),
    staleAfterNone: validity(model, [asked, null], read(nothing)),
    refused: validity(model, [asked, { committed: false }], read(nothing)),
    shorter: validity(model, [asked, asked.slice(0, 1)], read(nothing)),
    empty: validity(model, [asked, []], read(one)),
    reordered: validity(model, [asked, asked.toReversed()], read(one)),
  }).toEqual({
    whole: true,
    none: true,
    named: true,
    stale: false,
    staleAfterNone: false,
    refused: true,
    shorter: 'unknown',
    empty: 'unknown',
    reordered: 'unknown',
  });
});

test.each([-1, null, 'x', 1.5, [1]])('a streamed read of %j is shown as it was recorded', (seen) => {
  const event = { process: 0, f: 'txn', key: null } as const;
  const history: readonly HistoryEvent[] = [
    { ...event, index: 0, time: 0, type: 'invoke', value: [['r', 'x', null]] },
    { ...event, index: 1, time: 1, type: 'ok', value: [['r', 'x', seen]] },
  ];

  const { verdict } = checkSync(history.values(), { model: 'key-value', initial: 'first' });

  const shown = verdict.valid === false ? verdict.counterexample.operations.map(({ output }) => output) : [];
  expect(shown).toEqual([[['r', 'x', seen]]]);
});
