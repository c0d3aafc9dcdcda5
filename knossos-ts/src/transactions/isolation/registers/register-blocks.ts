/**
 * Groups versions that must be adjacent in the version order. Under snapshot isolation and stronger levels, a
 * transaction that reads a version and then writes the same key creates the very next version. A block is a sequence of
 * versions linked in this way, together with the transactions that wrote or read them.
 */
import { IntColumn } from '../../../intake/columns.ts';
import { missing } from '../../graph/dependency-graph.ts';
import { initialValue, nothing, type RegisterSources } from './register-sources.ts';

export class RegisterBlocks {
  /** The blocks of key k are numbered from `first[k]` up to, but excluding, `first[k + 1]`. */
  readonly first: Int32Array;
  /** The first write of each block, or `missing`. */
  readonly write: Int32Array;
  /** 1 for each block that starts with the initial value. */
  readonly isFirst: Uint8Array;
  /** The transactions of block b are `members.subarray(start[b], start[b + 1])`. */
  readonly members: Int32Array;
  readonly start: Int32Array;
  /** For each write, the block that starts with that write, or `missing`. */
  readonly startedBy: Int32Array;
  /**
   * For each write, the next write in the same block, or `missing`. No write has two predecessors, so a block has no
   * loops.
   */
  readonly next: Int32Array;
  /** The number of transactions that read the initial value of each key. */
  readonly initialReads: Int32Array;
  readonly #sources: RegisterSources;
  /** The write that overwrote the initial value of each key, or `missing`. */
  readonly #onInitial: Int32Array;
  /** 1 for each write whose transaction first read the version that the write replaces. */
  readonly #follows: Uint8Array;
  /** 1 for each internally inconsistent read. Such reads reveal nothing about the version order. */
  readonly #isContradiction: Uint8Array;

  constructor(sources: RegisterSources) {
    const { key, keys } = sources.registers.columns;
    this.#sources = sources;
    this.next = new Int32Array(key.length).fill(missing);
    this.initialReads = new Int32Array(keys.length);
    this.#onInitial = new Int32Array(keys.length).fill(missing);
    this.#follows = new Uint8Array(key.length);
    this.#isContradiction = new Uint8Array(key.length);
    for (const part of sources.registers.contradictions) this.#isContradiction[part] = 1;
    this.#connect();
    this.startedBy = new Int32Array(key.length).fill(missing);
    this.first = this.#countBlocks();
    const count = this.first[keys.length]!;
    this.write = new Int32Array(count);
    this.isFirst = new Uint8Array(count);
    this.#numberBlocks();
    this.start = new Int32Array(count + 1);
    this.members = this.#fill();
  }

  /** Links each write to the version that its transaction read, and records lost updates. */
  #connect(): void {
    const { from, registers } = this.#sources;
    const { columns } = registers;
    for (let part = 0; part < from.length; part++) {
      const source = from[part]!;
      if (source === nothing || this.#isContradiction[part] === 1) continue;
      const reader = columns.owner.cells[part]!;
      const key = columns.key.cells[part]!;
      if (source === initialValue) this.initialReads[key]!++;
      const write = this.#writeOf(reader, key);
      if (write < 0) continue;
      const other = source === initialValue ? this.#onInitial[key]! : this.next[source]!;
      if (other >= 0 && other !== write) {
        const transactions = [columns.owner.cells[other]!, reader];
        this.#sources.findings.add({ anomaly: 'lost-update', key, transactions });
      }
      this.#follows[write] = 1;
      if (source === initialValue) this.#onInitial[key] = write;
      else this.next[source] = write;
    }
  }

  /** Returns the last write of a transaction to a key, or `missing`. */
  #writeOf(transaction: number, key: number): number {
    const { columns } = this.#sources.registers;
    const end = columns.endOf(transaction);
    for (let part = columns.firstPart.cells[transaction]!; part < end; part++)
      if (columns.key.cells[part] === key && this.#sources.isLastWrite(part)) return part;
    return missing;
  }

  #isStart(part: number): boolean {
    const { owner } = this.#sources.registers.columns;
    return (
      this.#follows[part] === 0 && this.#sources.isLastWrite(part) && this.#sources.happened[owner.cells[part]!] === 1
    );
  }

  #countBlocks(): Int32Array {
    const { key } = this.#sources.registers.columns;
    const first = new Int32Array(this.initialReads.length + 1);
    for (const [number, readers] of this.initialReads.entries()) if (readers > 0) first[number + 1]!++;
    for (let part = 0; part < key.length; part++) if (this.#isStart(part)) first[key.cells[part]! + 1]!++;
    for (let one = 1; one < first.length; one++) first[one]! += first[one - 1]!;
    return first;
  }

  #numberBlocks(): void {
    const { key } = this.#sources.registers.columns;
    const index = this.first.slice();
    for (const [number, readers] of this.initialReads.entries()) {
      if (readers === 0) continue;
      const block = index[number]!++;
      this.isFirst[block] = 1;
      this.write[block] = this.#onInitial[number]!;
    }
    for (let part = 0; part < key.length; part++) {
      if (!this.#isStart(part)) continue;
      const block = index[key.cells[part]!]!++;
      this.write[block] = part;
      this.startedBy[part] = block;
    }
  }

  /** Lists the transactions of all blocks. A transaction that both read and wrote the key is listed twice. */
  #fill(): Int32Array {
    const { readers, firstReader, registers } = this.#sources;
    const { owner } = registers.columns;
    const initialReaders = this.#initialReaders();
    const members = new IntColumn(2 * this.write.length);
    let initial = 0;
    for (let key = 0; key < this.initialReads.length; key++)
      for (let block = this.first[key]!; block < this.first[key + 1]!; block++) {
        if (this.isFirst[block] === 1)
          for (const end = initial + this.initialReads[key]!; initial < end; initial++)
            members.push(initialReaders[initial]!);
        for (let write = this.write[block]!; write >= 0; write = this.next[write]!) {
          members.push(owner.cells[write]!);
          for (let index = firstReader[write]!; index < firstReader[write + 1]!; index++) members.push(readers[index]!);
        }
        this.start[block + 1] = members.length;
      }
    return members.all;
  }

  /** Returns the readers of the initial values, grouped by key. */
  #initialReaders(): Int32Array {
    const { from, registers } = this.#sources;
    const { key, owner } = registers.columns;
    const index = new Int32Array(this.initialReads.length + 1);
    for (const [number, readers] of this.initialReads.entries()) index[number + 1] = index[number]! + readers;
    const found = new Int32Array(index[this.initialReads.length]!);
    for (let part = 0; part < from.length; part++)
      if (from[part] === initialValue && this.#isContradiction[part] === 0)
        found[index[key.cells[part]!]!++] = owner.cells[part]!;
    return found;
  }
}
