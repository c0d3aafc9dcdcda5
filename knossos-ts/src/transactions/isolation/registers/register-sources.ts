/**
 * Matches each read to its source, the write that produced the value. The match is unambiguous because values are
 * unique. An indeterminate write counts as committed if it was read.
 */
import { groupIndices } from '../../../grouping.ts';
import { missing } from '../../graph/dependency-graph.ts';
import { Findings } from '../findings.ts';
import type { KnownHistory } from '../known-history.ts';
import { Outcome, WriteTable } from '../transaction-columns.ts';
import type { RegisterTransactions } from './register-transactions.ts';

/** The source of a read that returned the initial value. */
export const initialValue = -1;
/** The source of a micro-operation that adds no read dependency, such as a write. */
export const nothing = -2;

export class RegisterSources {
  readonly registers: RegisterTransactions;
  readonly findings: Findings = new Findings();
  /** 1 for each transaction that is known to have committed. */
  readonly happened: Uint8Array;
  /** The source of each micro-operation: the write that was read, `initialValue` or `nothing`. */
  readonly from: Int32Array;
  /** The transactions that read write w are `readers.subarray(firstReader[w], firstReader[w + 1])`. */
  readonly readers: Int32Array;
  readonly firstReader: Int32Array;
  /** 1 for each key with duplicate values: either a value was written twice, or the initial value was written. */
  readonly isAmbiguous: Uint8Array;

  constructor(registers: RegisterTransactions, { isOk }: KnownHistory) {
    const { columns, repeated, contradictions } = registers;
    const parts = columns.key.length;
    this.registers = registers;
    this.happened = isOk.slice();
    this.from = new Int32Array(parts).fill(nothing);
    const { write, isAmbiguous } = findWrites(registers);
    this.isAmbiguous = isAmbiguous;
    const isRepeated = new Uint8Array(parts);
    for (const part of repeated) isRepeated[part] = 1;
    for (let part = 0; part < parts; part++)
      if (columns.isWrite.cells[part] === 0 && isOk[columns.owner.cells[part]!] === 1 && isRepeated[part] === 0)
        this.#trace(part, write[part]!);
    const { first, members } = groupIndices(this.from, parts);
    this.firstReader = first;
    this.readers = members.map((read) => columns.owner.cells[read]!);
    for (const part of contradictions) if (isOk[columns.owner.cells[part]!] === 1) this.#report('internal', part);
  }

  #trace(read: number, write: number): void {
    const { key, value, owner, outcome, later } = this.registers.columns;
    const reader = owner.cells[read]!;
    if (this.isAmbiguous[key.cells[read]!] === 1) return;
    if (value.cells[read] === this.registers.initial) {
      this.from[read] = initialValue;
      return;
    }
    const writer = write < 0 ? missing : owner.cells[write]!;
    if (write < 0) this.#report('garbage', read);
    else if (outcome.cells[writer] === Outcome.failed) this.#report('G1a', read, writer);
    else {
      this.happened[writer] = 1;
      if (writer === reader) {
        // A read of the transaction's own later write is a future read. If the write came first, the mismatch is
        // reported as an internal anomaly instead.
        if (write > read) this.#report('future-read', read);
      } else if (later.cells[write]! >= 0) this.#report('G1b', read, writer);
      else this.from[read] = write;
    }
  }

  #report(anomaly: 'internal' | 'garbage' | 'G1a' | 'G1b' | 'future-read', read: number, writer?: number): void {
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

  /**
   * Whether a micro-operation is its transaction's final write to a key. Always false for keys with duplicate values.
   */
  isLastWrite(part: number): boolean {
    const { isWrite, later, key } = this.registers.columns;
    return isWrite.cells[part] === 1 && later.cells[part]! < 0 && this.isAmbiguous[key.cells[part]!] === 0;
  }

  /** Returns the transaction's final write to each key. Keys with duplicate values are skipped. */
  writesOf(transaction: number): number[] {
    const { columns } = this.registers;
    const found: number[] = [];
    const end = columns.endOf(transaction);
    for (let part = columns.firstPart.cells[transaction]!; part < end; part++)
      if (this.isLastWrite(part)) found.push(part);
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
    for (let part = columns.firstPart.cells[transaction]!; part < columns.endOf(transaction); part++)
      if (columns.isWrite.cells[part] === 0 && this.from[part] !== nothing)
        visit(columns.key.cells[part]!, this.from[part]!, part);
  }
}

export interface WrittenValues {
  /** For each read, the write that produced its result, or `missing`. */
  readonly write: Int32Array;
  /** 1 for each key with duplicate values: either a value was written twice, or the initial value was written. */
  readonly isAmbiguous: Uint8Array;
}

function findWrites({ columns, initial }: RegisterTransactions): WrittenValues {
  const { keys, isWrite, value, owner, outcome } = columns;
  const write = new Int32Array(columns.key.length).fill(missing);
  const isAmbiguous = new Uint8Array(keys.length);
  const { first, members } = groupIndices(columns.key.all, keys.length);
  const table = new WriteTable();
  const isFailed = (part: number): boolean => outcome.cells[owner.cells[part]!] === Outcome.failed;
  for (let key = 0; key < keys.length; key++) {
    const parts = members.subarray(first[key], first[key + 1]);
    let lowest = Infinity;
    let highest = -Infinity;
    for (const part of parts) {
      if (isWrite.cells[part] === 0) continue;
      lowest = Math.min(lowest, value.cells[part]!);
      highest = Math.max(highest, value.cells[part]!);
    }
    if (lowest > highest) continue;
    table.reset(lowest, highest);
    for (const part of parts) {
      if (isWrite.cells[part] === 0) continue;
      const code = value.cells[part]!;
      const other = table.get(code);
      if (isFailed(part) && (other !== missing || code === initial)) continue;
      if (code === initial || (other !== missing && !isFailed(other))) isAmbiguous[key] = 1;
      table.set(code, part);
    }
    for (const part of parts) if (isWrite.cells[part] === 0) write[part] = table.get(value.cells[part]!);
    for (const part of parts) if (isWrite.cells[part] === 1) table.set(value.cells[part]!, missing);
  }
  return { write, isAmbiguous };
}
