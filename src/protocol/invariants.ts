/** The operations and invariants that a service defines for itself, as the workload `invariants` sees them. */
import type { Json } from '../core/json.ts';
import type { Random } from '../core/random.ts';

export interface PastOperation<Name extends string = string, Input = Json> {
  readonly name: Name;
  /** The id that the operation's `call` received. */
  readonly id: string;
  readonly input: Input;
  /** What `call` returned, as JSON. Null unless the operation was acknowledged. */
  readonly result: Json;
}

/** The operations that started before an invariant's `read` ended. Each operation is in exactly one of the lists. */
export interface PastOperations<Operation = PastOperation> {
  /** The operations that were acknowledged before the read started. */
  readonly ok: readonly Operation[];
  /** The operations that definitely had no effect, and ended before the read started. */
  readonly failed: readonly Operation[];
  /** The operations that may or may not have taken effect: they ended in an error or a timeout, or overlap the read. */
  readonly indeterminate: readonly Operation[];
}

export interface OwnChecks {
  readonly operations: { readonly [name: string]: { input?(random: Random): unknown } };
  readonly invariants: {
    readonly [name: string]: {
      readonly atomic?: boolean;
      check(value: never, operations: PastOperations<never>): unknown;
    };
  };
}
