/**
 * Shrinks a set of transactions that has no legal order, using only their real-time intervals. Neighbors are added
 * until the set is contradictory on its own. Then chunks are removed from either end while it stays so (delta
 * debugging).
 */
import type { Rules } from '../topological-pass.ts';
import type { RegisterOrders } from './register-orders.ts';

const mostTransactions = 1_200;
/**
 * A larger set is first cut down to the core of its refutation. That is faster, but may miss a smaller contradiction.
 */
const maxWithoutCore = 100;

/** Returns a small contradiction, or undefined if it would need too many transactions. */
export function smallestContradiction(
  orders: RegisterOrders,
  found: readonly number[],
  rules: Rules,
): readonly number[] | undefined {
  const { sources } = orders;
  let all = found;
  let result = orders.solve(sources.withWriters(all), rules);
  for (let near = 16; result.kind !== 'impossible'; near *= 2) {
    const wider = new Set(found);
    for (const one of found)
      for (let other = Math.max(0, one - near); other < Math.min(sources.happened.length, one + near); other++)
        if (sources.happened[other] === 1) wider.add(other);
    if (wider.size > mostTransactions || wider.size === all.length) return undefined;
    all = [...wider];
    result = orders.solve(sources.withWriters(all), rules);
  }
  const whole = sources.withWriters(all.length > maxWithoutCore ? result.core() : all);
  if (whole.length > mostTransactions) return undefined;
  const sorted = whole.toSorted((one, other) => one - other);
  const isImpossible = (some: readonly number[]): boolean =>
    !orders.isLate() && orders.solve(some, rules).kind === 'impossible';
  const one = reduced(sorted, isImpossible);
  const other = reduced(sorted.toReversed(), isImpossible);
  return (one.length <= other.length ? one : other).toSorted((some, next) => some - next);
}

function reduced(all: readonly number[], isImpossible: (some: readonly number[]) => boolean): readonly number[] {
  let left = all;
  for (let size = left.length >> 1 || 1; ; size = size >> 1 || 1) {
    let isSmaller = false;
    for (let place = 0; place < left.length;) {
      const less = [...left.slice(0, place), ...left.slice(place + size)];
      if (less.length > 0 && isImpossible(less)) {
        left = less;
        isSmaller = true;
      } else place += size;
    }
    if (size === 1 && !isSmaller) return left;
  }
}
