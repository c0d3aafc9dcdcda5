/**
 * An eventually consistent counter, as in the g-counter and pn-counter workloads of Maelstrom. A read may include any
 * add that was invoked before the read returned. The final read must include every add that was acknowledged before the
 * read started. The checker tests only the lower and upper bounds of the possible sums.
 */
import { amountOf, counter, countSeen, sum, type Count } from '../data-types/counter.ts';
import { vocabularies } from '../data-types/function-names.ts';
import { describeLocation } from '../explain/phrases.ts';
import { reportsNoEffect } from '../history/results.ts';
import type { Operation } from '../history/operation.ts';
import type { Verdict } from '../verdict.ts';
import { undecided, violation, type Invariant, type InvariantOptions, type KeyChecker } from './invariant.ts';

/** The initial value may be an integer, or null for 0. */
export const eventualCounter: Invariant = {
  vocabulary: vocabularies.counter,
  rule: 'no add may be lost or invented, and reads before the final one may be stale',
  checker: (options) => new EventualCounter(options),
};

interface Counted {
  readonly operation: Operation;
  /** The amount of an add, or the result of a read. */
  readonly value: Count;
}

type Bounds = readonly [min: Count, max: Count];

/** Widens the bounds to allow for an add that a read may or may not include. */
const widened = ([min, max]: Bounds, amount: Count): Bounds =>
  amount < 0 ? [sum(min, amount), max] : [min, sum(max, amount)];

const isWithin = (value: Count, [min, max]: Bounds): boolean => min <= value && value <= max;

const showBounds = ([min, max]: Bounds): string => (min === max ? `${min}` : `${min} to ${max}`);

class EventualCounter implements KeyChecker {
  readonly #precedes: InvariantOptions['precedes'];
  readonly #initial: Count;
  readonly #adds: Counted[] = [];
  readonly #reads: Counted[] = [];

  constructor({ initial, precedes }: InvariantOptions) {
    this.#precedes = precedes;
    this.#initial = counter(initial).init;
  }

  add(operation: Operation): void {
    const { f, type, output } = operation;
    if (f === 'add' && type !== 'fail') this.#adds.push({ operation, value: amountOf(operation) });
    if (f === 'read' && type === 'ok')
      this.#reads.push({ operation, value: output === null ? 0 : (countSeen(operation) as Count) });
  }

  verdict(): Verdict {
    if (this.#reads.length === 0) return undecided('no read succeeded, so a lost add would not have been noticed');
    const adds = this.#adds.toSorted((one, other) => one.operation.called - other.operation.called);
    return this.#invented(adds) ?? this.#lost(adds);
  }

  /** Finds a read whose result is impossible given the adds invoked so far. `adds` must be ordered by invocation. */
  #invented(adds: readonly Counted[]): Verdict | undefined {
    let bounds: Bounds = [this.#initial, this.#initial];
    let invoked = 0;
    for (const { operation: read, value } of this.#reads) {
      for (let add = adds[invoked]; add !== undefined && !this.#precedes(read, add.operation); add = adds[++invoked])
        bounds = widened(bounds, add.value);
      if (isWithin(value, bounds)) continue;
      const sentence = `Process ${read.process} read ${value}${describeLocation(read)}, but the adds up to that point allow only ${showBounds(bounds)}.`;
      const isFirst = invoked === 0 && read === this.#reads[0]?.operation;
      return violation(sentence, read, [], isFirst ? { initial: value } : {});
    }
    return undefined;
  }

  #lost(adds: readonly Counted[]): Verdict {
    const { operation: read, value } = this.#reads.reduce((last, one) =>
      one.operation.called > last.operation.called ? one : last,
    );
    let bounds: Bounds = [this.#initial, this.#initial];
    let acknowledged: Operation | undefined;
    for (const { operation: add, value: amount } of adds) {
      if (add.type === 'ok' && !reportsNoEffect(add.output) && this.#precedes(add, read)) {
        bounds = [sum(bounds[0], amount), sum(bounds[1], amount)];
        acknowledged = add;
      } else if (!this.#precedes(read, add)) bounds = widened(bounds, amount);
    }
    if (acknowledged === undefined) return undecided('no read succeeded after an add was acknowledged');
    if (isWithin(value, bounds)) return { valid: true };
    if (adds.some(({ operation }) => operation.called > read.called))
      return undecided(
        'the last read misses adds, which may be delayed or lost; end the history with a read after all adds',
      );
    const sentence = `Process ${read.process}'s final read${describeLocation(read)} returned ${value}, but with all acknowledged adds the count is ${showBounds(bounds)}, so an add was lost.`;
    return violation(sentence, read, [acknowledged]);
  }
}
