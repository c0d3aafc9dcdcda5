/**
 * Stores the configurations of a search as integer records in typed arrays. A configuration is a snapshot of the search
 * just before a return event. It consists of:
 * - the state of the data type;
 * - `done`: the pending operations that are already linearized;
 * - `free`: the pending operations that may still be linearized but need not be (rules R1 and R6 in moves.ts);
 * - `used`: the number of operations used from each class of indeterminate operations (rule R3).
 *
 * Configuration A dominates configuration B if both have the same event and state, each pending operation is free in A
 * or has the same status in both, and A has used no more indeterminate operations of any class. A can then continue in
 * every way that B can, so B is pruned (rule R4).
 */
import { hashPair } from './pair-map.ts';
import type { UsedClasses } from './used-classes.ts';

/**
 * Counts the work that a search has done. One unit is the inspection of one pending operation, class or stored
 * configuration, which takes some tens of nanoseconds. Time slices are measured in work rather than in steps, because
 * the cost of a single step is unbounded.
 */
export interface Meter {
  work: number;
}

/** The offsets in a record. The words of `done` follow, and then those of `free`. */
export const Field = {
  event: 0,
  state: 1,
  used: 2,
  /**
   * Records whether anything depends on the last linearized mutator. The search uses this field to prune moves.
   * - `busy`: the mutator is needed.
   * - A state number: nothing depends on the mutator yet. The number is the state before the mutator.
   * - `hiding`: the mutator is indeterminate, and has only made other operations optional (rule R6 in moves.ts). Any
   *   other blind operation would have done the same.
   */
  idle: 3,
  /** The previous configuration, or 0. It always has a lower number. */
  parent: 4,
  /** The move from `parent` to this configuration: an operation, or `skip`. */
  via: 5,
  /** The next move to try from this configuration, or `exhausted`. */
  move: 6,
  /**
   * The total penalty of the moves that led here. Less likely moves cost more (see `Moves.penaltyOf`). It is reset to 0
   * in the first configuration that reaches a new event.
   */
  penalty: 7,
  /** The next configuration in the same list of the hash table. */
  next: 8,
  done: 9,
} as const;

export const busy: number = -1;
export const hiding: number = -2;

/** The move that lets a free operation return without linearizing it. */
export const skip: number = -1;
export const exhausted: number = -2;

// Copy the offsets to local constants, which V8 can inline. It does not inline the properties of an exported object.
const { event: eventAt, state: stateAt, used: usedAt, move: moveAt, next: nextAt, done: doneAt } = Field;

export class Configurations {
  /** The number of words in each bit set. */
  readonly words: number;
  /** The length of a record. */
  readonly stride: number;
  /** All records. A configuration is identified by the offset of its record, and 0 stands for no configuration. */
  cells: Int32Array;
  /** The offset of the first unused record, in which the caller builds the next candidate. */
  candidate: number;
  readonly #freeable: Int32Array;
  readonly #used: UsedClasses;
  readonly #meter: Meter;
  /**
   * A hash table of linked lists. Each list holds configurations that may dominate one another. A slot has two entries:
   * the first configuration of its list, or 0 if the slot is empty, and the hash of the list.
   */
  #table: Int32Array;
  #lists = 0;
  /** The slot of the last candidate that was looked up. */
  #slot = 0;

  /**
   * `freeable` is a bit set of the pending operations that a later write can hide (rule R6 in moves.ts). The caller
   * keeps this set up to date. Two configurations are compared only if they have linearized the same operations outside
   * the set.
   *
   * `expected` is the likely number of configurations.
   */
  constructor(freeable: Int32Array, used: UsedClasses, meter: Meter, expected: number) {
    this.words = freeable.length;
    this.#freeable = freeable;
    this.stride = this.candidate = doneAt + 2 * this.words;
    this.#used = used;
    this.#meter = meter;
    this.cells = new Int32Array(Math.min(expected * this.stride, 2 ** 20) + 2 * this.stride);
    this.#table = new Int32Array(4 << (32 - Math.clz32(Math.min(expected, 2 ** 16))));
  }

  get bytes(): number {
    return this.cells.byteLength + this.#table.byteLength;
  }

  get(configuration: number, field: number): number {
    return this.cells[configuration + field] as number;
  }

  /** Returns a configuration that dominates the candidate, or 0. */
  find(): number {
    const { cells, candidate } = this;
    const table = this.#table;
    let hash = Math.imul(cells[candidate + eventAt] as number, 0x2c1b3c6d) + (cells[candidate + stateAt] as number);
    for (let word = 0; word < this.words; word++)
      hash = hashPair(hash | 0, (cells[candidate + doneAt + word] as number) & ~(this.#freeable[word] as number));
    let slot = (hash << 1) & (table.length - 1);
    while (table[slot] !== 0 && table[slot + 1] !== hash) slot = (slot + 2) & (table.length - 1);
    table[slot + 1] = hash;
    this.#slot = slot;
    let rival = table[slot] as number;
    while (rival !== 0 && !this.#dominates(rival, candidate)) rival = cells[rival + nextAt] as number;
    return rival;
  }

  /**
   * Adds the candidate. Call this only right after `find` has returned 0. If `replaces` is set, the configurations that
   * the candidate dominates become `exhausted`.
   */
  add(replaces: boolean): void {
    const { cells, candidate } = this;
    const first = this.#table[this.#slot] as number;
    this.#table[this.#slot] = candidate;
    cells[candidate + nextAt] = first;
    if (first === 0) this.#lists++;
    else if (replaces) this.#removeDominated();
    this.candidate += this.stride;
    if (this.#lists * 4 > this.#table.length || this.candidate + this.stride > cells.length) this.#grow();
  }

  #removeDominated(): void {
    const { cells, candidate } = this;
    for (let previous = candidate, rival = cells[previous + nextAt] as number; rival !== 0;) {
      const next = cells[rival + nextAt] as number;
      if (this.#dominates(candidate, rival)) {
        cells[rival + moveAt] = exhausted;
        cells[previous + nextAt] = next;
      } else previous = rival;
      rival = next;
    }
  }

  #dominates(one: number, other: number): boolean {
    const { cells, words } = this;
    this.#meter.work++;
    if (cells[one + eventAt] !== cells[other + eventAt] || cells[one + stateAt] !== cells[other + stateAt])
      return false;
    for (let done = doneAt; done < doneAt + words; done++) {
      const differs = (cells[one + done] as number) ^ (cells[other + done] as number);
      if (((differs | (cells[other + done + words] as number)) & ~(cells[one + done + words] as number)) !== 0)
        return false;
    }
    return this.#used.atMost(cells[one + usedAt] as number, cells[other + usedAt] as number);
  }

  #grow(): void {
    const { cells } = this;
    if (this.candidate + this.stride > cells.length) (this.cells = new Int32Array(2 * cells.length)).set(cells);
    const old = this.#table;
    if (this.#lists * 4 <= old.length) return;
    const table = new Int32Array(old.length * 4);
    for (let at = 0; at < old.length; at += 2) {
      if (old[at] === 0) continue;
      let slot = ((old[at + 1] as number) << 1) & (table.length - 1);
      while (table[slot] !== 0) slot = (slot + 2) & (table.length - 1);
      table[slot] = old[at] as number;
      table[slot + 1] = old[at + 1] as number;
    }
    this.#table = table;
  }
}
