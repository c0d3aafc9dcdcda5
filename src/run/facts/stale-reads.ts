/** Finds the stale reads of one key, each with a write that it missed. */
import { type Operation, effectsOf, staleReads } from 'knossos-ts';
import { findFirstIndex } from '../../core/binary-search.ts';
import { hasWritten } from './writes.ts';
import { valueId } from './value-id.ts';

/** A stale read: `read` does not reflect `write`, although `write` was acknowledged before `read` started. */
export interface MissedWrite {
  readonly read: Operation;
  readonly write: Operation;
}

export const valuesRead = (operation: Operation): readonly string[] =>
  effectsOf(operation).elementsRead.map(({ value }) => valueId(value));

export const valueWritten = (operation: Operation): string => valueId(effectsOf(operation).writes[0]?.value ?? null);

/** Returns one entry per stale read of a register, a list or a set, with the latest write that it missed. */
export function findStaleReads(own: readonly Operation[]): readonly MissedWrite[] {
  const writes = own.filter(hasWritten);
  if (own.some(({ f }) => f === 'add')) return own.flatMap((read) => findMissedElement(read, writes));
  return staleReads(own).flatMap(({ operation: read }) => {
    let index = findFirstIndex(writes.length, (at) => (writes[at] as Operation).called > read.called) - 1;
    while (index >= 0 && (writes[index] as Operation).returned > read.called) index--;
    return index < 0 ? [] : { read, write: writes[index] as Operation };
  });
}

function findMissedElement(read: Operation, writes: readonly Operation[]): readonly MissedWrite[] {
  if (read.type !== 'ok' || !effectsOf(read).readOnly) return [];
  const present = new Set(valuesRead(read));
  const write = writes.findLast(({ returned, input }) => returned < read.called && !present.has(valueId(input)));
  return write === undefined ? [] : [{ read, write }];
}

/** Maps each value to the last successful operation that read it. */
export const findLastReads = (own: readonly Operation[]): ReadonlyMap<string, Operation> =>
  new Map(own.flatMap((one) => (one.type === 'ok' ? valuesRead(one).map((value) => [value, one] as const) : [])));

/**
 * Returns the lagging nodes. A node lags if one of its reads missed a write that a later read returned. A stale read on
 * a lagging node does not prove that a write was lost: the write may have survived on other nodes until it was
 * overwritten, as in a split brain.
 */
export const findLaggingNodes = (
  stale: readonly MissedWrite[],
  lastReads: ReadonlyMap<string, Operation>,
): ReadonlySet<string | undefined> =>
  new Set(
    stale.flatMap(({ read, write }) =>
      read.node !== undefined && (lastReads.get(valueWritten(write))?.called ?? -1) > read.returned ? [read.node] : [],
    ),
  );
