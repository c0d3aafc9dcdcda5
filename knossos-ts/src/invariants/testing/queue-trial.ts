/**
 * Compares `total-queue` with brute force on a small sequential history that ends with a drain. The oracle tries every
 * result of the indeterminate dequeues, and applies Jepsen's definition to each.
 */
import type { HistoryEvent, Value } from '../../history/operation.ts';
import { must } from '../../testing/legal-order.ts';
import { below, pick, type Random } from '../../testing/seeded.ts';
import { InvariantCheck } from '../invariant-check.ts';

interface Call {
  readonly f: 'enqueue' | 'dequeue' | 'drain';
  readonly type: 'ok' | 'fail' | 'info';
  /** The value of an enqueue, or the values that a dequeue or drain returned. */
  readonly values: readonly number[];
}

const domain = [1, 2, 3];

const valuesOf = (calls: readonly Call[]): readonly number[] => calls.flatMap(({ values }) => values);
const copies = (values: readonly number[], value: number): number => values.filter((one) => one === value).length;

/**
 * Whether Jepsen's definition of a total queue can hold, given `open` indeterminate dequeues that may each have
 * returned any value.
 */
function canHold(calls: readonly Call[], delivered: readonly number[], open: number): boolean {
  const enqueues = calls.filter(({ f }) => f === 'enqueue');
  const acknowledged = valuesOf(enqueues.filter(({ type }) => type === 'ok'));
  const holds =
    delivered.every((value) => valuesOf(enqueues).includes(value)) &&
    domain.every((value) => copies(delivered, value) >= copies(acknowledged, value));
  return holds || (open > 0 && domain.some((value) => canHold(calls, [...delivered, value], open - 1)));
}

const eventsOf = (calls: readonly Call[]): readonly HistoryEvent[] =>
  calls.flatMap(({ f, type, values }, process) => {
    const input = f === 'enqueue' ? (values[0] ?? null) : null;
    const output: Value = type !== 'ok' || f === 'enqueue' ? null : f === 'drain' ? values : (values[0] ?? null);
    const index = 2 * process;
    const fields = { process, f, key: null };
    return [
      { ...fields, index, time: index, type: 'invoke', value: input },
      { ...fields, index: index + 1, time: index + 1, type, value: output },
    ];
  });

/** Returns the verdict as a label. @throws Error when the check and the oracle disagree. */
export function tryTotalQueue(random: Random): string {
  const calls = Array.from({ length: 2 + below(random, 6) }, (): Call => {
    const f = pick(random, ['enqueue', 'enqueue', 'dequeue'] as const);
    const type = pick(random, ['ok', 'ok', 'ok', 'fail', 'info'] as const);
    return { f, type, values: f === 'enqueue' || random() < 0.8 ? [pick(random, domain)] : [] };
  });
  const attempted = valuesOf(calls.filter(({ f }) => f === 'enqueue'));
  calls.push({ f: 'drain', type: 'ok', values: attempted.filter(() => random() < 0.7) });
  const check = new InvariantCheck('total-queue', {});
  for (const event of eventsOf(calls)) check.add(event);
  const { valid } = check.judge().verdict;
  const delivered = valuesOf(calls.filter(({ f, type }) => f !== 'enqueue' && type === 'ok'));
  const open = calls.filter(({ f, type }) => f === 'dequeue' && type === 'info').length;
  const isTested = calls.some(({ f, type }) => f === 'enqueue' && type === 'ok');
  const expected = canHold(calls, delivered, open) && ((canHold(calls, delivered, 0) && isTested) || 'unknown');
  must(valid === expected, () => `the check returns ${valid}, the oracle ${expected}: ${JSON.stringify(calls)}`);
  return valid === 'unknown' ? valid : valid ? 'valid' : 'violated';
}

/**
 * Returns the history of a correct queue that delivers late, repeatedly and in any order, and is drained at the end.
 * Operations overlap, and some time out.
 */
export function correctQueueHistory(random: Random): readonly HistoryEvent[] {
  const queued = new Set<number>();
  const steps = 2 + below(random, 12);
  const timeUnit = pick(random, [1, 1e6, 10e9]);
  const events = Array.from({ length: steps + 1 }, (_, process) => {
    const f = process === steps ? 'drain' : pick(random, ['enqueue', 'dequeue'] as const);
    const type = f === 'drain' ? 'ok' : pick(random, ['ok', 'ok', 'ok', 'ok', 'fail', 'info'] as const);
    const takesEffect = type === 'ok' || (type === 'info' && random() < 0.5);
    const taken = f === 'dequeue' && takesEffect ? pick(random, [null, ...queued]) : null;
    if (f === 'enqueue' && takesEffect) queued.add(process);
    if (taken !== null && random() < 0.8) queued.delete(taken);
    const input = f === 'enqueue' ? process : null;
    const output = f === 'drain' ? [...queued] : taken;
    const fields = { process, f, key: null };
    return [
      { ...fields, time: 2 * process, type: 'invoke' as const, value: input },
      { ...fields, time: 2 * process + pick(random, [1, 1, 3, 5]), type, value: type === 'ok' ? output : null },
    ];
  });
  return events
    .flat()
    .toSorted((one, other) => one.time - other.time)
    .map((event, index) => ({ ...event, index, time: index * timeUnit }));
}
