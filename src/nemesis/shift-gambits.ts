/**
 * Gambits: moves that build on each other. Each entry replaces a part of the style of the run, from one move to the next.
 * They lead to the situations in which protocols with leaders are known to go wrong, and use nothing but roles and terms.
 */
import type { ShiftStyle } from './shift-style.ts';

export type Gambit = readonly Partial<ShiftStyle>[];

/** Other nodes are away, nothing else happens, and the cluster gets its time. */
const clean = { sideline: 1, reunions: 0, restart: 0, stall: 0, takeovers: 0, candidacies: 0, idles: 0, haste: 0 };

/**
 * Followers sleep through their timeouts while nothing is written. They wake up just as the leader is cut off, and often as the
 * other nodes forget it, so that it is replaced long before it can notice.
 */
export const coup: Gambit = [
  { ...clean, leaders: 0, freeze: 1, idles: 1 },
  { ...clean, leaders: 1, restart: 0.7, writes: 1 },
];

/** A candidate freezes before it has asked for votes, and goes on when another one has just won the same term. */
export const rematch: Gambit = [
  { ...clean, freeze: 1, takeovers: 1, instant: 0.9 },
  { ...clean, restart: 0.7 },
];

/** Only a leader that is cut off knows of a change of members. The next one is asked, too, and loses its majority at once. */
export const schism: Gambit = [
  { ...clean, leaders: 1, halves: 0, orphans: 1, request: 1, takeovers: 0.8, instant: 0.8 },
  { ...clean, halves: 1, request: 0 },
];

/** Everybody comes back, and a node that was removed is added again. A schism needs all members. */
export const restoration: Gambit = [{ ...clean, reunions: 1, request: 1, writes: 3, calm: 1 }];
