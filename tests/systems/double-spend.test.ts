import { expect, it } from 'vitest';
import { exactProbability, nakamotoProbability } from '../../bench/double-spend/probability.ts';

it('the formulas give the published values', () => {
  const values = [nakamotoProbability(0.1, 6), nakamotoProbability(0.3, 5), exactProbability(0.1, 6)];
  expect(values.map((value) => value.toFixed(7))).toEqual(['0.0002428', '0.1773523', '0.0005914']);
});
