/** What a run draws for all of its shifts. Each part is drawn on its own, because none is good for every bug. */
import type { Random } from '../core/random.ts';
import type { Cue } from '../environments/faults.ts';

export interface ShiftStyle {
  /** Each move draws one of these. Setbacks are rare, so the cluster then serves again, and clients see what went wrong. */
  readonly cues: readonly Cue['kind'][];
  /** The share of deposed leaders for whose successor clients wait. */
  readonly ambushes: number;
  /** The share of moves after which the cluster gets no time to recover. */
  readonly haste: number;
  /** The share of moves after which clients are silent. Replicas then stay equal, and any of them can take over. */
  readonly lulls: number;
  /** The most writes that succeed between two moves. */
  readonly writes: number;
  /** The share of moves that change who is away. */
  readonly sideline: number;
  /** The share of these changes after which nobody is away. */
  readonly reunions: number;
  /** The share of the other changes that take the leader away. */
  readonly leaders: number;
  /** The shares of moves with a restart, a stall, a request of an operator, and an ordinary strike. */
  readonly restart: number;
  readonly stall: number;
  readonly request: number;
  readonly strike: number;
  /** Whether some messages are late all the time. */
  readonly lags: boolean;
}

export const drawShiftStyle = (random: Random): ShiftStyle => ({
  cues: random.pick<ShiftStyle['cues']>([
    ['setback'],
    ['setback', 'takeover'],
    ['setback', 'takeover', 'takeover', 'rarity'],
    ['setback', 'rarity'],
  ]),
  ambushes: random.pick([0, 0.5, 0.9]),
  haste: random.pick([0, 0.4]),
  lulls: random.pick([0, 0, 0.2, 0.7]),
  writes: random.pick([2, 5, 14]),
  sideline: random.pick([0.2, 0.7, 0.95, 0.95]),
  reunions: random.pick([0, 0, 0.2, 0.6]),
  leaders: random.pick([0.3, 0.8]),
  restart: random.pick([0.05, 0.3, 0.8]),
  stall: random.pick([0, 0.25]),
  request: random.pick([0.3, 0.6]),
  strike: random.pick([0, 0, 0.25]),
  lags: random.chance(0.5),
});
