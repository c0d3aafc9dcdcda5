/** Saturation leaves little work for the search, so these tests run the search without it. */
import { describe, expect, test } from 'vitest';
import { showKey } from '../../history/value.ts';
import { pairOperations } from '../../intake/pair-operations.ts';
import { must } from '../../testing/legal-order.ts';
import { sampleSize } from '../../testing/sample-size.ts';
import { seeded } from '../../testing/seeded.ts';
import { buildIndex } from '../index/build-index.ts';
import { buildGraph, topologicalSort } from '../index/graph.ts';
import type { HistoryIndex } from '../index/history-index.ts';
import { laggingStore } from '../../../bench/consistency/lagging-store.ts';
import { createOracle } from '../testing/oracle.ts';
import { smallRegisters } from '../testing/small-histories.ts';
import { historyOf } from '../testing/history-of.ts';
import { shrinkToCounterexample } from './shrink.ts';
import { isLegalOrder } from './order.ts';
import { schedule } from './schedule.ts';

const runs = sampleSize(500, 3_000, 5_000);
const seed = Number(process.env['KNOSSOS_SEED'] ?? Math.floor(Math.random() * 2 ** 31));

const indexOf = (...lines: string[]): HistoryIndex => {
  const built = buildIndex(pairOperations(historyOf(...lines)), 0);
  if (built.kind !== 'indexed') throw new Error(built.kind);
  return built.index;
};

test(`the search finds an order exactly if one exists (seed ${seed})`, () => {
  const random = seeded(seed);
  const counts = { order: 0, none: 0 };
  for (let run = 0; run < runs; run++) {
    const history = smallRegisters(random);
    const built = buildIndex(history, 0);
    if (built.kind !== 'indexed') continue;
    const { index } = built;
    const successors = buildGraph(index);
    if (!topologicalSort(index.vertices, successors).acyclic) continue;

    const found = schedule(index, successors, () => false);

    const expected = createOracle(history, 0)('sequential') ? 'order' : 'none';
    must(found.kind === expected, () => `${found.kind}, expected ${expected}: ${JSON.stringify(history)}`);
    counts[expected]++;
    if (found.kind !== 'order') continue;
    const order = Array.from(found.order, (vertex) => index.operations[vertex]!);
    must(isLegalOrder(order, index.operations, 0), () => `no order: ${JSON.stringify(order)}`);
  }
  expect(counts.order).toBeGreaterThan(runs / 5);
  expect(counts.none).toBeGreaterThan(runs / 20);
});

/** Histories with a few clients that lag far behind, in which the first resolution of a conflict is wrong. */
const misleading = [
  { operations: 600, clients: 3, seeds: [5, 8, 18] },
  { operations: 1_000, clients: 4, seeds: [8, 16, 17] },
];

test.each(misleading)('the search backtracks over several choices ($operations operations)', ({ seeds, ...size }) => {
  for (const one of seeds) {
    const shape = { ...size, keys: 3, cas: 0, writes: 0.3, info: 0.02, behind: 100, violation: undefined };
    const operations = pairOperations(laggingStore({ ...shape, seed: one }));
    const built = buildIndex(operations);
    if (built.kind !== 'indexed') throw new Error(built.kind);

    const found = schedule(built.index, buildGraph(built.index), () => false);

    if (found.kind !== 'order') throw new Error(`${found.kind} for seed ${one}`);
    expect(
      isLegalOrder(
        Array.from(found.order, (vertex) => built.index.operations[vertex]!),
        operations,
        null,
      ),
    ).toBe(true);
  }
});

describe('if only the search refutes a history, its counterexample', () => {
  test('is shrunk to operations that still have no order, and is verified', () => {
    const index = indexOf('w x 1; r y 0; r x 1; w z 5', 'w y 1; r x 0; r y 1', 'r z 5; r z 5');

    const { operations, sentence, verified } = shrinkToCounterexample(index, index.operations, () => false);

    expect(operations.map(({ f, key }) => `${f} ${showKey(key)}`).toSorted()).toEqual([
      'read x',
      'read y',
      'write x',
      'write y',
    ]);
    expect(sentence).toMatchInlineSnapshot(
      `"An exhaustive search found no order of these 4 operations by 2 processes that respects the order within each process and explains every result."`,
    );
    expect(verified).toBe(true);
  });

  test('is extracted from a large history that is otherwise legal', () => {
    // Given two writes to x. Either order of them leads to a contradiction on y or on z.
    const puzzle = [
      'w y 1; r x 1',
      'w y 2; r x 1',
      'w x 2; r y 1',
      'r x 2; r y 2',
      'w z 1; r x 2',
      'w z 2; r x 2',
      'w x 1; r z 1',
      'r x 1; r z 2',
    ];
    const others = Array.from({ length: 40 }, (_, key) => `w k${key} 1; r k${key} 1; w k${key} 2; r k${key} 2`);
    const index = indexOf(...puzzle, ...others);

    const { operations, verified } = shrinkToCounterexample(index, index.operations, () => false);

    expect(operations.length).toBe(16);
    expect(verified).toBe(true);
  });

  test('is not marked as verified if an order exists', () => {
    const index = indexOf('w x 1; r x 1');
    expect(shrinkToCounterexample(index, index.operations, () => false).verified).toBe(false);
  });
});
