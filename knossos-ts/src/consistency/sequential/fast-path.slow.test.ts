/**
 * The fast path is sound, finds an order for nearly every history of a single-log store, and otherwise gives up early.
 */
import { expect, test } from 'vitest';
import { laggingStore } from '../../../bench/consistency/lagging-store.ts';
import { pairOperations } from '../../intake/pair-operations.ts';
import type { Operation } from '../../history/operation.ts';
import { must } from '../../testing/legal-order.ts';
import { seeded } from '../../testing/seeded.ts';
import { checkSync } from '../../check-history.ts';
import { buildIndex } from '../index/build-index.ts';
import { createOracle } from '../testing/oracle.ts';
import { smallLists, smallRegisters } from '../testing/small-histories.ts';
import { unwatched } from '../../check/watch.ts';
import { hasOrder } from './fast-path.ts';

const seed = Number(process.env['KNOSSOS_SEED'] ?? Math.floor(Math.random() * 2 ** 31));
const load = { clients: 10, keys: 20, cas: 0.2, writes: 0.3, info: 0.01, behind: 100 };

function tryFastPath(history: readonly Operation[], initial: number | null): boolean | undefined {
  const built = buildIndex(history, initial);
  return built.kind === 'indexed' ? hasOrder(built.index, history, undefined, unwatched) : undefined;
}

test.each([
  ['registers', smallRegisters, 0],
  ['lists', smallLists, []],
] as const)(`finds an order exactly if one exists (small histories of %s, seed ${seed})`, (...one) => {
  const [, make, initial] = one;
  const random = seeded(seed);
  const counts = { found: 0, none: 0 };
  for (let run = 0; run < 3_000; run++) {
    const history = make(random);
    const found = tryFastPath(history, 0);
    if (found === undefined) continue;
    const expected = createOracle(history, initial)('sequential');
    must(found === expected, () => `${found}, expected ${expected}: ${JSON.stringify(history)}`);
    counts[found ? 'found' : 'none']++;
  }
  expect(Math.min(counts.found, counts.none)).toBeGreaterThan(100);
});

test('an order is found for a store with one log whose readers lag behind', () => {
  for (const one of [1, 2, 3, 4, 5]) {
    const history = laggingStore({ ...load, operations: 5_000, seed: one, violation: undefined });
    expect([one, tryFastPath(pairOperations(history), null)]).toEqual([one, true]);
  }
});

test('an order proves the weaker models, whose verdicts name sequential consistency as the reason', () => {
  const history = laggingStore({ ...load, operations: 1_000, seed: 1, violation: undefined });
  const { verdicts } = checkSync(history, { models: ['causal', 'pram', 'sequential'] });
  expect(Object.fromEntries(verdicts)).toEqual({
    sequential: { valid: true },
    causal: { valid: true, impliedBy: 'sequential' },
    pram: { valid: true, impliedBy: 'sequential' },
  });
});

test('gives up without progress and leaves the history to the later stages', () => {
  // Given a history with so many indeterminate operations that most choices are wrong.
  const shape = { ...load, clients: 20, keys: 100, info: 0.1, operations: 5_000, seed: 1, violation: undefined };
  const history = laggingStore(shape);

  expect(tryFastPath(pairOperations(history), null)).toBe(false);
  const { verdicts } = checkSync(history, { models: ['causal-memory'] });
  expect(verdicts.get('causal-memory')).toEqual({ valid: true });
});
