/**
 * Matches each read to its write, which is unambiguous because values are unique. An indeterminate write counts as
 * committed if it was read.
 */
import { Findings } from '../findings.ts';
import type { KnownHistory } from '../known-history.ts';
import { missing } from '../dependency-graph.ts';
import { Outcome } from '../transaction-columns.ts';
import type { RegisterTransactions } from './register-transactions.ts';
import { findWrites } from './written-values.ts';

/**
 * Special sources: `initialValue` for a read of the initial value, and `nothing` for a part that adds no read
 * dependency.
 */
export const initialValue = -1;
export const nothing = -2;

export class RegisterSources {
  readonly registers: RegisterTransactions;
  readonly findings: Findings = new Findings();
  readonly happened: Uint8Array;
  /** For each part, the write that it read, `initialValue` or `nothing`. */
  readonly from: Int32Array;
  /** The transactions that saw write w are `readers` from `firstReader[w]` to `firstReader[w + 1]`. */
  readonly readers: Int32Array;
  readonly firstReader: Int32Array;
  /** 1 for each key to which a value was written twice, or to which the initial value was written. */
  readonly isUnclear: Uint8Array;

  constructor(registers: RegisterTransactions, { isOk }: KnownHistory) {
    const { columns, repeated, contradictions } = registers;
    const parts = columns.key.length;
    this.registers = registers;
    this.happened = isOk.slice();
    this.from = new Int32Array(parts).fill(nothing);
    const { write, isUnclear } = findWrites(registers);
    this.isUnclear = isUnclear;
    const isRepeated = new Uint8Array(parts);
    for (const part of repeated) isRepeated[part] = 1;
    for (let part = 0; part < parts; part++)
      if (columns.isWrite.cells[part] === 0 && isOk[columns.owner.cells[part]!] === 1 && isRepeated[part] === 0)
        this.#trace(part, write[part]!);
    this.firstReader = new Int32Array(parts + 1);
    this.readers = this.#index();
    for (const part of contradictions) if (isOk[columns.owner.cells[part]!] === 1) this.#note('internal', part);
  }

  /** Sorts all reads by their source, with a counting sort. */
  #index(): Int32Array {
    const { from, firstReader } = this;
    const { owner } = this.registers.columns;
    for (const write of from) if (write >= 0) firstReader[write + 1]!++;
    for (let write = 0; write < from.length; write++) firstReader[write + 1]! += firstReader[write]!;
    const place = firstReader.slice();
    const readers = new Int32Array(firstReader[from.length]!);
    for (let part = 0; part < from.length; part++)
      if (from[part]! >= 0) readers[place[from[part]!]!++] = owner.cells[part]!;
    return readers;
  }

  #trace(read: number, write: number): void {
    const { key, value, owner, outcome, later } = this.registers.columns;
    const reader = owner.cells[read]!;
    if (this.isUnclear[key.cells[read]!] === 1) return;
    if (value.cells[read] === this.registers.initial) {
      this.from[read] = initialValue;
      return;
    }
    const writer = write < 0 ? missing : owner.cells[write]!;
    if (write < 0) this.#note('garbage', read);
    else if (outcome.cells[writer] === Outcome.failed) this.#note('G1a', read, writer);
    else {
      this.happened[writer] = 1;
      if (writer === reader) this.#note('future-read', read);
      else if (later.cells[write]! >= 0) this.#note('G1b', read, writer);
      else this.from[read] = write;
    }
  }

  #note(anomaly: 'internal' | 'garbage' | 'G1a' | 'G1b' | 'future-read', read: number, writer?: number): void {
    const { key, owner, value, values } = this.registers.columns;
    const reader = owner.cells[read]!;
    const transactions = writer === undefined ? [reader] : [writer, reader];
    this.findings.add({ anomaly, key: key.cells[read]!, transactions, element: values.valueOf(value.cells[read]!) });
  }

  readersOf(write: number): readonly number[] {
    return [...this.readers.subarray(this.firstReader[write], this.firstReader[write + 1])];
  }

  isOk(transaction: number): boolean {
    return this.registers.columns.outcome.cells[transaction] === Outcome.ok;
  }

  /** Whether a part is its transaction's final write to a key without duplicate values. */
  isLastWrite(part: number): boolean {
    const { isWrite, later, key } = this.registers.columns;
    return isWrite.cells[part] === 1 && later.cells[part]! < 0 && this.isUnclear[key.cells[part]!] === 0;
  }

  /** Returns the transaction's final write to each key without duplicate values. */
  writesOf(transaction: number): number[] {
    const { columns } = this.registers;
    const found: number[] = [];
    const end = columns.endOf(transaction);
    for (let part = columns.begin.cells[transaction]!; part < end; part++) if (this.isLastWrite(part)) found.push(part);
    return found;
  }

  /** Returns these transactions plus the writers that they read from. */
  withWriters(transactions: readonly number[]): readonly number[] {
    const { owner } = this.registers.columns;
    const all = new Set(transactions);
    for (const one of transactions)
      this.eachRead(one, (_key, source) => {
        if (source >= 0) all.add(owner.cells[source]!);
      });
    return [...all];
  }

  /** Calls `visit` for each read of the transaction that has a source. */
  eachRead(transaction: number, visit: (key: number, source: number, part: number) => void): void {
    const { columns } = this.registers;
    for (let part = columns.begin.cells[transaction]!; part < columns.endOf(transaction); part++)
      if (columns.isWrite.cells[part] === 0 && this.from[part] !== nothing)
        visit(columns.key.cells[part]!, this.from[part]!, part);
  }
}
