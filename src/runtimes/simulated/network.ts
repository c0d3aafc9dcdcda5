/**
 * The simulated network between nodes. Every ordered pair of nodes has a link that carries datagrams. Each frame has
 * its own random delay, so frames may overtake each other; a few are lost or duplicated. A cut drops all frames of one
 * direction that are sent from then on. A trouble additionally delays, loses, duplicates or holds frames. On a link with
 * both, the cut wins.
 */
import type { NodeId } from '../../core/ids.ts';
import type { Random } from '../../core/random.ts';
import { microseconds, milliseconds } from '../../core/time.ts';
import type { Cancel, Duration } from '../../core/time.ts';
import { copyDelays, type LinkTrouble } from './link-trouble.ts';
import type { Timeline } from './timeline.ts';

export interface NetworkWeather {
  /** The normal delay of a frame, uniformly distributed in this range. */
  readonly delay: readonly [least: Duration, most: Duration];
  /** The share of frames that take up to `slowest` instead. */
  readonly slowShare: number;
  readonly slowest: Duration;
  readonly loss: number;
  readonly duplication: number;
  /** The share of frames of which another copy arrives up to `oldest` later. */
  readonly oldShare: number;
  readonly oldest: Duration;
}

export const ordinaryWeather: NetworkWeather = {
  delay: [microseconds(100), milliseconds(2)],
  slowShare: 0.005,
  slowest: milliseconds(40),
  loss: 0.001,
  duplication: 0.001,
  oldShare: 0,
  oldest: milliseconds(0),
};

type Deliver = (to: NodeId, frame: string) => void;

interface TroubledLink {
  readonly troubles: Set<LinkTrouble>;
  /** Frames that wait until no trouble holds them. */
  held: (() => void)[];
}

/** Number of frames that a link may hold, like the queue of a real peer. Beyond it, the oldest ones are dropped. */
const heldLimit = 10_000;

export class SimulatedNetwork {
  readonly weather: NetworkWeather;
  readonly #timeline: Timeline;
  readonly #random: Random;
  /** A separate stream for troubles, so that they do not affect the random numbers of the normal network behaviour. */
  readonly #troubled: Random;
  /** The same for old copies. */
  readonly #old: Random;
  readonly #deliver: Deliver;
  /** By link: the number of active faults that cut it. */
  readonly #cuts = new Map<string, number>();
  readonly #dropped = new Map<string, number>();
  /** By link: the frames up to this number are lost. */
  readonly #severed = new Map<string, number>();
  /** Frames are numbered in the order in which they are sent. */
  #sent = 0;
  /** The highest number in `#severed`, which spares later frames the look-up. */
  #lastSevered = 0;
  readonly #troubles = new Map<string, TroubledLink>();

  constructor(timeline: Timeline, random: Random, weather: NetworkWeather, deliver: Deliver) {
    this.#timeline = timeline;
    this.#random = random;
    this.#troubled = random.fork('trouble');
    this.#old = random.fork('old');
    this.weather = weather;
    this.#deliver = deliver;
  }

