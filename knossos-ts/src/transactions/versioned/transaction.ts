/**
 * Parses operations as transactions over versioned registers. A `txn` consists of reads, writes and version compares.
 * All of these micro-operations see the state before the transaction. A `read` reads one key.
 *
 * The version of a key is the number of writes to that key, so version 0 means never written. If a compare fails, the
 * transaction is rejected: it observes versions but writes nothing.
 */
import { HistoryError } from '../../history/history-error.ts';
import type { Operation, Value } from '../../history/operation.ts';
import { isList, sameValue, showKey, showValue, valueKey, type ValueKey } from '../../history/value.ts';

/** The state of a key, as observed by an operation. `value` and `version` are absent if unknown. */
export interface ObservedState {
  readonly key: ValueKey;
  readonly value?: Value;
  readonly version?: number;
}

export interface Write {
  readonly key: ValueKey;
  readonly value: Value;
}

export interface Transaction {
  readonly operation: Operation;
  /** True if the outcome of the transaction is unknown. */
  readonly isIndeterminate: boolean;
  /** One observation for each key that the transaction read or compared. */
  readonly observed: readonly ObservedState[];
  /** The final write to each key. */
  readonly writes: readonly Write[];
  /** Writes that the same transaction overwrote later. */
  readonly intermediate: readonly Write[];
  /** Writes that had no effect, because the transaction failed or was rejected. */
  readonly abortedWrites: readonly Write[];
  /** Describes an internal inconsistency, if the transaction has one. */
  readonly inconsistency?: string;
  /** Describes which observations the result omits, if any. */
  readonly omission?: string;
}

/** @throws HistoryError for operations that are neither a read nor a transaction of reads, writes and compares. */
export function parseTransaction(operation: Operation): Transaction {
  const { f, type, key, output } = operation;
  if (f === 'read') {
    const observed = type === 'ok' ? [{ key: valueKey(key), value: output }] : [];
    return { operation, isIndeterminate: false, observed, writes: [], intermediate: [], abortedWrites: [] };
  }
  if (f !== 'txn') throw malformed(operation, 'the function to be read or txn', f);
  const requested = parseParts(operation, operation.input);
  const { writes, intermediate } = splitWrites(requested);
  const compared = requested.flatMap(({ f: what, key: of, value }) =>
    what === 'c' ? [{ key: of, version: Number(value) }] : [],
  );
  const nothing = {
    operation,
    isIndeterminate: false,
    observed: [],
    writes: [],
    intermediate: [],
    abortedWrites: writes,
  };
  if (type === 'fail') return nothing;
  if (type === 'info')
    return {
      ...nothing,
      ...mergeObservations(compared),
      isIndeterminate: true,
      writes,
      intermediate,
      abortedWrites: [],
    };
  if (isRejection(output)) return { ...nothing, ...parseRejection(operation, compared, output['current']) };
  const results = parseParts(operation, hasParts(output) ? output['parts'] : output);
  const reads = results.flatMap(({ f: what, key: of, value }) => (what === 'r' ? [parseRead(of, value)] : []));
  const isComplete = requested.every(
    ({ f: what, key: of }) => what !== 'r' || reads.some(({ key: seen }) => seen === of),
  );
  return {
    ...nothing,
    ...mergeObservations([...compared, ...reads]),
    ...(isComplete ? {} : { omission: 'a transaction committed without reporting all of its reads' }),
    writes,
    intermediate,
    abortedWrites: [],
  };
}

/**
 * Parses the result of a rejected transaction, which may report the current versions of some keys. A rejection means
 * that at least one compare failed, but the reported keys need not include the key of that compare.
 */
function parseRejection(
  operation: Operation,
  compared: readonly ObservedState[],
  current: Value | undefined,
): Pick<Transaction, 'observed' | 'inconsistency' | 'omission'> {
  const reported =
    current === undefined
      ? []
      : parseParts(operation, current).map(({ key, value }) => ({ key, version: Number(value) }));
  const known = compared.filter(({ key }) => reported.some((one) => one.key === key));
  if (known.some(({ key, version }) => reported.some((one) => one.key === key && one.version !== version)))
    return mergeObservations(reported);
  if (known.length < compared.length || current === undefined)
    return {
      ...mergeObservations(reported),
      omission: 'a transaction was rejected without reporting the mismatched version',
    };
  return { ...mergeObservations(reported), inconsistency: 'it was rejected although all of its compares matched' };
}

interface Part {
  readonly f: string;
  readonly key: ValueKey;
  readonly value: Value;
}

function parseParts(operation: Operation, value: Value | undefined): readonly Part[] {
  if (value === undefined || !isList(value)) throw malformed(operation, 'a list of parts', value ?? null);
  return value.map((part) => {
    const [f = null, key = null, data = null] = isList(part) ? part : [];
    if (f !== 'r' && f !== 'w' && f !== 'c')
      throw malformed(operation, 'a part to be ["r" | "w" | "c", key, ...]', part);
    if (f === 'c' && !(Number.isSafeInteger(data) && Number(data) >= 0))
      throw malformed(operation, 'a compare to specify a version as a non-negative integer', part);
    return { f, key: valueKey(key), value: data };
  });
}

function splitWrites(parts: readonly Part[]): Pick<Transaction, 'writes' | 'intermediate'> {
  const written = parts.filter(({ f }) => f === 'w');
  const isLast = (part: Part, index: number): boolean => written.findLastIndex(({ key }) => key === part.key) === index;
  return {
    writes: written.filter(isLast),
    intermediate: written.filter((part, index) => !isLast(part, index)),
  };
}

/** Parses the result of a read, which is either the value or `{ value, version }`. */
function parseRead(key: ValueKey, seen: Value): ObservedState {
  if (typeof seen !== 'object' || seen === null || isList(seen)) return { key, value: seen };
  const { value, version } = seen;
  const isVersioned = Object.keys(seen).length === 2 && value !== undefined && typeof version === 'number';
  return isVersioned ? { key, value, version } : { key, value: seen };
}

/** Merges the observations of each key. All micro-operations see the same state, so the observations must agree. */
function mergeObservations(all: readonly ObservedState[]): Pick<Transaction, 'observed' | 'inconsistency'> {
  const observed = new Map<ValueKey, ObservedState>();
  let inconsistency: string | undefined;
  for (const one of all) {
    const known = observed.get(one.key);
    if (known !== undefined && !agrees(known, one)) inconsistency = 'it saw two different states of the same key';
    observed.set(one.key, { ...known, ...one });
  }
  return { observed: [...observed.values()], ...(inconsistency === undefined ? {} : { inconsistency }) };
}

const agrees = (one: ObservedState, other: ObservedState): boolean =>
  (one.version === undefined || other.version === undefined || one.version === other.version) &&
  (one.value === undefined || other.value === undefined || sameValue(one.value, other.value));

const hasParts = (value: Value): value is { readonly parts: Value } =>
  typeof value === 'object' && value !== null && 'parts' in value;

const isRejection = (value: Value): value is { readonly committed: false; readonly current?: Value } =>
  typeof value === 'object' && value !== null && 'committed' in value && value.committed === false;

const malformed = (operation: Operation, expected: string, found: Value): HistoryError =>
  new HistoryError(
    `Event ${operation.id}: expected ${expected}, found ${showValue(found)} (key ${showKey(operation.key)})`,
    { index: operation.id },
  );
