import { mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { repeatCommand } from '../plan/command.ts';
import { readRecording } from './read-run.ts';
import { formatStoredPlan } from './stored-plan.ts';
import { fakeCatalogue, fakeTest } from '../testing/fake-test.ts';

let folder = '';
beforeEach(() => {
  folder = realpathSync(mkdtempSync(join(tmpdir(), 'recorded-')));
});
afterEach(() => rmSync(folder, { recursive: true }));

const plan = formatStoredPlan(
  {
    startedAt: '2026-01-01T00:00:00.000Z',
    versions: { harness: '0.1.0', node: '20.19.0' },
    command: 'harness test',
    plan: fakeTest().plan,
  },
  '.',
);
const again = 'Copy the whole folder again, or repeat the run.';
const refused = (files: { readonly [name: string]: string }): (() => unknown) => {
  for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);
  return () => readRecording(folder, fakeCatalogue, 'harness');
};

it('reports a run folder without a history', () => {
  expect(refused({ 'test.json': plan })).toThrow(
    `${folder} has no history.jsonl, so this run cannot be checked. ${again}`,
  );
});

it('suggests analyzing the history file that remains', () => {
  expect(refused({ 'test.json': plan, 'history.edn': '' })).toThrow(
    `${again} To check only the history: harness check ${folder}/history.edn`,
  );
  expect(refused({ 'test.json': plan.slice(0, 100), 'history.jsonl': '' })).toThrow(
    new RegExp(`test\\.json is damaged: .*\\. ${again} To check only the history: harness check .*/history\\.jsonl$`),
  );
});

it.each([
  ['the store lacked the operation', 'harness test', []],
  ['the user set its weight', 'harness test --set swaps=0', ['--set swaps=0']],
])('the repeat command has the settings of the original if %s', (_, command, settings) => {
  const stored = JSON.parse(plan) as object;
  writeFileSync(
    join(folder, 'test.json'),
    JSON.stringify({ ...stored, command, plan: fakeTest({ set: { swaps: 0 } }).plan }),
  );
  writeFileSync(join(folder, 'history.jsonl'), '');
  const { test } = readRecording(folder, fakeCatalogue, 'harness').recording;
  expect(repeatCommand(test, 'harness').match(/--set \S+/g) ?? []).toEqual(settings);
});
