/**
 * Guesses the version order by simulating the transactions, earliest deadline first. A transaction waits if it would
 * overwrite a version that still has pending readers, or overtake a block that must come first. If all transactions
 * would wait, the most urgent one runs anyway and the order is repaired later.
 */
import type { RegisterBlocks } from './register-blocks.ts';
import { initialValue, nothing, type RegisterSources } from './register-sources.ts';
import type { BlockTimes, Windows } from './register-windows.ts';
import { sorted } from './sort-by-rank.ts';

/** The version order of each key, as a list of the final writes of its transactions. */
export type WriteOrder = readonly number[][];

export const guessOrder = (
  sources: RegisterSources,
  blocks: RegisterBlocks,
  windows: Windows,
  times: BlockTimes,
): WriteOrder => new Guess(sources, blocks, windows, times).run();

class Guess {
  readonly #sources: RegisterSources;
  readonly #blocks: RegisterBlocks;
  readonly #windows: Windows;
  readonly #times: BlockTimes;
  readonly #order: WriteOrder;
  /** The current version of each key, and the number of pending readers of each write and each initial value. */
  readonly #current: Int32Array;
  readonly #left: Int32Array;
  readonly #leftOfInitial: Int32Array;
  readonly #isDone: Uint8Array;
  /** For each key, the index in `byEarly` of its first block that has not started. */
  readonly #begun: Int32Array;
  /** The transactions that may run next, ordered by the end of their windows. */
  readonly #active: number[] = [];

  constructor(sources: RegisterSources, blocks: RegisterBlocks, windows: Windows, times: BlockTimes) {
    const { columns } = sources.registers;
    const { firstReader } = sources;
    this.#sources = sources;
    this.#blocks = blocks;
    this.#windows = windows;
    this.#times = times;
    this.#order = columns.keys.map(() => []);
    this.#current = new Int32Array(columns.keys.length).fill(initialValue);
    this.#left = new Int32Array(columns.key.length);
    for (let write = 0; write < this.#left.length; write++)
      this.#left[write] = firstReader[write + 1]! - firstReader[write]!;
    this.#leftOfInitial = blocks.initialReads.slice();
    this.#isDone = new Uint8Array(columns.size);
    this.#begun = blocks.first.slice();
  }

  run(): WriteOrder {
    const { from, to } = this.#windows;
    const { happened } = this.#sources;
    const all = Int32Array.from(happened.keys()).filter((one) => happened[one] === 1);
    const byStart = sorted(all, from, happened.length);
    const byEnd = sorted(byStart, to, happened.length + 1);
    let [started, ended] = [0, 0];
    for (;;) {
      while (ended < byEnd.length && this.#isDone[byEnd[ended]!] === 1) ended++;
      // A transaction whose window starts after the earliest end has to wait.
      const horizon = ended < byEnd.length ? to[byEnd[ended]!]! : Infinity;
      while (started < byStart.length && (from[byStart[started]!]! < horizon || this.#active.length === 0))
        this.#activate(byStart[started++]!);
      if (this.#active.length === 0) return this.#order;
      this.#execute(this.#next());
    }
  }

  /** Removes and returns the first active transaction that can run, or the first one if none can. */
  #next(): number {
    const active = this.#active;
    let place = 0;
    while (place < active.length && !this.#fits(active[place]!)) place++;
    if (place === active.length) place = 0;
    const next = active[place]!;
    for (; place + 1 < active.length; place++) active[place] = active[place + 1]!;
    active.pop();
    return next;
  }

  #activate(transaction: number): void {
    const { to } = this.#windows;
    const active = this.#active;
    let place = active.push(transaction) - 1;
    for (; place > 0 && to[active[place - 1]!]! > to[transaction]!; place--) active[place] = active[place - 1]!;
    active[place] = transaction;
  }

  #execute(transaction: number): void {
    const { registers, from } = this.#sources;
    const { key, begin } = registers.columns;
    this.#isDone[transaction] = 1;
    const end = registers.columns.endOf(transaction);
    for (let part = begin.cells[transaction]!; part < end; part++) {
      const source = from[part]!;
      const of = key.cells[part]!;
      if (source === initialValue) this.#leftOfInitial[of]!--;
      else if (source !== nothing) this.#left[source]!--;
      else if (this.#sources.isLastWrite(part)) {
        this.#current[of] = part;
        this.#order[of]!.push(part);
      }
    }
  }

  #fits(transaction: number): boolean {
    const { registers, from } = this.#sources;
    const { key, begin } = registers.columns;
    const [first, end] = [begin.cells[transaction]!, registers.columns.endOf(transaction)];
    for (let part = first; part < end; part++)
      if (from[part] !== nothing && this.#current[key.cells[part]!] !== from[part]) return false;
    for (let part = first; part < end; part++)
      if (this.#sources.isLastWrite(part) && !this.#mayWrite(part, first, end)) return false;
    return true;
  }

  /** Whether a write can run now. `first` and `end` delimit the parts of its transaction. */
  #mayWrite(write: number, first: number, end: number): boolean {
    const { registers, from } = this.#sources;
    const { cells } = registers.columns.key;
    const key = cells[write]!;
    const current = this.#current[key]!;
    let waiting = current === initialValue ? this.#leftOfInitial[key]! : this.#left[current]!;
    for (let part = first; part < end && waiting > 0; part++)
      if (cells[part] === key && from[part] !== nothing) {
        waiting--;
        break;
      }
    return waiting <= 0 && this.#isFree(write, key);
  }

  /** Whether no unstarted block of the key must precede the block that the write starts. */
  #isFree(write: number, key: number): boolean {
    const block = this.#blocks.startedBy[write]!;
    if (block < 0) return true;
    const { byEarly, early, late } = this.#times;
    const end = this.#blocks.first[key + 1]!;
    let place = this.#begun[key]!;
    while (place < end && this.#isBegun(byEarly[place]!)) place++;
    this.#begun[key] = place;
    while (place < end && (byEarly[place] === block || this.#isBegun(byEarly[place]!))) place++;
    return place === end || early[byEarly[place]!]! > late[block]!;
  }

  #isBegun(block: number): boolean {
    const { isFirst, write } = this.#blocks;
    return isFirst[block] === 1 || this.#isDone[this.#sources.registers.columns.owner.cells[write[block]!]!] === 1;
  }
}
