/** What a run draws for all of its strikes. Each part is drawn on its own, because none is good for every bug. */
import type { Random } from '../core/random.ts';

export interface BurstProfile {
  /** How many strikes follow each other closely. */
  readonly burst: number;
  /** The longest strike, in multiples of the pace. */
  readonly maxDuration: number;
  /** The share of killed nodes that start again at once. */
  readonly quickRestarts: number;
  /** The share of strikes that wait for a moment, such as the arrival of a vote, and not only for a time. */
  readonly onInput: number;
  /** Whether the network is bad all the time. */
  readonly background: boolean;
}

export const drawBurstProfile = (random: Random): BurstProfile => ({
  burst: random.pick([1, 1, 2, 2, 3, 4]),
  maxDuration: random.pick([1, 2.5, 2.5, 5]),
  quickRestarts: random.pick([0.2, 0.8]),
  onInput: random.pick([0, 0.5, 1]),
  background: random.chance(0.5),
});