  send(from: NodeId, to: NodeId, frame: string): void {
    const number = ++this.#sent;
    const arrive = (): void => {
      if (number > this.#lastSevered || number > (this.#severed.get(linkName(from, to)) ?? 0)) this.#deliver(to, frame);
    };
    this.#transmit(from, to, arrive, frame);
  }

  /** Loses the frames that are on their way over the link. */
  sever(from: NodeId, to: NodeId): void {
    this.#lastSevered = this.#sent;
    this.#severed.set(linkName(from, to), this.#sent);
  }

  /** Sends a probe like any frame; every trouble concerns it. `arrived` is called for each copy that arrives. */
  probe(from: NodeId, to: NodeId, arrived: () => void): void {
    this.#transmit(from, to, arrived);
  }

  cut(from: NodeId, to: NodeId): void {
    const link = linkName(from, to);
    this.#cuts.set(link, (this.#cuts.get(link) ?? 0) + 1);
  }

  restore(from: NodeId, to: NodeId): void {
    const link = linkName(from, to);
    const left = (this.#cuts.get(link) ?? 0) - 1;
    if (left > 0) this.#cuts.set(link, left);
    else this.#cuts.delete(link);
  }

  isCut(from: NodeId, to: NodeId): boolean {
    return this.#cuts.size > 0 && this.#cuts.has(linkName(from, to));
  }

  /** Number of frames that were dropped because the link was cut. */
  dropped(from: NodeId, to: NodeId): number {
    return this.#dropped.get(linkName(from, to)) ?? 0;
  }

  /** Adds a trouble to a link until it is cancelled. Held frames are then released all at once. */
  trouble(from: NodeId, to: NodeId, trouble: LinkTrouble): Cancel {
    const name = linkName(from, to);
    const link = this.#troubles.get(name) ?? { troubles: new Set(), held: [] };
    this.#troubles.set(name, link);
    // Two faults may pass the same object, but each needs its own entry in the set.
    const own = { ...trouble };
    link.troubles.add(own);
    return () => {
      if (!link.troubles.delete(own)) return;
      if (link.troubles.size === 0) this.#troubles.delete(name);
      if (isHeld(link.troubles)) return;
      const { held } = link;
      link.held = [];
      for (const arrive of held) this.#transmit(from, to, arrive);
    };
  }

  isTroubled(from: NodeId, to: NodeId): boolean {
    return this.#troubles.size > 0 && this.#troubles.has(linkName(from, to));
  }

  /** The maximum delay of a frame that is not held, with the current troubles. */
  get longestDelay(): Duration {
    let most = 0;
    for (const { troubles } of this.#troubles.values()) {
      let later = 0;
      for (const { delay, jitter, within } of troubles) later += delay + jitter + within;
      most = Math.max(most, later);
    }
    return (this.weather.slowest + most) as Duration;
  }

  #transmit(from: NodeId, to: NodeId, arrive: () => void, frame?: string): void {
    if (this.isCut(from, to)) {
      const link = linkName(from, to);
      this.#dropped.set(link, (this.#dropped.get(link) ?? 0) + 1);
      return;
    }
    const troubled = this.#troubles.size === 0 ? undefined : this.#troubles.get(linkName(from, to));
    if (troubled === undefined) return this.#carry(arrive, 0);
    const troubles = frame === undefined ? troubled.troubles : concerning(troubled.troubles, frame);
    if (isHeld(troubles)) {
      troubled.held.push(arrive);
      if (troubled.held.length > heldLimit) troubled.held.shift();
      return;
    }
    for (const later of copyDelays(troubles, this.#troubled)) this.#carry(arrive, later);
  }

  #carry(arrive: () => void, later: number): void {
    const { loss, duplication, oldShare, oldest } = this.weather;
    if (oldShare > 0 && this.#old.chance(oldShare))
      this.#timeline.after((later + Math.floor(this.#old.unit() * oldest)) as Duration, arrive);
    if (this.#random.chance(loss)) return;
    this.#timeline.after(this.#takes(later), arrive);
    if (this.#random.chance(duplication)) this.#timeline.after(this.#takes(later), arrive);
  }

  #takes(later: number): Duration {
    const { delay, slowShare, slowest } = this.weather;
    const most = this.#random.chance(slowShare) ? slowest : delay[1];
    return (later + delay[0] + Math.floor(this.#random.unit() * (most - delay[0]))) as Duration;
  }
}

const isHeld = (troubles: Iterable<LinkTrouble>): boolean => {
  for (const { hold } of troubles) if (hold) return true;
  return false;
};

const kindMark = '"type":"';

function concerning(troubles: Iterable<LinkTrouble>, frame: string): readonly LinkTrouble[] {
  const from = frame.indexOf(kindMark) + kindMark.length;
  const kind = frame.slice(from, frame.indexOf('"', from));
  return [...troubles].filter(({ concerns }) => concerns?.(kind) ?? true);
}

const linkName = (from: NodeId, to: NodeId): string => `${from}>${to}`;
