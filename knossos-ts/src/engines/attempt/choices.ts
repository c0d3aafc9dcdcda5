/**
 * The choices when an operation returns that is not in the order yet: it goes in, it was hidden, or another operation
 * goes in first. Likely choices come first. Every choice keeps the order legal; leaving some out only reduces the
 * chance of finding an order.
 */
import { larger } from '../../intake/columns.ts';
import { absent } from '../chain-zone/register-log.ts';
import type { Course } from './course.ts';

/**
 * The returning operation was hidden. Other choices: a number of at least 0 is the operation that comes next, and one
 * below -1 is a member of a class, see `kindOf`.
 */
export const hiding: number = -1;
/** There is no obvious choice: try `all`. */
export const unclear: number = -(2 ** 31);

export const kindOf = (choice: number): number => -2 - choice;

export class Choices {
  readonly #course: Course;
  /** The choices of several places, one after the other. */
  list: Int32Array = new Int32Array(64);
  length = 0;

  constructor(course: Course) {
    this.#course = course;
  }

  /** A likely choice among those of `all`, or `unclear`. */
  first(returning: number): number {
    const course = this.#course;
    const { log, waiting, unsure, value } = course;
    const wanted = log.observed[returning] as number;
    if (wanted === absent) return course.isFree(returning) ? hiding : returning;
    if (wanted === value) return returning;
    let best = unclear;
    for (let one = waiting.next[waiting.end] as number; one !== waiting.end; one = waiting.next[one] as number) {
      course.looks++;
      if (log.produced[one] !== wanted || !course.canBeNext(one)) continue;
      if (best === unclear || this.#isBefore(one, best)) best = one;
    }
    if (best !== unclear) return best;
    const kind = unsure.leaving(wanted, value);
    return kind === absent ? unclear : kindOf(kind);
  }

  /** Appends all choices to the list. */
  all(returning: number): void {
    const course = this.#course;
    const { log, value } = course;
    const wanted = log.observed[returning] as number;
    if (wanted === absent || wanted === value) {
      if (wanted === absent && course.isFree(returning)) this.#push(hiding);
      this.#push(returning);
    } else {
      if (!this.#isLeft(wanted, returning)) return;
      this.#pushWaiting((one) => log.produced[one] === wanted);
      this.#pushClasses(wanted);
    }
    this.#pushWaiting((one) => one !== returning && this.#isOfUse(one, wanted));
    this.#pushOtherClasses(wanted);
  }

  /** Whether any operation can still write the wanted value. */
  #isLeft(wanted: number, returning: number): boolean {
    const { log, unsure } = this.#course;
    return this.#someWaiting((one) => one !== returning && log.produced[one] === wanted) || unsure.isAnyLeaving(wanted);
  }

  /** A write that nobody observes can be hidden later instead. */
  #isOfUse(operation: number, wanted: number): boolean {
    const { log, value } = this.#course;
    const left = log.produced[operation] as number;
    if (left === wanted) return wanted === value;
    return log.observed[operation] !== absent || this.#isNeeded(left, wanted);
  }

  /** Whether a waiting operation needs the value, or one with an unknown outcome that writes the wanted value does. */
  #isNeeded(value: number, wanted: number): boolean {
    const { log, unsure } = this.#course;
    if (this.#someWaiting((one) => log.observed[one] === value)) return true;
    return wanted !== absent && unsure.canLead(value, wanted);
  }

  /**
   * Adds the waiting mutators that can be next and satisfy `isCandidate`, ordered by return. Of equivalent ones only the
   * first is added.
   */
  #pushWaiting(isCandidate: (operation: number) => boolean): void {
    const course = this.#course;
    const { log, waiting } = course;
    const from = this.length;
    for (let one = waiting.next[waiting.end] as number; one !== waiting.end; one = waiting.next[one] as number) {
      course.looks++;
      if (log.produced[one] !== absent && course.canBeNext(one) && isCandidate(one)) this.#insert(one, from);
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
    this.#course.looks += this.length - from;
  }

  #isEqual(one: number, other: number): boolean {
    const { log } = this.#course;
    return (
      log.produced[one] === log.produced[other] &&
      log.observed[one] === log.observed[other] &&
      this.#course.isFree(one) === this.#course.isFree(other)
    );
  }

  #isBefore(one: number, other: number): boolean {
    const { returned } = this.#course.log;
    return (returned[one] as number) < (returned[other] as number);
  }

  #pushClasses(wanted: number): void {
    const { unsure, value } = this.#course;
    for (let kind = unsure.first[wanted] as number; kind !== absent; kind = unsure.next[kind] as number) {
      const met = unsure.observed[kind];
      if (unsure.isLeft(kind) && (met === absent || met === value)) this.#push(kindOf(kind));
    }
  }

  /** Adds the classes that write a value that another operation needs, except the wanted one. */
  #pushOtherClasses(wanted: number): void {
    const { unsure, value } = this.#course;
    this.#course.looks += unsure.members.length;
    for (const [kind, left] of unsure.produced.entries()) {
      const met = unsure.observed[kind];
      if (left === wanted || left === value || !unsure.isLeft(kind) || (met !== absent && met !== value)) continue;
      if (this.#isNeeded(left, wanted)) this.#push(kindOf(kind));
    }
  }

  #someWaiting(matches: (operation: number) => boolean): boolean {
    const { waiting } = this.#course;
    for (let one = waiting.next[waiting.end] as number; one !== waiting.end; one = waiting.next[one] as number) {
      this.#course.looks++;
      if (matches(one)) return true;
    }
    return false;
  }

  #push(choice: number): void {
    if (this.length === this.list.length) this.list = larger(this.list, this.length * 2);
    this.list[this.length++] = choice;
  }
}
