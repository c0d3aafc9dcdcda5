import { expect, it } from 'vitest';
import { combineFigures } from '../../report/figures.ts';
import type { SeedResult } from '../seed-result.ts';
import { Examples } from './examples.ts';

const down = { kind: 'down', text: 'n1 exited.' } as const;
const crash = { kind: 'crash', text: 'n2 crashed.' } as const;
const unmet = (name: string) =>
  ({ kind: 'inconclusive', reasons: [name], cause: { kind: 'coverage', name, text: '' } }) as const;

function choose(includesUndecided: boolean, results: readonly Partial<SeedResult>[]): readonly number[] {
  const examples = new Examples(includesUndecided);
  const passed = { kind: 'valid', reasons: [], coverage: [], undecidable: [], proven: {}, provenVariants: {} };
  for (const [seed, more] of results.entries())
    examples.add({ ...passed, figures: combineFigures([]), seed, ...more } as SeedResult);
  return examples.all.map(({ seed }) => seed);
}

it('keeps the first seed of each kind, and those without a verdict come first', () => {
  const results = [
    {},
    { excuses: [down] },
    unmet('a'),
    { excuses: [down] },
    unmet('a'),
    { excuses: [down, crash] },
    unmet('b'),
  ];
  expect([choose(true, results), choose(false, results)]).toEqual([
    [2, 6, 1, 5],
    [1, 5],
  ]);
});
