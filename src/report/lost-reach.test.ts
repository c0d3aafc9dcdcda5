import { expect, it } from 'vitest';
import type { Property } from '../core/observed/assertions.ts';
import { findLostReach } from './lost-reach.ts';
import type { RunSummary } from './run-summary.ts';

const goal = (id: string, seeds: number, isDeclared = true): Property => ({ id, type: 'sometimes', isDeclared, seeds });
const row = (count: number, ...properties: readonly Property[]) =>
  ({ seeds: { count }, properties }) as unknown as RunSummary;

it('reports a property that many seeds have reached before', () => {
  const earlier = [row(100, goal('often', 20), goal('rare', 2)), row(100, goal('often', 30), goal('rare', 1))];
  expect(findLostReach(row(100, goal('often', 0), goal('rare', 0)), earlier)).toEqual([
    { id: 'often', before: { count: 50, total: 200 } },
  ]);
  expect(findLostReach(row(100, goal('often', 1)), earlier)).toEqual([]);
  const lucky = [row(100, goal('rare', 6)), row(100, goal('rare', 0))];
  expect(findLostReach(row(100, goal('rare', 0)), lucky)).toEqual([]);
  expect(findLostReach(row(4, goal('often', 0)), earlier)).toEqual([]);
});

it('reports a missing property, unless a catalog shows that it was removed', () => {
  const earlier = [row(100, goal('often', 50))];
  expect(findLostReach(row(100, goal('other', 9)), earlier)).toEqual([]);
  expect(findLostReach(row(100, goal('other', 9, false)), earlier)).toMatchObject([{ id: 'often' }]);
  expect(findLostReach(row(100), earlier)).toMatchObject([{ id: 'often' }]);
});
