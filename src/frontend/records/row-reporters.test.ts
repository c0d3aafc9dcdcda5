import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { summarizeRun } from '../../../reports/index.ts';
import { valid, violated } from '../../../reports/testing/runs.ts';
import type { JsonOptions, OutputOptions } from '../options/output-options.ts';
import { type Host, createCommandRows } from './row-reporters.ts';

let store = '';
beforeEach(() => {
  store = mkdtempSync(join(tmpdir(), 'harness-rows-'));
});
afterEach(() => rmSync(store, { recursive: true, force: true }));

const command = (): void => {};
const laptop = { variables: {}, isTerminal: true, command };
const service = { variables: { CI: 'true' }, isTerminal: false, command };
const row = summarizeRun(valid().run);
const short = '✓ raft × partition,kill,pause   linearizability holds, 9,787 operations';

/** Returns the standard output and standard error of a command with one passing run. */
async function captureOutput(
  options: OutputOptions & JsonOptions,
  host: Host,
): Promise<{ readonly out: string[]; readonly err: string[] }> {
  const out: string[] = [];
  const err: string[] = [];
  const screen = { print: (text: string) => void out.push(text), note: (text: string) => void err.push(text) };
  const rows = createCommandRows('test', { store, ...options }, screen, host);
  rows.print('first part');
  rows.print('second part');
  rows.add(row);
  await rows.end(0);
  return { out, err };
}

test('a terminal shows the detailed output, and a CI log only the row', async () => {
  const long = { out: ['first part', 'second part'], err: [] };
  const brief = { out: [short], err: [] };
  expect(await captureOutput({}, laptop)).toEqual(long);
  expect(await captureOutput({}, { ...laptop, isTerminal: false })).toEqual(long);
  expect(await captureOutput({}, { ...service, isTerminal: true })).toEqual(long);
  expect(await captureOutput({}, service)).toEqual(brief);
  expect(await captureOutput({ reporter: ['console'] }, service)).toEqual(long);
  expect(await captureOutput({ reporter: ['brief'] }, laptop)).toEqual(brief);
});

test('with --json, standard output is reserved for the result', async () => {
  expect(await captureOutput({ json: true }, service)).toEqual({ out: [], err: [] });
  expect(await captureOutput({ json: true, reporter: ['brief'] }, laptop)).toEqual({ out: [], err: [short] });
});

test('a file reporter writes to the results folder or to the given path, in addition to the log', async () => {
  const path = join(store, 'reports', 'mine.json');
  expect(await captureOutput({ reporter: ['json', `json=${path}`] }, service)).toEqual({ out: [short], err: [] });
  for (const file of [path, join(store, 'record.json')])
    expect(JSON.parse(readFileSync(file, 'utf8'))).toMatchObject({ schema: 1, command: 'test', rows: [row] });
});

test('the log, annotation, job summary and files describe a failure in the same words', async () => {
  const failure = summarizeRun(violated().run);
  const summary = join(store, 'summary.md');
  const texts: string[] = [];
  const print = (text: string): void => void texts.push(text);
  for (const [reporter, variables] of [
    ['brief', {}],
    ['junit,json', { GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: summary }],
  ] as const) {
    const rows = createCommandRows(
      'test',
      { store, reporter: reporter.split(',') },
      { print, note: print },
      { ...laptop, variables, command: print },
    );
    rows.add(failure);
    await rows.end(1);
  }
  const annotation = texts.pop();
  const files = ['summary.md', 'junit.xml', 'record.json'].map((name) => readFileSync(join(store, name), 'utf8'));
  expect(failure.sentence).toMatch(/^Process 7 read 41 .* write of 42 was acknowledged\.$/);
  for (const text of [texts[0], annotation, ...files]) expect(text).toContain(failure.sentence);
});

test('a command that cannot write a file does not pass, and its other outputs list the gap', async () => {
  const notes: string[] = [];
  const note = (text: string): void => void notes.push(text);
  const lost = join(store, 'lost');
  const flags = { store, reporter: ['brief', 'json', `junit=${join(lost, 'junit.xml')}`] };
  const [passed, failed] = [0, 1].map(() => createCommandRows('matrix', flags, { print: () => {}, note }, laptop));
  // A file replaces the folder while the command runs.
  writeFileSync(lost, '');
  expect(await passed?.end(0)).toMatchObject({ exitCode: 2, gaps: [{ title: 'junit file', brief: 'not kept' }] });
  expect(JSON.parse(readFileSync(join(store, 'record.json'), 'utf8'))).toMatchObject({
    exitCode: 2,
    gaps: [{ title: 'junit file' }],
  });
  expect(notes).toEqual([expect.stringMatching(/^The junit file could not be saved: /)]);
  expect(await failed?.end(1)).toMatchObject({ exitCode: 1 });
});

test('the result file of an earlier command is removed at the start', () => {
  const file = join(store, 'record.json');
  writeFileSync(file, '{}');
  createCommandRows(
    'test',
    { store, reporter: ['json'] },
    { print: () => {}, note: () => {} },
    laptop,
  ).removeOldFiles();
  expect(existsSync(file)).toBe(false);
});

test('invalid names and paths are rejected before anything runs', () => {
  const refusal = (reporter: string) => () =>
    createCommandRows('test', { store, reporter: reporter.split(',') }, console as never, laptop);
  expect(refusal('junti')).toThrow('Unknown reporter "junti". Did you mean junit?');
  expect(refusal('brief=x')).toThrow('The reporter brief does not write a file. Use --reporter brief.');
  expect(refusal('json=')).toThrow('--json=FILE must be a file');
  expect(refusal('console,brief')).toThrow('--reporter takes only one log format. Keep console or brief.');
});
