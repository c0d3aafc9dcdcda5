/** Compares the structural engines with brute force. KNOSSOS_SEED reproduces a run. */
import { expect, test } from 'vitest';
import { enginesUnderTest, runTrial } from './engine-trial.ts';
import { seeded } from './seeded.ts';
import { isLargeSample, sampleSize } from './sample-size.ts';

const runs = sampleSize(300, 1_500, 10_000);
const seed = Number(process.env['KNOSSOS_SEED'] ?? Date.now() % 2 ** 31);

test.each(Object.entries(enginesUnderTest))(
  `%s agrees with brute force on ${runs} small histories, with legal witnesses and verified counterexamples (seed ${seed})`,
  (name, engine) => {
    const counts = { legal: 0, violated: 0, undecided: 0 };
    const violations = new Map<string, number>();
    for (let run = 0; run < runs; run++) {
      try {
        const { decided, violation = 'none' } = runTrial(engine, seeded(seed + run));
        counts[decided === undefined ? 'undecided' : decided ? 'legal' : 'violated']++;
        violations.set(violation, (violations.get(violation) ?? 0) + 1);
      } catch (error) {
        throw new Error(`Seed ${seed + run}`, { cause: error });
      }
    }
    console.log(name, counts, Object.fromEntries(violations));
    expect(Math.min(counts.legal, counts.violated)).toBeGreaterThan(runs / 20);
    expect([...violations.keys()]).toEqual(expect.arrayContaining(isLargeSample ? [...engine.violations] : []));
  },
);
