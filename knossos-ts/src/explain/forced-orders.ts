/** Lists the pairs of operations that can be ordered only one way, each with an explanation. */
import type { Operation } from '../history/operation.ts';
import { sameValue, showValue } from '../history/value.ts';
import { observedValue } from '../data-types/register-values.ts';
import type { Words } from '../data-types/data-type.ts';
import type { ForcedOrder } from '../verdict.ts';
import type { ValueIndex } from './value-index.ts';
import { phrase } from '../data-types/phrase.ts';
import { createNamer } from './phrases.ts';
import { capitalize, duration, instant, lookEqual } from '../wording.ts';

/**
 * The maximum number of pairs to list, because a longer list would not help the reader. If a proof has more than this
 * many operations, no pairs are listed.
 */
const maxForced = 60;

/** `valueIndex` is given only for registers. For other data types, only real time forces an order. */
export function forcedOrders(
  valueIndex: ValueIndex | undefined,
  operations: readonly Operation[],
  words?: Words,
): ForcedOrder[] {
  if (operations.length > maxForced) return [];
  const forced: ForcedOrder[] = [];
  for (const pairs of [
    realTime(operations, words),
    valueIndex === undefined ? [] : readsFrom(valueIndex, operations),
  ]) {
    for (const pair of pairs) {
      if (forced.push(pair) === maxForced) return forced;
    }
  }
  return forced;
}

/** Yields the pairs ordered by real time, except those implied by transitivity. */
function* realTime(operations: readonly Operation[], words: Words | undefined): Generator<ForcedOrder> {
  const name = createNamer(operations, words);
  for (const before of operations) {
    let firstReturn = Infinity;
    for (const { called, returned } of operations) {
      if (before.returned < called) firstReturn = Math.min(firstReturn, returned);
    }
    for (const after of operations) {
      // If another operation lies entirely between the two, their order follows by transitivity.
      if (before.returned >= after.called || firstReturn < after.called) continue;
      const why = lookEqual(before.completedAt, after.invokedAt)
        ? `${capitalize(name(before))} finished before ${name(after)} started.`
        : `${capitalize(name(before))} finished at ${instant(before.completedAt)}; ${name(after)} started at ${instant(after.invokedAt)}${later(after.invokedAt - before.completedAt)}.`;
      yield { before: before.id, after: after.id, rule: 'real-time', why };
    }
  }
}

const later = (nanoseconds: number): string => (nanoseconds >= 1_000 ? `, ${duration(nanoseconds)} later` : '');

function* readsFrom(valueIndex: ValueIndex, operations: readonly Operation[]): Generator<ForcedOrder> {
  for (const after of operations) {
    const seen = observedValue(after);
    if (seen === undefined || after.type !== 'ok' || valueIndex.isInitial(seen)) continue;
    const [writer, ...others] = valueIndex.writers(seen);
    if (writer === undefined || others.length > 0 || writer === after || !operations.includes(writer)) continue;
    const source = observedValue(writer);
    if (source !== undefined && sameValue(source, seen)) continue;
    const why = lookEqual(writer.invokedAt, after.completedAt)
      ? `Only the ${phrase(writer, 'noun')} can have produced ${showValue(seen)}, which the ${phrase(after, 'noun')} saw.`
      : `Only the ${phrase(writer, 'noun')}, invoked at ${instant(writer.invokedAt)}, can have produced ${showValue(seen)}; the ${phrase(after, 'noun')} saw it by ${instant(after.completedAt)}.`;
    yield { before: writer.id, after: after.id, rule: 'reads-from', why };
  }
}
