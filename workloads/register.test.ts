import { describe, expect, test } from 'vitest';
import type { ProcessId } from '../src/core/ids.ts';
import type { Json } from '../src/core/json.ts';
import { nodeId, nodeNames } from '../src/core/ids.ts';
import { seeded } from '../src/core/random.ts';
import { instant, nanoseconds } from '../src/core/time.ts';
import { homeOf } from '../src/generators/interpreter.ts';
import { fail, functionsOf, info, invoked, ok, play, type PlayedEvent } from '../src/generators/testing/play.ts';
import type { OptionValues } from '../src/generators/workload.ts';
import type { Call } from '../src/protocol/client.ts';
import type { Outcome } from '../src/protocol/outcomes.ts';
import { countReaders, register } from './register.ts';

const defaults: OptionValues = Object.fromEntries(register.options.map(({ name, fallback }) => [name, fallback]));

/** A single-copy store that applies each operation atomically. */
function store(): (call: Call) => Outcome {
  const held = new Map<string, Json>();
  return ({ f, key, value }) => {
    const current = held.get(key) ?? null;
    if (f === 'read') return ok(current);
    if (f === 'write') return (held.set(key, value), ok());
    if (f === 'delete') return (held.delete(key), ok());
    const [from, to] = value as readonly [number, number];
    if (from !== current) return ok({ swapped: false, current });
    held.set(key, to);
    return ok({ swapped: true });
  };
}

interface Run {
  readonly values?: OptionValues;
  readonly nodeCount?: number;
  readonly concurrency?: number;
  readonly maxCalls?: number;
  readonly seed?: number;
  readonly answer?: (call: Call) => Outcome;
}

function run({
  values = {},
  nodeCount = 5,
  concurrency = 10,
  maxCalls = 5000,
  seed = 1,
  answer = store(),
}: Run): PlayedEvent[] {
  const all = { ...defaults, ...values };
  const plan = { values: all, rate: 100, timeLimit: nanoseconds(1), nodeCount, concurrency };
  const main = register.generator(plan);
  const final = register.final(plan);
  const latency = (): ReturnType<typeof nanoseconds> => nanoseconds(10);
  return play({ main, final, nodeCount, concurrency, maxCalls, seed, answer, latency });
}

const mainCalls = (events: readonly PlayedEvent[]): PlayedEvent[] =>
  invoked(events).filter(({ phase }) => phase === 'main');

const fraction = (events: readonly PlayedEvent[], f: string): number =>
  functionsOf(events).filter((name) => name === f).length / invoked(events).length;

const hasSwapped = ({ outcome }: PlayedEvent): boolean =>
  outcome?.type === 'ok' && (outcome.value as { readonly swapped: boolean }).swapped;

/** The values that the calls would write, by key. */
function issued(events: readonly PlayedEvent[]): Map<string, number[]> {
  const values = new Map<string, number[]>();
  for (const { call } of invoked(events)) {
    const value = call.f === 'write' ? call.value : call.f === 'cas' ? (call.value as Json[])[1] : null;
    if (value !== null) values.set(call.key, [...(values.get(call.key) ?? []), value as number]);
  }
  return values;
}

test('keys are deleted only if delete has a weight, which older plans do not list', () => {
  const { delete: _, ...older } = defaults;
  expect(register.functions(older)).toEqual(['read', 'write', 'cas']);
  expect(fraction(run({}), 'delete')).toBe(0);
  // Half of the clients only read.
  expect(fraction(mainCalls(run({ values: { delete: 25 } })), 'delete')).toBeCloseTo(0.1, 1);
  expect(() => register.check?.({ ...defaults, write: 0, cas: 0, delete: 25 })).toThrow(
    'delete needs a written value to remove. Set the weight of write above 0.',
  );
});

test('no value is issued twice for a key, not even after failures, and none is null', () => {
  let turn = 0;
  const honest = store();
  const events = run({
    maxCalls: 8000,
    answer: (call) => (turn++ % 7 === 0 ? info : turn % 5 === 0 ? fail : honest(call)),
  });
  const values = issued(events);

  expect(values.size).toBeGreaterThan(30);
  for (const list of values.values()) {
    expect(new Set(list).size).toBe(list.length);
    for (const value of list) expect(value).toBeGreaterThan(0);
  }
});

test('a key has at most its number of operations before the final reads', () => {
  const counts = new Map<string, number>();
  for (const { call } of mainCalls(run({ values: { 'operations-per-key': 50 } })))
    counts.set(call.key, (counts.get(call.key) ?? 0) + 1);

  expect(Math.max(...counts.values())).toBe(50);
  expect([...counts.values()].filter((count) => count < 50).length).toBeLessThanOrEqual(5);
});

