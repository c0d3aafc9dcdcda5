/** Runs one campaign of `harness bugs` for every registered system. */
import { expect, it } from 'vitest';
import { sampleSize } from '../../knossos-ts/src/testing/sample-size.ts';
import { plantedBugs } from '../../src/cli/commands/planted-bugs.ts';
import { TempProject } from '../integration/temp-project.ts';

/** The smallest sample has every fourth bug. */
const bugs = plantedBugs().filter((_, index) => index % sampleSize(4, 1, 1) === 0);

it.each(bugs)('$system: $bug is found, without a false positive', async ({ system, bug }) => {
  using project = new TempProject();
  const words = `bugs --system ${system} --bug ${bug} --campaigns 1 --control-runs ${sampleSize(5, 10, 100)} --seed 1`;
  const { code, out, err } = await project.inProcess(...words.split(' '));
  expect(code, `${out}\n${err}`).toBe(0);
});
