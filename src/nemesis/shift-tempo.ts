/** The time between two moves of the shifts: what brings the next one, and when clients are called. */
import type { Random } from '../core/random.ts';
import type { Move } from './shift-moves.ts';
import type { ShiftStyle } from './shift-style.ts';

/** Times are multiples of the pace. */
export interface Tempo {
  /** The next move comes after this time at the latest. */
  readonly within: number;
  /** It also comes when so many writes have succeeded. */
  readonly writes: number;
  /** Whether a takeover brings it, and whether a node does that begins a new term. */
  readonly atTakeover: boolean;
  readonly atCandidacy: boolean;
  /** When clients are called, unless a takeover does so first. Null: only a takeover does. */
  readonly callsAfter: number | null;
}

/** Long enough for most systems to serve again. */
export const patience = 3;

/** `isStuck`: no write has succeeded for long, so the cluster gets all the time that it needs. */
export function drawTempo(move: Move, isStuck: boolean, style: ShiftStyle, random: Random): Tempo {
  const stalled = move.brief.find(({ fault }) => fault.variant === 'stall')?.lasts ?? 0;
  // Both halves get the time to elect a leader and to write.
  if (move.isEven && random.chance(0.7))
    return {
      within: stalled + 1.8,
      writes: Infinity,
      atTakeover: false,
      atCandidacy: false,
      callsAfter: stalled + 0.1,
    };
  const rest = {
    writes: 1 + random.below(style.writes),
    atTakeover: !isStuck && random.chance(style.takeovers),
    atCandidacy: !isStuck && random.chance(style.candidacies),
  };
  if (!isStuck && move.leader === 'stays' && stalled === 0 && random.chance(style.idles))
    return { ...rest, within: 1 + random.unit() / 3, callsAfter: null };
  return {
    ...rest,
    within: stalled + (!isStuck && random.chance(style.haste) ? 1.5 * random.unit() ** 2 : patience),
    callsAfter: stalled + (move.leader === 'goes' ? 1.2 : 0.02 + 0.1 * random.unit()),
  };
}
