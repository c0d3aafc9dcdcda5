import { expect, test } from 'vitest';
import { seeded } from '../../core/random.ts';
import { Spans } from './spans.ts';

test('Spans.has agrees with a linear scan', () => {
  const random = seeded('spans');
  const all = Array.from({ length: 40 }, () => {
    const from = random.below(1000);
    return { from, to: random.chance(0.1) ? Infinity : from + random.below(60) };
  });
  const spans = new Spans(all);
  for (let count = 0; count < 2000; count++) {
    const before = random.below(1100);
    const after = random.below(1100);
    expect(spans.has(before, after)).toBe(all.some(({ from, to }) => from < before && to > after));
  }
  expect(new Spans([]).has(Infinity, 0)).toBe(false);
});
