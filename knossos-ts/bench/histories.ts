/**
 * Makes histories for benchmarks: clients under constant load on simulated registers, so that the history is legal by
 * construction. At each tick one random client takes its next step: it invokes an operation, the operation takes
 * effect, or it returns. About two thirds of the clients are therefore busy at any time. Random numbers come from
 * mulberry32, so a seed gives the same history everywhere.
 */
import type { HistoryEvent, Value } from '../src/index.ts';
import { seeded } from '../src/testing/seeded.ts';

export interface Shape {
  readonly operations: number;
  readonly clients: number;
  /** Number of registers that share the load; each operation uses a random one. Default 1. */
  readonly keys?: number;
  /** The fraction of operations with an indeterminate outcome. Half of these operations take effect, sometimes late. */
  readonly info?: number;
  /** The fractions of writes and cas operations. The rest are reads. */
  readonly writes?: number;
  readonly cas?: number;
  /** Number of different values that are written. Default: each write writes a unique value. */
  readonly values?: number;
  readonly seed?: number;
}

interface PendingOperation {
  readonly f: 'read' | 'write' | 'cas';
  readonly key: number;
  readonly to: number;
  readonly from: Value;
  readonly isInfo: boolean;
  result: Value;
}

/**
 * Nanoseconds between two events. This gives about 20,000 operations per second. Most timestamps exceed 32 bits, as in
 * real histories.
 */
const tick = 25_000;

export const busyHistory = (shape: Shape): HistoryEvent[] => [...busyEvents(shape)];

/** The same history as a stream of events. */
export function* busyEvents(shape: Shape): Generator<HistoryEvent> {
  const { operations, clients, keys = 1, info = 0, writes = 0.3, cas = 0.2, values, seed = 1 } = shape;
  const random = seeded(seed);
  const below = (limit: number): number => Math.floor(random() * limit);
  let index = 0;
  const state: Value[] = Array.from({ length: keys }, () => null);
  const processes = Array.from({ length: clients }, (_, client) => client);
  const pending: (PendingOperation | undefined)[] = Array.from({ length: clients });
  const isDone = new Uint8Array(clients);
  const late: PendingOperation[] = [];
  let written = 0;
  let invoked = 0;
  let busy = 0;

  const event = (process: number, type: HistoryEvent['type'], f: string, key: number, value: Value): HistoryEvent => {
    const at = index++;
    return { index: at, time: at * tick, process, type, f, key: keys === 1 ? null : key, value };
  };
  const drawOperation = (): PendingOperation => {
    const draw = random();
    const f = draw < writes ? 'write' : draw < writes + cas ? 'cas' : 'read';
    const key = below(keys);
    const to = f === 'read' ? 0 : values === undefined ? ++written : below(values);
    // One cas in ten expects a wrong value.
    const from: Value = f !== 'cas' ? null : random() < 0.1 ? -1 : (state[key] ?? null);
    return { f, key, to, from, isInfo: random() < info, result: null };
  };
  const apply = (one: PendingOperation): void => {
    const current = state[one.key] ?? null;
    if (one.f === 'read') one.result = current;
    else if (one.f === 'write') state[one.key] = one.to;
    else if (current === one.from) {
      state[one.key] = one.to;
      one.result = { swapped: true };
    } else one.result = { swapped: false, current };
  };

  while (invoked < operations || busy > 0) {
    const client = below(clients);
    const one = pending[client];
    if (late.length > 0 && random() < 0.02) apply(late.splice(below(late.length), 1)[0] as PendingOperation);
    if (one === undefined) {
      if (invoked === operations) continue;
      const next = drawOperation();
      pending[client] = next;
      isDone[client] = 0;
      invoked++;
      busy++;
      const input = next.f === 'read' ? null : next.f === 'write' ? next.to : [next.from, next.to];
      yield event(processes[client] as number, 'invoke', next.f, next.key, input);
    } else if (isDone[client] === 0) {
      isDone[client] = 1;
      if (!one.isInfo) apply(one);
      else if (random() < 0.5) late.push(one);
    } else {
      const process = processes[client] as number;
      yield event(process, one.isInfo ? 'info' : 'ok', one.f, one.key, one.isInfo ? null : one.result);
      if (one.isInfo) processes[client] = process + clients;
      pending[client] = undefined;
      busy--;
    }
  }
}

/**
 * Returns the history with one stale read at its end: the last read returns the same value as the first read of its
 * key.
 */
export function withStaleRead(events: readonly HistoryEvent[]): HistoryEvent[] {
  const last = events.findLastIndex(({ type, f, value }) => type === 'ok' && f === 'read' && value !== null);
  const { key } = events[last] as HistoryEvent;
  const old = events.find(
    (event) => event.type === 'ok' && event.f === 'read' && same(event.key, key) && event.value !== null,
  );
  return events.map((event, index) => (index === last ? { ...event, value: (old as HistoryEvent).value } : event));
}

const same = (one: Value, other: Value): boolean => one === other;
