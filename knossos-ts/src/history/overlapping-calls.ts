/**
 * The marker for a history in which a client had several operations in progress at once. Each of those gets its own
 * process, so processes no longer correspond to client sessions, and models that depend on sessions cannot be decided.
 */
import type { HistoryEvent } from './operation.ts';

/** The function of a nemesis event that marks the history. */
export const overlappingCalls = 'overlapping-calls';

export const marksOverlap = ({ process, f }: HistoryEvent): boolean => process === 'nemesis' && f === overlappingCalls;

export const hasOverlappingCalls = (events: readonly HistoryEvent[]): boolean => events.some(marksOverlap);
