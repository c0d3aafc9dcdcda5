/**
 * Reads transactions into columns as their events arrive. Subclasses interpret the read results for lists and
 * registers. An operation outside a `txn` counts as a transaction with one micro-operation.
 */
import { partsIn, reportsNoEffect, tookEffect } from '../../history/results.ts';
import type { HistoryEvent, Operation, Value } from '../../history/operation.ts';
import { isList, showValue, sameValue } from '../../history/value.ts';
import type { OperationReader } from '../../intake/event-columns.ts';
import type { OperationValues } from '../../intake/packed-operations.ts';
import { Outcome, TransactionColumns } from './transaction-columns.ts';

/** The function names of a write: `part` inside a transaction, and `single` as a standalone operation. */
export interface WriteNames {
  readonly part: string;
  readonly single: string;
}

export abstract class TransactionReader implements OperationReader {
  readonly columns: TransactionColumns = new TransactionColumns();
  /** The first input that this reader does not support. If this field is set, the history cannot be checked. */
  unsupported: { readonly transaction: number; readonly what: string } | undefined;
  readonly #names: WriteNames;
  /** Inputs and outputs that cannot be restored from the columns, by transaction. */
  readonly #inputs = new Map<number, Value>();
  readonly #outputs = new Map<number, Value>();

  constructor(names: WriteNames) {
    this.#names = names;
  }

  /**
   * Called for each read of an acknowledged transaction, in order. Returns whether `valueOf` can restore the result.
   */
  protected abstract read(transaction: number, part: number, result: Value | undefined): boolean;
  /** Called for each write of an acknowledged transaction, in order. */
  protected abstract wrote(transaction: number, part: number): void;
  /** Restores the result of a read. */
  protected abstract valueOf(read: number): Value;

