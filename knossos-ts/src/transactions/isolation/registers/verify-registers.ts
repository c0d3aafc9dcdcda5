/**
 * Verifies anomalies of register transactions from the operations alone, sharing no code with the checker. The verifier
 * tries every order of a few transactions, and looks up the writer of each value.
 */
import { microsOf, readTxn, type Micro } from '../../../data-types/cells.ts';
import type { Operation, Value } from '../../../history/operation.ts';
import { sameValue, valueKey, type ValueKey } from '../../../history/value.ts';
import type { TransactionEdge } from '../../anomalies.ts';
import type { IsolationFinding } from '../findings.ts';

/** The maximum number of transactions whose orders are enumerated. */
const maxTransactions = 12;

/** Whether `one` must precede `other`. */
export type Precedes = (one: Operation, other: Operation) => boolean;

export function parseParts(operation: Operation): readonly Micro[] {
  const { f, key, input, output, type } = operation;
  if (f === 'txn') return microsOf(readTxn(operation));
  return [f === 'read' ? { f: 'r', key, value: type === 'ok' ? output : undefined } : { f: 'w', key, value: input }];
}

/**
 * Whether every order of the operations makes some read illegal. Reads of values that were written outside `operations`
 * are ignored. Indeterminate operations count as committed.
 */
export function hasNoOrder(initial: Value, operations: readonly Operation[], precedes: Precedes): boolean {
  if (operations.length > maxTransactions) return false;
  const written = new Set(operations.flatMap(parseParts).flatMap(identifyWrite));
  const isFree = ({ f, key, value = null }: Micro): boolean =>
    f === 'r' && !sameValue(value, initial) && !written.has(valueKey([key, value]));
  const failed = new Set<string>();
  const extend = (left: readonly Operation[], state: ReadonlyMap<ValueKey, Value>): boolean => {
    if (left.length === 0) return true;
    const name = `${left.map(({ id }) => id).join()} ${[...state]
      .map(([key, value]) => `${key}=${valueKey([value])}`)
      .toSorted()
      .join()}`;
    if (failed.has(name)) return false;
    failed.add(name);
    return left.some((one) => {
      if (left.some((other) => other !== one && precedes(other, one))) return false;
      const next = new Map(state);
      const known = parseParts(one).filter((part) => !isFree(part));
      const rest = left.filter((other) => other !== one);
      return applyParts(known, next, initial) && extend(rest, next);
    });
  };
  return !extend(operations, new Map());
}

/** Verifies an edge. `operations` must include the edge's two transactions and the writers that they read from. */
export function isDependency(
  { from, to, rule }: TransactionEdge,
  initial: Value,
  operations: readonly Operation[],
  precedes: Precedes,
): boolean {
  const [first, second] = [from, to].map((end) => operations.find(({ id }) => id === end));
  if (first === undefined || second === undefined) return false;
  if (rule === 'ww' && hasOverwritten(second, first)) return true;
  if (rule !== 'rw') return rule === 'wr' ? hasSeen(second, first) : precedes(first, second);
  return readsOf(first).some((read) => {
    const writer = operations.find((one) => hasWritten(one, read));
    const isOlder =
      writer === undefined
        ? sameValue(read.value ?? null, initial)
        : writer !== second && writer !== first && (hasSeen(second, writer) || precedes(writer, second));
    return isOlder && writesTo(second, read.key).length > 0;
  });
}

const readsOf = (one: Operation): readonly Micro[] =>
  parseParts(one).filter(({ f, value }) => f === 'r' && value !== undefined);

const hasWritten = (writer: Operation, { key, value = null }: Micro): boolean =>
  writesTo(writer, key).some((written) => sameValue(written, value));

const hasSeen = (reader: Operation, writer: Operation): boolean =>
  readsOf(reader).some((read) => hasWritten(writer, read));

/** Whether `second` read the final write of `first` to a key, and then wrote the same key. */
const hasOverwritten = (second: Operation, first: Operation): boolean =>
  parseParts(second).some(
    ({ f, key, value }, index, parts) =>
      f === 'r' &&
      value !== undefined &&
      writesTo(first, key)
        .slice(-1)
        .some((last) => sameValue(last, value)) &&
      parts.slice(index).some((later) => later.f !== 'r' && sameValue(later.key, key)),
  );

const identifyWrite = ({ f, key, value = null }: Micro): readonly ValueKey[] =>
  f === 'r' ? [] : [valueKey([key, value])];

/** Applies the micro-operations to the state. Returns false if a read does not match the state. */
const applyParts = (parts: readonly Micro[], state: Map<ValueKey, Value>, initial: Value): boolean =>
  parts.every(({ f, key, value }) => {
    const name = valueKey(key);
    if (f === 'r')
      return value === undefined || sameValue(state.has(name) ? (state.get(name) ?? null) : initial, value);
    state.set(name, value ?? null);
    return true;
  });

/**
 * Verifies a direct anomaly. `shown` lists the transactions involved, with the observer last. `all` is the whole
 * history.
 */
export function isShown(
  { anomaly, element = null }: IsolationFinding,
  key: Value,
  shown: readonly Operation[],
  all: Iterable<Operation>,
): boolean {
  const reader = shown.at(-1) as Operation;
  const onKey = parseParts(reader).filter((part) => sameValue(part.key, key));
  if (anomaly === 'internal') return onKey.some((part, index) => part.f === 'r' && differs(part, onKey[index - 1]));
  if (anomaly === 'lost-update') return shown.every((one) => sameValue(replacedBy(one, key), replacedBy(reader, key)));
  if (!onKey.some(({ f, value }) => f === 'r' && sameValue(value ?? null, element))) return false;
  const writers = [...all].filter((one) => writesTo(one, key).some((value) => sameValue(value, element)));
  if (anomaly === 'garbage') return writers.length === 0;
  if (anomaly === 'G1a') return writers.length > 0 && writers.every(({ type }) => type === 'fail');
  if (anomaly === 'future-read') {
    const first = onKey.find(({ value }) => sameValue(value ?? null, element));
    return first?.f === 'r' && writers.every(({ id }) => id === reader.id);
  }
  return writers.some((one) => !sameValue(writesTo(one, key).at(-1) ?? null, element));
}

const differs = (part: Micro, before: Micro | undefined): boolean =>
  before?.value !== undefined && !sameValue(before.value, part.value ?? null);

const writesTo = (operation: Operation, key: Value): readonly Value[] =>
  parseParts(operation).flatMap((part) => (part.f !== 'r' && sameValue(part.key, key) ? [part.value ?? null] : []));

/** Returns the value of the transaction's first read of a key. */
const replacedBy = (operation: Operation, key: Value): Value =>
  parseParts(operation).find(({ f, key: of }) => f === 'r' && sameValue(of, key))?.value ?? null;
