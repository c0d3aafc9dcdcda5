import { type Operation, type Value, pairOperations } from 'knossos-ts';
import { expect, test } from 'vitest';
import { packOrders } from '../../../operations/find-orders.ts';
import { unpackOrders } from '../../../operations/orders.ts';
import { pack } from '../../../operations/pack.ts';
import { runOperations } from '../../../operations/run-operations.ts';
import { unpack } from '../../../operations/unpack.ts';
import { type WrittenOperation, writtenHistory } from '../../../testing/written-history.ts';
import { valid } from '../../../testing/runs.ts';
import { seeded } from '../../../../src/core/random.ts';
import { type PlacedOrder, placeOrder } from './points.ts';

/** Computes the points as a page does: from the packed operations and the packed orders. */
async function pointsOf(written: readonly WrittenOperation[], maxCharacters = 1e6) {
  const { events } = writtenHistory(written);
  const operations = pairOperations(events);
  const source = {
    operations,
    model: 'cas-register',
    initial: null,
    isWhole: false,
    firstKeys: ['y'],
    isConfirmed: () => true,
  } as const;
  const { orders } = await unpackOrders(packOrders(source, maxCharacters));
  const columns = (await unpack(pack(runOperations(valid().run, events)))).operations;
  return { operations, placed: orders.map((order) => placeOrder(order, columns, 1000) as PlacedOrder) };
}

/** Overlapping operations on two registers. Each takes effect at a whole second, and some writes time out before it. */
function linearizableHistory(count: number): readonly WrittenOperation[] {
  const random = seeded('points');
  const values = new Map<string, Value>();
  return Array.from({ length: count }, (_, process) => {
    const key = random.chance(0.5) ? 'x' : 'y';
    const from = process + 9.5 - random.below(9);
    const to = process + 10.25 + random.below(9);
    if (random.chance(0.5)) return { process, f: 'read', key, output: values.get(key) ?? null, from, to };
    values.set(key, process);
    const end = random.chance(0.2) ? ({ type: 'info', to: from + 0.25 } as const) : { to };
    return { process, f: 'write', key, input: process, from, ...end };
  });
}

test('the points lie inside their operations, and running the operations in their order yields every result and state', async () => {
  const { operations, placed } = await pointsOf(linearizableHistory(300));
  expect(placed.map(({ order }) => order.valid)).toEqual([true, true]);
  const points = placed.flatMap(({ order, operations: indexes, times }) =>
    Array.from(times, (time, step) => ({
      time,
      state: order.state(step),
      operation: operations[indexes[step]!] as Operation,
    })),
  );
  const values = new Map<Value, Value>();
  // Sorting the reversed list would break the order if two points of a key coincided.
  for (const { time, state, operation } of points.toReversed().toSorted((one, other) => one.time - other.time)) {
    const { f, key, input, output, type, invokedAt, completedAt } = operation;
    expect(time * 1e9).toBeGreaterThan(invokedAt);
    expect(time * 1e9).toBeLessThan(type === 'ok' ? completedAt : Infinity);
    if (f === 'write') values.set(key, input);
    const value = values.get(key) ?? null;
    expect([f === 'read' ? output : input, state]).toEqual([value, JSON.stringify(value)]);
  }
  const ok = operations.filter(({ type }) => type === 'ok');
  expect(points.filter(({ operation }) => operation.type === 'ok').length).toBe(ok.length);
});

test('the points of a violated key end when the impossible operation returns', async () => {
  const { placed } = await pointsOf([
    { process: 0, f: 'write', key: 'x', input: 1, from: 1, to: 2 },
    { process: 0, f: 'write', key: 'x', input: 2, from: 3, to: 20 },
    { process: 1, f: 'read', key: 'x', output: 2, from: 3, to: 6 },
    { process: 1, f: 'read', key: 'x', output: 1, from: 7, to: 8 },
    { process: 1, f: 'read', key: 'x', output: 2, from: 9, to: 10 },
  ]);
  expect(placed).toMatchObject([{ times: Float64Array.of(1.5, 4, 5), end: { operation: 3, time: 8 } }]);
});

test('if not all orders fit, the page keeps those of the preferred keys', async () => {
  const { operations, placed } = await pointsOf(linearizableHistory(300), 600);
  expect(placed.map((one) => operations[one.operations[0]!]?.key)).toEqual(['y']);
});
