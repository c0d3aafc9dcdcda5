import { expect, test } from 'vitest';
import { nodeNames } from '../src/core/ids.ts';
import { nanoseconds } from '../src/core/time.ts';
import { homeOf } from '../src/generators/interpreter.ts';
import { functionsOf, invoked, ok, play, type PlayedEvent } from '../src/generators/testing/play.ts';
import { converge } from './converge.ts';

const run = (keys: number, writeFraction: number): PlayedEvent[] => {
  const values = { keys, 'write-fraction': writeFraction };
  const plan = { values, rate: 100, timeLimit: nanoseconds(1), nodeCount: 5, concurrency: 10 };
  return play({
    main: converge.generator(plan),
    final: converge.final(plan),
    nodeCount: 5,
    concurrency: 10,
    maxCalls: 2_000,
    seed: 1,
    answer: () => ok(null),
    latency: () => nanoseconds(10),
  });
};

const calls = (events: readonly PlayedEvent[], phase: 'main' | 'final'): PlayedEvent[] =>
  invoked(events).filter((event) => event.phase === phase);

test('no value is written twice to a key, all keys are written, and the fraction of writes matches the option', () => {
  const writes = calls(run(4, 0.3), 'main').filter(({ call }) => call.f === 'write');
  const written = writes.map(({ call }) => `${call.key} ${JSON.stringify(call.value)}`);

  expect(new Set(written).size).toBe(written.length);
  expect(new Set(writes.map(({ call }) => call.key)).size).toBe(4);
  expect(writes.length / 2_000).toBeCloseTo(0.3, 1);
});

test('the final phase reads every key at every node and writes nothing', () => {
  const final = calls(run(4, 1), 'final');
  const places = new Set(final.map(({ call, process }) => `${call.key} ${homeOf(process, nodeNames(5))}`));

  expect(new Set(functionsOf(final))).toEqual(new Set(['read']));
  expect(places.size).toBe(20);
});

test("convergence is checked by peeking at each node's local values", () => {
  expect(converge.peeks).toBe(true);
  expect(converge.decides.map(({ model }) => model)).toContain('eventual');
});

test('a write-only run does not list read among its functions, so coverage does not require reads', () => {
  expect(functionsOf(calls(run(4, 1), 'main'))).not.toContain('read');
  expect(converge.functions({ keys: 4, 'write-fraction': 1 })).toEqual(['write']);
  expect(converge.functions({ keys: 4, 'write-fraction': 0.9 })).toEqual(['read', 'write']);
});
