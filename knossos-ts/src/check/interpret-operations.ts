/**
 * Determines which operations of a history a data type can check. An operation with an uninterpretable function or
 * result has an unknown effect, so nothing after it is evidence. The prefix before its invocation can still be checked,
 * because every legal order of the whole history starts with a legal order of that prefix. An uninterpretable operation
 * that is indeterminate may also have had no effect.
 */
import type { Operation } from '../history/operation.ts';
import { pending } from '../history/prefix.ts';
import type { DataType } from '../data-types/data-type.ts';
import { partition, partsOf, type Part } from '../data-types/parts.ts';

export interface Interpretation {
  /** The operations that the data type can interpret, with their results normalized. */
  readonly operations: readonly Operation[];
  /** Undefined if the data type can interpret all operations. */
  readonly doubt?: Doubt;
}

export interface Doubt {
  /** A sentence that names the uninterpretable function or result. */
  readonly why: string;
  /** The first uninterpretable operation. */
  readonly since: Operation;
  /**
   * Whether an uninterpretable operation was acknowledged. If not, the history is legal if it is legal without them.
   */
  readonly isSure: boolean;
}

/** `history` must be ordered by invocation. */
export function interpretOperations(dataType: DataType<unknown>, history: readonly Operation[]): Interpretation {
  const read = dataType.reader?.(history);
  if (read === undefined) return { operations: history };
  const operations: Operation[] = [];
  let doubt: Doubt | undefined;
  for (const operation of history) {
    try {
      operations.push(operation.type === 'fail' ? operation : read(operation));
    } catch (error) {
      const why = error instanceof Error ? error.message : String(error);
      const isSure = operation.type === 'ok';
      doubt = { why: doubt?.why ?? why, since: doubt?.since ?? operation, isSure };
      if (isSure) break;
    }
  }
  return doubt === undefined ? { operations } : { operations, doubt };
}

/** Returns the operations invoked before `since`. Operations that had not returned by then become indeterminate. */
export function before(since: Operation, history: readonly Operation[]): readonly Operation[] {
  return history
    .filter(({ called }) => called < since.called)
    .map((operation) =>
      operation.type === 'ok' && operation.returned >= since.called ? pending(operation) : operation,
    );
}

/**
 * Returns the keyless operations that the data type cannot interpret, such as a transfer or a flush. Each of them may
 * have changed any key.
 */
export function unreadableWithoutKey(
  dataType: DataType<unknown>,
  operations: readonly Operation[],
): readonly Operation[] {
  const read = dataType.reader?.(operations);
  if (read === undefined) return [];
  return operations.filter((operation) => {
    if (operation.type === 'fail' || partsOf(dataType, operation).some((key) => key !== null)) return false;
    try {
      read(operation);
      return false;
    } catch {
      return true;
    }
  });
}

/** Partitions the operations, and adds the uninterpretable keyless operations to every part. */
export function partsWithUnreadable(dataType: DataType<unknown>, operations: readonly Operation[]): readonly Part[] {
  const parts = partition(dataType, operations);
  const strangers = parts.length < 2 ? [] : unreadableWithoutKey(dataType, operations);
  if (strangers.length === 0) return parts;
  return parts.map((part) => {
    const own = new Set(part.operations);
    const others = strangers.filter((stranger) => !own.has(stranger));
    const all = [...part.operations, ...others].toSorted((one, other) => one.called - other.called);
    return { key: part.key, operations: all };
  });
}
