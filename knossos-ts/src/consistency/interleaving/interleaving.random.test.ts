import { expect, test } from 'vitest';
import { dataTypeNames, dataTypes, type DataTypeName } from '../../data-types/catalogue.ts';
import { Rejection, type DataType } from '../../data-types/data-type.ts';
import type { Operation, Value } from '../../history/operation.ts';
import { operationSources } from '../../testing/operation-sources.ts';
import { runToCompletion } from '../../testing/run-to-completion.ts';
import { sampleSize } from '../../testing/sample-size.ts';
import { below, pick, seeded, type Random } from '../../testing/seeded.ts';
import { checkInterleavings } from './interleaving.ts';

/** Runs random calls on one or two keys, falsifies a few results, and records each client with a clock of its own. */
function drawHistory(name: DataTypeName, random: Random): { initial: Value; history: Operation[] } {
  const { initial, nextOperation } = operationSources[name](random);
  const dataType = dataTypes[name](initial);
  const states = Array.from({ length: 1 + below(random, 2) }, () => dataType.init);
  const clients = [0, 1, 2].map((process) => ({ process, offset: below(random, 8) }));
  const calls: Operation[] = [];
  for (let step = 0; step < 9; step++) {
    const { f, input, outputs } = nextOperation();
    const client = pick(random, clients);
    const key = below(random, states.length);
    if (f === 'txn') continue;
    const type = pick(random, ['ok', 'ok', 'ok', 'ok', 'ok', 'ok', 'info', 'info', 'fail'] as const);
    const called = step + client.offset;
    const times = { called, returned: type === 'info' ? Infinity : called + 0.5, invokedAt: 0, completedAt: 0 };
    const results = type === 'ok' ? outputs : [null];
    const all = results.map((output) => ({ id: 0, process: client.process, f, key, input, type, output, ...times }));
    const after = (call: Operation): unknown =>
      unfold(dataType, [call]).reduce(
        (state, one) => (state instanceof Rejection ? state : dataType.step(state, one)),
        states[key],
      );
    const legal = all.filter((call) => !(after(call) instanceof Rejection));
    const call = pick(random, legal.length === 0 || random() < 0.2 ? all : legal);
    if (legal.includes(call) && (type === 'ok' || (type === 'info' && random() < 0.7))) states[key] = after(call);
    if (type === 'info') client.process += clients.length;
    calls.push(call);
  }
  return {
    initial,
    history: calls.toSorted((one, other) => one.called - other.called).map((one, id) => ({ ...one, id })),
  };
}

const unfold = (dataType: DataType<unknown>, calls: readonly Operation[]) => dataType.unfolded?.(calls) ?? calls;

/** Tries every interleaving. */
function hasOrder(dataType: DataType<unknown>, history: readonly Operation[]): boolean {
  const extend = (rest: readonly Operation[], states: readonly unknown[]): boolean =>
    rest.every(({ type }) => type === 'info') ||
    rest.some((next, at) => {
      if (rest.some(({ process, id }) => process === next.process && id < next.id)) return false;
      const state = dataType.step(states[Number(next.key)], next);
      return !(state instanceof Rejection) && extend(rest.toSpliced(at, 1), states.with(Number(next.key), state));
    });
  const steps = [0, 1].flatMap((key) => {
    const own = history.filter((one) => one.key === key && one.type !== 'fail');
    return unfold(dataType, own.map(dataType.reader?.(own) ?? ((one) => one)));
  });
  return extend(
    steps.filter(({ type }) => type !== 'fail'),
    [dataType.init, dataType.init],
  );
}

const isLate = (): boolean => false;

test.each(dataTypeNames)('verdicts and counterexamples for a %s agree with brute force', (name) => {
  const seen = new Set<unknown>();
  for (let seed = 0; seed < sampleSize(200, 800, 10_000); seed++) {
    const { initial, history } = drawHistory(name, seeded(seed));
    const dataType = dataTypes[name](initial);
    const verdict = runToCompletion(checkInterleavings(name, history, { initial, isLate, bytes: 1e9 }, () => isLate));
    expect(verdict.valid, `seed ${seed}`).toBe(hasOrder(dataType, history));
    seen.add(verdict.valid);
    if (verdict.valid !== false) continue;
    const { operations, verified } = verdict.counterexample;
    expect([verified, hasOrder(dataType, operations)], `seed ${seed}`).toEqual([true, false]);
  }
  expect(seen).toEqual(new Set([true, false]));
});
