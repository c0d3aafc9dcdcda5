/** Markers: nemesis events whose `f` declares a limitation of the whole history. */
import type { HistoryEvent, Value } from './operation.ts';
import { isRecord } from './value.ts';

/**
 * Marks a history that records only the order within each process. The order of events across processes is arbitrary,
 * so such a history can neither confirm nor refute a model that depends on real time. The marker precedes all
 * operations.
 */
export const noRealTime = 'no-real-time';

export const marksNoRealTime = ({ process, f }: HistoryEvent): boolean => process === 'nemesis' && f === noRealTime;

/** Why a model that depends on real time is undecided. */
export const needsRealTime = 'it depends on real time, which this history does not record';

/**
 * Marks a history in which a client had several operations in progress at once. Each of those gets its own process, so
 * processes no longer correspond to client sessions, and models that depend on sessions cannot be decided.
 */
export const overlappingCalls = 'overlapping-calls';

export const marksOverlap = ({ process, f }: HistoryEvent): boolean => process === 'nemesis' && f === overlappingCalls;

export const hasOverlappingCalls = (events: readonly HistoryEvent[]): boolean => events.some(marksOverlap);

/** Returns the fields of the event if it is a mark of this kind, which harness adds to the history of a run. */
export const readMark = (
  { process, f, value }: HistoryEvent,
  kind: string,
): { readonly [name: string]: Value } | undefined =>
  process === 'nemesis' && f === kind && isRecord(value) && value['mark'] === kind ? value : undefined;
