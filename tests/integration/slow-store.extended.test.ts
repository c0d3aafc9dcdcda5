/** A store that repairs its replicas once a minute is eventually consistent, unless the user states a shorter bound. */
import { copyFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { TempProject } from './temp-project.ts';

it.each([
  ['--env sim', 0],
  ['--env local --recovery-time 1', 1],
])('a run with %s exits with %i, and so does the check of its history', async (flags, code) => {
  using project = new TempProject();
  copyFileSync(new URL('../fixtures/slow-repair.mjs.txt', import.meta.url), project.path('slow.mjs'));
  const run = await project.harness(
    ...`test --system ./slow.mjs --time-limit 5 --rate 20 --seed 1 ${flags}`.split(' '),
  );
  expect(run.code, `${run.out}\n${run.err}`).toBe(code);
  expect((await project.harness('check', 'store/latest/history.jsonl', '--claim', 'eventual')).code).toBe(code);
});
