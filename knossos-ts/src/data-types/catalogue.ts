/** All data types by name. */
import type { Value } from '../history/operation.ts';
import { appendString } from './append-string.ts';
import { counter } from './counter.ts';
import type { DataType } from './data-type.ts';
import { fifoQueue } from './fifo-queue.ts';
import type { DataTypeName } from './function-names.ts';
import { keyValue } from './key-value.ts';
import { listAppend } from './list-append.ts';
import { mutex } from './mutex.ts';
import { ownedLock } from './owned-lock.ts';
import { casRegister, putIfAbsent, register } from './register.ts';
import { set } from './set.ts';
import { unorderedQueue } from './unordered-queue.ts';

export type { DataTypeName };

/**
 * The constructor of each data type. Each takes the initial value, whose format is documented at the constructor. An
 * initial value of null always means empty.
 */
export const dataTypes: { readonly [name in DataTypeName]: (initial: Value) => DataType<unknown> } = {
  register,
  'cas-register': casRegister,
  'put-if-absent': putIfAbsent,
  'key-value': keyValue,
  set,
  'fifo-queue': fifoQueue,
  'unordered-queue': unorderedQueue,
  counter,
  mutex,
  'owned-lock': ownedLock,
  'append-string': appendString,
  'list-append': listAppend,
};

/**
 * Creates the data type with this name and initial value.
 * @throws Error when the name is unknown (the message lists the known ones) or the initial value is invalid.
 */
export function dataTypeNamed(name: string, initial: Value): DataType<unknown> {
  if (!Object.hasOwn(dataTypes, name))
    throw new Error(`Unknown data type "${name}". Available: ${dataTypeNames.join(', ')}`);
  return dataTypes[name as DataTypeName](initial);
}

export const dataTypeNames: readonly DataTypeName[] = Object.keys(dataTypes) as DataTypeName[];
