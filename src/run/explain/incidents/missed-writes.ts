/**
 * Finds all stale reads and lost writes of a history. A checker stops at the first violation of each key, which says
 * little about the extent of a failure. Both lists are lower bounds.
 */
import { type Operation, type Value, effectsOf, keyedOperations, operationsByKey, staleReads } from 'knossos-ts';
import { findFirstIndex } from '../../../core/binary-search.ts';
import { groupBy } from '../../../core/group-by.ts';
import type { LoggedFault } from '../../judge/fault-log.ts';
import { valueId } from '../../judge/value-id.ts';
import type { MarkEvent } from '../../results/marks.ts';
import { type KeyHistory, findLostWrites } from './anomalies.ts';

/** `read` does not show `write`, which was acknowledged before it started. */
export interface MissedWrite {
  readonly read: Operation;
  readonly write: Operation;
}

export interface MissedWrites {
  /** One entry per stale read, in order, with the latest write that it missed. */
  readonly stale: readonly MissedWrite[];
  /** The writes that no later read shows. `at` is when the write disappeared, as far as the history tells. */
  readonly lost: readonly (MissedWrite & { readonly at: number })[];
}

/** The operations must be those of registers with unique values, of lists or of sets. */
export function findMissedWrites(
  operations: readonly Operation[],
  marks: readonly MarkEvent[],
  faults: readonly LoggedFault[],
): MissedWrites {
  const historyOf = keyHistories(marks, keyedOperations(operations));
  const [stale, lost]: [MissedWrite[], MissedWrites['lost'][number][]] = [[], []];
  for (const own of operationsByKey(operations)) {
    const missed = own.some(({ f }) => f === 'add') ? findMissedElements(own) : findMissedValues(own);
    const key = missed[0]?.read.key;
    if (key === undefined) continue;
    for (const one of missed) stale.push(one);
    for (const one of findLosses(missed, historyOf(key), faults)) lost.push(one);
  }
  return {
    stale: stale.toSorted((one, other) => one.read.called - other.read.called),
    lost: lost.toSorted((one, other) => one.at - other.at),
  };
}

const isAcknowledged = (one: Operation): boolean => one.type === 'ok' && effectsOf(one).writes.length > 0;

function findMissedValues(own: readonly Operation[]): readonly MissedWrite[] {
  const writes = own.filter(isAcknowledged);
  return staleReads(own).flatMap(({ operation: read }) => {
    let index = findFirstIndex(writes.length, (at) => (writes[at] as Operation).called > read.called) - 1;
    while (index >= 0 && (writes[index] as Operation).returned > read.called) index--;
    return index < 0 ? [] : { read, write: writes[index] as Operation };
  });
}

function findMissedElements(own: readonly Operation[]): readonly MissedWrite[] {
  const writes = own.filter(isAcknowledged);
  return own.flatMap((read) => {
    if (read.type !== 'ok' || !effectsOf(read).readOnly) return [];
    const present = new Set(valuesRead(read));
    const write = writes.findLast(({ returned, input }) => returned < read.called && !present.has(valueId(input)));
    return write === undefined ? [] : { read, write };
  });
}

export const valuesRead = (operation: Operation): readonly string[] =>
  effectsOf(operation).elementsRead.map(({ value }) => valueId(value));

export const valueWritten = (operation: Operation): string => valueId(effectsOf(operation).writes[0]?.value ?? null);

/** Returns the lost writes of one key, given its stale reads. */
function findLosses(
  stale: readonly MissedWrite[],
  history: KeyHistory,
  faults: readonly LoggedFault[],
): MissedWrites['lost'] {
  const reads = stale.map(({ read }) => read);
  const byValue = groupBy(reads, (read) => (Array.isArray(read.output) ? '' : valuesRead(read).join()));
  // The last read of an old value has missed the most writes.
  const lost = new Set([...byValue.values()].flatMap((same) => findLostWrites(same.at(-1) as Operation, history)));
  if (lost.size === 0) return [];
  const lastSeen = new Map<string, number>();
  for (const one of history.operations)
    if (one.type === 'ok') for (const value of valuesRead(one)) lastSeen.set(value, one.invokedAt);
  return Array.from(lost, (write) => {
    const seenAt = Math.max(write.completedAt, lastSeen.get(valueWritten(write)) ?? 0);
    const index = findFirstIndex(reads.length, (at) => (reads[at] as Operation).invokedAt >= seenAt);
    const read = (reads[index] ?? reads.at(-1)) as Operation;
    // A key may be read only long after the first fault that can have lost its write.
    const fault = faults.find(({ begunAt, endedAt }) => (endedAt ?? Infinity) >= seenAt && begunAt <= read.invokedAt);
    return { read, write, at: fault === undefined ? read.invokedAt : Math.max(seenAt, fault.begunAt) };
  });
}

/** Returns a function that looks up the operations and the final values of a key. */
export function keyHistories(
  marks: readonly MarkEvent[],
  operationsOn: (key: Value) => readonly Operation[],
): (key: Value) => KeyHistory {
  const finalFrom = marks.find(({ mark }) => mark.mark === 'phase' && mark.phase === 'final')?.index ?? Infinity;
  const peeks = marks.flatMap(({ mark }) => (mark.mark === 'peek' ? [[mark.node, mark.values] as const] : []));
  const lastPeeks = [...new Map(peeks).values()];
  return (key) => {
    const operations = operationsOn(key);
    const name = typeof key === 'string' ? key : valueId(key);
    const held = lastPeeks.flatMap((values) => (Object.hasOwn(values, name) ? [values[name] ?? null] : []));
    const finalReads = operations.filter(({ type, called }) => type === 'ok' && called > finalFrom);
    const finalValues = [...held, ...finalReads.map(({ output }) => output)];
    return { operations, finalValues };
  };
}
