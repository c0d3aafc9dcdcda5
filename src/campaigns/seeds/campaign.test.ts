import { expect, it } from 'vitest';
import { fakeSeedResult } from '../testing/seed-results.ts';
import { requireSameFailure, saveRuns } from './campaign.ts';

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

it('rejects a failure that disappears when messages are serialized', () => {
  const unhashed = fakeSeedResult(4, { kind: 'violated', trace: { events: 1, hash: '' } });
  expect(() => requireSameFailure(unhashed, 0)).toThrow('Seed 4 failed, but passed when it was rerun');
  expect(() => requireSameFailure(unhashed, 1)).not.toThrow();
});
