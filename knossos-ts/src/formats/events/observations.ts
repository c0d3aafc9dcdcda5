/**
 * Extracts observations of an object's state from completions. Clients record a refused operation as a failure whose
 * error has a name or a number. Any human-readable message in the error is not interpreted. An error such as "no such
 * key" observes the state just as a read does, and ignoring it would hide lost writes.
 */
import { errorIn, parseCasResult, parseInsertResult } from '../../history/results.ts';
import type { HistoryEvent, Value } from '../../history/operation.ts';
import { isList, sameValue, showValue } from '../../history/value.ts';
import type { FormatOptions } from '../format.ts';
import { reportParts } from './ignored-fields.ts';
import { keywordName, updates } from './names.ts';
import { withValue } from './with-value.ts';

type ObservedState = 'absent' | 'present' | 'refused' | 'empty';

/** The meaning of each known error, by name or number. The numbers are those of Maelstrom's protocol. */
const findings: ReadonlyMap<string, ObservedState> = new Map<string, ObservedState>([
  ...['20', 'key-does-not-exist', 'does-not-exist', 'key-not-found', 'not-found', 'no-such-key'].map(
    (name) => [name, 'absent'] as const,
  ),
  ...['21', 'key-already-exists', 'already-exists', 'key-exists'].map((name) => [name, 'present'] as const),
  ...['22', 'precondition-failed'].map((name) => [name, 'refused'] as const),
  ...['empty', 'queue-empty', 'queue-is-empty', 'exhausted'].map((name) => [name, 'empty'] as const),
]);

/**
 * Classifies an error, which may be a name, a number, a list that starts with either, or a record with a `code`, `name`
 * or `type`. Returns undefined if the error reveals nothing about the object's state.
 */
function classifyError(error: Value): ObservedState | undefined {
  if (typeof error !== 'object') return findingNamed(error);
  if (isList(error)) return findingNamed(error[0]);
  const { code, name, type, text }: { readonly [name: string]: Value } = error ?? {};
  // If there is a numeric code, the text is only a human-readable message.
  return (
    findingNamed(code) ??
    findingNamed(name) ??
    findingNamed(type) ??
    findingNamed(typeof code === 'number' ? undefined : text)
  );
}

/** Whether an error means that the store refused the operation because of the object's state. */
export const isRefusal = (error: Value): boolean => classifyError(error) !== undefined;

const findingNamed = (code: Value | undefined): ObservedState | undefined =>
  typeof code === 'string' || typeof code === 'number' ? findings.get(normalizeName(code)) : undefined;

/** Normalizes an error name, so that `:key-does-not-exist`, `KeyDoesNotExist` and "Key does not exist" are equal. */
const normalizeName = (code: string | number): string =>
  String(code)
    .replace(/^:/, '')
    .replaceAll(/(?<=[a-z])(?=[A-Z])|[\s_]+/g, '-')
    .replace(/\.$/, '')
    .toLowerCase();

/**
 * Returns the result that an error implies for the function `f`, or undefined if the error reveals no state for that
 * function.
 */
function impliedResult(error: Value, f: string, input: Value): Value | undefined {
  const finding = classifyError(error);
  if (finding === 'empty') return f === 'dequeue' ? null : undefined;
  if (finding === 'present') return f === 'insert' ? { inserted: false } : undefined;
  // S3 reports the same error for a failed insert (`If-None-Match`) as for a failed cas (`If-Match`).
  if (finding === 'refused' && f === 'insert') return { inserted: false, ...currentIn(error) };
  if (finding === 'refused') return f === 'cas' ? { swapped: false, ...currentIn(error) } : undefined;
  if (finding !== 'absent') return undefined;
  if (f === 'read' || f === 'get') return null;
  if (f === 'write') return { written: false, current: null };
  if (f === 'delete') return { deleted: false, current: null };
  // For a cas from nil, this error reveals nothing about the state: some stores reject every cas on a missing key, even
  // a cas from nil.
  const isFromNothing = !isList(input) || (input[0] ?? null) === null;
  return f === 'cas' && !isFromNothing ? { swapped: false, current: null } : undefined;
}

/**
 * Reads the current value from `[:precondition-failed 4]` or `[:precondition-failed {:current "x"}]`, the forms that we
 * write.
 */
function currentIn(error: Value): { readonly current?: Value } {
  const detail = isList(error) && error.length === 2 ? error[1] : undefined;
  if (typeof detail === 'number' || typeof detail === 'bigint') return { current: detail };
  if (typeof detail !== 'object' || detail === null || isList(detail) || Object.keys(detail).length !== 1) return {};
  return detail['current'] === undefined ? {} : { current: detail['current'] };
}

/** Encodes the current value for the error of a refused cas, so that it cannot be mistaken for an error message. */
export const encodeCurrent = (current: Value): Value =>
  typeof current === 'number' || typeof current === 'bigint' ? current : { current };

/** Converts a completion to the form of our own events. `error` is the error as written. */
export function observed(
  event: HistoryEvent,
  invocation: HistoryEvent,
  error: Value,
  line: number,
  options: FormatOptions,
): HistoryEvent {
  const { f, type } = event;
  if (type === 'ok') {
    reportParts(f, invocation.value, event.value, line, options);
    // Do not normalize a result that holds an error: `withoutErrorResult` interprets it later, and needs it unchanged.
    if (errorIn(event.value) !== undefined) return event;
    return withValue(event, normalizeResult(f, event.value, invocation.value));
  }
  // An indeterminate mutation may have taken effect before the store reported the error.
  if (error === null || (type === 'info' && f !== 'read' && f !== 'get')) return event;
  const value = impliedResult(error, f, invocation.value);
  if (value === undefined) return event;
  options.onInterpretation?.('observation', line);
  const { error: _, ...rest } = event;
  return { ...rest, type: 'ok', value };
}

/**
 * Interprets an `ok` update whose result holds an error. If the error reveals the state, as "not found" does for a
 * delete, the update gets the result that the error implies. Otherwise it becomes indeterminate. Returns any other
 * event unchanged.
 */
export function withoutErrorResult(
  event: HistoryEvent,
  { value: input }: HistoryEvent,
  line: number,
  options: FormatOptions,
): HistoryEvent {
  const { f, type, value } = event;
  const error = type === 'ok' ? errorIn(value) : undefined;
  if (error === undefined || !updates.has(f) || sameValue(value, input)) return event;
  const implied = impliedResult(error, f, input);
  options.onInterpretation?.(implied === undefined ? 'errorInResult' : 'observation', line);
  if (implied !== undefined) return withValue(event, implied);
  return { ...event, type: 'info', value: null, error: { code: null, text: keywordName(error) ?? showValue(error) } };
}

/** Normalizes a result. An unreadable result is returned unchanged, and the data type reports it. */
function normalizeResult(f: string, result: Value, input: Value): Value {
  if (f === 'cas') return parseCasResult(result, input) ?? result;
  if (f === 'insert' && result !== null) return parseInsertResult(result, input) ?? result;
  return f === 'write' && result !== null && sameValue(result, input) ? null : result;
}
