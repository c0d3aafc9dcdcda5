/**
 * Runs a timeline at the pace of the real clock, so that processes on real time can use the simulated network and its
 * faults. Events keep their scheduled times and their order.
 */
import type { Observation } from '../../../core/observed/observations.ts';
import { type Duration, type Instant, instant, microseconds, milliseconds, seconds } from '../../../core/time.ts';
import type { Timeline } from './timeline.ts';

/**
 * An event may run this much ahead of its time, because Node's timers have a resolution of 1 ms. The error averages
 * out.
 */
const lead = microseconds(500);
/**
 * The timeline is suspended while it lags the real clock by more than this. Otherwise, after a stall of the harness,
 * timeouts would expire before the programs had received their requests.
 */
const maxLag = milliseconds(100);
/**
 * A run gets a warning if its timeline was suspended for at least `duration`, and for at least `fraction` of the run's
 * length.
 */
const notableStall = { duration: seconds(2), fraction: 0.1 };

export class RealTime {
  readonly #timeline: Timeline;
  #originMs = performance.now();
  /** The total time for which the timeline was suspended, in nanoseconds. */
  #stalled = 0;
  #wake: (() => void) | null = null;

  constructor(timeline: Timeline) {
    this.#timeline = timeline;
  }

  /** Schedules an event for the present moment. Must be used for everything that comes from outside the timeline. */
  post(fire: () => void): void {
    this.#timeline.after((this.#now() - this.#timeline.now()) as Duration, fire);
    this.#wake?.();
  }

  async runUntil(isDone: () => boolean): Promise<void> {
    while (!isDone()) {
      const until = instant(this.#now() + lead);
      while (!isDone() && this.#timeline.advance(until));
      if (!isDone()) await this.#wait();
    }
  }

  /**
   * Reports if the timeline was suspended for a long time. The clocks of the processes keep running during a
   * suspension, which can distort the run's measurements.
   */
  finalObservations(): readonly Observation[] {
    const notable = Math.max(notableStall.duration, notableStall.fraction * this.#timeline.now());
    return this.#stalled >= notable ? [{ kind: 'fell-behind', lag: this.#stalled }] : [];
  }

  #now(): Instant {
    const now = Math.floor((performance.now() - this.#originMs) * 1e6);
    const excess = Math.max(0, now - this.#timeline.nextAt - maxLag);
    this.#originMs += excess / 1e6;
    this.#stalled += excess;
    return instant(now - excess);
  }

  /**
   * Waits until the next event is due or an event is posted. Always yields first, so that Node.js can read the
   * programs' pipes.
   */
  async #wait(): Promise<void> {
    const delayMs = (this.#timeline.nextAt - this.#now()) / 1e6;
    if (delayMs > lead / 1e6)
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, Math.round(Math.min(delayMs, 100)));
        this.#wake = () => {
          clearTimeout(timer);
          resolve();
        };
      });
    this.#wake = null;
    await new Promise((resolve) => setImmediate(resolve));
  }
}
