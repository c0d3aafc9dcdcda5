/** Checks how every output of rows shows known failures. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { briefText } from '../../reports/rows/brief.ts';
import { githubReporter } from '../../reports/rows/github/reporter.ts';
import { junitReporter } from '../../reports/rows/junit.ts';
import { buildListing } from '../../reports/site/listing.ts';
import { indexPage } from '../../reports/site/page.ts';
import { parseWorkflowCommands } from '../../reports/testing/github-runner.ts';
import { elements, parseStrictly, textOf } from '../../reports/testing/strict-html.ts';
import { formatMatrix } from '../../src/campaigns/matrix/table.ts';
import { runsCommand } from '../../src/cli/commands/runs.ts';
import type { Terminal } from '../../src/frontend/terminal.ts';
import { findChanges } from '../../src/report/changes.ts';
import type { CommandRecord, RunSummary } from '../../src/report/run-summary.ts';
import { recordOf, toleratedOf } from '../../src/report/testing/rows.ts';
import { writeRecord } from '../../src/run/results/records.ts';

const cell = (nemesis: string, more: Partial<RunSummary>) => ({
  title: `raft × ${nemesis}`,
  plan: nemesis,
  nemesis,
  repeat: 'harness test',
  ...more,
});
const earlier = recordOf(1, [cell('kill', toleratedOf(2, 100))], 'matrix');

function matrix(name = 'stale', note = 'Ticket 7'): CommandRecord {
  const known = {
    entries: [{ name, note, count: 1, isTolerated: false }],
    total: 1,
    unit: 'run',
    hasOthers: false,
  } as const;
  const rows = [
    cell('kill', toleratedOf(30, 100, name, note)),
    cell('clock', { exitCode: 1, brief: `failed like ${name}`, sentence: 'Found 1 failure.', known }),
    cell('pause', { notes: ['1 seed was inconclusive.'] }),
    cell('disk', {
      exitCode: 1,
      sentence: 'A write was lost.',
      unlike: `The entry ${name} lacks this symptom.`,
      keep: 'harness keep store/a',
    }),
  ];
  return recordOf(2, rows, 'matrix');
}

function replay(name = 'stale', note = 'Ticket 7'): CommandRecord {
  const entry = (title: string, brief: string, sentence: string) => ({
    title,
    plan: `replay entry ${brief}`,
    brief,
    sentence,
    repeat: 'harness replay',
    entry: { note, stillFails: brief === 'still fails' },
  });
  const rows = [
    entry('lost', 'no longer fails', 'If its bug is fixed, edit lost.json.'),
    entry(name, 'still fails', 'A read was stale.'),
  ];
  return { ...recordOf(3, rows, 'replay'), skipped: [{ title: `real-${name}`, reason: 'not replayable' }] };
}

async function render(record: CommandRecord, flags = {}) {
  if (githubReporter.kind !== 'log' || junitReporter.kind !== 'file') throw new Error('Unexpected kind of reporter.');
  const store = mkdtempSync(join(tmpdir(), 'harness-known-'));
  onTestFinished(() => rmSync(store, { recursive: true }));
  const lines: string[] = [];
  const print = (line: string): void => void lines.push(line);
  const variables = { GITHUB_STEP_SUMMARY: join(store, 'summary.md') };
  await githubReporter.make({ print, command: print, variables, store }).end(record, findChanges([earlier, record]));
  const annotations = lines.splice(0).join('\n');
  writeRecord(store, record);
  await runsCommand({ store, ...flags }, { print, note: print } as Terminal);
  return {
    annotations,
    runs: lines.join('\n'),
    brief: record.rows.map((row) => briefText(row, 'store')).join('\n'),
    summary: readFileSync(variables.GITHUB_STEP_SUMMARY, 'utf8'),
    junit: junitReporter.content(record, 'store'),
    table: record.command === 'matrix' ? formatMatrix(record, String) : '',
    page: indexPage({ listing: buildListing([earlier, record], () => false), store: 'store', version: '1' }),
  };
}

test.each([
  ['a new failure comes first, and a tolerated cell has not passed', matrix],
  ['a replay lists each entry with its status and note', replay],
])('%s', async (_, make) => {
  const { page, ...texts } = await render(make());
  const items = elements(parseStrictly(page)).filter(({ name }) => ['h1', 'header', 'li'].includes(name));
  expect({ ...texts, page: items.map(textOf) }).toMatchSnapshot();
});

test.each([
  ['passed', '✓ raft × pause'],
  ['tolerated', '~ raft × kill'],
])('runs --verdict %s lists only %s', async (verdict, line) => {
  expect((await render(matrix(), { verdict })).runs.match(/. raft × \w+/g)).toEqual([line]);
});

test.each([matrix, replay])('names and notes stay text in every output (%#)', async (make) => {
  const text = '<img src=x>"]]>[a](b) ##[error]\u001B[2J\0\r\n::error::x\n# y';
  const all = await render(make(text, text));
  for (const output of Object.values(all)) expect(output).not.toMatch(/[^\P{Cc}\n]/u);
  for (const output of [all.page, all.summary, all.junit]) expect(output).not.toMatch(/<img|]]>/);
  for (const output of [all.brief, all.runs, all.table, all.summary]) expect(output).not.toMatch(/^\s*(::error|# y)/m);
  expect(all.summary).not.toContain('[a](b)');
  expect(textOf(parseStrictly(all.page))).toContain('Note: <img src=x>');
  expect(parseWorkflowCommands(all.annotations)).toHaveLength(make === matrix ? 3 : 2);
});
