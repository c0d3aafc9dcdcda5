import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { type OldRunCriteria, findOldRuns, removeRun, runSize } from './old-runs.ts';
import { createRunFolder } from './run-folders.ts';

let resultsFolder: string;
beforeEach(() => {
  resultsFolder = mkdtempSync(join(tmpdir(), 'harness-old-'));
  return () => rmSync(resultsFolder, { recursive: true, force: true });
});

const day = (date: number): Date => new Date(Date.UTC(2027, 0, date));
const planOf = (system: string, seed: number): string => JSON.stringify({ schema: 1, plan: { system, seed } });
const keep = (name: string, date: number, system = name): string =>
  createRunFolder(resultsFolder, name, day(date), planOf(system, date)).name;

const old = (more: Partial<OldRunCriteria> = {}): readonly string[] =>
  findOldRuns({
    resultsFolder,
    before: day(10).getTime(),
    includeNewest: false,
    isRunning: () => false,
    shown: new Set(),
    ...more,
  }).map(({ name }) => name);

test('runs that started before the cutoff are old, except the newest of each plan', () => {
  const first = keep('a', 1);
  const second = keep('a', 2);
  const third = keep('a', 11);
  const fourth = keep('b', 3);
  expect(old()).toEqual([first, second]);
  expect(old({ includeNewest: true })).toEqual([first, second, fourth]);
  expect(old({ isRunning: ({ name }) => name === first })).toEqual([second]);
  expect(old({ shown: new Set([first]) })).toEqual([second]);
  expect(old({ before: day(12).getTime(), includeNewest: true })).toEqual([first, second, fourth, third]);
});

test('unrelated folders, symlinks and folders without a plan are not treated as runs', () => {
  const run = keep('a', 1);
  const elsewhere = mkdtempSync(join(tmpdir(), 'harness-elsewhere-'));
  const time = '20270102T000000.000Z';
  mkdirSync(join(elsewhere, time));
  writeFileSync(join(elsewhere, time, 'test.json'), planOf('a', 1));
  symlinkSync(elsewhere, join(resultsFolder, 'linked'));
  symlinkSync(join(elsewhere, time), join(resultsFolder, 'a', time));
  for (const [folder, plan] of Object.entries({ mine: null, broken: '{', other: '{"schema":1}', array: '[]' })) {
    mkdirSync(join(resultsFolder, folder, time), { recursive: true });
    if (plan !== null) writeFileSync(join(resultsFolder, folder, time, 'test.json'), plan);
  }
  mkdirSync(join(resultsFolder, 'linked-plan', time), { recursive: true });
  symlinkSync(join(elsewhere, time, 'test.json'), join(resultsFolder, 'linked-plan', time, 'test.json'));
  mkdirSync(join(resultsFolder, 'notes', '2027'), { recursive: true });
  expect(old({ includeNewest: true })).toEqual([run]);
  rmSync(elsewhere, { recursive: true });
});

test('deleting a run repairs the latest links and does not follow symlinks', () => {
  const outside = join(resultsFolder, 'outside.txt');
  writeFileSync(outside, 'mine');
  const first = keep('a', 1);
  const second = keep('b', 2);
  const latest = keep('b', 3);
  symlinkSync(outside, join(resultsFolder, latest, 'link'));
  mkdirSync(join(resultsFolder, latest, 'nodes'));
  writeFileSync(join(resultsFolder, latest, 'nodes', 'log'), 'x'.repeat(1000));
  const all = findOldRuns({
    resultsFolder,
    before: day(10).getTime(),
    includeNewest: true,
    isRunning: () => false,
    shown: new Set(),
  });
  expect(runSize(resultsFolder, all[2]!)).toBe(1000 + planOf('b', 3).length + outside.length);
  removeRun(resultsFolder, all[2]!);
  expect([existsSync(join(resultsFolder, latest)), readFileSync(outside, 'utf8')]).toEqual([false, 'mine']);
  expect([readlinkSync(join(resultsFolder, 'latest')), readlinkSync(join(resultsFolder, 'b', 'latest'))]).toEqual([
    second,
    second.slice(2),
  ]);
  removeRun(resultsFolder, all[1]!);
  expect([readlinkSync(join(resultsFolder, 'latest')), readdirSync(resultsFolder)]).toEqual([
    first,
    ['a', 'latest', 'outside.txt'],
  ]);
  removeRun(resultsFolder, all[0]!);
  expect(readdirSync(resultsFolder)).toEqual(['outside.txt']);
});

test('a run and its shrunk run are kept or deleted together', () => {
  const shrink = (from: string, date: number): string =>
    createRunFolder(
      resultsFolder,
      'b',
      day(date),
      JSON.stringify({ schema: 1, plan: { system: 'a', shrunk: { from } } }),
    ).name;
  const first = keep('a', 1);
  const second = keep('a', 3);
  const newest = keep('a', 5);
  const ofFirst = shrink(first, 2);
  shrink(second, 11);
  const ofNewest = shrink(newest, 6);
  expect(old()).toEqual([first, ofFirst]);
  expect(old({ includeNewest: true })).toEqual([first, ofFirst, newest, ofNewest]);
});
