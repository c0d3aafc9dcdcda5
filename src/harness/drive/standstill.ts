import { type Duration, type Instant, milliseconds, nanoseconds, since } from '../../core/time.ts';

/** A tick that is less late than this is not a stall. */
const minStall = milliseconds(500);

/** Measures how long the harness itself was stalled, so that deadlines can be extended by that time. */
export class StallDetector {
  readonly #interval: Duration;
  #tickedAt: Instant;

  /** `interval` is the planned time between two ticks. */
  constructor(now: Instant, interval: Duration) {
    this.#tickedAt = now;
    this.#interval = interval;
  }

  /** Must be called on every tick. Returns the length of the stall before this tick, or 0 if the tick is on time. */
  measure(now: Instant): Duration {
    const stall = nanoseconds(since(this.#tickedAt, now) - this.#interval);
    this.#tickedAt = now;
    return stall < minStall ? nanoseconds(0) : stall;
  }
}
