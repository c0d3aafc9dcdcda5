/** Tests forced colors without a terminal, as in a CI log. */
import { readFileSync } from 'node:fs';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { TempProject, program } from './temp-project.ts';

const ansiEscape = '\u001B[';

async function runWithColor(project: TempProject, ...words: readonly string[]): Promise<string> {
  const line = [program, 'test', '--env', 'sim', '--system', 'raft', '--time-limit', '1s', '--seed', '1', ...words];
  const env = { FORCE_COLOR: '1' };
  return (await execa(process.execPath, line, { cwd: project.folder, env, reject: false, all: true })).all;
}

it('FORCE_COLOR affects the console, but not JSON output or the files of a run', async () => {
  using project = new TempProject();
  expect(await runWithColor(project)).toContain(ansiEscape);
  expect(await runWithColor(project, '--json')).not.toContain(ansiEscape);
  for (const file of ['index.html', 'results.json', 'test.json', 'harness.log'])
    expect(readFileSync(project.path('store/latest', file), 'utf8')).not.toContain(ansiEscape);
});
