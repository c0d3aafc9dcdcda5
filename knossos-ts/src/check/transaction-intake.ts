import type { HistoryEvent, Operation, Value } from '../history/operation.ts';
import type { OperationReader } from '../intake/event-columns.ts';
import type { OperationValues } from '../intake/packed-operations.ts';
import type { TransactionReader } from '../transactions/isolation/transaction-reader.ts';

/** Reads a history into transaction columns if it starts with a transaction, and into simpler columns otherwise. */
export class TransactionIntake<
  Single extends OperationReader,
  Transactions extends TransactionReader,
> implements OperationReader {
  readonly single: Single;
  /** Undefined unless the first operation was a transaction. */
  transactions: Transactions | undefined;
  /** Whether single operations follow a transaction. */
  isMixed = false;
  readonly #begin: () => Transactions;
  #isEmpty = true;

  constructor(single: Single, begin: () => Transactions) {
    this.single = single;
    this.#begin = begin;
  }

  invoked(f: string, input: Value, event: HistoryEvent): void {
    if (this.#isEmpty && f === 'txn') this.transactions = this.#begin();
    this.#isEmpty = false;
    if (this.transactions === undefined) this.single.invoked(f, input, event);
    else {
      this.isMixed ||= f !== 'txn';
      this.transactions.invoked(f, input, event);
    }
  }

  completed(operation: number, f: string, type: Operation['type'], output: Value): void {
    (this.transactions ?? this.single).completed(operation, f, type, output);
  }

  holds(f: string): boolean {
    return this.transactions?.holds(f) === true;
  }

  valuesOf(operation: number): OperationValues | undefined {
    return this.transactions?.valuesOf(operation);
  }
}
