/**
 * Errors for operations that a data type cannot interpret. Such an error makes the verdict `unknown`, and its message
 * becomes the verdict's detail.
 */
import type { Operation, Value } from '../history/operation.ts';
import { showValue } from '../history/value.ts';
import { renameHint } from './function-names.ts';

/** Returns an error such as `Operation 17: expected the result of a read to be a list, found 5`. */
export const malformed = ({ id }: Operation, what: string, expected: string, found: Value): Error =>
  new Error(`Operation ${id}: expected ${what} to be ${expected}, found ${showValue(found)}`);

/** Returns the operation as a `fail`, for results that report no effect. */
export const failed = (operation: Operation): Operation => ({ ...operation, type: 'fail', output: null });

export const unknownFunction = ({ id, f }: Operation, object: string, functions: string): Error =>
  new Error(`${object} supports only ${functions}, but operation ${id} is ${f}${renameHint(f, functions)}`);
