import { expect, test } from 'vitest';
import type { Budget } from '../operations/fit.ts';
import { runOperations } from '../operations/run-operations.ts';
import { unpack } from '../operations/unpack.ts';
import { type Fixture, faultFree, valid } from '../testing/runs.ts';
import { type StrictElement, elements, parseStrictly, textOf } from '../testing/strict-html.ts';
import { operationsSection } from './operations.ts';

const section = ({ run, history }: Fixture, budget?: Budget): StrictElement =>
  parseStrictly(`<!doctype html>\n${operationsSection(run, history, runOperations(run, history), budget).toString()}`);

const having = (root: StrictElement, attribute: string): readonly StrictElement[] =>
  elements(root).filter(({ attributes }) => attributes.has(attribute));

test('the section embeds every operation and links to the history', async () => {
  const { run, history } = valid();
  const root = section({ run, history });
  const [data] = having(root, 'data-run');
  const { operations } = await unpack(data!.text);
  expect(operations.length).toBe(25);
  expect(textOf(root)).toContain('25 operations in invocation order.');
  const [fallback] = having(root, 'data-fallback');
  expect(textOf(fallback!)).toContain('This browser cannot show the list');
  expect(having(fallback!, 'href').map(textOf)).toEqual(['history.jsonl']);
});

test('a run without operations shows a message instead of a list', () => {
  const root = section({ run: faultFree().run, history: [] });
  expect(textOf(root)).toMatchInlineSnapshot(`"History There is nothing to list. The clients invoked no operations."`);
  expect(having(root, 'data-run')).toEqual([]);
});

test('a history that was not saved is not linked', () => {
  const { run, history } = valid();
  const root = section({ run: { ...run, files: [] }, history });
  expect(textOf(root)).toContain('The history of this run was not saved.');
  expect(having(root, 'href')).toEqual([]);
});

test('if not all operations fit, the page reports how many are shown and whether all notable ones are included', () => {
  const { run, history } = valid();
  const introduction = (operations: number): string =>
    textOf(having(section({ run, history }, { characters: 1e6, operations }), 'data-introduction')[0]!);
  expect(introduction(10)).toMatchInlineSnapshot(
    `"Showing 10 of 25 operations, in invocation order. The vertical lines in the list show which operations were concurrent. All failed, indeterminate and stale operations are included, as are all operations around incidents."`,
  );
  expect(introduction(2)).toMatchInlineSnapshot(
    `"Showing 2 of 25 operations, in invocation order. The vertical lines in the list show which operations were concurrent. Some failed, indeterminate or stale operations did not fit."`,
  );
});
