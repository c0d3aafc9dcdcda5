/**
 * Guesses the version order by simulating the transactions. Each transaction has a time window in which it can take
 * effect (see `narrow`). Transactions run in the order in which their windows end.
 *
 * A transaction waits if it would overwrite a version that still has pending readers, or overtake a block (see
 * register-blocks.ts) that must come first. If all transactions would wait, the transaction with the earliest window
 * end runs anyway, and the order is repaired later.
 *
 * If most transactions overlap, the simulation takes quadratic time. When `isLate` returns true, the remaining
 * transactions therefore run without waiting. That is safe, because a guess is never trusted without a test.
 */
import { never } from '../../graph/dependency-graph.ts';
import type { RegisterBlocks } from './register-blocks.ts';
import { initialValue, nothing, type RegisterSources } from './register-sources.ts';

/** The version order of each key, as a list of writes. Only each transaction's final write to the key is listed. */
export type WriteOrder = readonly number[][];

export const guessOrder = (
  sources: RegisterSources,
  blocks: RegisterBlocks,
  windows: Windows,
  times: BlockTimes,
  isLate: () => boolean,
): WriteOrder => new Guess(sources, blocks, windows, times).run(isLate);

/** The number of active transactions that the simulation may visit between two polls of the clock. */
const workPerPoll = 2_000;

class Guess {
  readonly #sources: RegisterSources;
  readonly #blocks: RegisterBlocks;
  readonly #windows: Windows;
  readonly #times: BlockTimes;
  readonly #order: WriteOrder;
  /** The current version of each key. */
  readonly #current: Int32Array;
  /** For each write, the number of readers that have not run yet. */
  readonly #pendingReads: Int32Array;
  /** For each key, the number of readers of the initial value that have not run yet. */
  readonly #pendingInitialReads: Int32Array;
  readonly #isDone: Uint8Array;
  /** For each key, the index in `BlockTimes.byEarly` of the first block whose first write has not run yet. */
  readonly #firstUnstarted: Int32Array;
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
    this.#pendingReads = new Int32Array(columns.key.length);
    for (let write = 0; write < this.#pendingReads.length; write++)
      this.#pendingReads[write] = firstReader[write + 1]! - firstReader[write]!;
    this.#pendingInitialReads = blocks.initialReads.slice();
    this.#isDone = new Uint8Array(columns.size);
    this.#firstUnstarted = blocks.first.slice();
  }

