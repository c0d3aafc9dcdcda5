/**
 * Generates the search's choices for an operation that returns before it has been linearized. The search can linearize
 * it now, treat it as hidden (overwritten before anything observed it), or linearize another operation first. Likely
 * choices come first. Every choice keeps the order legal. If a choice is omitted, the search may miss an order, but
 * never accepts an illegal one.
 */
import { larger } from '../../intake/columns.ts';
import { absent, never } from '../register-log/register-log.ts';
import type { Linearization } from './linearization.ts';
import { absenceOf } from './lookahead.ts';

/**
 * The choice to hide the returning operation. Choices are encoded as numbers: a number >= 0 is the operation to
 * linearize next, and a number below -1 is a class of indeterminate operations (see `kindOf`).
 */
export const hiding: number = -1;
/** Returned by `first` if there is no obvious choice. The caller must then call `all`. */
export const unclear: number = -(2 ** 31);

export const kindOf = (choice: number): number => -2 - choice;

/** The number of later calls that are inspected to decide whether to hide a write. */
const maxLookahead = 8;

export class Choices {
  readonly #linearization: Linearization;
  /** The choices of all open choice points, concatenated. */
  list: Int32Array = new Int32Array(64);
  length = 0;
  /** Whether later operations decide if a write is hidden. Otherwise every write that can be hidden is. */
  looksAhead = true;
  /** The position of the current return. */
  #now = 0;

  constructor(linearization: Linearization) {
    this.#linearization = linearization;
  }

