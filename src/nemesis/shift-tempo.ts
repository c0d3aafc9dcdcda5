/** The time between two moves of the shifts: what brings the next one, and when clients are called. */
import type { Random } from '../core/random.ts';
import type { Transition } from './churn/transitions.ts';
import type { ChurnProfile } from './churn/profile.ts';

/** Times are multiples of the pace. */
export interface WaitPlan {
  /** The next move comes after this time at the latest. */
  readonly timeout: number;
  /** It also comes when so many writes have succeeded. */
  readonly writes: number;
  /** Whether a takeover brings it, and whether a node does that begins a new term. */
  readonly onNewLeader: boolean;
  readonly onNewTerm: boolean;
  /** When clients are called, unless a takeover does so first. Null: only a takeover does. */
  readonly requestDelay: number | null;
}

/** Long enough for most systems to serve again. */
export const recoveryTime = 3;

/** `isStuck`: no write has succeeded for long, so the cluster gets all the time that it needs. */
export function drawWaitPlan(
  transition: Transition,
  isStuck: boolean,
  profile: ChurnProfile,
  random: Random,
): WaitPlan {
  const stall = transition.shortFaults.find(({ fault }) => fault.variant === 'stall')?.duration ?? 0;
  // Both halves get the time to elect a leader and to write.
  if (transition.isEvenSplit && random.chance(0.7))
    return {
      timeout: stall + 1.8,
      writes: Infinity,
      onNewLeader: false,
      onNewTerm: false,
      requestDelay: stall + 0.1,
    };
  const conditions = {
    writes: 1 + random.below(profile.maxWrites),
    onNewLeader: !isStuck && random.chance(profile.onNewLeader),
    onNewTerm: !isStuck && random.chance(profile.onNewTerm),
  };
  if (!isStuck && transition.leader === 'active' && stall === 0 && random.chance(profile.idleClients))
    return { ...conditions, timeout: 1 + random.unit() / 3, requestDelay: null };
  return {
    ...conditions,
    timeout: stall + (!isStuck && random.chance(profile.skipRecovery) ? 1.5 * random.unit() ** 2 : recoveryTime),
    requestDelay: stall + (transition.leader === 'sidelined' ? 1.2 : 0.02 + 0.1 * random.unit()),
  };
}
