/**
 * An eventually consistent counter, as in the g-counter and pn-counter workloads of Maelstrom. Any read must lie
 * between the smallest and the largest possible sum of the adds that were invoked before the read returned. A final
 * read must equal the sum of all acknowledged adds and some subset of the indeterminate adds.
 */
import { amountOf, counter, countSeen, sum, type Count } from '../data-types/counter.ts';
import { vocabularies } from '../data-types/function-names.ts';
import { describeLocation } from '../data-types/phrase.ts';
import type { Operation } from '../history/operation.ts';
import { count } from '../wording.ts';
import type { Verdict } from '../verdict.ts';
import type { FinalPhase } from './final-phase.ts';
import { undecided, violation, type Invariant, type InvariantOptions } from './invariant.ts';
import { EventualChecker, isAcknowledged, uncheckedAdds, type EventualAnalysis, type LastReads } from './last-reads.ts';
import { maxRanges, PossibleSums, showRange, type SumRange } from './possible-sums.ts';

/** The initial value may be an integer, or null for 0. */
export const eventualCounter: Invariant = {
  vocabulary: vocabularies.counter,
  rule: 'no add may be lost or invented, and reads before the final ones may be stale',
  needsFinalReads: true,
  checker: (options) => new EventualCounter(options),
};

export interface CounterAnalysis extends EventualAnalysis {
  /** The first read whose result is out of bounds, along with the bounds that the adds invoked until then allow. */
  readonly invented: { readonly read: Operation; readonly value: Count; readonly bounds: SumRange } | undefined;
  /** One entry for each read in `finalReads`. */
  readonly counts: readonly FinalCount[];
}

export interface FinalCount {
  readonly read: Operation;
  readonly value: Count;
  /** The initial value plus the adds that were acknowledged before the read. */
  readonly acknowledged: Count;
  /** The last add that was acknowledged before the read, ignoring adds of 0. */
  readonly lastAdd: Operation | undefined;
  readonly allowed: PossibleSums;
  readonly isAllowed: boolean;
}

interface Counted {
  readonly operation: Operation;
  /** The amount of an add, or the result of a read. */
  readonly value: Count;
}

/** Widens the bounds to allow for an add that a read may or may not include. */
const widened = ([min, max]: SumRange, amount: Count): SumRange =>
  amount < 0 ? [sum(min, amount), max] : [min, sum(max, amount)];

const valueOf = (read: Operation): Count => (read.output === null ? 0 : (countSeen(read) as Count));

export class EventualCounter extends EventualChecker<CounterAnalysis> {
  readonly #precedes: InvariantOptions['precedes'];
  readonly #initial: Count;
  readonly #adds: Counted[] = [];
  readonly #reads: Counted[] = [];

  constructor({ initial, precedes }: Pick<InvariantOptions, 'initial' | 'precedes'>) {
    super();
    this.#precedes = precedes;
    this.#initial = counter(initial).init;
  }

  protected record(operation: Operation): void {
    const { f, type } = operation;
    if (f === 'add' && type !== 'fail') this.#adds.push({ operation, value: amountOf(operation) });
    if (f === 'read' && type === 'ok') this.#reads.push({ operation, value: valueOf(operation) });
  }

