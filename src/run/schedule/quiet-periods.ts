/**
 * Holds back new periodic faults while writes keep failing. Each nemesis is idle half of the time, but several are
 * rarely idle at once. Without quiet periods, a correct system may serve almost nothing, and would be indistinguishable
 * from one that has stopped serving.
 */
import type { Duration, Instant } from '../../core/time.ts';
import type { CompletedOperation } from './scheduler.ts';

/**
 * Durations in multiples of the nemesis interval. A quiet period starts once all writes have failed for the duration
 * `stall`. It ends when `rest` has passed since the next successful write, or when no fault has been active for
 * `maxRecovery`.
 */
const times = { stall: 2, rest: 0.5, maxRecovery: 3 };

export class QuietPeriods {
  readonly #interval: () => Duration;
  /** The time of the first failed write since the last successful write or the last quiet period. */
  #failingSince = Infinity;
  /** When the last fault was healed. Infinity while one is active. */
  #healedAt = Infinity;
  #restUntil = 0;

  constructor(interval: () => Duration) {
    this.#interval = interval;
  }

  onOperation(now: Instant, { result }: CompletedOperation): void {
    if (result === 'write-not-ok') this.#failingSince = Math.min(this.#failingSince, now);
    if (result !== 'write-ok') return;
    if (this.#isStalled(now)) this.#restUntil = now + times.rest * this.#interval();
    this.#failingSince = Infinity;
  }

  /** Must be called whenever the number of active faults may have changed. */
  onFaults(now: Instant, active: number): void {
    this.#healedAt = active > 0 ? Infinity : Math.min(this.#healedAt, now);
  }

  isQuiet(now: Instant): boolean {
    if (this.#isStalled(now) && now - this.#healedAt >= times.maxRecovery * this.#interval())
      this.#failingSince = Infinity;
    return this.#isStalled(now) || now < this.#restUntil;
  }

  #isStalled(now: Instant): boolean {
    return now - this.#failingSince >= times.stall * this.#interval();
  }
}
