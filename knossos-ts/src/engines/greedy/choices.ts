/**
 * Generates the search's choices for an operation that returns before it has been linearized. The search can linearize
 * it now, treat it as hidden (overwritten before anything observed it), or linearize another operation first. Likely
 * choices come first. Every choice keeps the order legal. If a choice is omitted, the search may miss an order, but
 * never accepts an illegal one.
 */
import { larger } from '../../intake/columns.ts';
import { absent } from '../chain-zone/register-log.ts';
import type { Linearization } from './linearization.ts';

/**
 * The choice to hide the returning operation. Choices are encoded as numbers: a number >= 0 is the operation to
 * linearize next, and a number below -1 is a class of indeterminate operations (see `kindOf`).
 */
export const hiding: number = -1;
/** Returned by `first` if there is no obvious choice. The caller must then call `all`. */
export const unclear: number = -(2 ** 31);

export const kindOf = (choice: number): number => -2 - choice;

export class Choices {
  readonly #linearization: Linearization;
  /** The choices of all open choice points, concatenated. */
  list: Int32Array = new Int32Array(64);
  length = 0;

  constructor(linearization: Linearization) {
    this.#linearization = linearization;
  }

  /** Returns the most likely choice, or `unclear`. */
  first(returning: number): number {
    const linearization = this.#linearization;
    const { log, pending, classes, value } = linearization;
    const wanted = log.observed[returning] as number;
    if (wanted === absent) return linearization.isFree(returning) ? hiding : returning;
    if (wanted === value) return returning;
    let best = unclear;
    for (let one = pending.next[pending.end] as number; one !== pending.end; one = pending.next[one] as number) {
      linearization.inspected++;
      if (log.produced[one] !== wanted || !linearization.canBeNext(one)) continue;
      if (best === unclear || this.#isBefore(one, best)) best = one;
    }
    if (best !== unclear) return best;
    const kind = classes.findWriter(wanted, value);
    return kind === absent ? unclear : kindOf(kind);
  }

  /** Appends all choices to the list. */
  all(returning: number): void {
    const linearization = this.#linearization;
    const { log, value } = linearization;
    const wanted = log.observed[returning] as number;
    if (wanted === absent || wanted === value) {
      if (wanted === absent && linearization.isFree(returning)) this.#push(hiding);
      this.#push(returning);
    } else {
      if (!this.#canStillWrite(wanted, returning)) return;
      this.#pushPending((one) => log.produced[one] === wanted);
      this.#pushClasses(wanted);
    }
    this.#pushPending((one) => one !== returning && this.#isUseful(one, wanted));
    this.#pushOtherClasses(wanted);
  }

  /**
   * Whether another pending or indeterminate operation can still write `wanted`, the value that `returning` observed.
   */
  #canStillWrite(wanted: number, returning: number): boolean {
    const { log, classes } = this.#linearization;
    return this.#somePending((one) => one !== returning && log.produced[one] === wanted) || classes.hasWriter(wanted);
  }

  /**
   * Whether linearizing `operation` before the returning operation can help. It does not help if no operation needs the
   * value that `operation` writes, because such a write can still be hidden (treated as overwritten) later.
   */
  #isUseful(operation: number, wanted: number): boolean {
    const { log, value } = this.#linearization;
    const left = log.produced[operation] as number;
    if (left === wanted) return wanted === value;
    return log.observed[operation] !== absent || this.#isNeeded(left, wanted);
  }

  /**
   * Whether some operation needs the register to hold `value`: either a pending operation observed it, or an unused
   * indeterminate cas changes it to `wanted`.
   */
  #isNeeded(value: number, wanted: number): boolean {
    const { log, classes } = this.#linearization;
    if (this.#somePending((one) => log.observed[one] === value)) return true;
    return wanted !== absent && classes.canChange(value, wanted);
  }

  /**
   * Adds the pending mutators that can be linearized next and satisfy `isCandidate`, sorted by return. If several
   * mutators are equivalent, only the first to return is added.
   */
  #pushPending(isCandidate: (operation: number) => boolean): void {
    const linearization = this.#linearization;
    const { log, pending } = linearization;
    const from = this.length;
    for (let one = pending.next[pending.end] as number; one !== pending.end; one = pending.next[one] as number) {
      linearization.inspected++;
      if (log.produced[one] !== absent && linearization.canBeNext(one) && isCandidate(one)) this.#insert(one, from);
    }
  }

  #insert(operation: number, from: number): void {
    for (let at = from; at < this.length; at++) {
      const other = this.list[at] as number;
      if (!this.#isEqual(operation, other)) continue;
      if (!this.#isBefore(operation, other)) return;
      this.list.copyWithin(at, at + 1, this.length--);
      break;
    }
    this.#push(operation);
    for (let at = this.length - 1; at > from && this.#isBefore(operation, this.list[at - 1] as number); at--) {
      this.list[at] = this.list[at - 1] as number;
      this.list[at - 1] = operation;
    }
    this.#linearization.inspected += this.length - from;
  }

  #isEqual(one: number, other: number): boolean {
    const { log } = this.#linearization;
    return (
      log.produced[one] === log.produced[other] &&
      log.observed[one] === log.observed[other] &&
      this.#linearization.isFree(one) === this.#linearization.isFree(other)
    );
  }

  #isBefore(one: number, other: number): boolean {
    const { returned } = this.#linearization.log;
    return (returned[one] as number) < (returned[other] as number);
  }

  #pushClasses(wanted: number): void {
    const { classes, value } = this.#linearization;
    for (let kind = classes.first[wanted] as number; kind !== absent; kind = classes.next[kind] as number) {
      const seen = classes.observed[kind];
      if (classes.hasUnused(kind) && (seen === absent || seen === value)) this.#push(kindOf(kind));
    }
  }

  /**
   * Adds the usable classes of indeterminate operations that write a needed value (see `#isNeeded`) other than
   * `wanted`.
   */
  #pushOtherClasses(wanted: number): void {
    const { classes, value } = this.#linearization;
    this.#linearization.inspected += classes.members.length;
    for (const [kind, left] of classes.produced.entries()) {
      const seen = classes.observed[kind];
      if (left === wanted || left === value || !classes.hasUnused(kind) || (seen !== absent && seen !== value))
        continue;
      if (this.#isNeeded(left, wanted)) this.#push(kindOf(kind));
    }
  }

  #somePending(matches: (operation: number) => boolean): boolean {
    const { pending } = this.#linearization;
    for (let one = pending.next[pending.end] as number; one !== pending.end; one = pending.next[one] as number) {
      this.#linearization.inspected++;
      if (matches(one)) return true;
    }
    return false;
  }

  #push(choice: number): void {
    if (this.length === this.list.length) this.list = larger(this.list, this.length * 2);
    this.list[this.length++] = choice;
  }
}
