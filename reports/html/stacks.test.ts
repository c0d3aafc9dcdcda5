import { expect, test } from 'vitest';
import { summaryText } from '../console.ts';
import { finding } from '../testing/runs.ts';
import { byClass, elements, parseStrictly, textOf } from '../testing/strict-html.ts';
import { page } from './page.ts';

const groups = [{ count: 2, wait: 'in a select', frames: [{ function: 'main', file: '/src/kv.go', line: 9 }] }];
const idle = { node: 'n0', path: 'nodes/n0/stacks.txt', isBlocked: false, summary: ['No lock.'], groups };
const { run, history } = finding();
const stalled = { ...run, findings: run.findings.map((one) => ({ ...one, kind: 'liveness' })), stacks: [idle] };

test('the text of a group follows an icon, which fills the narrow first column of the list', () => {
  const section = elements(parseStrictly(page(stalled, history))).find((one) => one.attributes.get('id') === 'stacks');
  const rows = (section === undefined ? [] : elements(section)).filter(({ name }) => name === 'li');
  expect(rows.map((row) => [byClass(row, 'span', 'mark').length, textOf(row).trim()])).toEqual([
    [1, '2 blocked in a select at kv.go:9 (main)'],
  ]);
});

test('the console leaves out stacks in which no thread is blocked', () => {
  expect(summaryText(stalled, { folder: null, colour: false })).not.toContain('stacks');
});