  invoked(f: string, input: Value, { process, key }: Pick<HistoryEvent, 'process' | 'key'>): void {
    const { columns } = this;
    columns.start(Number(process));
    if (f === 'txn' && isList(input)) {
      let isPlain = true;
      for (const part of input) isPlain = this.#addPart(part) && isPlain;
      if (isPlain) return;
    } else if (f === this.#names.single) columns.addWrite(key, input);
    else if (f === 'read') columns.addRead(key);
    else this.markUnsupported(columns.size - 1, `${f} of ${showValue(input)}`);
    if (f === 'txn') this.#inputs.set(columns.size - 1, input);
  }

  holds(f: string): boolean {
    return f === 'txn';
  }

  /** Restores the input and output of a transaction from the columns. */
  valuesOf(transaction: number): OperationValues {
    const isOk = this.columns.outcome.cells[transaction] === Outcome.ok;
    const known = (values: ReadonlyMap<number, Value>, restored: () => Value): Value =>
      values.has(transaction) ? (values.get(transaction) ?? null) : restored();
    return {
      input: known(this.#inputs, () => this.#restored(transaction, () => null)),
      output: known(this.#outputs, () => (isOk ? this.#restored(transaction, (part) => this.valueOf(part)) : null)),
    };
  }

  #restored(transaction: number, valueOf: (read: number) => Value): Value {
    const { firstPart, isWrite, key, keys, value, values } = this.columns;
    const parts: Value[] = [];
    for (let part = firstPart.cells[transaction] as number; part < this.columns.endOf(transaction); part++) {
      const of = keys[key.cells[part] as number] as Value;
      const what = isWrite.cells[part] === 1 ? values.valueOf(value.cells[part] as number) : valueOf(part);
      parts.push([isWrite.cells[part] === 1 ? this.#names.part : 'r', of, what]);
    }
    return parts;
  }

  /** Adds a micro-operation. Returns true if it can be restored exactly from the columns. */
  #addPart(part: Value): boolean {
    if (isPart(part) && isReadName(part[0])) {
      this.columns.addRead(part[1]);
      return part[0] === 'r' && part[2] === null;
    }
    if (isPart(part) && this.#isWriteName(part[0])) {
      this.columns.addWrite(part[1], part[2]);
      return part[0] === this.#names.part;
    }
    this.markUnsupported(this.columns.size - 1, showValue(part));
    return false;
  }

  completed(transaction: number, f: string, type: Operation['type'], output: Value): void {
    const { outcome, firstPart } = this.columns;
    if (type === 'info') return;
    const isUndone = f === this.#names.single ? reportsNoEffect(output) : f === 'txn' && isRejection(output);
    outcome.cells[transaction] = type === 'fail' || isUndone ? Outcome.failed : Outcome.ok;
    const isRestored = outcome.cells[transaction] === Outcome.ok && this.#complete(transaction, f, output);
    if (f === 'txn' && type === 'ok' && !isRestored) this.#outputs.set(transaction, output);
    else if (f === 'read' && outcome.cells[transaction] === Outcome.ok)
      this.read(transaction, firstPart.cells[transaction] as number, output);
  }

  /** Records the results of a transaction. Returns true if the output can be restored from the columns. */
  #complete(transaction: number, f: string, output: Value): boolean {
    if (f !== 'txn') return true;
    const { firstPart } = this.columns;
    const first = firstPart.cells[transaction] as number;
    const count = this.columns.endOf(transaction) - first;
    const parts = partsIn(output);
    if (parts !== undefined && parts.length !== count) {
      this.markUnsupported(transaction, `a result with ${parts.length} parts for a transaction with ${count}`);
      return false;
    }
    let isPlain = parts === output;
    for (let part = first; part < first + count; part++) {
      const result = parts?.[part - first];
      // A transaction that only writes needs no result.
      if (parts !== undefined && !(isPart(result) && this.#matchesPart(part, result))) {
        this.markUnsupported(transaction, showValue(result ?? null));
        return false;
      }
      isPlain = this.#completePart(transaction, part, result as Part | undefined) && isPlain;
    }
    return isPlain;
  }

  /** Whether a result has the same function and key as the invoked micro-operation. */
  #matchesPart(part: number, result: Part): boolean {
    const { isWrite, key, keys } = this.columns;
    return (
      isReadName(result[0]) === (isWrite.cells[part] === 0) &&
      isSameKey(result[1], keys[key.cells[part] as number] as Value)
    );
  }

  #completePart(transaction: number, part: number, result: Part | undefined): boolean {
    const { isWrite, value, values } = this.columns;
    if (isWrite.cells[part] === 0) return this.read(transaction, part, result?.[2]) && result?.[0] === 'r';
    if (result === undefined || values.codeOf(result[2]) === value.cells[part]) this.wrote(transaction, part);
    else this.markUnsupported(transaction, `a write whose result is ${showValue(result[2])}`);
    return result?.[0] === this.#names.part;
  }

  protected markUnsupported(transaction: number, what: string): void {
    this.unsupported ??= { transaction, what };
  }

  #isWriteName(name: Value): boolean {
    return name === this.#names.part || name === this.#names.single || name === `:${this.#names.part}`;
  }
}

/** A micro-operation of a transaction, in Elle's notation: `["r", key, value]` or `["append", key, value]`. */
export type Part = readonly [f: Value, key: Value, value: Value];

const isPart = (part: Value | undefined): part is Part =>
  part !== undefined && isList(part) && part.length === 3 && typeof part[0] === 'string';

/** Whether the name denotes a read, as a plain string or an EDN keyword. */
const isReadName = (name: Value): boolean => name === 'r' || name === 'read' || name === ':r' || name === ':read';

/** Whether two keys are equal. The fast path covers the usual case of identical objects or numbers. */
const isSameKey = (one: Value, other: Value): boolean => one === other || sameValue(one, other);

/** Whether the result of an `ok` operation reports that the transaction did not commit. */
const isRejection = (output: Value): boolean => !isList(output) && tookEffect(output, 'committed') === false;
