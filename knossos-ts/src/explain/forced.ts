/** The pairs of operations that have only one possible order, each with the two instants that force it. */
import type { Operation } from '../history/operation.ts';
import { sameValue, showValue } from '../history/value.ts';
import { observedValue } from '../data-types/register-values.ts';
import type { Words } from '../data-types/data-type.ts';
import type { ForcedOrder } from '../verdict.ts';
import type { Evidence } from './evidence.ts';
import { capital, namesAmong, noun } from './phrases.ts';
import { duration, instant } from './words.ts';

/** Limit for operations and for pairs, because more would not help the reader. */
const most = 60;

/** `evidence`: only for registers. For other data types, only real time forces an order. */
export function forcedOrders(
  evidence: Evidence | undefined,
  operations: readonly Operation[],
  words?: Words,
): ForcedOrder[] {
  if (operations.length > most) return [];
  const forced: ForcedOrder[] = [];
  for (const pairs of [realTime(operations, words), evidence === undefined ? [] : readsFrom(evidence, operations)]) {
    for (const pair of pairs) {
      if (forced.push(pair) === most) return forced;
    }
  }
  return forced;
}

/** Omits pairs that follow from two others. */
function* realTime(operations: readonly Operation[], words: Words | undefined): Generator<ForcedOrder> {
  const name = namesAmong(operations, words);
  for (const before of operations) {
    let firstReturn = Infinity;
    for (const { called, returned } of operations) {
      if (before.returned < called) firstReturn = Math.min(firstReturn, returned);
    }
    for (const after of operations) {
      // For later calls, the order follows from the operation that returned first.
      if (before.returned >= after.called || firstReturn < after.called) continue;
      const why = `${capital(name(before))} finished at ${instant(before.completedAt)}; ${name(after)} started at ${instant(after.invokedAt)}${later(after.invokedAt - before.completedAt)}.`;
      yield { before: before.id, after: after.id, rule: 'real-time', why };
    }
  }
}

const later = (nanoseconds: number): string => (nanoseconds >= 1_000 ? `, ${duration(nanoseconds)} later` : '');

function* readsFrom(evidence: Evidence, operations: readonly Operation[]): Generator<ForcedOrder> {
  for (const after of operations) {
    const seen = observedValue(after);
    if (seen === undefined || after.type !== 'ok' || evidence.isInitial(seen)) continue;
    const [maker, ...others] = evidence.makers(seen);
    if (maker === undefined || others.length > 0 || maker === after || !operations.includes(maker)) continue;
    const source = observedValue(maker);
    if (source !== undefined && sameValue(source, seen)) continue;
    const why = `Only the ${noun(maker)}, invoked at ${instant(maker.invokedAt)}, can have produced ${showValue(seen)}; the ${noun(after)} saw it by ${instant(after.completedAt)}.`;
    yield { before: maker.id, after: after.id, rule: 'reads-from', why };
  }
}
