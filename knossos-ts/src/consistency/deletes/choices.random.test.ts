import { expect, test } from 'vitest';
import { unwatched } from '../../check/watch.ts';
import { sampleSize } from '../../testing/sample-size.ts';
import { below, seeded } from '../../testing/seeded.ts';
import type { Assumed, Source } from '../index/history-index.ts';
import { Choices } from './choices.ts';

const reads = [0, 1, 2, 3, 4];
const candidates = [0, 1, 2].map((source) => ({ source, cost: source }));
const allChoices = Array.from(
  { length: 3 ** reads.length },
  (_, code): Assumed => new Map(reads.map((read) => [read, Math.floor(code / 3 ** read) % 3])),
);

const applies = (conflict: Assumed, chosen: Assumed): boolean =>
  [...conflict].every(([read, source]) => chosen.get(read) === source);

const isSolvable = (conflicts: readonly Assumed[]): boolean =>
  allChoices.some((chosen) => !conflicts.some((conflict) => applies(conflict, chosen)));

test('the solver gives up only if its proof leaves no choice, and meets each conflict once', () => {
  const outcomes = new Set<boolean>();
  for (let seed = 0; seed < sampleSize(200, 600, 20_000); seed++) {
    const random = seeded(seed);
    const conflicts = Array.from(
      { length: 20 + below(random, 30) },
      (): Assumed => new Map([0, 1, 2].map(() => [below(random, reads.length), below(random, 3)])),
    );
    const current = new Map<number, Source>(reads.map((read) => [read, below(random, 3)]));
    const choices = new Choices<Assumed>(current, () => candidates, unwatched);
    const met = new Set<Assumed>();
    let proof: ReadonlySet<Assumed> | undefined;
    while (proof === undefined) {
      const conflict = conflicts.find((one) => applies(one, current));
      if (conflict === undefined) break;
      if (met.has(conflict)) throw new Error(`A conflict applies again with seed ${seed}`);
      met.add(conflict);
      proof = choices.avoid({ choices: conflict, proof: new Set([conflict]) });
    }
    outcomes.add(proof === undefined);
    expect({ seed, solvable: isSolvable([...(proof ?? conflicts)]) }).toEqual({ seed, solvable: proof === undefined });
  }
  expect(outcomes.size).toBe(2);
});