  override verdict(phase: FinalPhase, isInferred: boolean): Verdict {
    const verdict = super.verdict(phase, isInferred);
    return verdict.valid === true ? (this.#findDivergence(this.analyze(phase).counts) ?? verdict) : verdict;
  }

  protected analyzeReads(last: LastReads): CounterAnalysis {
    this.#adds.sort((one, other) => one.operation.called - other.operation.called);
    this.#reads.sort((one, other) => one.operation.returned - other.operation.returned);
    const invented = this.#findInvented();
    const counts = last.reads.map((read) => this.#count(read));
    const facts = { finalReads: last.finalReads, invented, counts: last.areFinal ? counts : [] };
    if (invented !== undefined) return { ...facts, verdict: this.#reportInvented(invented) };
    const wrong = counts.filter(({ isAllowed }) => !isAllowed);
    if (wrong[0] === undefined) return { ...facts, verdict: this.#verdictOnAllowed(counts) };
    const isUnanimous = counts.every(({ value }) => value === wrong[0]?.value);
    const proven = wrong.find(({ read }) => last.provesLoss(read, isUnanimous));
    const { read, value, allowed, lastAdd } = proven ?? wrong[0];
    const sentence = `Process ${read.process}'s final read${describeLocation(read)} returned ${value}, but with all acknowledged adds the count is ${allowed.toString()}, so an add was lost or miscounted.`;
    const lost = proven && violation('lost-write', sentence, read, lastAdd === undefined ? [] : [lastAdd]);
    const problem = `process ${read.process}'s last read returned ${value} instead of ${allowed.toString()}`;
    return { ...facts, ...last.unlessLate(lost, problem, (one) => -allowed.distance(valueOf(one))) };
  }

  #findInvented(): CounterAnalysis['invented'] {
    const adds = this.#adds;
    let bounds: SumRange = [this.#initial, this.#initial];
    let invoked = 0;
    for (const { operation: read, value } of this.#reads) {
      for (let add = adds[invoked]; add !== undefined && !this.#precedes(read, add.operation); add = adds[++invoked])
        bounds = widened(bounds, add.value);
      if (value < bounds[0] || value > bounds[1]) return { read, value, bounds };
    }
    return undefined;
  }

  #reportInvented({ read, value, bounds }: NonNullable<CounterAnalysis['invented']>): Verdict {
    const sentence = `Process ${read.process} read ${value}${describeLocation(read)}, but the adds up to that point allow only ${showRange(bounds)}.`;
    const isFirst =
      read === this.#reads[0]?.operation && this.#adds.every(({ operation }) => this.#precedes(read, operation));
    return violation('wrong-total', sentence, read, [], isFirst ? { initial: value } : {});
  }

  /**
   * Compares a read with the sums that it may return. `isDue` tells whether the read must include a given acknowledged
   * add.
   */
  #count(read: Operation, isDue = (add: Operation): boolean => this.#precedes(add, read)): FinalCount {
    let acknowledged = this.#initial;
    let lastAdd: Operation | undefined;
    const optional: Count[] = [];
    for (const { operation: add, value: amount } of this.#adds) {
      if (amount === 0 || this.#precedes(read, add)) continue;
      if (isAcknowledged(add) && isDue(add)) {
        acknowledged = sum(acknowledged, amount);
        lastAdd = add;
      } else optional.push(amount);
    }
    const value = valueOf(read);
    const allowed = new PossibleSums(acknowledged, optional);
    return { read, value, acknowledged, lastAdd, allowed, isAllowed: allowed.distance(value) === 0 };
  }

  /**
   * Detects final reads that disagree about an indeterminate add. Such an add may take effect between two reads, but
   * once a read has included it, later final reads must too. The verdict is `unknown`, because an earlier read may
   * return the same sum by coincidence.
   */
  #findDivergence(counts: readonly FinalCount[]): Verdict | undefined {
    for (const { value, acknowledged, allowed } of counts) {
      const seen = this.#reads.find((one) => one.value === value)?.operation as Operation;
      const later = counts.find(
        (one) =>
          one.acknowledged === acknowledged &&
          this.#precedes(seen, one.read) &&
          allowed.distance(sum(acknowledged, sum(one.value, -value))) !== 0,
      );
      if (later !== undefined)
        return undecided(
          `the final reads returned both ${value} and ${later.value}, and ${value} had been read first, so an indeterminate add may not have reached every node`,
        );
    }
    return undefined;
  }

  /** Returns the verdict for a history in which no read returned an impossible sum. */
  #verdictOnAllowed(counts: readonly FinalCount[]): Verdict {
    if (counts.length === 0) return undecided('no final read succeeded, so a lost add would not have been noticed');
    if (counts.every(({ lastAdd }) => lastAdd === undefined))
      return undecided('no read succeeded after an add other than 0 was acknowledged');
    const unchecked = this.#countUnchecked((counts.at(-1) as FinalCount).read);
    if (unchecked > 0) return uncheckedAdds(unchecked);
    if (counts.every(({ allowed }) => allowed.isExact)) return { valid: true };
    return undecided(`the indeterminate adds allow more than ${count(maxRanges)} ranges of sums`);
  }

  /**
   * Counts the acknowledged adds that the last read does not verify: the read was not required to include them, and its
   * result does not show that it did.
   */
  #countUnchecked(read: Operation): number {
    const includesConcurrent = this.#count(read, () => true).isAllowed;
    const isChecked = (add: Operation): boolean =>
      includesConcurrent ? !this.#precedes(read, add) : this.#precedes(add, read);
    return this.#adds.filter(({ operation: add, value }) => value !== 0 && isAcknowledged(add) && !isChecked(add))
      .length;
  }
}
