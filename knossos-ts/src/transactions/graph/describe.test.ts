import { expect, test } from 'vitest';
import type { Operation } from '../../history/operation.ts';
import { describeCycle, the } from './describe.ts';

test('the brief sentence of a dependency cycle states its anti-dependency', () => {
  const edges = [
    { from: 2, to: 3, rule: 'wr', why: `${the.second} saw x, which ${the.first} wrote` },
    { from: 3, to: 2, rule: 'rw', why: `${the.first} saw y, which ${the.second} overwrote` },
  ] as const;
  const { brief } = describeCycle(edges, edges, (id) => ({ id, process: id }) as Operation);
  expect(brief).toMatchInlineSnapshot(
    `"Transaction #3 saw y, which transaction #2 overwrote, and this closes a dependency cycle of 2 transactions."`,
  );
});
