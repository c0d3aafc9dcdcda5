import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { createRunFolder } from '../../run/results/run-folders.ts';
import { locateRun } from './saved-run.ts';

const store = mkdtempSync(join(tmpdir(), 'harness-saved-run-'));
const run = createRunFolder(store, 'raft', new Date(0), '{}');
const latest = join(store, 'latest');
afterAll(() => rmSync(store, { recursive: true }));

test('a run is found by its path, or by its name in the results folder', () => {
  const found = [undefined, 'latest', run.name, run.path].map((given) => locateRun(given, store));
  expect(found).toEqual([latest, latest, run.path, run.path]);
});

test('the advice for a missing run names the chosen results folder', () => {
  const advice = `Pass a run folder, for example ${latest}.`;
  expect(() => locateRun('nowhere', store)).toThrow(`There is no run at nowhere. ${advice}`);
  expect(() => locateRun(store, store)).toThrow(`${store} is not a run folder: it has no test.json. ${advice}`);
  const empty = join(store, 'empty');
  expect(() => locateRun('latest', empty)).toThrow(`The results folder ${empty} has no runs.`);
});
