import { expect, test } from 'vitest';
import type { HistoryEvent, Value } from '../history/operation.ts';
import { Script } from '../testing/script.ts';
import { EventColumns } from './event-columns.ts';

/** Returns the operations built from streamed events, and those built from the same events in an array. */
function bothWays(events: readonly HistoryEvent[]): readonly [packed: unknown, kept: unknown] {
  const packed = new EventColumns(undefined, { ties: 'concurrent' });
  for (const event of events) packed.add(structuredClone(event));
  const kept = new EventColumns(events, { ties: 'concurrent' });
  kept.advance(Infinity);
  const all = (columns: EventColumns): unknown =>
    Array.from({ length: columns.size }, (_, number) => [columns.idOf(number), columns.operation(number)]);
  return [all(packed), all(kept)];
}

const values: Value[] = [null, true, false, '', '17', 2n ** 70n];
values.push(0, -0, 1, -1, 0.5, 2 ** 29 - 1, 2 ** 29, -(2 ** 29), -(2 ** 29) - 1, 2 ** 31, 2 ** 40);
values.push(
  [],
  [1],
  [1, 2],
  [-(2 ** 29), 2 ** 29 - 1],
  [2 ** 29, 0],
  [1, null],
  [
    [1, 2],
    [3, 4],
  ],
  [1, 2, 3],
);
values.push({ swapped: true }, { swapped: true, node: 1 }, { swapped: false }, { swapped: false, current: 3 }, {});

test('streamed events and an array yield the same operations for all kinds of values', () => {
  const script = new Script();
  for (const value of values) script.does(1, 'write', value, null).does(2, 'read', null, value, 'n1');

  const [packed, kept] = bothWays(script.events);

  expect(packed).toEqual(kept);
});

test('streamed events and an array agree on outcomes, keys, large processes, index gaps and ties', () => {
  const one = new Script('a')
    .invoke(1, 'cas', [1, 2])
    .info(1, 'cas')
    .invoke(2 ** 40, 'read')
    .fail(2 ** 40, 'read');
  const other = new Script('b').does(5, 'read', null, 7, 'n2').invoke(6, 'write', 1);
  const events = [...one.events, ...other.events].map((event, at) => ({ ...event, index: 3 * at, time: at >> 1 }));

  const [packed, kept] = bothWays(events);

  expect(packed).toEqual(kept);
});

test('streamed events that are not well-formed give the usual error messages', () => {
  const twice = new Script().invoke(4, 'read').invoke(4, 'write', 1).events;
  const other = new Script().invoke(4, 'read').ok(4, 'write').events;

  expect(() => bothWays(twice)).toThrow('Event 1: process 4 invokes write while its read is in progress');
  expect(() => bothWays(other)).toThrow('Event 1: process 4 completes write, but invoked read');
});
