/**
 * Gives a violation its usual name. A function here returns a name only if the history proves it, and otherwise
 * undefined. The names of transaction anomalies follow Adya (1999) and Elle (Kingsbury and Alvaro, 2020).
 */
import { type Anomaly, type Operation, type Value, type KeyedValue, effectsOf } from 'knossos-ts';
import type { Refutation } from '../../report/run-report.ts';
import { valueId } from './value-id.ts';
import { findLaggingNodes, findLastReads, findStaleReads } from './stale-reads.ts';

export const lostWrite = 'lost write';
export const neverWritten = 'read of a value never written';
export const staleRead = 'stale read';
const abortedRead = 'aborted read';
const futureRead = 'read of a future write';

/** Whether the anomaly is an observed value that no earlier write can explain. */
export const isUnfoundedRead = (anomaly = ''): boolean =>
  [neverWritten, abortedRead, futureRead].some((name) => anomaly.startsWith(name));

const dataChanges = [
  lostWrite,
  'lost update',
  'lost key',
  'lost message',
  'duplicated write',
  'final value never written',
];

/** Whether the anomaly shows that acknowledged data was lost or changed, and not merely read late. */
export const changesData = (anomaly = ''): boolean => dataChanges.includes(anomaly) || anomaly === neverWritten;

/** The history of the offending operation's key. */
export interface KeyHistory {
  /** Sorted by invocation. */
  readonly operations: readonly Operation[];
  /** The values with which the key ended: the last value of each node, and the results of the final reads. */
  readonly finalValues: readonly Value[];
}

/** Names the anomaly that an impossible operation shows on a register, a set or a list. */
export function nameKeyAnomaly(offending: Operation, history: KeyHistory): string | undefined {
  const found = classify(offending, history);
  return typeof found === 'object' ? lostWrite : found;
}

/** Returns the acknowledged writes that an impossible operation shows to be lost. */
export function findLostWrites(offending: Operation, history: KeyHistory): readonly Operation[] {
  const found = classify(offending, history);
  return typeof found === 'object' ? found.lost : [];
}

/** Lost writes, or the name of another anomaly. */
type KeyAnomaly = { readonly lost: readonly Operation[] } | string | undefined;

function classify(offending: Operation, history: KeyHistory): KeyAnomaly {
  const { operations } = history;
  if (offending.type !== 'ok') return undefined;
  const targets = new Set(operations.map((one) => effectsOf(one).target));
  const isOnly = (target: string): boolean => [...targets].every((one) => one === target || one === 'any');
  if (isOnly('register')) return classifyRegister(offending, history);
  return isOnly('collection') ? classifyCollection(offending, history) : undefined;
}

const firstId = ([first]: readonly KeyedValue[]): string | undefined => first && valueId(first.value);

/** Returns the id of the value that an operation found in a register, if its result reveals that value. */
const observed = (operation: Operation): string | undefined => firstId(effectsOf(operation).reads);

const written = (operation: Operation): string | undefined => firstId(effectsOf(operation).writes);

function classifyRegister(offending: Operation, { operations, finalValues }: KeyHistory): KeyAnomaly {
  const seen = observed(offending);
  if (seen === undefined) return undefined;
  const others = operations.filter(({ id }) => id !== offending.id);
  const isInitial = seen === valueId(null);
  const sources = others.filter((one) => written(one) === seen && one.called < offending.returned);
  if (sources.length === 0 && !isInitial) {
    const attempts = others.filter((one) => effectsOf(one).attempts.some(({ value }) => valueId(value) === seen));
    return nameUnfoundedRead(offending, attempts);
  }
  const isUpdate = (one: Operation): boolean => observed(one) === seen && (written(one) ?? seen) !== seen;
  const isUnique = others.filter((one) => written(one) === seen).length + Number(isInitial) === 1;
  if (isUnique && isUpdate(offending) && others.some((one) => isUpdate(one) && one.called < offending.returned))
    return 'lost update';
  // Find the time by which the observed value had certainly been written. A write has taken effect by the time it
  // returns. If no other write has the same value, it has also taken effect once that value is read.
  const readers = isUnique && !isInitial ? others.filter((one) => observed(one) === seen) : [];
  const effective = readers.reduce(
    (first, { returned }) => Math.min(first, returned),
    sources.reduce((last, { type, returned }) => Math.max(last, type === 'ok' ? returned : Infinity), -Infinity),
  );
  const newer = others.filter(
    (one) => one.called > effective && one.returned < offending.called && (held(one) ?? seen) !== seen,
  );
  if (newer.length === 0) return undefined;
  // A newer write counts as lost only if both hold:
  // - The newer value never reappears.
  // - The store continued from the old value, or ended with the old value.
  const newerValues = new Set(newer.map(held));
  const reappears =
    finalValues.some((value) => newerValues.has(valueId(value))) ||
    others.some((one) => one.type === 'ok' && one.returned > offending.called && newerValues.has(observed(one)));
  const isContinued = operations.some((one) => one.called >= offending.called && isUpdate(one));
  const isFinal = finalValues.length > 0 && finalValues.every((value) => valueId(value) === seen);
  // If the old value was written again, finding it at the end does not prove a lost write.
  const isRewritten = others.some((one) => written(one) === seen && one.called > offending.returned);
  const lost = newer.filter((one) => written(one) !== undefined);
  if (!reappears && !isRewritten && lost.length > 0 && (isFinal || (isContinued && !isLagging(offending, operations))))
    return { lost };
  return written(offending) === undefined ? staleRead : undefined;
}

