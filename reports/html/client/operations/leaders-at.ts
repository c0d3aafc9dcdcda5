import type { LeaderSpan } from '../../../operations/run-operations.ts';

/** Returns the nodes that considered themselves leader at `time`. */
export const leadersAt = (leaders: readonly LeaderSpan[], time: number): readonly LeaderSpan[] =>
  leaders.filter(({ from, to }) => from <= time && time < (to ?? Infinity));
