import { tookEffect } from '../../history/results.ts';
import type { Value } from '../../history/operation.ts';
import { isList, sameValue } from '../../history/value.ts';

/** A read or write within a transaction, in Elle's notation: `["r", key, value]` or `["append", key, value]`. */
export type Part = readonly [f: Value, key: Value, value: Value];

export const isPart = (part: Value | undefined): part is Part =>
  part !== undefined && isList(part) && part.length === 3 && typeof part[0] === 'string';

/** Whether the name denotes a read, as a plain string or an EDN keyword. */
export const isReadName = (name: Value): boolean =>
  name === 'r' || name === 'read' || name === ':r' || name === ':read';

/** Whether two keys are equal. The fast path covers the usual case of identical objects or numbers. */
export const isSameKey = (one: Value, other: Value): boolean => one === other || sameValue(one, other);

/** Whether the result of an `ok` transaction reports that it did not commit. */
export const isRefusal = (output: Value): boolean => !isList(output) && tookEffect(output, 'committed') === false;
