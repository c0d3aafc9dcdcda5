/** A fault that disturbs the frames of a link, on top of normal network behavior. Several faults on one link add up. */
import type { Random } from '../../../core/random.ts';
import type { Duration } from '../../../core/time.ts';

export interface LinkFault {
  /** The fraction of frames that are lost. */
  readonly loss: number;
  /** The fraction of frames that are duplicated. */
  readonly duplication: number;
  /** Extra delay of each frame, plus a random delay of up to `jitter`. */
  readonly delay: Duration;
  readonly jitter: Duration;
  /** The fraction of frames that are delayed by up to `within`, so that later frames overtake them. */
  readonly reordering: number;
  readonly within: Duration;
  /** Whether frames are held back. They are released once the link has no fault with `hold` left. */
  readonly hold: boolean;
  /** Selects the message types that the fault affects. Default: all. */
  readonly concerns?: ((kind: string) => boolean) | undefined;
}

export const noLinkFault: LinkFault = {
  loss: 0,
  duplication: 0,
  delay: 0 as Duration,
  jitter: 0 as Duration,
  reordering: 0,
  within: 0 as Duration,
  hold: false,
};

/** Returns the extra delay of each copy of a frame. Empty if the frame is lost. */
export function copyDelays(faults: Iterable<LinkFault>, random: Random): readonly Duration[] {
  let copies: readonly Duration[] = [0 as Duration];
  for (const fault of faults) {
    if (random.chance(fault.loss)) return [];
    if (random.chance(fault.duplication)) copies = [...copies, ...copies];
    copies = copies.map((delay) => (delay + drawExtraDelay(fault, random)) as Duration);
  }
  return copies;
}

function drawExtraDelay({ delay, jitter, reordering, within }: LinkFault, random: Random): number {
  const reorderDelay = random.chance(reordering) ? Math.floor(random.unit() * within) : 0;
  return delay + Math.floor(random.unit() * jitter) + reorderDelay;
}
