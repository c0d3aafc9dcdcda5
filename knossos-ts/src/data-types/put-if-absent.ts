/** A register whose insert succeeds only if it is empty, as in a lock service or a registry of unique names. */
import type { Value } from '../history/operation.ts';
import type { DataType } from './data-type.ts';
import { registerDataType } from './register-step.ts';

export const putIfAbsent = (initial: Value): DataType<Value> =>
  registerDataType('put-if-absent', initial, ['read', 'insert', 'write', 'delete']);
