import type { DataType } from '../data-types/data-type.ts';
import type { Operation } from '../history/operation.ts';
import { pending } from '../history/prefix.ts';
import type { KeyHistory } from './key-history.ts';

/** The number of operations to examine. A mismatched data type shows early in a history. */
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
   * Returns a message that names an unsupported operation, if the history has one and the violated key has no supported
   * update.
   */
  reasonFor(violated: KeyHistory): string | undefined {
    const isUpdate = (one: Operation): boolean =>
      this.#problemWith(one) === undefined && this.#dataType.readOnly?.(pending(one)) !== true;
    for (const operation of firstOperations([violated])) if (isUpdate(operation)) return undefined;
    return (this.#reason ??= { why: this.#firstProblem() }).why;
  }

  #firstProblem(): string | undefined {
    for (const operation of firstOperations(this.#keys)) {
      const problem = this.#problemWith(operation);
      if (problem !== undefined) return problem;
    }
    return undefined;
  }

  /** Examines only the invocation, so failed operations count as well. */
  #problemWith(operation: Operation): string | undefined {
    try {
      this.#dataType.reader?.([operation])(pending(operation));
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
