/**
 * Groups the indeterminate operations of one register into classes. Operations that expect and write the same values are
 * interchangeable once they have been called. An operation whose value was never observed can only explain an absence.
 * Such operations are grouped by the value that they expect.
 */
import { cellsOf } from '../../intake/columns.ts';
import { absent, never } from '../register-log/register-log.ts';
import type { Lookahead } from './lookahead.ts';

/** The maximum number of classes, per value and in total. Beyond that, the general search takes over. */
const maxClasses = { perValue: 64, total: 1_000 };
/** The amount of work between two yields, about a millisecond. */
const perPiece = 2 ** 14;

export class InfoClasses {
  /** The class of each indeterminate operation. */
  classOf: Int32Array = new Int32Array(0);
  /** For each value, the first class that writes it. */
  first: Int32Array = new Int32Array(0);
  /** For each class, the next class that writes the same value. */
  readonly next: number[] = [];
  /** The value that each class expects, or `absent` for blind writes. */
  readonly observed: number[] = [];
  /** The value that each class writes, or `absent` if it was not observed. */
  readonly produced: number[] = [];
  /** For each class, the number of members that have been called. */
  readonly called: number[] = [];
  /** For each class, the number of members that are linearized. Members are used in invocation order. */
  readonly used: number[] = [];
  /** The members of each class, in invocation order. */
  readonly members: number[][] = [];
  /** The classes whose value was observed. */
  readonly withObservers: number[] = [];
  /** The other classes, by the value that they expect plus 1. */
  #unobserved: Int32Array = new Int32Array(0);
  /** For each value, 1 if an operation observed it. */
  #isObserved: Uint8Array = new Uint8Array(0);

  /** Builds the classes. Returns false if there are too many. Yields periodically. */
  *classify({ size, values, returned, observed, produced }: Lookahead): Generator<void, boolean> {
    if (this.classOf.length < size) this.classOf = cellsOf(size);
    if (this.first.length < values) {
      this.first = cellsOf(values);
      this.#unobserved = cellsOf(values + 1);
      this.#isObserved = new Uint8Array(values);
    }
    this.first.fill(absent, 0, values);
    this.#unobserved.fill(absent, 0, values + 1);
    const isObserved = this.#isObserved.fill(0, 0, values);
    const { next, called, used, members, withObservers } = this;
    for (const list of [next, this.observed, this.produced, called, used, members, withObservers]) list.length = 0;
    const open = markObserved({ size, returned, observed, produced }, isObserved);
    for (const [index, operation] of open.entries()) {
      if (index % perPiece === perPiece - 1) yield;
      const seen = observed[operation] as number;
      const left = produced[operation] as number;
      const kind = isObserved[left] === 1 ? this.#classFor(seen, left) : this.#unobservedClass(seen);
      if (kind === undefined) return false;
      this.classOf[operation] = kind;
      (members[kind] as number[]).push(operation);
    }
    return true;
  }

  #classFor(seen: number, left: number): number | undefined {
    let kind = this.first[left] as number;
    for (let looked = 0; kind !== absent; kind = this.next[kind] as number) {
      if (this.observed[kind] === seen) return kind;
      if (++looked === maxClasses.perValue) return undefined;
    }
    if (this.withObservers.length === maxClasses.total) return undefined;
    kind = this.#add(seen, left, this.first[left] as number);
    this.first[left] = kind;
    this.withObservers.push(kind);
    return kind;
  }

  #unobservedClass(seen: number): number {
    if (this.#unobserved[seen + 1] === absent) this.#unobserved[seen + 1] = this.#add(seen, absent, absent);
    return this.#unobserved[seen + 1] as number;
  }

  #add(seen: number, left: number, next: number): number {
    this.observed.push(seen);
    this.produced.push(left);
    this.called.push(0);
    this.used.push(0);
    this.members.push([]);
    return this.next.push(next) - 1;
  }

  /**
   * Returns a class with an unused member that replaces `state` with a value that no operation observed, or `absent`. A
   * cas is preferred, because a write is also useful in other states.
   */
  findUnobserved(state: number): number {
    const cas = this.#unobserved[state + 1] as number;
    const write = this.#unobserved[0] as number;
    return cas !== absent && this.hasUnused(cas) ? cas : write !== absent && this.hasUnused(write) ? write : absent;
  }

  /**
   * Returns a class that writes `value`, is legal in `state` and has an unused member. Returns `absent` if there is
   * none.
   */
  findWriter(value: number, state: number): number {
    for (let kind = this.first[value] as number; kind !== absent; kind = this.next[kind] as number) {
      if (this.hasUnused(kind) && (this.observed[kind] === absent || this.observed[kind] === state)) return kind;
    }
    return absent;
  }

  /** Whether a class that writes this value has an unused member. */
  hasWriter(value: number): boolean {
    for (let kind = this.first[value] as number; kind !== absent; kind = this.next[kind] as number) {
      if (this.hasUnused(kind)) return true;
    }
    return false;
  }

  /** Whether a class with an unused member changes the value `from` to `to`. */
  canChange(from: number, to: number): boolean {
    for (let kind = this.first[to] as number; kind !== absent; kind = this.next[kind] as number) {
      if (this.observed[kind] === from && this.hasUnused(kind)) return true;
    }
    return false;
  }

  hasUnused(kind: number): boolean {
    return (this.called[kind] as number) > (this.used[kind] as number);
  }
}

/** Marks the values that were observed, directly or through an indeterminate cas. Returns the indeterminate mutators. */
function markObserved(
  { size, returned, observed, produced }: Pick<Lookahead, 'size' | 'returned' | 'observed' | 'produced'>,
  isObserved: Uint8Array,
): readonly number[] {
  const open: number[] = [];
  for (let operation = 0; operation < size; operation++) {
    if (returned[operation] !== never) {
      if ((observed[operation] as number) >= 0) isObserved[observed[operation] as number] = 1;
    } else if (produced[operation] !== absent) open.push(operation);
  }
  for (const cas of open.toReversed()) {
    if (observed[cas] !== absent && isObserved[produced[cas] as number] === 1) isObserved[observed[cas] as number] = 1;
  }
  return open;
}
