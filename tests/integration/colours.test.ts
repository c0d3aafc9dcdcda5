/** Tests forced colors without a terminal, as in a CI log. */
import { readFileSync } from 'node:fs';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { Workplace, program } from './harness-program.ts';

const ansiEscape = '\u001B[';

async function runWithColor(place: Workplace, ...words: readonly string[]): Promise<string> {
  const line = [program, 'test', '--env', 'sim', '--system', 'raft', '--time-limit', '1s', '--seed', '1', ...words];
  const env = { FORCE_COLOR: '1' };
  return (await execa(process.execPath, line, { cwd: place.folder, env, reject: false, all: true })).all;
}

it('FORCE_COLOR affects the console, but not JSON output or the files of a run', async () => {
  using place = new Workplace();
  expect(await runWithColor(place)).toContain(ansiEscape);
  expect(await runWithColor(place, '--json')).not.toContain(ansiEscape);
  for (const file of ['index.html', 'results.json', 'test.json', 'harness.log'])
    expect(readFileSync(place.path('store/latest', file), 'utf8')).not.toContain(ansiEscape);
});
