/**
 * Interprets the result of an operation that either takes effect or is refused. Clients record such a result as `true`,
 * `"ok"`, a copy of the input, or a record such as `{"swapped": false, "current": 4}`. Any other result is reported as
 * unreadable; its meaning is never guessed.
 */
import type { CasResult, Value } from './operation.ts';
import { fieldOf, isList, isRecord, sameValue } from './value.ts';

/** Status strings or keywords, and whether each means success. */
const statuses: ReadonlyMap<string, boolean> = new Map([
  ...['ok', 'yes', 'true', 'done', 'success', 'succeeded'].map((word) => [word, true] as const),
  ...['fail', 'failed', 'no', 'false', 'refused', 'precondition-failed'].map((word) => [word, false] as const),
]);

/**
 * Field names that report success for any function. They are checked after the function-specific field, such as
 * `swapped`.
 */
const fields = ['success', 'succeeded', 'applied'];

/**
 * Whether the result reports success, or undefined if it is inconclusive. `name` is the function's own field, such as
 * `swapped` for a cas.
 */
export function tookEffect(result: Value, name: string): boolean | undefined {
  if (typeof result === 'boolean') return result;
  if (typeof result === 'string') return statuses.get(result.replace(/^:/, '').toLowerCase());
  const field = [name, ...fields].find((one) => typeof fieldOf(result, one) === 'boolean');
  return field === undefined ? undefined : fieldOf(result, field) === true;
}

/** The fields in which each function reports whether it took effect. */
const ownFields = ['swapped', 'inserted', 'written', 'deleted', 'added', 'removed', 'acquired', 'released', 'done'];

export type Token = number | bigint;

const isToken = (value: Value | undefined): value is Token => typeof value === 'bigint' || Number.isSafeInteger(value);

const tokenName = /^(?:fence|(?:fenc(?:e|ing)[-_]?)?token)$/i;

/** Returns the name of the field that holds a fencing token, if the result of an acquire is a record with one. */
export const tokenFieldOf = (result: Value): string | undefined =>
  isRecord(result) ? Object.keys(result).find((name) => tokenName.test(name) && isToken(result[name])) : undefined;

/** Returns the fencing token in the result of an acquire: the result itself, or a field such as `token` or `fence`. */
export function tokenIn(result: Value): Token | undefined {
  if (isToken(result)) return result;
  const name = tokenFieldOf(result);
  return name === undefined ? undefined : (fieldOf(result, name) as Token);
}

/**
 * Whether a field of an update's result can be left out of the list of ignored fields. It can if the check uses the
 * field, or if the field adds no information. `part` is the field's value, and `input` is the update's argument.
 */
export const isUsedPart = (name: string, part: Value, input: Value): boolean =>
  part === null ||
  name === 'current' ||
  errorFields.includes(name) ||
  (typeof part === 'boolean' && (fields.includes(name) || ownFields.includes(name))) ||
  // The field echoes the input. A number counts only in the field `value`, since elsewhere it may match by chance.
  (sameValue(part, input) && (name === 'value' || typeof part !== 'number'));

const errorFields = ['error', 'err', 'Error', 'Err'];

/** Returns the error in the result of an update, or undefined if it has none. Go writes a zero value for "no error". */
export function errorIn(result: Value): Value | undefined {
  if (!isRecord(result)) return undefined;
  for (const name of errorFields) {
    const error = result[name];
    // The labs of MIT 6.5840 report success as `Err: "OK"`.
    if (error && !(typeof error === 'string' && tookEffect(error, name) === true)) return error;
  }
  return undefined;
}

/**
 * Whether the result reports that the operation had no effect. This is for operations that usually return nothing or
 * the previous value, so a plain string is never taken as a status.
 */
export const reportsNoEffect = (result: Value): boolean =>
  result === false ||
  ((typeof result === 'object' || String(result).startsWith(':')) && tookEffect(result, 'done') === false);

/** Whether the result of a read is a keyword that means "not found". */
export const reportsNotFound = (result: Value): boolean => typeof result === 'string' && notFoundKeywords.has(result);

const notFoundKeywords: ReadonlySet<string> = new Set(
  [
    'not-found',
    'key-not-found',
    'key-does-not-exist',
    'does-not-exist',
    'no-such-key',
    'missing',
    'absent',
    'none',
    'nil',
  ].map((name) => `:${name}`),
);

/**
 * Parses the result of a cas, or returns undefined if it is ambiguous. A result that equals `from` or `to` is
 * ambiguous, because the store may have returned either the value before the cas or the value after it.
 */
export function parseCasResult(result: Value, input: Value): CasResult | undefined {
  if (typeof fieldOf(result, 'swapped') === 'boolean') return result as unknown as CasResult;
  if (sameValue(result, input)) return { swapped: true };
  if (isList(input) && input.some((value) => sameValue(value, result))) return undefined;
  const swapped = tookEffect(result, 'swapped');
  return swapped === false ? { swapped, ...currentOf(result) } : swapped && { swapped };
}

/** The result of an insert. `current` is missing if the store does not return it. */
export type InsertResult = { readonly inserted: true } | { readonly inserted: false; readonly current?: Value };

/** Parses the result of an insert. For a successful insert, most clients record nothing or repeat the input. */
export function parseInsertResult(result: Value, input: Value): InsertResult | undefined {
  if (typeof fieldOf(result, 'inserted') === 'boolean') return result as unknown as InsertResult;
  if (result === null || sameValue(result, input)) return { inserted: true };
  const inserted = tookEffect(result, 'inserted');
  return inserted === false ? { inserted, ...currentOf(result) } : inserted && { inserted };
}

/** The current value, if a refusal contains it. */
function currentOf(result: Value): { readonly current?: Value } {
  const current = fieldOf(result, 'current');
  return current === undefined ? {} : { current };
}

/** Returns the parts of a transaction's result, which is either a list of parts or `{committed, parts}`. */
export function partsIn(output: Value): readonly Value[] | undefined {
  const parts = isList(output) ? output : fieldOf(output, 'parts');
  return parts !== undefined && isList(parts) ? parts : undefined;
}
