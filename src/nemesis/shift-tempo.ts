/**
 * The time between two moves of the shifts: what brings the next one, and when clients are silent. Operations take most of the
 * processor time of a run, so they are spent where they can show something: just after a move, a takeover or a write.
 */
import type { Random } from '../core/random.ts';
import type { Cue } from '../environments/faults.ts';
import type { Move } from './shift-moves.ts';
import type { ShiftStyle } from './shift-style.ts';

/** Times are multiples of the pace. */
export interface Tempo {
  /** The next move comes after this time at the latest. */
  readonly within: number;
  /** It also comes when so many writes have succeeded, and `witnesses` more operations have ended, which may miss them. */
  readonly writes: number;
  readonly witnesses: number;
  readonly cue: Cue;
  /** What the cue does. Clients that have waited for a new leader are all free to ask it, and the old one, at once. */
  readonly cueBrings: 'move' | 'clients';
  /** How long clients are silent at first. */
  readonly lull: number;
}

const setback: Cue = { kind: 'setback' };

/** Before the first move. */
export const opening: Tempo = { within: 15, writes: 6, witnesses: 0, cue: setback, cueBrings: 'clients', lull: 0 };

/** Long enough for most systems to serve again. */
const patience = 4;

/** `isCalm`: clients have been silent before the move. */
export function drawTempo(
  { brief, nextWithin, deposes }: Move,
  isCalm: boolean,
  style: ShiftStyle,
  random: Random,
): Tempo {
  const kind = random.pick(style.cues);
  const tempo: Tempo = {
    within: nextWithin ?? patience,
    writes: 1 + random.below(style.writes),
    witnesses: random.pick([0, 3, 6]),
    cue: kind === 'takeover' ? { kind, changes: random.pick([0, 0, 0, 1, 1, 2, 4]) } : { kind },
    cueBrings: 'move',
    lull: 0,
  };
  if (nextWithin !== undefined) return tempo;
  if (deposes === true && kind !== 'takeover' && random.chance(style.ambushes))
    return { ...tempo, witnesses: 6, cue: { kind: 'takeover', changes: 1 }, cueBrings: 'clients', lull: 2.5 };
  const stalled = brief.find(({ fault }) => fault.variant === 'stall')?.lasts ?? 0;
  const within = stalled + 2.5 * random.unit();
  if (isCalm) return { ...tempo, within, lull: within };
  return random.chance(style.haste) ? { ...tempo, within } : tempo;
}
