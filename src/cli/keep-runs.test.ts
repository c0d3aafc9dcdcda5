import { describe, expect, it } from 'vitest';
import { type Kept, type KeepRuns, keepRuns } from './keep-runs.ts';

const trace = (hash: string) => ({ events: 9, hash });
const folder = { path: 'store/x', name: 'x', write: () => {} };

async function kept(runAgain: KeepRuns<Kept>['runAgain']) {
  const [notes, printed]: [string[], string[]] = [[], []];
  await keepRuns({
    failures: [
      { seed: 4, trace: trace('a') },
      { seed: 7, trace: trace('a') },
    ],
    runAgain,
    note: (text) => void notes.push(text),
    print: (text) => void printed.push(text),
  });
  return { notes, printed };
}

describe('keeping what failed', () => {
  it('names the folder of each', async () => {
    expect(await kept(async () => ({ folder, unkept: null, report: { trace: trace('a') } }))).toEqual({
      notes: [],
      printed: ['  kept        seed 4: store/x', '  kept        seed 7: store/x'],
    });
  });

  it('says so when the run that is kept is not the one that failed', async () => {
    const { notes } = await kept(async (seed) => ({
      folder,
      unkept: null,
      report: { trace: trace(seed === 7 ? 'b' : 'a') },
    }));
    expect(notes).toMatchInlineSnapshot(`
      [
        "Seed 7 took different steps when it was run again. Find the first difference with --check-determinism.",
      ]
    `);
  });

  it('says why the folder of one is incomplete', async () => {
    const unkept = 'No space left on store.';
    const { notes, printed } = await kept(async () => ({ folder: null, unkept, report: { trace: trace('a') } }));
    expect(notes).toEqual([4, 7].map((seed) => `The run of seed ${seed} could not be kept: ${unkept}`));
    expect(printed).toEqual([]);
  });

  it('goes on with the next, and says why, when one cannot be kept', async () => {
    const { notes, printed } = await kept(async (seed) => {
      if (seed === 4) throw new Error('the disk is full');
      return { folder, unkept: null, report: { trace: trace('a') } };
    });
    expect(notes).toMatchInlineSnapshot(`
      [
        "The run of seed 4 could not be kept: the disk is full",
      ]
    `);
    expect(printed).toEqual(['  kept        seed 7: store/x']);
  });
});
