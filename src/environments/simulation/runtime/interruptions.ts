/**
 * Simulates crashes in the middle of a broadcast (`ProtocolSystem.interruptsBroadcasts`). A real node sends a step's
 * messages one by one, and its kernel may still hold some when the node dies. A simulated crash therefore drops or
 * delays some of the node's messages in flight. A script records these as ordinary lost or delayed messages, so crashes
 * interrupt nothing when a script is played.
 */
import type { Transmission } from '../../../core/choices.ts';
import type { NodeId } from '../../../core/ids.ts';
import type { Random } from '../../../core/random.ts';
import { type Duration, seconds } from '../../../core/time.ts';
import { type Delivery, MessageInFlight } from './message-in-flight.ts';
import type { Timeline } from './timeline.ts';

/**
 * Each crash picks one of these lists, and draws from it what happens to each message in flight. A `held` message
 * arrives just after its sender has restarted or was presumed dead, while recovery is in progress. With a random delay,
 * a message would rarely arrive in that period.
 */
const fateLists = [
  ['lost'],
  ['arrives', 'lost', 'lost'],
  ['lost', 'held'],
  ['arrives', 'lost', 'delayed', 'held'],
] as const;

type Fate = (typeof fateLists)[number][number];

const maxDelay = seconds(1);
/** How long a message is held if its sender neither restarts nor is presumed dead. */
const maxHold = seconds(3);
/** A held message arrives at most this many normal delays after its sender restarts or is presumed dead. */
const recoveryDelays = 4;

export class Interruptions {
  readonly #timeline: Timeline;
  readonly #random: Random;
  /** The longest normal delay. */
  readonly #normal: number;
  readonly #inFlight = new Set<MessageInFlight>();
  readonly #held = new Set<MessageInFlight>();

  constructor(timeline: Timeline, random: Random, normal: Duration) {
    this.#timeline = timeline;
    this.#random = random;
    this.#normal = normal;
  }

  /** Delivers the message after `delay`, unless its sender crashes first. */
  carry(delivery: Delivery, delay: number, revise: Transmission['revise']): void {
    const flight = new MessageInFlight(this.#timeline, delivery, revise, () => {
      this.#inFlight.delete(flight);
      this.#held.delete(flight);
    });
    this.#inFlight.add(flight);
    flight.arriveAfter(delay);
  }

  crashed(node: NodeId): void {
    const fates = this.#random.pick<readonly Fate[]>(fateLists);
    for (const flight of this.#inFlight) {
      if (flight.delivery.from !== node) continue;
      this.#inFlight.delete(flight);
      const fate = this.#random.pick(fates);
      if (fate === 'lost') flight.drop();
      if (fate === 'delayed') flight.delay(maxDelay * 0.01 ** this.#random.unit(), this.#normal);
      if (fate !== 'held') continue;
      this.#held.add(flight);
      flight.delay(maxHold, this.#normal);
    }
  }

  restarted(node: NodeId): void {
    this.#release(({ from }) => from === node);
  }

  /** Must be called when `observer` presumes an incarnation of `suspect` dead. */
  suspected(observer: NodeId, suspect: NodeId): void {
    this.#release(({ from, to }) => from === suspect && to === observer);
  }

  #release(isDue: (delivery: Delivery) => boolean): void {
    for (const flight of this.#held) {
      if (!isDue(flight.delivery)) continue;
      this.#held.delete(flight);
      flight.delay(recoveryDelays * this.#normal * this.#random.unit(), this.#normal);
    }
  }
}
