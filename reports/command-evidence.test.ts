import { expect, test } from 'vitest';
import type { CommandEvidence } from '../src/core/command-evidence.ts';
import { commandLines } from './console-rows.ts';
import { page } from './html/page.ts';
import { crashed, transactions } from './testing/incident-runs.ts';
import type { Fixture } from './testing/runs.ts';
import { byClass, elements, parseStrictly, textOf } from './testing/strict-html.ts';

const evidence: CommandEvidence = {
  comparisons: [
    {
      objects: [
        { name: 'a', type: 'list', rows: [{ facet: 'items', values: [['[1,', '"<b>"', ']'], ['[1]']] }] },
        { name: 'b', type: 'list', rows: [{ facet: 'items', values: [null, ['', '[2]']] }] },
      ],
    },
  ],
  commandCount: 400,
  object: 'a',
  steps: [
    { type: 'command', id: 1, node: 'n1', text: 'push a <b>', outcome: 'accepted', suspicion: 'it is the last push' },
    { type: 'command', id: 3, node: 'n1', text: 'rename a b', outcome: 'rejected', answer: 'b exists' },
    { type: 'dump', id: 5, showsFailure: false },
    { type: 'fault', label: 'stop n1' },
    { type: 'healing', label: 'start n1' },
    { type: 'dump', id: 7, showsFailure: true },
  ],
};

const withEvidence = ({ run, history }: Fixture, commandEvidence: object): Fixture => ({
  run: { ...run, commandEvidence },
  history,
});

/** Returns the texts of the elements with a name in the picture. An element's own text precedes that of its children. */
function texts({ run, history }: Fixture, name: string): readonly string[] {
  const [figure] = byClass(parseStrictly(page(run, history)), 'figure', 'command-figure');
  return elements(figure!)
    .filter((element) => element.name === name)
    .map((element) => textOf(element).replaceAll(/\s+/g, ' ').trim());
}

test('the picture marks every difference, and lists the commands with the fault and the dumps', () => {
  const fixture = withEvidence(transactions(), { breach: evidence });
  expect(texts(fixture, 'mark')).toEqual(['"<b>"', 'missing', '[2]']);
  expect(texts(fixture, 'li')).toMatchInlineSnapshot(`
    [
      "n1> push a <b> it is the last push. Suspect:",
      "n1> rename a b rejected: b exists",
      "Dump “Before”",
      "stop n1 Fault:",
      "start n1 End of the fault:",
      "Dump “After”",
    ]
  `);
});

test('the picture has all of a long error', () => {
  const error = `${'frame '.repeat(600)}end`;
  expect(texts(withEvidence(transactions(), { breach: { ...evidence, comparisons: [], error } }), 'pre')).toEqual([
    error,
  ]);
});

test('a crash gets the commands before the crash, and not those of a later violation', () => {
  const finding = { ...evidence, comparisons: [], steps: evidence.steps.slice(1, 2) };
  expect(texts(withEvidence(crashed(), { breach: evidence, finding }), 'code')).toEqual(['rename a b']);
});

test('the console lists the commands of a run that has not been shrunk', () => {
  expect(commandLines(withEvidence(transactions(), { breach: evidence }).run)).toMatchInlineSnapshot(`
    [
      "2 of 400 commands, from those that name “a”:",
      "n1> push a <b> (suspect)",
      "n1> rename a b (rejected: b exists)",
      "(stop n1)",
      "(start n1)",
      "“harness shrink” reduces the commands to those that the failure needs.",
    ]
  `);
});
