/**
 * Errors for operations that a data type cannot interpret. Such an error makes the verdict `unknown`, and its message
 * becomes the verdict's detail.
 */
import type { Operation, Value } from '../history/operation.ts';
import { showValue } from '../history/value.ts';
import { renameHint } from './function-names.ts';

export class MalformedOperation extends Error {}

/** Thrown by the constructor of a data type or an invariant. */
export class InvalidInitialValue extends Error {}

/** Returns an error such as `Operation 17: expected the result of a read to be a list, found 5`. */
export const malformed = ({ id }: Operation, what: string, expected: string, found: Value): Error =>
  new MalformedOperation(`Operation ${id}: expected ${what} to be ${expected}, found ${showValue(found)}`);

/** Returns the operation as a `fail`, for results that report no effect. */
export const failed = (operation: Operation): Operation => ({ ...operation, type: 'fail', output: null });

export const unknownFunction = ({ id, f }: Operation, object: string, functions: string): Error =>
  new MalformedOperation(
    `${object} supports only ${functions}, but operation ${id} is ${f}${renameHint(f, functions)}`,
  );
