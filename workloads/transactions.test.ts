import { expect, test } from 'vitest';
import { checkTransactions } from 'knossos-ts';
import type { Json } from '../src/core/json.ts';
import { milliseconds } from '../src/core/time.ts';
import { invoked, ok, play } from '../src/generators/testing/play.ts';
import type { Workload } from '../src/generators/workload.ts';
import type { Call } from '../src/protocol/client.ts';
import type { Outcome } from '../src/protocol/outcomes.ts';
import type { TransactionPart } from '../src/protocol/transactions.ts';
import { append } from './append.ts';
import { wr } from './wr.ts';

const partsOf = ({ value }: Call): readonly TransactionPart[] => value as unknown as readonly TransactionPart[];

/** A store that loses the updates of its first `forgets` transactions. */
function store(forgets = 0): (call: Call) => Outcome {
  const held = new Map<string, Json>();
  let calls = 0;
  return (call) => {
    const values = new Map(held);
    const done = partsOf(call).map(([f, key, value]): Json => {
      const current = values.get(key) ?? null;
      if (f === 'write') values.set(key, value);
      if (f === 'append') values.set(key, [...((current ?? []) as readonly Json[]), value]);
      return [f, key, f === 'read' ? current : value];
    });
    if (++calls > forgets) for (const [key, value] of values) held.set(key, value);
    return ok(done);
  };
}

function run(workload: Workload, answer: (call: Call) => Outcome, set = {}) {
  const values = { ...Object.fromEntries(workload.options.map(({ name, fallback }) => [name, fallback])), ...set };
  const plan = { values, rate: 100, timeLimit: milliseconds(1), nodeCount: 3, concurrency: 6 };
  const main = workload.generator(plan);
  const final = workload.final(plan);
  return play({
    main,
    final,
    nodeCount: 3,
    concurrency: 6,
    maxCalls: 1000,
    seed: 1,
    answer,
    latency: () => milliseconds(5),
  });
}

const verdictOf = (workload: Workload, answer: (call: Call) => Outcome): unknown =>
  checkTransactions(
    run(workload, answer).map(({ at, kind, process, call, outcome }, index) => ({
      index,
      time: at,
      process,
      f: call.f,
      key: null,
      type: kind === 'invoke' ? ('invoke' as const) : (outcome?.type ?? 'info'),
      value: (outcome?.type === 'ok' ? outcome.value : call.value) as never,
    })),
  ).verdicts.get('strict-serializable')?.valid;

const workloads = [
  ['append', append],
  ['wr', wr],
] as const;

test.each(workloads)(
  '%s never issues a value twice for a key, and the final phase reads every key',
  (_name, workload) => {
    const calls = invoked(run(workload, store())).map(({ call }) => call);
    const parts = calls.flatMap(partsOf);
    const changes = parts.filter(([f]) => f !== 'read').map(([, key, value]) => `${key} ${JSON.stringify(value)}`);
    expect(changes.length).toBeGreaterThan(500);
    expect(new Set(changes).size).toBe(changes.length);
    const final = calls.slice(1000).flatMap(partsOf);
    expect(new Set(final.map(([f]) => f))).toEqual(new Set(['read']));
    expect(new Set(final.map(([, key]) => key))).toEqual(new Set(parts.map(([, key]) => key)));
  },
);

test.each(workloads)('histories of %s show whether the store is strictly serializable', (_name, workload) => {
  expect(verdictOf(workload, store())).toBe(true);
  expect(verdictOf(workload, store(3))).toBe(false);
});

test('read-all-fraction mixes single appends with reads of all keys in use', () => {
  const set = { 'read-all-fraction': 0.5, 'max-txn-length': 1, 'read-fraction': 0, keys: 3 };
  const calls = invoked(run(append, store(), set)).slice(0, 500);
  const shapes = calls.map(({ call }) =>
    partsOf(call)
      .map(([f]) => f)
      .join(),
  );
  expect(new Set(shapes)).toEqual(new Set(['append', 'read,read,read']));
});
