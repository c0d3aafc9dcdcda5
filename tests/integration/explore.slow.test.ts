/** A quick end-to-end test of `harness explore`. explore.extended.test.ts covers the rest. */
import { expect, it } from 'vitest';
import { TempProject } from './temp-project.ts';

/** Masks the text that depends on the clock, the program's path, or the details of the run. */
const mask = (output: string): string =>
  output
    .replaceAll(/\d{8}T\d{6}\.\d{3}Z/g, 'TIME')
    .replace(/\S*harness replay/, 'harness replay')
    .replace(/Seed \d+/, 'Seed N')
    .replace(/[\d.]+% of [\d,]+ operations/, 'N% of N operations')
    .replace(/(?<=^ {2}(?:incident|context|key step|others) +)\S.*/gm, 'SENTENCE')
    .replace(/Ran \d+ of 60 seeds in .*1 violated/, 'Ran N of 60 seeds in DURATION: 1 violated');

it('prints the verdict once, then the incident and a replay command that reproduces the failure', async () => {
  using project = new TempProject();
  const words =
    'explore --system raft --bug stale-read --nemesis partition --seeds 60 --seed 1 --no-shrink --reporter console';
  const { code, out } = await project.harness(...words.split(' '));
  expect(mask(out)).toMatchInlineSnapshot(`
    "Exploring raft in simulation: 60 seeds, starting at 1.
    ✗ Seed N: Raft with the bug stale-read violated linearizability: stale read.
      incident    SENTENCE
      key step    SENTENCE
      context     SENTENCE
      others      SENTENCE
      replay      harness replay store/raft-register-partition/TIME
      report      store/raft-register-partition/TIME/index.html
    Ran N of 60 seeds in DURATION: 1 violated; N% of N operations succeeded. Add --verbose for statistics."
  `);
  expect(code).toBe(1);
  const replayed = await project.harness('replay', /harness replay (\S+)/.exec(out)?.[1] ?? '');
  expect(replayed.out).toMatch(/the same [\d,]+ events/);
  expect(replayed.code).toBe(1);
});
