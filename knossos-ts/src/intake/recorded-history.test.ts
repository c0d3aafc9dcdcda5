import { expect, test } from 'vitest';
import { seeded } from '../testing/seeded.ts';
import type { HistoryEvent, Value } from '../history/operation.ts';
import { keyedOperations, nemesisEventsIn, operationsByKey, operationsIn } from './operations-in.ts';
import { RecordedHistory } from './recorded-history.ts';

const random = seeded(17);
const pick = <T>(all: readonly T[]): T => all[Math.floor(random() * all.length)] as T;

/** Ten clients on changing keys, with every outcome, some operations that never end, and a nemesis. */
function randomEvents(count: number): readonly HistoryEvent[] {
  const events: HistoryEvent[] = [];
  const open = new Map<number, HistoryEvent>();
  let next = 10;
  const clients = Array.from({ length: next }, (_, process) => process);
  for (let index = 0; index < count; index++) {
    const position = Math.floor(random() * clients.length);
    const time = index * 1000 + 1;
    const process = clients[position] as number;
    const invocation = open.get(process);
    if (index % 100 === 7) {
      events.push({ index, time, process: 'nemesis', type: 'info', f: 'start', key: null, value: { id: index } });
    } else if (invocation === undefined) {
      const key = pick<Value>([`k${Math.floor(index / 500)}`, `k${Math.floor(index / 500) + 1}`, 3]);
      const value = pick<Value>([null, index, [index, 2], 'text']);
      const event = { index, time, process, type: 'invoke', f: pick(['read', 'write']), key, value } as const;
      open.set(process, event);
      events.push(event);
    } else if (random() < 0.98 || index < count / 2) {
      const { f, key, value } = invocation;
      const type = pick(['ok', 'ok', 'ok', 'fail', 'info'] as const);
      const error = { code: pick([null, 11]), text: pick(['no leader', 'timeout']) };
      const end =
        type === 'ok' ? { value: pick<Value>([null, index, { swapped: false }]), node: 'n1' } : { value, error };
      events.push({ index, time, process, type, f, key, ...end });
      open.delete(process);
      if (type === 'info') clients[position] = next++;
    } else clients[position] = next++;
  }
  return events.map((event, index) => ({ ...event, index }));
}

const events = randomEvents(10_000);
const history = new RecordedHistory(100);
for (const event of events) history.add(event);
const long = history.events;

test('a long history returns the added events, by index and by iteration', () => {
  expect([...long]).toEqual(events);
  expect(long).toHaveLength(events.length);
  for (let count = 0; count < 500; count++) {
    const position = Math.floor(random() * events.length);
    expect(long[position]).toEqual(events[position]);
  }
  expect([long.at(-1), long[events.length], long[-1]]).toEqual([events.at(-1), undefined, undefined]);
  expect(long.filter(({ type }) => type === 'info')).toEqual(events.filter(({ type }) => type === 'info'));
  expect(long.slice(1020, 1030)).toEqual(events.slice(1020, 1030));
  expect(long.findLast(({ type }) => type === 'fail')).toEqual(events.findLast(({ type }) => type === 'fail'));
});

test('a long history can be read while it grows', () => {
  const growing = new RecordedHistory(10);
  for (const [index, event] of events.slice(0, 3000).entries()) {
    growing.add(event);
    if (index % 500 !== 0) continue;
    expect([growing.length, growing.events.length]).toEqual([index + 1, index + 1]);
    expect(growing.events.slice(-20)).toEqual(events.slice(Math.max(0, index - 19), index + 1));
  }
});

test('a long history has the same operations as an array of its events, in total and by key', () => {
  const operations = operationsIn(events);
  expect([...operationsIn(long)]).toEqual(operations);
  expect(operationsIn(long)[700]).toEqual(operations[700]);
  expect([...operationsByKey(operationsIn(long))]).toEqual([...operationsByKey(operations)]);
  const packed = keyedOperations(operationsIn(long));
  const plain = keyedOperations(operations);
  for (const key of ['k3', 3, 'unknown']) expect(packed(key)).toEqual(plain(key));
  expect(nemesisEventsIn(long)).toEqual(nemesisEventsIn(events));
});

test('a long history cannot be modified through its array', () => {
  expect(() => (long as HistoryEvent[]).push(events[0] as HistoryEvent)).toThrow(TypeError);
  expect(long).toHaveLength(events.length);
});

test('a long history whose operations were read earlier has the later ones too', () => {
  const all = randomEvents(600);
  const growing = new RecordedHistory(100);
  for (const end of [300, 600]) {
    for (const event of all.slice(growing.length, end)) growing.add(event);
    const expected = operationsIn(all.slice(0, end));
    const operations = operationsIn(growing.events);
    expect([operations.length, operations.at(-1)]).toEqual([expected.length, expected.at(-1)]);
  }
});
