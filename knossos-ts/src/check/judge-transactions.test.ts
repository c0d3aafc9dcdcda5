import { expect, test } from 'vitest';
import type { Value, HistoryEvent } from '../history/operation.ts';
import { Script } from '../testing/script.ts';
import { analysisText } from '../text/analysis-text.ts';
import { checkSync } from './check.ts';

type Part = readonly [f: 'r' | 'w', key: string, value: Value];

/** Builds a history of sequential transactions, each with its own process. */
function history(...transactions: readonly (readonly Part[])[]): Script {
  const script = new Script(null);
  for (const [process, parts] of transactions.entries()) {
    const asked = parts.map(([f, key, value]): Part => [f, key, f === 'r' ? null : value]);
    script.does(process, 'txn', asked, parts);
  }
  return script;
}

/** Returns the offending process and the results in the counterexample. */
function findOffender(script: Script): unknown {
  const { verdict } = checkSync(script.events.values(), { model: 'key-value' });
  if (verdict.valid !== false) return verdict.valid;
  const { operations, impossible, verified } = verdict.counterexample;
  const process = operations.find(({ id }) => id === impossible)?.process;
  return { process, verified, shown: operations.map(({ output }) => output) };
}

test('the earliest violation is explained, without the parts on other keys', () => {
  const script = history(
    [
      ['r', 'x', null],
      ['r', 'y', null],
    ],
    [['w', 'x', 1]],
    [['w', 'x', 2]],
    [['w', 'y', 1]],
    [['w', 'y', 2]],
    [
      ['r', 'z', null],
      ['r', 'y', 1],
    ],
    [['r', 'x', 1]],
  );

  expect(findOffender(script)).toEqual({
    process: 5,
    verified: true,
    shown: [[['w', 'y', 1]], [['w', 'y', 2]], [['r', 'y', 1]]],
  });
});

test('a violation that spans keys is shown with all of those keys', () => {
  const script = new Script(null);
  // Each transaction misses the other's write, so neither can come first.
  const skewed = (process: number, read: string, write: string) =>
    [
      process,
      [
        ['r', read, null],
        ['w', write, process],
      ],
    ] as const;
  const both = [skewed(1, 'x', 'y'), skewed(2, 'y', 'x')];
  for (const [process, parts] of both) script.invoke(process, 'txn', parts);
  for (const [process, parts] of both) script.ok(process, 'txn', parts);

  expect(findOffender(script)).toEqual({
    process: 2,
    verified: true,
    shown: both.map(([, parts]) => parts),
  });
});

/** Builds two transactions that each miss the other's write. */
function writeSkew(write: 'append' | 'w', empty: Value): Script {
  const script = new Script(null);
  const keys = [
    ['x', 'y'],
    ['y', 'x'],
  ] as const;
  for (const [process, [read, written]] of keys.entries())
    script.invoke(process, 'txn', [
      ['r', read, null],
      [write, written, 1],
    ]);
  for (const [process, [read, written]] of keys.entries())
    script.ok(process, 'txn', [
      ['r', read, empty],
      [write, written, 1],
    ]);
  return script;
}

const anomalyOf = (script: Script, model: 'list-append' | 'key-value'): unknown => {
  const { verdict } = checkSync(script.events, { model });
  return verdict.valid === false ? verdict.counterexample.anomaly : verdict.valid;
};

test.each([
  ['list-append', 'append', []],
  ['key-value', 'w', null],
] as const)('%s names a transaction anomaly, with or without transactions on other keys', (model, write, empty) => {
  const beside = writeSkew(write, empty);
  beside.does(5, 'txn', [[write, 'z', 1]], [[write, 'z', 1]]);

  const expected = { name: 'G2-item', level: 'serializable' };
  expect([anomalyOf(writeSkew(write, empty), model), anomalyOf(beside, model)]).toEqual([expected, expected]);
});

test('a violation with duplicate values has no name, because the writer is ambiguous', () => {
  const script = new Script(null);
  for (const value of [1, 1, 2]) script.does(0, 'txn', [['w', 'x', value]], [['w', 'x', value]]);
  script.does(1, 'txn', [['r', 'x', null]], [['r', 'x', 1]]);

  expect(anomalyOf(script, 'key-value')).toBeUndefined();
});

test('the text output names the anomaly below the sentence', () => {
  const analysis = checkSync(writeSkew('append', []).events, { model: 'list-append' });

  expect(analysisText(analysis, { model: 'list-append' }).split('\n')[2]).toMatchInlineSnapshot(
    `"Anomaly: G2-item, which rules out serializable. Use --models all to see which levels hold."`,
  );
});

test.each([
  [
    'a value that was written later is not called garbage',
    new Script(null)
      .does(1, 'txn', [['r', 'x', null]], [['r', 'x', 1]])
      .does(0, 'txn', [['w', 'x', 1]], [['w', 'x', 1]]),
    { anomaly: { name: 'G1c-realtime', level: 'strong-read-committed' } },
  ],
  [
    'the writer of an aborted read is shown',
    new Script(null)
      .invoke(0, 'txn', [['w', 'x', 1]])
      .fail(0, 'txn')
      .does(1, 'txn', [['r', 'x', null]], [['r', 'x', 1]]),
    { anomaly: { name: 'G1a' }, operations: [{ process: 0 }, { process: 1 }], failed: 0 },
  ],
  ['a cycle over two keys lists its edges', writeSkew('w', null), { forced: [{ before: 0 }, { before: 1 }] }],
])('registers: %s', (_, { events }, counterexample) => {
  expect(checkSync(events, { model: 'key-value' }).verdict).toMatchObject({ valid: false, counterexample });
});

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
  const events: readonly HistoryEvent[] = [
    { ...event, index: 0, time: 0, type: 'invoke', value: [['r', 'x', null]] },
    { ...event, index: 1, time: 1, type: 'ok', value: [['r', 'x', seen]] },
  ];

  const { verdict } = checkSync(events.values(), { model: 'key-value', initial: 'first' });

  const shown = verdict.valid === false ? verdict.counterexample.operations.map(({ output }) => output) : [];
  expect(shown).toEqual([[['r', 'x', seen]]]);
});
