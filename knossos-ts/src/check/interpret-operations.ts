/**
 * Determines which operations of a history a data type can check.
 *
 * An operation is uninterpretable if the data type does not recognize its function or result. The effect of such an
 * operation is unknown, so later operations cannot prove a violation. The earlier operations can still be checked,
 * because every legal order of the whole history starts with a legal order of that prefix.
 */
import type { DataType } from '../data-types/data-type.ts';
import { partition, partsOf, type Part } from '../data-types/parts.ts';
import type { Operation } from '../history/operation.ts';
import { pending } from '../history/prefix.ts';
import type { KeyHistory } from './key-history.ts';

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
   * Whether some uninterpretable operation completed with `ok`. If false, all uninterpretable operations are
   * indeterminate and may have had no effect. In that case, a legal order of the remaining operations is enough to
   * prove the history legal.
   */
  readonly isAcknowledged: boolean;
}

/**
 * Normalizes the results in `history`, and leaves out the operations that the data type cannot interpret. Stops at the
 * first such operation that completed with `ok`. `history` must be ordered by invocation.
 */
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
      const isAcknowledged = operation.type === 'ok';
      doubt = { why: doubt?.why ?? why, since: doubt?.since ?? operation, isAcknowledged };
      if (isAcknowledged) break;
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
  const keyless = parts.length < 2 ? [] : unreadableWithoutKey(dataType, operations);
  if (keyless.length === 0) return parts;
  return parts.map((part) => {
    const own = new Set(part.operations);
    const others = keyless.filter((operation) => !own.has(operation));
    const all = [...part.operations, ...others].toSorted((one, other) => one.called - other.called);
    return { key: part.key, operations: all };
  });
}

/**
 * The maximum number of operations that `WrongType` examines. A mismatch between the data type and the history shows up
 * early.
 */
const maxOperations = 100_000;

/**
 * Detects violations that only result from checking a history against the wrong data type. For example, a set that is
 * read before its first add looks like a register that returns `[]`, a value that was never written.
 */
export class WrongType {
  readonly #dataType: DataType<unknown>;
  readonly #keys: readonly KeyHistory[];
  #reason: { readonly why: string | undefined } | undefined;

  constructor(dataType: DataType<unknown>, keys: readonly KeyHistory[]) {
    this.#dataType = dataType;
    this.#keys = keys;
  }

  /**
   * Checks whether the violation was probably caused by choosing the wrong data type. That is the case if the history
   * has an unsupported operation and the violated key has no supported update. If so, returns a message that names the
   * unsupported operation.
   */
  reasonFor(violated: KeyHistory): string | undefined {
    // An update may need its result to be readable, as when only the result names the owner of a lock.
    const isUpdate = (one: Operation): boolean =>
      (this.#problemWith(pending(one)) === undefined || (one.type === 'ok' && this.#problemWith(one) === undefined)) &&
      this.#dataType.readOnly?.(pending(one)) !== true;
    for (const operation of firstOperations([violated])) if (isUpdate(operation)) return undefined;
    return (this.#reason ??= { why: this.#firstProblem() }).why;
  }

  #firstProblem(): string | undefined {
    for (const operation of firstOperations(this.#keys)) {
      const problem = this.#problemWith(pending(operation));
      if (problem !== undefined) return problem;
    }
    return undefined;
  }

  /** Returns the error message if the data type does not support the operation. Pass a failed one as pending. */
  #problemWith(operation: Operation): string | undefined {
    try {
      this.#dataType.reader?.([operation])(operation);
      return undefined;
    } catch (error) {
      return error instanceof Error ? error.message : String(error);
    }
  }
}

function* firstOperations(keys: readonly KeyHistory[]): Generator<Operation> {
  let left = maxOperations;
  for (const key of keys) for (let at = 0; at < key.size && left > 0; at++, left--) yield* key.slice(at, at + 1);
}
