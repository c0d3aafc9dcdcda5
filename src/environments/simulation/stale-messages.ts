/**
 * Holds messages across terms. A held message arrives when its recipient has the same role again, in a later term or
 * incarnation. For example, a vote from one election arrives during another, or a reply reaches a leader after its
 * reelection.
 *
 * Some messages of rare kinds are dropped instead of held. Messages that are still held when the recovery time starts
 * are dropped too. Unlike echoes.ts, this file duplicates no messages, so every node program must tolerate its effects.
 * In a recorded script of the run, a held message appears as an ordinary delayed message.
 */
import type { Transmission } from '../../core/choices.ts';
import { increment } from '../../core/increment.ts';
import type { NodeId } from '../../core/ids.ts';
import { isLeading } from '../../core/inspection.ts';
import type { Random } from '../../core/random.ts';
import type { Duration } from '../../core/time.ts';
import type { Encoded } from '../../protocol/encoding.ts';
import { isService } from '../../protocol/maelstrom/services.ts';
import { decodeFrame } from '../../protocol/wire.ts';
import { type NodeStep, type StepWatcher, shapeOf } from './node-step.ts';
import { type Delivery, MessageInFlight } from './runtime/message-in-flight.ts';
import type { MessageHolder } from './runtime/network.ts';
import type { Timeline } from './runtime/timeline.ts';

export interface StaleSettings {
  readonly probability: number;
  readonly maxHold: Duration;
  /** The longest normal delay. */
  readonly normal: Duration;
}

/**
 * The probability that a held message is released, by the change in its recipient:
 *
 * - `regained`: the recipient returns to the role that it had when the message was sent.
 * - `kept`: the recipient keeps that role in a new term. This probability is low, because a candidate that merely
 *   retries its election has rarely fallen behind yet, so a late vote would do no harm.
 * - `timedOut`: the recipient was a follower, and becomes a candidate.
 */
const releaseProbabilities = { regained: 0.8, kept: 0.2, timedOut: 0.4 };

/**
 * Messages of a kind with less than this fraction of the traffic, such as snapshots, are held `weight` times as often. Some
 * of those are lost instead, because random loss would seldom hit them.
 */
const rare = { fraction: 0.005, weight: 2.5, loss: 0.3 };

/**
 * If no node's role is known after this many messages, the messages are probably unreadable, for example because their
 * payload is binary. From then on, messages are classified by their length, and held for a random time.
 */
const maxMessagesWithoutRoles = 100;

interface Held {
  readonly kind: string;
  /** The recipient's role when the message was sent. */
  readonly role: string;
}

export class StaleMessages implements StepWatcher, MessageHolder {
  readonly #timeline: Timeline;
  readonly #random: Random;
  readonly #settings: StaleSettings;
  readonly #roles = new Map<NodeId, string>();
  /** The number of messages since the last election of a leader, by recipient and kind. */
  readonly #counts = new Map<string, number>();
  readonly #held = new Map<MessageInFlight, Held>();
  /** The number of messages of each kind in the whole run, and their sum. */
  readonly #totals = new Map<string, number>();
  #sent = 0;
  #withoutRoles = 0;

  constructor(timeline: Timeline, random: Random, settings: StaleSettings) {
    this.#timeline = timeline;
    this.#random = random;
    this.#settings = settings;
  }

  /**
   * Decides whether to hold or drop a message, and returns true if it does either. The probability falls with each
   * message of the same kind, and is reset when a leader is elected. Rare messages such as rejections are therefore
   * held more often than heartbeats, and a series of failed elections eventually ends.
   */
  hold(delivery: Delivery, frame: Encoded, revise: Transmission['revise']): boolean {
    // Never hold messages to or from Maelstrom's services, such as `lin-kv`. A node program may rely on their replies,
    // and they have no roles or elections.
    if (isService(delivery.from) || isService(delivery.to)) return false;
    const isOpaque = this.#roles.size === 0 && ++this.#withoutRoles > maxMessagesWithoutRoles;
    const role = isOpaque ? '' : this.#roles.get(delivery.to);
    if (role === undefined) return false;
    const { body } = decodeFrame(frame);
    const kind = `${body.type} ${isOpaque ? Math.floor(JSON.stringify(body).length / 8) : shapeOf(body)}`;
    const count = increment(this.#counts, `${delivery.to} ${kind}`);
    const total = increment(this.#totals, kind);
    const isRare = total < rare.fraction * ++this.#sent;
    const weight = isRare ? rare.weight : 1;
    if (!this.#random.chance((weight * this.#settings.probability) / Math.sqrt(count))) return false;
    const message = new MessageInFlight(this.#timeline, delivery, revise, () => {
      this.#held.delete(message);
    });
    if (isRare && this.#random.chance(rare.loss)) {
      message.drop();
      return true;
    }
    this.#held.set(message, { kind, role });
    message.delay(this.#settings.maxHold * (isOpaque ? this.#random.unit() : 1), this.#settings.normal);
    return true;
  }

  /** Releases only the rarest message, because the others would often restore the state that the restart has lost. */
  onStart(node: NodeId): void {
    const totalOf = ({ kind }: Held): number => this.#totals.get(kind) ?? 0;
    const [rarest] = [...this.#held]
      .filter(([message, { role }]) => message.delivery.to === node && role === 'follower')
      .toSorted(([, one], [, other]) => totalOf(one) - totalOf(other));
    if (rarest !== undefined) this.#release(rarest[0]);
  }

  onStep({ node, before, after }: NodeStep): void {
    if (before.role === after.role && before.term === after.term) return;
    this.#roles.set(node, after.role);
    if (isLeading(after)) this.#counts.clear();
    const ofSameRole = releaseProbabilities[before.role === after.role ? 'kept' : 'regained'];
    for (const [message, { role }] of this.#held) {
      const hasTimedOut = role === 'follower' && after.role === 'candidate';
      if (message.delivery.to !== node || (role !== after.role && !hasTimedOut)) continue;
      if (this.#random.chance(hasTimedOut ? releaseProbabilities.timedOut : ofSameRole)) this.#release(message);
    }
  }

  dropAll(): void {
    for (const message of this.#held.keys()) message.drop();
    this.#held.clear();
  }

  /** Most messages arrive before the real responses, and the others just after them. */
  #release(message: MessageInFlight): void {
    this.#held.delete(message);
    message.delay(6 * this.#settings.normal * this.#random.unit() ** 3, this.#settings.normal);
  }
}
