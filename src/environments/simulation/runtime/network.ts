/**
 * The simulated network between nodes. Every ordered pair of nodes has a link that carries datagrams. Each frame has
 * its own random delay, so frames may overtake each other, and a few are lost or duplicated. A cut drops all frames
 * sent in one direction from then on. A link fault delays, drops, duplicates or holds frames. If a link has both, the
 * cut wins.
 */
import { type Choices, type Transmission, chosenStream } from '../../../core/choices.ts';
import type { NodeId } from '../../../core/ids.ts';
import type { Random } from '../../../core/random.ts';
import { microseconds, milliseconds, type Cancel, type Duration } from '../../../core/time.ts';
import type { Encoded } from '../../../protocol/encoding.ts';
import { frameType, messageType } from '../../../protocol/wire.ts';
import type { NetworkProfile } from '../../environment.ts';
import type { Interruptions } from './interruptions.ts';
import type { Delivery } from './message-in-flight.ts';
import { copyDelays, type LinkFault } from './link-fault.ts';
import type { MessageObserver, Transit } from './message-observer.ts';
import type { Timeline } from './timeline.ts';

export interface SimulatedProfile extends Omit<NetworkProfile, 'lateShare' | 'latest' | 'echoShare' | 'echoWithin'> {
  /** The types of the frames to which `repairLoss` applies. */
  readonly repairMessages?: readonly string[];
  /**
   * Whether probes always take the longest normal delay instead of a random one. Otherwise a wide range of delays could
   * hide the effect of a fault.
   */
  readonly hasSteadyProbes?: true;
}

export const defaultProfile: SimulatedProfile = {
  delay: [microseconds(100), milliseconds(2)],
  slowShare: 0.005,
  slowest: milliseconds(40),
  loss: 0.001,
  duplication: 0.001,
  oldShare: 0,
  oldest: milliseconds(0),
};

/**
 * The network profile for node programs. As in Maelstrom, it keeps messages in order, and neither loses nor duplicates
 * them.
 */
export const reliableProfile: SimulatedProfile = {
  ...defaultProfile,
  delay: [microseconds(100), microseconds(100)],
  slowShare: 0,
  loss: 0,
  duplication: 0,
  hasSteadyProbes: true,
};

type Deliver = (to: NodeId, frame: Encoded, transit?: Transit) => void;

/** Optional hooks into the transport of messages. */
export interface TransportHooks {
  readonly choices?: Choices | undefined;
  readonly messages?: MessageObserver | undefined;
  /** Set if a crash affects the node's messages that are in flight. */
  readonly interruptions?: Interruptions | undefined;
  readonly holder?: MessageHolder | undefined;
}

export interface MessageHolder {
  /** Is offered each message that takes a normal delay, and returns true if it takes over the delivery. */
  hold(delivery: Delivery, frame: Encoded, revise: Transmission['revise']): boolean;
  dropAll(): void;
}

interface Packet extends Delivery {
  /** Null for a probe. */
  readonly frame: Encoded | null;
}

const noDuplicates: readonly number[] = [];

interface Link {
  /** The number of active faults that cut the link. */
  cuts: number;
  /** The number of frames that cuts have dropped. */
  dropped: number;
  /** Frames with a sequence number up to this value are not delivered. `sever` sets it to the current `#sent`. */
  severed: number;
  readonly faults: Set<LinkFault>;
  /** The packets that a fault is holding back. */
  held: Packet[];
}

/** Maximum number of frames that a link holds back, like the queue of a real peer. The oldest are dropped first. */
const maxHeldFrames = 10_000;

export class SimulatedNetwork {
  /** The conditions that apply to probes. */
  profile: SimulatedProfile;
  readonly #frameDelay: SimulatedProfile['delay'];
  readonly #timeline: Timeline;
  readonly #random: Random;
  /** A separate stream for link faults, so that they do not change the random numbers of normal network behavior. */
  readonly #faultRandom: Random;
  /** A separate stream for late duplicates, so that they do not change the other random numbers either. */
  readonly #lateDuplicateRandom: Random;
  readonly #deliver: Deliver;
  #hooks: TransportHooks;
  /** Keyed by sender and then by recipient, which avoids building a string for each frame. */
  readonly #links = new Map<NodeId, Map<NodeId, Link>>();
  /** The number of frames sent so far. It gives each frame a sequence number. */
  #sent = 0;
  readonly #faultyLinks = new Set<Link>();

