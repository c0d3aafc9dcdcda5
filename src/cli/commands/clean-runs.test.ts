import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, describe, expect, test } from 'vitest';
import { writeRecord } from '../../run/results/records.ts';
import { createRunFolder } from '../../run/results/run-folders.ts';
import { recordOf } from '../../report/testing/rows.ts';
import { main } from '../main.ts';

let store: string;
beforeEach(() => {
  store = mkdtempSync(join(tmpdir(), 'harness-clean-'));
  return () => rmSync(store, { recursive: true, force: true });
});

const run = async (...words: readonly string[]): Promise<readonly [code: number, output: string]> => {
  const lines: string[] = [];
  const collect = (text: string): void => void lines.push(text.replaceAll(store, 'STORE'));
  return [await main([...words], { print: collect, note: collect, colour: false }), lines.join('\n')];
};

const daysAgo = (days: number): Date => new Date(Date.now() - days * 86_400_000);
const createRun = (days: number): string =>
  createRunFolder(store, 'a', daysAgo(days), JSON.stringify({ schema: 1, plan: { system: 'raft' } })).name;

describe('harness clean --runs', () => {
  test('deletes old runs except the newest, and reports the space freed', async () => {
    const first = createRun(20);
    const second = createRun(16);
    const third = createRun(15);
    const given = ['clean', '--runs', '--older-than', '14d', '--store', store];
    expect(await run(...given, '--dry-run')).toEqual([
      0,
      `Would delete STORE/${first}\nWould delete STORE/${second}\n2 runs: 74 bytes would be freed.`,
    ]);
    expect(await run(...given)).toEqual([
      0,
      `Deleted STORE/${first}\nDeleted STORE/${second}\n2 runs: 74 bytes freed.`,
    ]);
    expect([first, second, third].map((name) => existsSync(join(store, name)))).toEqual([false, false, true]);
    expect(await run(...given)).toMatchInlineSnapshot(`
      [
        0,
        "No runs to delete.",
      ]
    `);
    expect(await run(...given, '--include-newest', '--json')).toEqual([
      0,
      JSON.stringify(
        { store: 'STORE', dryRun: false, deleted: [{ run: third, bytes: 37 }], bytes: 37, failures: [] },
        null,
        2,
      ),
    ]);
  });

  test('keeps the run that the index links to, even if its row has a newer run', async () => {
    const shown = createRun(20);
    const passed = createRun(16);
    const last = createRun(15);
    writeRecord(store, recordOf(1, [{ exitCode: 1, folder: shown, others: [passed, last] }]));
    expect(await run('clean', '--runs', '--older-than', '14d', '--store', store)).toEqual([
      0,
      `Deleted STORE/${passed}\n1 run: 37 bytes freed.`,
    ]);
  });

  test.each([
    ['--runs needs --older-than, as in harness clean --runs --older-than 14d.', ['--runs']],
    ['--older-than needs a unit, for example 14d or 12h; got "14".', ['--runs', '--older-than', '14']],
    ['--older-than needs --runs. Add --runs, or remove --older-than.', ['--older-than', '14d']],
    [
      '--runs and --images cannot be used together. Run harness clean once for each.',
      ['--runs', '--images', '--older-than', '14d'],
    ],
  ])('%s', async (message, flags) => {
    expect(await run('clean', ...flags)).toEqual([254, message]);
  });
});

describe('harness runs', () => {
  const failed = {
    exitCode: 1,
    system: 'craq',
    title: 'craq × kill',
    plan: 'craq',
    sentence: 'Process 1 read 2.',
  } as const;

  test('lists the newest results first, with changes from earlier runs', async () => {
    const folder = 'craq-register-kill/20270102T020000.000Z';
    mkdirSync(join(store, folder), { recursive: true });
    writeFileSync(join(store, folder, 'index.html'), '');
    const gone = 'craq-register-kill/20270103T020000.000Z';
    const many = { seeds: { first: 1, count: 20, failed: 3 }, folder: gone } as const;
    const matrix = recordOf(3, [{}, { ...failed, ...many }], 'matrix');
    for (const record of [recordOf(1, [{}]), recordOf(2, [{ ...failed, folder }]), matrix]) writeRecord(store, record);
    expect((await run('runs', '--store', store, '--limit', '3'))[1].split('\n')).toEqual([
      '3 Jan 2027, 02:00 UTC, harness matrix',
      '  ✓ raft × partition   linearizability holds, seed 1',
      '  ✗ craq × kill   linearizability violated, 20 seeds from 1, 3 of them failed; 2 times in a row since 2 Jan',
      '    Process 1 read 2. (20 seeds run)',
      '',
      '2 Jan 2027, 02:00 UTC, harness test',
      '  ✗ craq × kill   linearizability violated, seed 1; new',
      '    Process 1 read 2.',
      `    report: STORE/${folder}/index.html`,
      '',
      '1 older result not shown. Raise --limit to see more.',
    ]);
    const shown = async (...flags: readonly string[]): Promise<readonly string[]> => {
      const rows = JSON.parse((await run('runs', '--store', store, '--json', ...flags))[1]) as {
        startedAt: string;
        system: string;
      }[];
      return rows.map(({ startedAt, system }) => `${startedAt.slice(8, 10)} ${system}`);
    };
    expect(await shown()).toEqual(['03 raft', '03 craq', '02 craq', '01 raft']);
    expect(await shown('--verdict', 'passed')).toEqual(['03 raft', '01 raft']);
    expect(await shown('--system', 'craq', '--limit', '1')).toEqual(['03 craq']);
  });

  test('explains bad arguments', async () => {
    expect(await run('runs', '--store', store)).toMatchInlineSnapshot(`
      [
        254,
        "There are no results in STORE. Choose another folder with --store.",
      ]
    `);
    expect(await run('runs', '--verdict', 'fail')).toEqual([
      254,
      expect.stringContaining('Unknown verdict "fail". Did you mean failed?'),
    ]);
  });
});
