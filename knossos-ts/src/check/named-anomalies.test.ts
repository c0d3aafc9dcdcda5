import { expect, test } from 'vitest';
import type { Value } from '../history/operation.ts';
import { Script } from '../testing/script.ts';
import { analysisText } from '../text/analysis-text.ts';
import { checkSync } from './check.ts';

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
    `"Anomaly: G2-item, which rules out serializable. --models all shows the levels that hold."`,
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
