/** Reads register transactions into columns. Each read stores the code of the value that it returned. */
import type { Value, Operation } from '../../../history/operation.ts';
import { fieldOf } from '../../../history/value.ts';
import type { EventColumns } from '../../../intake/event-columns.ts';
import { replay, type Positions } from '../known-history.ts';
import { TransactionReader } from '../transaction-reader.ts';

/** Whether a read result has a version number. The versioned checker handles such histories. */
const isVersioned = (result: Value | undefined): boolean => typeof fieldOf(result ?? null, 'version') === 'number';

export class RegisterTransactions extends TransactionReader {
  /** The code of every key's initial value. */
  readonly initial: number;
  /** Reads that repeat an earlier read or write of the same transaction, and add no dependency. */
  readonly repeated: number[] = [];
  /** Reads that contradict earlier micro-operations of the same transaction. */
  readonly contradictions: number[] = [];
  /** Whether some acknowledged transaction omits the result of a read. */
  isIncomplete = false;
  /** For each key, the last transaction that accessed the key. */
  readonly #touchedBy: number[] = [];
  /** For each key, the code of the value that the transaction in `#touchedBy` last read or wrote. */
  readonly #known: number[] = [];

  constructor(initial: Value) {
    super({ part: 'w', single: 'write' });
    this.initial = this.columns.values.codeOf(initial);
  }

  protected override wrote(transaction: number, part: number): void {
    this.#touch(transaction, part);
  }

  protected override read(transaction: number, part: number, result: Value | undefined): boolean {
    const { key, value, values } = this.columns;
    if (isVersioned(result)) this.markUnsupported(transaction, 'a read that returns a version number');
    this.isIncomplete ||= result === undefined;
    const code = values.codeOf(result ?? null);
    const number = key.cells[part] as number;
    value.cells[part] = code;
    if (this.#touchedBy[number] === transaction)
      (this.#known[number] === code ? this.repeated : this.contradictions).push(part);
    this.#touch(transaction, part);
    return result !== undefined;
  }

  protected override valueOf(read: number): Value {
    return this.columns.values.valueOf(this.columns.value.cells[read] as number);
  }

  #touch(transaction: number, part: number): void {
    const { key, value } = this.columns;
    this.#touchedBy[key.cells[part] as number] = transaction;
    this.#known[key.cells[part] as number] = value.cells[part] as number;
  }
}

export interface RegisterHistory {
  readonly registers: RegisterTransactions;
  readonly positions: Positions;
}

/** Builds a register history from streamed events. `registers` must already have read the events of `columns`. */
export const streamedRegisters = (registers: RegisterTransactions, columns: EventColumns): RegisterHistory => ({
  registers,
  positions: { called: columns.called, returned: columns.returned },
});

/** `operations` must be ordered by invocation. `initial` is the initial value of every key. */
export function buildRegisterHistory(operations: readonly Operation[], initial: Value): RegisterHistory {
  const registers = new RegisterTransactions(initial);
  return { registers, positions: replay(operations, registers) };
}
