/**
 * The mark of a history in which one client had several operations in progress. Each of them has its own process, so
 * the processes are not the sessions of clients, and nothing is known about any model that depends on sessions.
 */
import type { HistoryEvent } from './operation.ts';

/** The function of a nemesis event that marks the history. */
export const overlappingCalls = 'overlapping-calls';

export const marksOverlap = ({ process, f }: HistoryEvent): boolean => process === 'nemesis' && f === overlappingCalls;

export const hasOverlappingCalls = (events: readonly HistoryEvent[]): boolean => events.some(marksOverlap);
