/** A message between nodes that can still be dropped or delayed after it was sent. A script records its final fate. */
import type { Transmission } from '../../../core/choices.ts';
import type { NodeId } from '../../../core/ids.ts';
import { type Cancel, type Instant, nanoseconds } from '../../../core/time.ts';
import type { Transit } from './message-observer.ts';
import type { Timeline } from './timeline.ts';

/** A message between nodes that takes a normal delay. */
export interface Delivery {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly transit: Transit | undefined;
  readonly arrive: () => void;
}

export class MessageInFlight {
  readonly delivery: Delivery;
  readonly #timeline: Timeline;
  readonly #revise: Transmission['revise'];
  readonly #onArrival: () => void;
  readonly #sentAt: Instant;
  #cancel: Cancel = () => {};

  constructor(timeline: Timeline, delivery: Delivery, revise: Transmission['revise'], onArrival: () => void) {
    this.delivery = delivery;
    this.#timeline = timeline;
    this.#revise = revise;
    this.#onArrival = onArrival;
    this.#sentAt = timeline.now();
  }

  arriveAfter(wait: number): void {
    const arrive = (): void => {
      this.#onArrival();
      this.delivery.arrive();
    };
    this.#cancel();
    this.#cancel = this.#timeline.after(nanoseconds(wait), arrive, true);
  }

  /**
   * Reschedules the message to arrive after `wait`. Its total delay is always made longer than `normal`, the longest
   * normal delay, because scripts require that of a delayed message.
   */
  delay(wait: number, normal: number): void {
    const elapsed = this.#timeline.now() - this.#sentAt;
    const delay = Math.max(normal + 1, elapsed + Math.ceil(wait));
    this.delivery.transit?.delayed();
    this.#revise?.(delay);
    this.arriveAfter(delay - elapsed);
  }

  drop(): void {
    this.#cancel();
    this.delivery.transit?.dropped('lost');
    this.#revise?.(null);
  }
}
