/** Recognizes and normalizes the values of transactions, which are lists of `[f key value]` as in Elle. */
import type { Value } from '../../history/operation.ts';
import { isList } from '../../history/value.ts';
import { keywordName } from './names.ts';

type Parts = readonly (readonly Value[])[];

/** Whether the value is a list of `[f key value]`, with any functions. */
export const isTransaction = (value: Value): value is Parts =>
  isList(value) && value.every((part) => isList(part) && part.length >= 2 && typeof part[0] === 'string');

const isRead = (f: Value | undefined): boolean => f === 'r' || f === 'read' || f === ':r' || f === ':read';

/**
 * Removes the colon from the function names of a transaction: `["append", 3, 1]`. `within` is the key of the map that
 * the transaction operates on, if any. Each key is then paired with it: `["append", ["a", 3], 1]`.
 */
export const plainParts = (value: Parts, within?: Value): Value =>
  value.map((part) => {
    const f = part[0] === ':r' ? 'r' : part[0] === ':append' ? 'append' : (keywordName(part[0]) ?? null);
    const key = within === undefined ? (part[1] ?? null) : [within, part[1] ?? null];
    return part.length === 3 ? [f, key, part[2] as Value] : [f, key, ...part.slice(2)];
  });

const isBareRead = (part: Value): boolean => isList(part) && part.length === 2 && isRead(part[0]);

/**
 * Expands each read `[r key]` to `[r key null]`. Use this only for invocations: in a completion, the missing value may
 * be an omitted zero.
 */
export const withReadPlaceholders = (input: Value): Value =>
  isList(input) && input.some(isBareRead) ? withoutReadResults(input) : input;

/** Returns the input of a transaction, given its result. */
export const withoutReadResults = (parts: readonly Value[]): Value =>
  parts.map((part) => (isList(part) && isRead(part[0]) ? [part[0] ?? null, part[1] ?? null, null] : part));
