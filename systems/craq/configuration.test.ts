import { expect, test } from 'vitest';
import { nodeNames } from '../../src/core/ids.ts';
import type { NodeId } from '../../src/core/ids.ts';
import { activated, initialConfiguration, isOut, minChainLength, nextConfiguration } from './configuration.ts';
import type { Configuration, ChainChange } from './configuration.ts';

const [n1, n2, n3, n4, n5] = nodeNames(5) as [NodeId, NodeId, NodeId, NodeId, NodeId];

const initial = initialConfiguration(nodeNames(5));

const next = (now: Configuration, change: Partial<ChainChange>): Configuration | null =>
  nextConfiguration(
    now,
    { lost: [], joining: [], returning: [], excluded: now.excluded, ...change },
    minChainLength(5),
  );

/** Like `next`, but throws if there is no next configuration. */
function after(now: Configuration, change: Partial<ChainChange>): Configuration {
  const then = next(now, change);
  if (then === null) throw new Error('expected a new configuration');
  return then;
}

test('a chain of minimum length overlaps every majority', () => {
  for (const count of [1, 2, 3, 4, 5, 6, 7]) {
    const majority = Math.floor(count / 2) + 1;
    expect(minChainLength(count) + majority).toBe(count + 1);
  }
});

test('failed nodes leave, caught-up nodes join as the tail, and the new chain starts inactive', () => {
  const shorter = after(initial, { lost: [n2] });
  const longer = after(activated(shorter), { joining: [n2] });

  expect(shorter).toMatchObject({ epoch: 2, chain: [n1, n3, n4, n5], active: false, former: initial.chain });
  expect(longer).toMatchObject({ epoch: 3, chain: [n1, n3, n4, n5, n2], active: false, former: [n1, n3, n4, n5] });
  expect(activated(longer)).toMatchObject({ epoch: 3, active: true, former: [n1, n3, n4, n5, n2] });
  expect(next(initial, {})).toBeNull();
});

test('a chain keeps its minimum length and at least one member of the last active chain', () => {
  const shortest = activated(after(initial, { lost: [n1, n2] }));
  expect(shortest.chain).toEqual([n3, n4, n5]);

  expect(next(shortest, { lost: [n5] })).toBeNull();
  expect(next(shortest, { lost: [n3, n4, n5], joining: [n1, n2] })).toBeNull();
  expect(next(shortest, { lost: [n3], joining: [n1] })?.chain).toEqual([n4, n5, n1]);
});

test('members of the last active chain may return ahead of new nodes while the chain is inactive', () => {
  const shortest = activated(after(initial, { lost: [n1, n2] }));
  const joined = after(shortest, { lost: [n4, n5], joining: [n1, n2] });
  expect(joined.chain).toEqual([n3, n1, n2]);

  // n3 also fails, before n1 and n2 have received all committed entries.
  expect(next(joined, { lost: [n3] })).toBeNull();
  expect(after(joined, { lost: [n3], returning: [n5] })).toMatchObject({ chain: [n5, n1, n2], former: [n3, n4, n5] });
});

test('a removed node is definitely out only once a chain without it is active', () => {
  const shorter = after(initial, { lost: [n2] });

  expect(isOut(initial, n2)).toBe(false);
  expect(isOut(shorter, n2)).toBe(false);
  expect(isOut(activated(shorter), n2)).toBe(true);
  expect(isOut(after(activated(shorter), { lost: [n3] }), n2)).toBe(true);
});

test('an operator can exclude both members and non-members', () => {
  const without = after(initial, { excluded: [n1] });

  expect(without).toMatchObject({ epoch: 2, chain: [n2, n3, n4, n5], excluded: [n1] });
  expect(next(activated(without), { joining: [n1] })).toBeNull();
  expect(after(activated(without), { joining: [n1], excluded: [] }).chain).toEqual([n2, n3, n4, n5, n1]);
  const two = activated(after(initial, { lost: [n1] }));
  // The chain is unchanged, so the epoch stays the same.
  expect(after(two, { excluded: [n1] })).toMatchObject({ epoch: 2, revision: 4, excluded: [n1], active: true });
});
