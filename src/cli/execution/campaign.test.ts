import { expect, it } from 'vitest';
import { fakeSeedResult } from '../../harness/testing/seed-results.ts';
import { saveRuns } from './campaign.ts';

const [four, seven] = [fakeSeedResult(4), fakeSeedResult(7)];
const complete = { saveError: null };

it('saves every selected run, in order', async () => {
  expect(await saveRuns([four, seven], async () => complete)).toEqual([
    { result: four, run: complete, error: null },
    { result: seven, run: complete, error: null },
  ]);
});

it('records why a run folder is incomplete', async () => {
  const run = { saveError: 'No space left on store.' };
  expect(await saveRuns([four], async () => run)).toEqual([{ result: four, run, error: 'No space left on store.' }]);
});

it('records the error of a rerun and continues with the next seed', async () => {
  const saved = await saveRuns([four, seven], async (seed) => {
    if (seed === 4) throw new Error('the disk is full');
    return complete;
  });
  expect(saved).toEqual([
    { result: four, run: null, error: 'the disk is full' },
    { result: seven, run: complete, error: null },
  ]);
});