  run(isLate: () => boolean): WriteOrder {
    const { from, to } = this.#windows;
    const { happened } = this.#sources;
    const all = Int32Array.from(happened.keys()).filter((one) => happened[one] === 1);
    const byStart = countingSort(all, from, happened.length);
    const byEnd = countingSort(byStart, to, happened.length + 1);
    let started = 0;
    let ended = 0;
    let work = 0;
    for (;;) {
      if ((work += this.#active.length) > workPerPoll) {
        if (isLate()) break;
        work = 0;
      }
      while (ended < byEnd.length && this.#isDone[byEnd[ended]!] === 1) ended++;
      // `horizon` is the earliest window end among the remaining transactions. A transaction whose window starts later
      // than that cannot run yet.
      const horizon = ended < byEnd.length ? to[byEnd[ended]!]! : Infinity;
      if (started < byStart.length && (from[byStart[started]!]! < horizon || this.#active.length === 0))
        this.#activate(byStart[started++]!);
      else if (this.#active.length === 0) break;
      else this.#execute(this.#next());
    }
    for (const one of byEnd.subarray(ended)) if (this.#isDone[one] === 0) this.#execute(one);
    return this.#order;
  }

  /**
   * Removes and returns the first active transaction that can run. If all would have to wait, takes the first active
   * transaction anyway.
   */
  #next(): number {
    const active = this.#active;
    let index = 0;
    while (index < active.length && !this.#canRun(active[index]!)) index++;
    if (index === active.length) index = 0;
    const next = active[index]!;
    for (; index + 1 < active.length; index++) active[index] = active[index + 1]!;
    active.pop();
    return next;
  }

  #activate(transaction: number): void {
    const { to } = this.#windows;
    const active = this.#active;
    let index = active.push(transaction) - 1;
    for (; index > 0 && to[active[index - 1]!]! > to[transaction]!; index--) active[index] = active[index - 1]!;
    active[index] = transaction;
  }

  #execute(transaction: number): void {
    const { registers, from } = this.#sources;
    const { key, firstPart } = registers.columns;
    this.#isDone[transaction] = 1;
    const end = registers.columns.endOf(transaction);
    for (let part = firstPart.cells[transaction]!; part < end; part++) {
      const source = from[part]!;
      const of = key.cells[part]!;
      if (source === initialValue) this.#pendingInitialReads[of]!--;
      else if (source !== nothing) this.#pendingReads[source]!--;
      else if (this.#sources.isLastWrite(part)) {
        this.#current[of] = part;
        this.#order[of]!.push(part);
      }
    }
  }

  #canRun(transaction: number): boolean {
    const { registers, from } = this.#sources;
    const { key, firstPart } = registers.columns;
    const first = firstPart.cells[transaction]!;
    const end = registers.columns.endOf(transaction);
    for (let part = first; part < end; part++)
      if (from[part] !== nothing && this.#current[key.cells[part]!] !== from[part]) return false;
    for (let part = first; part < end; part++)
      if (this.#sources.isLastWrite(part) && !this.#mayWrite(part, first, end)) return false;
    return true;
  }

  /** Whether a write can run now. The micro-operations of the writing transaction are in the range `[first, end)`. */
  #mayWrite(write: number, first: number, end: number): boolean {
    const { registers, from } = this.#sources;
    const { cells } = registers.columns.key;
    const key = cells[write]!;
    const current = this.#current[key]!;
    let waiting = current === initialValue ? this.#pendingInitialReads[key]! : this.#pendingReads[current]!;
    for (let part = first; part < end && waiting > 0; part++)
      if (cells[part] === key && from[part] !== nothing) {
        waiting--;
        break;
      }
    return waiting <= 0 && this.#isFree(write, key);
  }

  /**
   * Whether the block that starts with this write may start now. That requires every block of the key that must precede
   * it to have started.
   */
  #isFree(write: number, key: number): boolean {
    const block = this.#blocks.startedBy[write]!;
    if (block < 0) return true;
    const { byEarly, early, late } = this.#times;
    const end = this.#blocks.first[key + 1]!;
    let index = this.#firstUnstarted[key]!;
    while (index < end && this.#hasStarted(byEarly[index]!)) index++;
    this.#firstUnstarted[key] = index;
    while (index < end && (byEarly[index] === block || this.#hasStarted(byEarly[index]!))) index++;
    return index === end || early[byEarly[index]!]! > late[block]!;
  }

  #hasStarted(block: number): boolean {
    const { isFirst, write } = this.#blocks;
    return isFirst[block] === 1 || this.#isDone[this.#sources.registers.columns.owner.cells[write[block]!]!] === 1;
  }
}

export interface Windows {
  readonly from: Int32Array;
  readonly to: Int32Array;
}

/** The time bounds of each block. */
export interface BlockTimes {
  /** The latest window start among the block's transactions. */
  readonly late: Int32Array;
  /** The earliest window end among the block's transactions, or -1 for the block of the initial value. */
  readonly early: Int32Array;
  /** All blocks, grouped by key and sorted by `early`. */
  readonly byEarly: Int32Array;
}

const maxSweeps = 100;

/**
 * Computes the window in which each transaction can have taken effect under strict serializability. The bounds are
 * transaction numbers: a window opens at the invocation of transaction `from`, and closes at the invocation of
 * transaction `to`. The timestamps of the transactions in `free` are ignored.
 *
 * The blocks of a key cannot overlap (Gibbons & Korach 1997), so each window narrows other windows, across all keys.
 * Once `isLate` returns true, the windows stay wider than they could be.
 */
export function narrow(
  sources: RegisterSources,
  blocks: RegisterBlocks,
  until: Int32Array,
  free: ReadonlySet<number>,
  isLate: () => boolean,
): { readonly windows: Windows; readonly times: BlockTimes } {
  const windows = { from: Int32Array.from(until.keys()), to: until.slice() };
  for (const one of free) {
    windows.from[one] = 0;
    windows.to[one] = never;
  }
  const narrowing = new Narrowing(sources, blocks, windows);
  narrowing.run(isLate);
  return { windows, times: narrowing };
}

class Narrowing implements BlockTimes {
  readonly late: Int32Array;
  readonly early: Int32Array;
  readonly byEarly: Int32Array;
  readonly #byLate: Int32Array;
  /** The earliest window end in each block, including the block of the initial value. */
  readonly #end: Int32Array;
  readonly #sources: RegisterSources;
  readonly #blocks: RegisterBlocks;
  readonly #from: Int32Array;
  readonly #to: Int32Array;
  /** 1 for each key that must be revisited because the window of one of its transactions has changed. */
  readonly #isChanged: Uint8Array;

  constructor(sources: RegisterSources, blocks: RegisterBlocks, { from, to }: Windows) {
    const count = blocks.write.length;
    this.#sources = sources;
    this.#blocks = blocks;
    this.#from = from;
    this.#to = to;
    this.late = new Int32Array(count);
    this.early = new Int32Array(count);
    this.#end = new Int32Array(count);
    this.byEarly = Int32Array.from(this.late.keys());
    this.#byLate = this.byEarly.slice();
    this.#isChanged = new Uint8Array(blocks.initialReads.length).fill(1);
  }

  run(isLate: () => boolean): void {
    const { first } = this.#blocks;
    for (let sweep = 0; sweep < maxSweeps && this.#isChanged.includes(1) && (sweep === 0 || !isLate()); sweep++)
      for (let key = 0; key < this.#isChanged.length; key++) {
        if (this.#isChanged[key] === 0) continue;
        this.#isChanged[key] = 0;
        const firstBlock = first[key]!;
        const end = first[key + 1]!;
        this.#between(firstBlock, end);
        for (let block = firstBlock; block < end; block++) this.#inside(block);
      }
  }

  #touch(transaction: number): void {
    const { registers, from } = this.#sources;
    const { key, firstPart } = registers.columns;
    const end = registers.columns.endOf(transaction);
    for (let part = firstPart.cells[transaction]!; part < end; part++)
      if (from[part] !== nothing || this.#sources.isLastWrite(part)) this.#isChanged[key.cells[part]!] = 1;
  }

  #after(transaction: number, time: number): void {
    if (this.#from[transaction]! >= time) return;
    this.#from[transaction] = time;
    this.#touch(transaction);
  }

  #before(transaction: number, time: number): void {
    if (this.#to[transaction]! <= time) return;
    this.#to[transaction] = time;
    this.#touch(transaction);
  }

  /**
   * Propagates window bounds between the blocks of a key. Block A must precede block B if some window in A ends before
   * or when some window in B starts.
   */
  #between(firstBlock: number, end: number): void {
    const { members, start, isFirst } = this.#blocks;
    for (let block = firstBlock; block < end; block++) {
      let earliest = never;
      let latest = -1;
      for (let index = start[block]!; index < start[block + 1]!; index++) {
        earliest = Math.min(earliest, this.#to[members[index]!]!);
        latest = Math.max(latest, this.#from[members[index]!]!);
      }
      this.#end[block] = earliest;
      this.late[block] = latest;
      this.early[block] = isFirst[block] === 1 ? -1 : earliest;
    }
    sortNearly(this.byEarly, firstBlock, end, this.early);
    sortNearly(this.#byLate, firstBlock, end, this.late);
    this.#pushStarts(firstBlock, end);
    this.#pushEnds(firstBlock, end);
  }

  /**
   * Moves each window start in a block forward, so that it is no earlier than any window start in a preceding block.
   */
  #pushStarts(firstBlock: number, end: number): void {
    const { members, start } = this.#blocks;
    let next = firstBlock;
    let top = -1;
    let second = -1;
    let boundingBlock = -1;
    for (let index = firstBlock; index < end; index++) {
      const block = this.#byLate[index]!;
      for (; next < end && this.early[this.byEarly[next]!]! <= this.late[block]!; next++) {
        const late = this.late[this.byEarly[next]!]!;
        if (late > top) {
          second = top;
          top = late;
          boundingBlock = this.byEarly[next]!;
        } else second = Math.max(second, late);
      }
      const time = boundingBlock === block ? second : top;
      for (let at = start[block]!; at < start[block + 1]!; at++) this.#after(members[at]!, time);
    }
  }

  /** Moves each window end in a block back, so that it is no later than any window end in a following block. */
  #pushEnds(firstBlock: number, end: number): void {
    const { members, start } = this.#blocks;
    let next = end - 1;
    let low = never;
    let second = never;
    let boundingBlock = -1;
    for (let index = end - 1; index >= firstBlock; index--) {
      const block = this.byEarly[index]!;
      for (; next >= firstBlock && this.late[this.#byLate[next]!]! >= this.early[block]!; next--) {
        const earliest = this.#end[this.#byLate[next]!]!;
        if (earliest < low) {
          second = low;
          low = earliest;
          boundingBlock = this.#byLate[next]!;
        } else second = Math.min(second, earliest);
      }
      const time = boundingBlock === block ? second : low;
      for (let at = start[block]!; at < start[block + 1]!; at++) this.#before(members[at]!, time);
    }
  }

  /**
   * Propagates bounds within a block. Each writer precedes the readers of its version, and those readers precede the
   * next writer.
   */
  #inside(block: number): void {
    const { readers, firstReader, registers } = this.#sources;
    const { owner } = registers.columns;
    const { next } = this.#blocks;
    for (let write = this.#blocks.write[block]!; write >= 0; write = next[write]!) {
      const writer = owner.cells[write]!;
      const above = next[write]! < 0 ? -1 : owner.cells[next[write]!]!;
      for (let index = firstReader[write]!; index < firstReader[write + 1]!; index++) {
        const reader = readers[index]!;
        this.#after(reader, this.#from[writer]!);
        this.#before(writer, this.#to[reader]!);
        if (above < 0 || above === reader) continue;
        this.#after(above, this.#from[reader]!);
        this.#before(reader, this.#to[above]!);
      }
    }
  }
}

/** `sortNearly` switches from insertion sort to the built-in sort after this many moves per element, on average. */
const maxMoves = 16;

/** Sorts a range of `all` by rank, in place. Takes linear time if the range is nearly sorted. */
function sortNearly(all: Int32Array, from: number, to: number, rank: Int32Array): void {
  let left = maxMoves * (to - from);
  for (let index = from + 1; index < to && left >= 0; index++) {
    const one = all[index]!;
    let at = index;
    for (; at > from && rank[all[at - 1]!]! > rank[one]!; at--) all[at] = all[at - 1]!;
    all[at] = one;
    left -= index - at;
  }
  if (left < 0) all.subarray(from, to).sort((one, other) => rank[one]! - rank[other]!);
}

/** Sorts by rank with a counting sort. Each rank must be below `limit`, or `never`. */
function countingSort(all: Int32Array, rank: Int32Array, limit: number): Int32Array {
  const bucket = (one: number): number => (rank[one] === never ? limit : rank[one]!);
  const index = new Int32Array(limit + 2);
  for (const one of all) index[bucket(one) + 1]!++;
  for (let one = 0; one <= limit; one++) index[one + 1]! += index[one]!;
  const found = new Int32Array(all.length);
  for (const one of all) found[index[bucket(one)]!++] = one;
  return found;
}
