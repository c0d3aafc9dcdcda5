/**
 * Narrows the window in which each transaction can have taken effect under strict serializability: after the invocation
 * of transaction `from` and before the invocation of transaction `to`. The blocks of a key cannot overlap (Gibbons &
 * Korach 1997), so each window constrains others, across all keys.
 */
import { never } from '../dependency-graph.ts';
import type { RegisterBlocks } from './register-blocks.ts';
import { nothing, type RegisterSources } from './register-sources.ts';
import { sortNearly } from './sort-by-rank.ts';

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

const mostSweeps = 100;

/** Computes the windows, ignoring the times of the transactions in `free`. */
export function narrow(
  sources: RegisterSources,
  blocks: RegisterBlocks,
  until: Int32Array,
  free: ReadonlySet<number>,
): { readonly windows: Windows; readonly times: BlockTimes } {
  const windows = { from: Int32Array.from(until.keys()), to: until.slice() };
  for (const one of free) [windows.from[one], windows.to[one]] = [0, never];
  const narrowing = new Narrowing(sources, blocks, windows);
  narrowing.run();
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
  /** 1 for each key with a transaction whose window has changed. */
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

  run(): void {
    const { first } = this.#blocks;
    for (let sweep = 0; sweep < mostSweeps && this.#isChanged.includes(1); sweep++)
      for (let key = 0; key < this.#isChanged.length; key++) {
        if (this.#isChanged[key] === 0) continue;
        this.#isChanged[key] = 0;
        const [begin, end] = [first[key]!, first[key + 1]!];
        this.#between(begin, end);
        for (let block = begin; block < end; block++) this.#inside(block);
      }
  }

  #touch(transaction: number): void {
    const { registers, from } = this.#sources;
    const { key, begin } = registers.columns;
    const end = registers.columns.endOf(transaction);
    for (let part = begin.cells[transaction]!; part < end; part++)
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
   * Propagates bounds between blocks. One block must precede another if its earliest end is not after the other's
   * latest start.
   */
  #between(begin: number, end: number): void {
    const { members, start, isFirst } = this.#blocks;
    for (let block = begin; block < end; block++) {
      let [earliest, latest] = [never, -1];
      for (let place = start[block]!; place < start[block + 1]!; place++) {
        earliest = Math.min(earliest, this.#to[members[place]!]!);
        latest = Math.max(latest, this.#from[members[place]!]!);
      }
      this.#end[block] = earliest;
      this.late[block] = latest;
      this.early[block] = isFirst[block] === 1 ? -1 : earliest;
    }
    sortNearly(this.byEarly, begin, end, this.early);
    sortNearly(this.#byLate, begin, end, this.late);
    this.#pushStarts(begin, end);
    this.#pushEnds(begin, end);
  }

  /** Moves the window starts in each block past the latest start of all other blocks that precede it. */
  #pushStarts(begin: number, end: number): void {
    const { members, start } = this.#blocks;
    let [next, top, second, holder] = [begin, -1, -1, -1];
    for (let place = begin; place < end; place++) {
      const block = this.#byLate[place]!;
      for (; next < end && this.early[this.byEarly[next]!]! <= this.late[block]!; next++) {
        const late = this.late[this.byEarly[next]!]!;
        if (late > top) [second, top, holder] = [top, late, this.byEarly[next]!];
        else second = Math.max(second, late);
      }
      const time = holder === block ? second : top;
      for (let at = start[block]!; at < start[block + 1]!; at++) this.#after(members[at]!, time);
    }
  }

  /** Moves the window ends in each block before the earliest end of all other blocks that follow it. */
  #pushEnds(begin: number, end: number): void {
    const { members, start } = this.#blocks;
    let [next, low, second, holder] = [end - 1, never, never, -1];
    for (let place = end - 1; place >= begin; place--) {
      const block = this.byEarly[place]!;
      for (; next >= begin && this.late[this.#byLate[next]!]! >= this.early[block]!; next--) {
        const earliest = this.#end[this.#byLate[next]!]!;
        if (earliest < low) [second, low, holder] = [low, earliest, this.#byLate[next]!];
        else second = Math.min(second, earliest);
      }
      const time = holder === block ? second : low;
      for (let at = start[block]!; at < start[block + 1]!; at++) this.#before(members[at]!, time);
    }
  }

  /** Propagates bounds within a block, in which a writer precedes its readers and they precede the next writer. */
  #inside(block: number): void {
    const { readers, firstReader, registers } = this.#sources;
    const { owner } = registers.columns;
    const { next } = this.#blocks;
    for (let write = this.#blocks.write[block]!; write >= 0; write = next[write]!) {
      const writer = owner.cells[write]!;
      const above = next[write]! < 0 ? -1 : owner.cells[next[write]!]!;
      for (let place = firstReader[write]!; place < firstReader[write + 1]!; place++) {
        const reader = readers[place]!;
        this.#after(reader, this.#from[writer]!);
        this.#before(writer, this.#to[reader]!);
        if (above < 0 || above === reader) continue;
        this.#after(above, this.#from[reader]!);
        this.#before(reader, this.#to[above]!);
      }
    }
  }
}
