/**
 * The marker for a history that records only the order within each process. The order of events across processes is
 * arbitrary, so such a history can neither confirm nor refute a model that depends on real time.
 */
import type { HistoryEvent } from './operation.ts';

/** The function of the nemesis event that marks the history. It precedes all operations. */
export const noRealTime = 'no-real-time';

export const marksNoRealTime = ({ process, f }: HistoryEvent): boolean => process === 'nemesis' && f === noRealTime;

/** Why a model that depends on real time is undecided. */
export const needsRealTime = 'it depends on real time, which this history does not record';
