import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { valid, violated } from '../../reports/testing/runs.ts';
import { summaryOf } from '../../reports/rows/summary.ts';
import type { Texts } from './flags.ts';
import { type Surroundings, commandRows } from './row-reporters.ts';

let store = '';
beforeEach(() => {
  store = mkdtempSync(join(tmpdir(), 'harness-rows-'));
});
afterEach(() => rmSync(store, { recursive: true, force: true }));

const command = (): void => {};
const laptop = { variables: {}, isTerminal: true, command };
const service = { variables: { CI: 'true' }, isTerminal: false, command };
const row = summaryOf(valid().run);
const short = '✓ raft × partition,kill,pause   linearizability holds, 9,787 operations';

/** What standard output and standard error get from a command with one run that passes. */
async function shown(flags: Texts, around: Surroundings): Promise<{ readonly out: string[]; readonly err: string[] }> {
  const out: string[] = [];
  const err: string[] = [];
  const screen = { print: (text: string) => void out.push(text), note: (text: string) => void err.push(text) };
  const rows = commandRows('test', { store, ...flags }, screen, around);
  rows.print('first part');
  rows.print('second part');
  rows.add(row);
  await rows.end(0);
  return { out, err };
}

test('a terminal shows the long text as it comes, and the log of a CI service only the row', async () => {
  const long = { out: ['first part', 'second part'], err: [] };
  const brief = { out: [short], err: [] };
  expect(await shown({}, laptop)).toEqual(long);
  expect(await shown({}, { ...laptop, isTerminal: false })).toEqual(long);
  expect(await shown({}, { ...service, isTerminal: true })).toEqual(long);
  expect(await shown({}, service)).toEqual(brief);
  expect(await shown({ reporter: 'console' }, service)).toEqual(long);
  expect(await shown({ reporter: 'brief' }, laptop)).toEqual(brief);
});

test('with --json, standard output is left to the result', async () => {
  expect(await shown({ json: true }, service)).toEqual({ out: [], err: [] });
  expect(await shown({ json: true, reporter: 'brief' }, laptop)).toEqual({ out: [], err: [short] });
});

test('a file is written beside the log, in the store or where the user wants it', async () => {
  const path = join(store, 'reports', 'mine.json');
  expect(await shown({ reporter: `json, json=${path}` }, service)).toEqual({ out: [short], err: [] });
  for (const file of [path, join(store, 'record.json')])
    expect(JSON.parse(readFileSync(file, 'utf8'))).toMatchObject({ schema: 1, command: 'test', rows: [row] });
});

test('the log, the annotation, the summary of the job and the files say the same of a failure', async () => {
  const failure = summaryOf(violated().run);
  const summary = join(store, 'summary.md');
  const texts: string[] = [];
  const print = (text: string): void => void texts.push(text);
  for (const [reporter, variables] of [
    ['brief', {}],
    ['junit,json', { GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: summary }],
  ] as const) {
    const rows = commandRows(
      'test',
      { store, reporter },
      { print, note: print },
      { ...laptop, variables, command: print },
    );
    rows.add(failure);
    await rows.end(1);
  }
  const annotation = texts.pop();
  const files = ['summary.md', 'junit.xml', 'record.json'].map((name) => readFileSync(join(store, name), 'utf8'));
  expect(failure.sentence).toMatch(/^Process 7 read 41 .* that 42 was written\.$/);
  for (const text of [texts[0], annotation, ...files]) expect(text).toContain(failure.sentence);
});

test('a command that cannot write a file has not passed, and everything that it could write says so', async () => {
  const notes: string[] = [];
  const note = (text: string): void => void notes.push(text);
  const lost = join(store, 'lost');
  const flags = { store, reporter: `brief,json,junit=${join(lost, 'junit.xml')}` };
  const [passed, failed] = [0, 1].map(() => commandRows('matrix', flags, { print: () => {}, note }, laptop));
  // Something takes the place of the folder while the command runs.
  writeFileSync(lost, '');
  expect(await passed?.end(0)).toMatchObject({ exitCode: 2, gaps: [{ title: 'junit file', brief: 'not kept' }] });
  expect(JSON.parse(readFileSync(join(store, 'record.json'), 'utf8'))).toMatchObject({
    exitCode: 2,
    gaps: [{ title: 'junit file' }],
  });
  expect(notes).toEqual([expect.stringMatching(/^The junit file could not be kept: /)]);
  expect(await failed?.end(1)).toMatchObject({ exitCode: 1 });
});

test('the file of an earlier command is gone while another one runs', () => {
  const file = join(store, 'record.json');
  writeFileSync(file, '{}');
  commandRows('test', { store, reporter: 'json' }, { print: () => {}, note: () => {} }, laptop);
  expect(existsSync(file)).toBe(false);
});

test('wrong names and places are refused before anything runs', () => {
  const refusal = (reporter: string) => () => commandRows('test', { store, reporter }, console as never, laptop);
  expect(refusal('jsom')).toThrow('Unknown reporter "jsom". Did you mean json?');
  expect(refusal('brief=x')).toThrow('The reporter brief writes no file: use --reporter brief.');
  expect(refusal('json=')).toThrow('--reporter json=FILE must be a file');
  expect(refusal('console,brief')).toThrow('--reporter can show the log in one way. Keep console or brief.');
});
