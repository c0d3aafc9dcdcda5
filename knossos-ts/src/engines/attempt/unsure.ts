/**
 * Groups the operations of one register that have an unknown outcome into classes. Operations that need and write the
 * same values are interchangeable once they are called. Operations whose value nobody observed are omitted, because
 * they explain nothing.
 */
import { cellsOf } from '../../intake/columns.ts';
import { absent, never, type RegisterLog } from '../chain-zone/register-log.ts';

/** The maximum number of classes, per value and in total, before the general search has to take over. */
const mostClasses = { ofOneValue: 64, inAll: 1_000 };
/** The work between two yields: about a millisecond. */
const perPiece = 2 ** 14;

export class Unsure {
  /** By operation with an unknown outcome: its class; `absent` if it explains nothing. */
  classOf: Int32Array = new Int32Array(0);
  /** By value: the first class that writes it. */
  first: Int32Array = new Int32Array(0);
  /** By class: the next class that writes the same value. `observed`: the value that the class needs. */
  readonly next: number[] = [];
  readonly observed: number[] = [];
  readonly produced: number[] = [];
  /**
   * By class: how many members were called, and how many of them are in the order. The first members are used first.
   */
  readonly called: number[] = [];
  readonly used: number[] = [];
  /** The members of each class, by invocation. */
  readonly members: number[][] = [];
  /** By value: 1 if someone observed it. */
  isMet: Uint8Array = new Uint8Array(0);

  /** False if there are too many classes. Yields after each piece of work. */
  *classify({ size, values, returned, observed, produced }: RegisterLog): Generator<void, boolean> {
    if (this.classOf.length < size) this.classOf = cellsOf(size);
    if (this.first.length < values) {
      this.first = cellsOf(values);
      this.isMet = new Uint8Array(values);
    }
    this.first.fill(absent, 0, values);
    this.isMet.fill(0, 0, values);
    for (const list of [this.next, this.observed, this.produced, this.called, this.used, this.members]) list.length = 0;
    for (let operation = 0; operation < size; operation++) {
      if ((observed[operation] as number) >= 0) this.isMet[observed[operation] as number] = 1;
    }
    for (let operation = 0; operation < size; operation++) {
      if (operation % perPiece === perPiece - 1) yield;
      if (returned[operation] !== never) continue;
      const [met, left] = [observed[operation] as number, produced[operation] as number];
      const kind = this.isMet[left] === 1 ? this.#classFor(met, left) : absent;
      if (kind === undefined) return false;
      this.classOf[operation] = kind;
      if (kind !== absent) (this.members[kind] as number[]).push(operation);
    }
    return true;
  }

  #classFor(met: number, left: number): number | undefined {
    let kind = this.first[left] as number;
    for (let looked = 0; kind !== absent; kind = this.next[kind] as number) {
      if (this.observed[kind] === met) return kind;
      if (++looked === mostClasses.ofOneValue) return undefined;
    }
    if (this.next.length === mostClasses.inAll) return undefined;
    kind = this.next.push(this.first[left] as number) - 1;
    this.first[left] = kind;
    this.observed.push(met);
    this.produced.push(left);
    this.called.push(0);
    this.used.push(0);
    this.members.push([]);
    return kind;
  }

  /** A class with an unused member that writes this value and can be next when the value is `state`; or `absent`. */
  leaving(value: number, state: number): number {
    for (let kind = this.first[value] as number; kind !== absent; kind = this.next[kind] as number) {
      if (this.isLeft(kind) && (this.observed[kind] === absent || this.observed[kind] === state)) return kind;
    }
    return absent;
  }

  /** Whether a class that writes this value has an unused member. */
  isAnyLeaving(value: number): boolean {
    for (let kind = this.first[value] as number; kind !== absent; kind = this.next[kind] as number) {
      if (this.isLeft(kind)) return true;
    }
    return false;
  }

  /** Whether a class with an unused member changes the value `from` to `to`. */
  canLead(from: number, to: number): boolean {
    for (let kind = this.first[to] as number; kind !== absent; kind = this.next[kind] as number) {
      if (this.observed[kind] === from && this.isLeft(kind)) return true;
    }
    return false;
  }

  isLeft(kind: number): boolean {
    return (this.called[kind] as number) > (this.used[kind] as number);
  }
}
