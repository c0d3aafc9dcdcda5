import { expect, test } from 'vitest';
import { stuck } from '../testing/incident-runs.ts';
import { byClass, elements, parseStrictly, textOf } from '../testing/strict-html.ts';
import { page } from './page.ts';

test('draws each successor, and lists the pointers that miss the next node by position', () => {
  const nodes = [
    { node: 'n1', position: 0.9, successor: 'n2' },
    { node: 'n2', position: 0.1, successor: 'n1' },
    { node: 'n3', position: 0.5, successor: 'n3' },
    { node: 'n4', position: 0.5, successor: null },
  ];
  const { run, history } = stuck();
  const text = page({ ...run, brokenRing: { at: 9e9, summary: 'there are 2 rings', nodes } }, history);
  const parts = byClass(parseStrictly(text), 'div', 'successors').flatMap(elements);
  expect(parts.filter(({ name }) => name === 'path')).toHaveLength(3);
  expect(text.match(/(?<=<g class=")in-[^"]+(?="\s*>\s*<path)/g)).toEqual([
    'in-plain dashed',
    'in-red dashed',
    'in-plain',
  ]);
  expect(parts.filter(({ name }) => name === 'li').map(textOf)).toMatchInlineSnapshot(`
    [
      "n2 points to n1 instead of n3",
      "n3 points to itself instead of n4",
      "n4 points to no node instead of n1",
    ]
  `);
});
