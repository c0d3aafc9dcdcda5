/**
 * One end of a two-way channel that delivers payloads in order and exactly once, also across restarts. It uses sequence
 * numbers, retransmission and cumulative acknowledgments, which are piggybacked on payloads where possible.
 *
 * The channel has no log of its own. Its owner calls `enqueue` and `markDelivered` while it applies a record, so that a
 * payload and its effect become durable together, and recovery repeats the calls. Acknowledgments are not logged: a
 * restarted node retransmits old payloads, and the peer discards them.
 */

export interface Segment<Payload> {
  /** The sequence number of the first payload, counting from 0. */
  readonly first: number;
  readonly payloads: readonly Payload[];
  /** The cumulative acknowledgment: the number of payloads that this segment's sender has delivered from its peer. */
  readonly ack: number;
}

const maxRetransmitted = 50;

export class DurableChannel<Payload> {
  /** The unacknowledged payloads. The first has the sequence number `#acknowledged`. */
  readonly #outbox: Payload[];
  #acknowledged: number;
  #delivered: number;
  /** The sequence number of the first payload that has not been transmitted. */
  #transmitted = 0;
  /** The value of `#transmitted` at the previous call of `takeOverdue`. */
  #overdue = 0;
  /** The payloads that have arrived but are not delivered, by sequence number. */
  readonly #inbox = new Map<number, Payload>();
  #owesAck = false;

  /** Creates an empty channel, or restores a `checkpoint`. */
  constructor({ first, payloads, ack }: Segment<Payload> = { first: 0, payloads: [], ack: 0 }) {
    this.#outbox = [...payloads];
    this.#acknowledged = first;
    this.#delivered = ack;
  }

  /** The number of unacknowledged payloads. The channel does not limit it, so its owner must. */
  get backlog(): number {
    return this.#outbox.length;
  }

  /** The number of payloads that were ever enqueued. */
  get enqueued(): number {
    return this.#acknowledged + this.#outbox.length;
  }

  get delivered(): number {
    return this.#delivered;
  }

  /** Whether payloads have arrived since the last outgoing segment. */
  get owesAck(): boolean {
    return this.#owesAck;
  }

  enqueue(payload: Payload): void {
    this.#outbox.push(payload);
  }

  /**
   * Accepts a segment, and returns the payloads that can now be delivered in order. The channel's owner must call
   * `markDelivered` once for each.
   */
  receive({ first, payloads, ack }: Segment<Payload>): Payload[] {
    this.#acknowledged += this.#outbox.splice(0, Math.max(0, ack - this.#acknowledged)).length;
    this.#owesAck ||= payloads.length > 0;
    for (const [index, payload] of payloads.entries())
      if (first + index >= this.#delivered) this.#inbox.set(first + index, payload);
    const ready: Payload[] = [];
    for (let next = this.#delivered; this.#inbox.has(next); next++) ready.push(this.#inbox.get(next) as Payload);
    return ready;
  }

  markDelivered(): void {
    this.#inbox.delete(this.#delivered++);
  }

  /** Returns the payloads that this incarnation has not transmitted yet, or null if there are none. */
  takeNew(): Segment<Payload> | null {
    const first = Math.max(this.#transmitted, this.#acknowledged);
    this.#transmitted = this.#acknowledged + this.backlog;
    return first < this.#transmitted ? this.#take(first, this.#transmitted) : null;
  }

  /**
   * Returns the oldest unacknowledged payloads for retransmission. Returns null if everything that was transmitted
   * before the previous call has been acknowledged.
   */
  takeOverdue(): Segment<Payload> | null {
    const isOverdue = this.#acknowledged < this.#overdue;
    this.#overdue = this.#transmitted;
    return isOverdue ? this.#take(this.#acknowledged, this.#acknowledged + maxRetransmitted) : null;
  }

  /** Returns a segment without payloads if an acknowledgment is owed, and otherwise null. */
  takeAck(): Segment<Payload> | null {
    return this.#owesAck ? this.#take(this.#acknowledged, this.#acknowledged) : null;
  }

  checkpoint(): Segment<Payload> {
    return { first: this.#acknowledged, payloads: [...this.#outbox], ack: this.#delivered };
  }

  #take(first: number, end: number): Segment<Payload> {
    this.#owesAck = false;
    const payloads = this.#outbox.slice(first - this.#acknowledged, end - this.#acknowledged);
    return { first, payloads, ack: this.#delivered };
  }
}