describe('cas', () => {
  test.for([5, 200])('expects the last observed value four times out of five, with %i operations per key', (perKey) => {
    // With one client, the last observed value is always the current value.
    const values = { 'operations-per-key': perKey };
    const events = run({ concurrency: 1, maxCalls: 10_000, values });
    const outcomes = events.filter(({ kind, call }) => kind === 'complete' && call.f === 'cas');
    const swapped = outcomes.filter(hasSwapped);

    expect(outcomes.length).toBeGreaterThan(500);
    expect(swapped.length / outcomes.length).toBeGreaterThan(0.77);
    expect(swapped.length / outcomes.length).toBeLessThan(0.83);
  });

  test('still succeeds often when many clients use the same key', () => {
    const events = run({ values: { keys: 1 }, maxCalls: 4000 });
    const outcomes = events.filter(({ kind, call }) => kind === 'complete' && call.f === 'cas');
    const swapped = outcomes.filter(hasSwapped);

    expect(swapped.length / outcomes.length).toBeGreaterThan(0.1);
  });

  test('learns the current value from a refused cas', () => {
    // Every cas is refused with the current value 99.
    const events = mainCalls(
      run({
        values: { read: 0, write: 1, cas: 99 },
        concurrency: 1,
        maxCalls: 3000,
        answer: ({ f }) => (f === 'cas' ? ok({ swapped: false, current: 99 }) : ok()),
      }),
    );
    const cas = events.filter(({ call }) => call.f === 'cas');
    const from99 = cas.filter(({ call }) => (call.value as Json[])[0] === 99);

    expect(from99.length / cas.length).toBeGreaterThan(0.75);
  });

  test('never expects null or the value that it writes', () => {
    for (const { call } of mainCalls(run({ answer: ({ f }) => (f === 'read' ? ok(null) : fail) })))
      expect(call.f).not.toBe('cas');
    for (const { call } of mainCalls(run({})).filter((event) => event.call.f === 'cas')) {
      const [from, to] = call.value as readonly [number, number];
      expect(from).toBeGreaterThanOrEqual(0);
      expect(from).toBeLessThan(to);
    }
  });
});

describe('weights', () => {
  test('determine the operation mix of the threads that are not read-only', () => {
    const events = mainCalls(run({ concurrency: 5, values: { read: 10, write: 60, cas: 30 }, maxCalls: 10_000 }));

    expect(fraction(events, 'read')).toBeCloseTo(0.1, 1);
    expect(fraction(events, 'write')).toBeCloseTo(0.6, 1);
    expect(fraction(events, 'cas')).toBeCloseTo(0.3, 1);
  });

  test.for(['read', 'write', 'cas'])('of 0 disable %s in the main phase', (f) => {
    const cas = f === 'write' ? { cas: 0 } : {};

    expect(new Set(functionsOf(mainCalls(run({ values: { [f]: 0, ...cas } }))))).not.toContain(f);
  });

  test('are rejected if all are 0, or if cas is enabled without write', () => {
    expect(() => register.check?.({ ...defaults, read: 0, write: 0, cas: 0 })).toThrow(
      'The weights of read, write and cas are all 0, so there is nothing to run. Set at least one above 0.',
    );
    expect(() => register.check?.({ ...defaults, write: 0 })).toThrow(
      'cas needs a written value to compare against. Set the weight of write above 0.',
    );
    expect(register.check?.(defaults)).toBeUndefined();
  });

  test('of 0 remove the function from the listed functions, except read, which the final phase uses', () => {
    expect(register.functions(defaults)).toEqual(['read', 'write', 'cas']);
    expect(register.functions({ ...defaults, read: 0, cas: 0 })).toEqual(['read', 'write']);
  });
});

describe('read-only threads', () => {
  test('number one per node given two threads per node, and fewer with fewer threads', () => {
    const at = (concurrency: number): number => countReaders({ concurrency, nodeCount: 5 });

    expect([1, 5, 6, 9, 10, 50].map(at)).toEqual([0, 0, 1, 4, 5, 5]);
  });

  test('only read, while the other threads use every function', () => {
    const events = mainCalls(run({ answer: store() }));
    const does = (process: number): Set<string> =>
      new Set(functionsOf(events.filter((event) => event.process === process)));

    for (const process of [0, 1, 2, 3, 4]) expect(does(process)).toEqual(new Set(['read']));
    for (const process of [5, 6, 7, 8, 9]) expect(does(process)).toEqual(new Set(['read', 'write', 'cas']));
  });
});

test('the final phase reads the newest keys at every node and every key somewhere', () => {
  const events = run({ maxCalls: 5000, answer: store() });
  const nodes = nodeNames(5);
  const final = invoked(events).filter(({ phase }) => phase === 'final');
  const newest = `k${new Set(mainCalls(events).map(({ call }) => call.key)).size}`;
  const homes = (key: string): Set<string> =>
    new Set(
      final.filter(({ call }) => call.key === key).map(({ process }: { process: ProcessId }) => homeOf(process, nodes)),
    );

  expect(new Set(final.map(({ call }) => call.f))).toEqual(new Set(['read']));
  expect(homes(newest).size).toBe(5);
  expect(new Set(final.map(({ call }) => call.key))).toEqual(new Set(mainCalls(events).map(({ call }) => call.key)));
});

test('after a new epoch, the read-only thread reads each replaced key once, and the writers use new keys', () => {
  const values = { ...defaults, keys: 2 };
  let generator = register.generator({ values, rate: 100, timeLimit: nanoseconds(1), nodeCount: 1, concurrency: 2 });
  const threads = [0, 1].map((index) => ({ index, process: index as ProcessId, home: nodeId('n1') }));
  const random = seeded(1);
  const keysOf = (thread: number, keyEpoch: number, count: number): readonly string[] =>
    Array.from({ length: count }, () => {
      const step = generator.next({
        now: instant(0),
        free: threads.slice(thread, thread + 1),
        threads,
        random,
        keyEpoch,
      });
      if (step.kind !== 'call') throw new Error('expected a call');
      generator = step.rest;
      return step.call.key;
    });
  expect(new Set(keysOf(1, 0, 20))).toEqual(new Set(['k1', 'k2']));
  expect(new Set(keysOf(1, 1, 20))).toEqual(new Set(['k3', 'k4']));
  expect(keysOf(0, 1, 3)).toEqual(['k1', 'k2', expect.stringMatching(/k[34]/)]);
});