  constructor(
    timeline: Timeline,
    random: Random,
    profile: SimulatedProfile,
    deliver: Deliver,
    hooks: TransportHooks = {},
  ) {
    this.#hooks = hooks;
    this.#timeline = timeline;
    this.#random = random;
    this.#faultRandom = random.fork('trouble');
    this.#lateDuplicateRandom = random.fork('old');
    const [, longest] = profile.delay;
    this.profile = profile.hasSteadyProbes === true ? { ...profile, delay: [longest, longest] } : profile;
    this.#frameDelay = profile.delay;
    this.#deliver = deliver;
  }

  send(from: NodeId, to: NodeId, frame: Encoded): void {
    this.#send(from, to, frame, this.#hooks.messages?.sent(from, to, frame.toString()), this.#deliver);
  }

  /**
   * Sends a segment of a TCP stream, which the network treats like a frame of the given message type. Its delivery or
   * loss is reported only to `transit`.
   */
  sendSegment(from: NodeId, to: NodeId, type: string, transit: Transit): void {
    this.#send(from, to, `{"type":"${type}"}`, transit, () => transit.handled());
  }

  #send(from: NodeId, to: NodeId, frame: Encoded, transit: Transit | undefined, deliver: Deliver): void {
    const number = ++this.#sent;
    const link = this.#link(from, to);
    const arrive = (): void => {
      if (number > link.severed) deliver(to, frame, transit);
      else transit?.dropped('cut');
    };
    this.#transmit(link, { from, to, frame, transit, arrive });
  }

  /** Ends the profile's losses and unusual delays. Faults still apply. */
  stabilize(): void {
    // Drop the messages that are still held back, instead of delivering them. A late delivery could unblock a system
    // that would have stalled without the message, and so hide a liveness bug.
    this.#hooks.holder?.dropAll();
    this.#hooks = { ...this.#hooks, holder: undefined };
    this.profile = {
      ...this.profile,
      loss: 0,
      repairLoss: 0,
      slowShare: 0,
      heldShare: 0,
      exponential: milliseconds(0),
    };
  }

  /** Drops the frames that are in flight on the link. */
  sever(from: NodeId, to: NodeId): void {
    this.#link(from, to).severed = this.#sent;
  }

  /**
   * Sends a probe. It travels like a frame, but every link fault affects it, even a fault that is restricted to some
   * message types. `arrived` is called for each copy that arrives.
   */
  probe(from: NodeId, to: NodeId, arrived: () => void): void {
    this.#transmit(this.#link(from, to), { from, to, frame: null, transit: undefined, arrive: arrived });
  }

  cut(from: NodeId, to: NodeId): void {
    this.#link(from, to).cuts++;
  }

  restore(from: NodeId, to: NodeId): void {
    const link = this.#link(from, to);
    if (link.cuts > 0) link.cuts--;
  }

  isCut(from: NodeId, to: NodeId): boolean {
    return this.#link(from, to).cuts > 0;
  }

  /** Number of frames that were dropped because the link was cut. */
  dropped(from: NodeId, to: NodeId): number {
    return this.#link(from, to).dropped;
  }

  /**
   * Adds a fault to a link, and returns a function that removes it. On removal, the frames that the fault held back are
   * released all at once.
   */
  addFault(from: NodeId, to: NodeId, fault: LinkFault): Cancel {
    const link = this.#link(from, to);
    this.#faultyLinks.add(link);
    // Copy the fault. Callers may pass the same object twice, and each call needs its own entry in the set.
    const own = { ...fault };
    link.faults.add(own);
    return () => {
      if (!link.faults.delete(own)) return;
      if (link.faults.size === 0) this.#faultyLinks.delete(link);
      if (isHeld(link.faults)) return;
      const { held } = link;
      link.held = [];
      for (const packet of held) this.#transmit(link, packet, true);
    };
  }

  hasFault(from: NodeId, to: NodeId): boolean {
    return this.#link(from, to).faults.size > 0;
  }

  /** The maximum delay of a frame that is not held back, given the current link faults. */
  get longestDelay(): Duration {
    let max = 0;
    for (const { faults } of this.#faultyLinks) {
      let extraDelay = 0;
      for (const { delay, jitter, within } of faults) extraDelay += delay + jitter + within;
      max = Math.max(max, extraDelay);
    }
    return (this.profile.slowest + max) as Duration;
  }

  #link(from: NodeId, to: NodeId): Link {
    let links = this.#links.get(from);
    if (links === undefined) this.#links.set(from, (links = new Map<NodeId, Link>()));
    let link = links.get(to);
    if (link === undefined) links.set(to, (link = { cuts: 0, dropped: 0, severed: 0, faults: new Set(), held: [] }));
    return link;
  }

  /**
   * Probes and previously held packets (`wasHeld`) are subject to all faults of the link, regardless of message type.
   */
  #transmit(link: Link, packet: Packet, wasHeld = false): void {
    const { from, to, frame, transit } = packet;
    if (link.cuts > 0) {
      link.dropped++;
      return transit?.dropped('cut');
    }
    if (link.faults.size === 0) return this.#carry(packet, 0);
    const faults = frame === null || wasHeld ? link.faults : selectFaults(link.faults, frame);
    if (isHeld(faults)) {
      transit?.delayed();
      link.held.push(packet);
      if (link.held.length > maxHeldFrames) link.held.shift()?.transit?.dropped('lost');
      return;
    }
    const random =
      frame === null
        ? this.#faultRandom
        : chosenStream(this.#hooks.choices, `${from}>${to} ${messageType(frame)} faults`, this.#faultRandom);
    const extraDelays = copyDelays(faults, random);
    if (extraDelays.length === 0) transit?.dropped('lost');
    for (const extraDelay of extraDelays) this.#carry(packet, extraDelay);
  }

  #carry(packet: Packet, extraDelay: number): void {
    const { from, to, frame, transit, arrive } = packet;
    const { choices, interruptions, holder } = this.#hooks;
    const normal = frame === null ? this.profile.delay : this.#frameDelay;
    const draw = (): Transmission => (frame === null ? this.#draw(normal) : this.#drawFrame(frame));
    const { delay, duplicates, revise } =
      choices === undefined || frame === null
        ? draw()
        : choices.transmission({ from, to, type: messageType(frame) }, normal, draw);
    const isNormal = frame !== null && extraDelay === 0 && delay !== null && delay <= normal[1];
    if (delay === null) transit?.dropped('lost');
    else if (isNormal && interruptions !== undefined) interruptions.carry(packet, delay, revise);
    else if (!isNormal || holder?.hold(packet, frame, revise) !== true) {
      if (extraDelay + delay > normal[1]) transit?.delayed();
      this.#timeline.after((extraDelay + delay) as Duration, arrive, frame !== null);
    }
    for (const later of duplicates) this.#timeline.after((extraDelay + later) as Duration, arrive, frame !== null);
  }

  #drawFrame(frame: Encoded): Transmission {
    const { repairLoss = 0, repairMessages } = this.profile;
    if (repairLoss > 0 && repairMessages?.includes(messageType(frame)) === true && this.#random.chance(repairLoss))
      return { delay: null, duplicates: noDuplicates };
    return this.#addTail(this.#draw(this.#frameDelay));
  }

  #draw(normal: SimulatedProfile['delay']): Transmission {
    const { loss, duplication, oldShare, oldest } = this.profile;
    const late =
      oldShare > 0 && this.#lateDuplicateRandom.chance(oldShare)
        ? [Math.floor(this.#lateDuplicateRandom.unit() * oldest)]
        : noDuplicates;
    if (this.#random.chance(loss)) return { delay: null, duplicates: late };
    const delay = this.#drawDelay(normal);
    return { delay, duplicates: this.#random.chance(duplication) ? [...late, this.#drawDelay(normal)] : late };
  }

  /**
   * Adds long-tail delays, which have no useful upper bound. Probes never get these delays, so that faults can be
   * confirmed quickly.
   */
  #addTail(drawn: Transmission): Transmission {
    const { heldShare = 0, longestHold = 0, exponential = 0 } = this.profile;
    if (drawn.delay === null || (heldShare === 0 && exponential === 0)) return drawn;
    const held = this.#random.chance(heldShare) ? this.#random.unit() * longestHold : 0;
    return { ...drawn, delay: drawn.delay + Math.floor(held - exponential * Math.log(1 - this.#random.unit())) };
  }

  #drawDelay(delay: SimulatedProfile['delay']): number {
    const { slowShare, slowest } = this.profile;
    const max = this.#random.chance(slowShare) ? slowest : delay[1];
    return delay[0] + Math.floor(this.#random.unit() * (max - delay[0]));
  }
}

const isHeld = (faults: Iterable<LinkFault>): boolean => {
  for (const { hold } of faults) if (hold) return true;
  return false;
};

function selectFaults(faults: Iterable<LinkFault>, frame: Encoded): readonly LinkFault[] {
  const kind = frameType(frame);
  return [...faults].filter(({ concerns }) => concerns?.(kind) ?? true);
}