  /** Returns the most likely choice, or `unclear`. */
  first(returning: number): number {
    const linearization = this.#linearization;
    const { log, value } = linearization;
    const now = (this.#now = log.returned[returning] as number);
    const isHeld = (log.lastRead[value] as number) > now;
    const successor = log.successor[value] as number;
    if (linearization.isFree(returning) && (isHeld || successor !== absent || !this.#isWanted(returning)))
      return hiding;
    if (isHeld) return unclear;
    if (successor !== absent) return this.#isPending(successor) ? successor : unclear;
    const next = this.#toward(returning);
    const blocker = next < 0 ? absent : this.#blockerOf(next);
    if (blocker === absent) return next;
    const other = this.#toward(blocker);
    return other < 0 || this.#blockerOf(other) === absent ? other : unclear;
  }

  /** Whether the next operation that tells the two apart needs the write to be linearized rather than hidden. */
  #isWanted(write: number): boolean {
    const linearization = this.#linearization;
    const { log, value } = linearization;
    const left = log.produced[write] as number;
    if (log.isUnique(value) && (log.lastAbsence[value] as number) > this.#now) return true;
    if (left === value || !this.looksAhead) return false;
    const { pending } = linearization;
    for (let one = pending.next[pending.end] as number; one !== pending.end; one = pending.next[one] as number) {
      linearization.inspected++;
      if (log.observed[one] === left) return true;
    }
    let next = write + 1;
    while (next < log.size && (log.called[next] as number) <= this.#now) next++;
    for (let one = next; one < Math.min(log.size, next + maxLookahead); one++) {
      const seen = log.returned[one] === never ? absent : log.observed[one];
      if (seen === left || seen === absenceOf(value)) return true;
      if (seen === value || seen === absenceOf(left)) return false;
    }
    return false;
  }

  /** Returns the mutator that should come next for `operation` to become legal, or `unclear`. */
  #toward(operation: number): number {
    const linearization = this.#linearization;
    const { log, pending, classes, value } = linearization;
    const wanted = log.observed[operation] as number;
    if (wanted === absent || wanted === value) return operation;
    if (log.isUnique(wanted)) {
      const head = log.head[wanted] as number;
      return head !== absent && this.#isPending(head) ? this.#toward(head) : unclear;
    }
    let best = unclear;
    for (let one = pending.next[pending.end] as number; one !== pending.end; one = pending.next[one] as number) {
      linearization.inspected++;
      if (!this.#writes(one, wanted) || (best !== unclear && !this.#isBefore(one, best))) continue;
      if (this.#canBeNext(one)) best = one;
    }
    if (best !== unclear) return best;
    const kind = wanted < 0 ? classes.findUnobserved(value) : classes.findWriter(wanted, value);
    return kind === absent ? unclear : kindOf(kind);
  }

  #isPending(operation: number): boolean {
    const { log, isSettled } = this.#linearization;
    const isCalled = (log.called[operation] as number) <= this.#now && log.returned[operation] !== never;
    return isCalled && isSettled[operation] === 0;
  }

  /** Whether the operation writes the wanted value or, for an absence, any other value than the current one. */
  #writes(operation: number, wanted: number): boolean {
    const left = this.#linearization.log.produced[operation] as number;
    return wanted >= 0 ? left === wanted : left !== absent && left !== this.#linearization.value;
  }

  #canBeNext(mutator: number): boolean {
    const { log, value } = this.#linearization;
    const seen = log.observed[mutator] as number;
    return (seen === absent || seen === value) && this.#blockerOf(mutator) === absent;
  }

  /**
   * Returns a pending operation that must be linearized before `mutator`, or `absent`. Such an operation returns while
   * the block that `mutator` starts still holds the register.
   */
  #blockerOf(mutator: number): number {
    const linearization = this.#linearization;
    const { log, pending } = linearization;
    const until = log.holdsUntil[mutator] as number;
    if (until <= this.#now) return absent;
    for (let one = pending.next[pending.end] as number; one !== pending.end; one = pending.next[one] as number) {
      linearization.inspected++;
      if ((log.returned[one] as number) >= until || (log.observed[one] as number) < absent) continue;
      const isHidden = log.observed[mutator] === absent ? linearization.canHide(one) : linearization.isFree(one);
      if (!isHidden && log.blockOf(one) !== mutator) return one;
    }
    return absent;
  }

  /** Appends all choices to the list. */
  all(returning: number): void {
    const linearization = this.#linearization;
    const { log, classes, value } = linearization;
    const wanted = log.observed[returning] as number;
    const successor = log.successor[value] as number;
    this.#now = log.returned[returning] as number;
    if (linearization.isFree(returning)) this.#push(hiding);
    if ((log.lastRead[value] as number) > this.#now) return;
    if (successor !== absent) {
      if (this.#isPending(successor)) this.#push(successor);
    } else if (wanted < absent) {
      this.#pushPending((one) => this.#writes(one, wanted));
      if (classes.findUnobserved(value) !== absent) this.#push(kindOf(classes.findUnobserved(value)));
      this.#pushClasses((left) => left !== value);
    } else {
      if (wanted === absent || wanted === value) {
        if (this.#canBeNext(returning)) this.#push(returning);
      } else {
        if (!this.#canStillWrite(wanted, returning)) return;
        this.#pushPending((one) => log.produced[one] === wanted);
        this.#pushClasses((left) => left === wanted);
      }
      this.#pushPending((one) => one !== returning && this.#isUseful(one, wanted));
      this.#pushClasses((left) => left !== wanted && left !== value && this.#isNeeded(left, wanted));
    }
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
      if (log.produced[one] !== absent && isCandidate(one) && this.#canBeNext(one)) this.#insert(one, from);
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

  /** Adds the usable classes of indeterminate operations whose value satisfies `isCandidate`. */
  #pushClasses(isCandidate: (value: number) => boolean): void {
    const { classes, value } = this.#linearization;
    this.#linearization.inspected += classes.withObservers.length;
    for (const kind of classes.withObservers) {
      const seen = classes.observed[kind];
      if (!classes.hasUnused(kind) || (seen !== absent && seen !== value)) continue;
      if (isCandidate(classes.produced[kind] as number)) this.#push(kindOf(kind));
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
