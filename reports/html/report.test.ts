import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { RunReport } from '../../src/report/run-report.ts';
import { violated } from '../testing/runs.ts';
import { htmlReport } from './report.ts';

/** Returns whether the first screen of the page links to the bug report. */
async function isLinked(folder: string, more: Partial<RunReport> = {}): Promise<boolean> {
  const { run, history } = violated();
  const written = new Map<string, unknown>();
  const write = async (path: string, content: unknown): Promise<void> => void written.set(path, content);
  await htmlReport.write({ ...run, ...more }, history, { folder, write, print: () => {}, colour: false });
  return /class="bug-report"><a href="bug-report.md"/.test(String(written.get('index.html')));
}

test('the page links to the bug report if the run has one', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'report-'));
  expect(await isLinked(folder.path)).toBe(false);
  expect(await isLinked(folder.path, { commandSteps: { lines: [], rule: 'race' } })).toBe(true);
  writeFileSync(join(folder.path, 'bug-report.md'), '');
  expect(await isLinked(folder.path)).toBe(true);
});