const isLagging = ({ node }: Operation, operations: readonly Operation[]): boolean =>
  findLaggingNodes(findStaleReads(operations), findLastReads(operations)).has(node);

/** Returns the id of the value that a register held just after a successful operation. */
const held = (operation: Operation): string | undefined =>
  operation.type === 'ok' ? (written(operation) ?? observed(operation)) : undefined;

/**
 * Names the anomaly of reading a value that no write could have produced yet. `attempts` are the operations that tried
 * to write it.
 */
function nameUnfoundedRead(offending: Operation, attempts: readonly Operation[]): string {
  if (attempts.length === 0) return neverWritten;
  return attempts.some(({ called }) => called < offending.returned) ? abortedRead : futureRead;
}

const isWrite = (operation: Operation): boolean => !effectsOf(operation).readOnly;

const elementsOf = (value: Value): readonly string[] =>
  Array.isArray(value) ? (value as readonly Value[]).map(valueId) : [];

function classifyCollection(offending: Operation, { operations, finalValues }: KeyHistory): KeyAnomaly {
  if (isWrite(offending)) return undefined;
  const seen = elementsOf(offending.output);
  const writes = operations.filter(isWrite);
  const possible = writes.filter(({ type, called }) => type !== 'fail' && called < offending.returned);
  const founded = new Set(possible.map(({ input }) => valueId(input)));
  const unfounded = seen.find((element) => !founded.has(element));
  if (unfounded !== undefined)
    return nameUnfoundedRead(
      offending,
      writes.filter(({ input }) => valueId(input) === unfounded),
    );
  const present = new Set(seen);
  if (present.size < seen.length && founded.size === possible.length) return 'duplicated write';
  const earlier = operations.filter(({ type, returned }) => type === 'ok' && returned < offending.called);
  const missing = earlier.filter(isWrite).filter(({ input }) => !present.has(valueId(input)));
  const final = new Set(finalValues.flatMap(elementsOf));
  const hasFinal = finalValues.length > 0 && finalValues.every((value) => value === null || Array.isArray(value));
  const lost = missing.filter(({ input }) => !final.has(valueId(input)));
  if (hasFinal && lost.length > 0) return { lost };
  const wasSeen = earlier.some((one) => !isWrite(one) && elementsOf(one.output).some((part) => !present.has(part)));
  return missing.length > 0 || wasSeen ? staleRead : undefined;
}

const transactionAnomalies: { readonly [anomaly in Anomaly]?: string } = {
  G0: 'write cycle (G0)',
  G1a: `${abortedRead} (G1a)`,
  G1b: 'intermediate read (G1b)',
  G1c: 'circular information flow (G1c)',
  garbage: neverWritten,
  'incompatible-version': 'read of a wrong version',
  'lost-update': 'lost update',
  'duplicate-version': 'two writes of one version',
  internal: 'internal inconsistency',
  duplicate: 'duplicated write',
  reordered: 'reordered appends',
  'future-read': futureRead,
  'incompatible-order': 'incompatible orders',
  'fractured-read': 'fractured read',
  'no-order': 'no legal version order',
};

export const longFork = 'long fork (G-nonadjacent)';

/** One side of a long fork: `reader` saw the transaction `seen`, but not the transaction `missed`. */
type Fork = Readonly<Record<'reader' | 'seen' | 'missed', Operation>>;

/** Returns both sides of the cycle if it is a long fork, in which two readers see two writes in opposite orders. */
export function findForks({
  cycle,
  operations,
}: Pick<Refutation, 'cycle' | 'operations'>): readonly [Fork, Fork] | null {
  const forks = cycle.flatMap(({ rule, from, to }) => {
    const miss = rule === 'wr' ? cycle.find((next) => next.from === to && next.rule === 'rw') : undefined;
    const [seen, reader, missed] = [from, to, miss?.to].map((id) => operations.find((one) => one.id === id));
    return seen && reader && missed ? { reader, seen, missed } : [];
  });
  const [one, other] = forks;
  return cycle.length === 4 && one && other ? [one, other] : null;
}

/** Names the anomaly that the transaction checker found. */
export function nameTransactionAnomaly(
  anomaly: Anomaly,
  { cycle, operations }: Pick<Refutation, 'cycle' | 'operations'>,
): string {
  const rules = cycle.map(({ rule }) => rule);
  const hasOnly = (...allowed: readonly string[]): boolean => rules.every((rule) => allowed.includes(rule));
  const members = operations.filter(({ id }) => cycle.some(({ from }) => from === id));
  if (anomaly === 'G-single' && rules.length === 2 && hasOnly('rw', 'wr') && members.every(hasSeveralKeys))
    return 'read skew (G-single)';
  if (anomaly.startsWith('G-single-') && hasOnly('rw', 'realtime', 'process')) return `${staleRead} (${anomaly})`;
  if (anomaly === 'G2-item' && hasOnly('rw') && haveDisjointWrites(members)) return 'write skew (G2-item)';
  if (findForks({ cycle, operations }) !== null) return longFork;
  return transactionAnomalies[anomaly] ?? `${anomaly} cycle`;
}

const hasSeveralKeys = (operation: Operation): boolean => effectsOf(operation).keys.length > 1;

function haveDisjointWrites(transactions: readonly Operation[]): boolean {
  const keys = transactions.flatMap((one) => [...new Set(effectsOf(one).attempts.map(({ key }) => valueId(key)))]);
  return new Set(keys).size === keys.length;
}
