import { expect, it } from 'vitest';
import { type Random, seeded } from '../../../core/random.ts';
import { ScenarioRandom } from './recording.ts';

function choose(random: Random, retries: number) {
  for (let left = retries; left > 0; left--) random.pick(['n1', 'n2']);
  return [random.unit(), random.below(1000), random.chance(0.5)];
}

it('draws the same numbers as its source, so that recording does not change a run', () => {
  expect(choose(new ScenarioRandom(seeded(1)), 3)).toEqual(choose(seeded(1), 3));
});

it.each([0, 7])('repeats the choices that follow three retries after %d retries', (retries) => {
  const first = new ScenarioRandom(seeded(1));
  const second = new ScenarioRandom(seeded(2));
  const draws = {};
  first.startScenario(draws);
  const recorded = choose(first, 3);
  second.startScenario({}, draws);
  expect(choose(second, retries)).toEqual(recorded);
});
