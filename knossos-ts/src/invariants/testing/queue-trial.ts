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
  /** The enqueued value, or the values that came out. */
  readonly values: readonly number[];
}

const domain = [1, 2, 3];

const valuesOf = (calls: readonly Call[]): readonly number[] => calls.flatMap(({ values }) => values);
const copies = (values: readonly number[], value: number): number => values.filter((one) => one === value).length;

/** Whether the definition holds if `open` further dequeues may have returned any value. */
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
    const [index, fields] = [2 * process, { process, f, key: null }];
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
