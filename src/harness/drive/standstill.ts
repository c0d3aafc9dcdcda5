import { type Duration, type Instant, milliseconds, nanoseconds, since } from '../../core/time.ts';

/** A tick that is less late than this is not a stall. */
const least = milliseconds(500);

/** Measures how long the harness itself was stalled, so that deadlines can be extended by that time. */
export class Standstill {
  readonly #every: Duration;
  #tickedAt: Instant;

  /** `interval` is the planned time between two ticks. */
  constructor(now: Instant, every: Duration) {
    this.#tickedAt = now;
    this.#every = every;
  }

  /** Must be called on every tick. Returns the length of the stall before this tick, or 0 if the tick is on time. */
  before(now: Instant): Duration {
    const lost = nanoseconds(since(this.#tickedAt, now) - this.#every);
    this.#tickedAt = now;
    return lost < least ? nanoseconds(0) : lost;
  }
}
