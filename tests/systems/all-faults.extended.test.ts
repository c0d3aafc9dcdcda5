/** A correct system must reach a verdict under all faults at once, whose pauses rarely coincide. */
import { expect, it } from 'vitest';
import { TempProject } from '../integration/temp-project.ts';

it.each([
  ['a node that stores none of the keys', 'chord', 27],
  ['a node that depends on a crashed directory', 'directory', 11],
  ['a diskless node that was down when it was inspected', 'cache', 34],
  ['a disk fault just before the time limit', 'causal', 33],
  ['faults that leave no time for a rare operation', 'craq', 15],
])('%s does not make a run inconclusive', async (_, system, seed) => {
  using project = new TempProject();
  const { out } = await project.inProcess(
    ...`test --env sim --nemesis all --system ${system} --seed ${seed} --json`.split(' '),
  );
  expect(JSON.parse(out).outcome).toMatchObject({ kind: 'valid' });
});
