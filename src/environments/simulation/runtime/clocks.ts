/**
 * The wall clock and the monotonic clock of a simulated node. Both run at the node's rate, which a drift fault may
 * change. A new rate applies only from that moment on, so neither clock jumps. The new rate also applies to pending
 * timers. Only the wall clock can be stepped. Both clocks keep running across restarts, but the monotonic clock gets a
 * new origin in each incarnation.
 */
import { invariant, assertSimulation } from '../../../core/errors.ts';
import { type Cancel, type Duration, type Instant, type Now, instant } from '../../../core/time.ts';
import type { Timeline } from './timeline.ts';

interface Alarm {
  /** The alarm fires when the node's elapsed time (`#passed`) reaches this value. */
  readonly due: number;
  readonly fire: () => void;
  cancel: Cancel;
}

export class SimulatedClocks {
  readonly #timeline: Timeline;
  /**
   * `#since` is the true time of the last rate change, and `#passedThen` is how far the clocks had advanced by then.
   * They have run at `#rate` ever since.
   */
  #since = 0;
  #passedThen = 0;
  #rate = 1;
  #wallOffset: number;
  #monotonicOffset = 0;
  readonly #alarms = new Set<Alarm>();

  constructor(timeline: Timeline, wallOffset: number) {
    this.#timeline = timeline;
    this.#wallOffset = wallOffset;
  }

  now(): Now {
    const passed = this.#passed();
    return { wall: instant(passed + this.#wallOffset), monotonic: instant(passed + this.#monotonicOffset) };
  }

  /** Returns how far the wall clock is ahead of true time. */
  ahead(): Duration {
    return (this.#passed() + this.#wallOffset - this.#timeline.now()) as Duration;
  }

  /** Sets the monotonic clock to `at`. Called at the start of an incarnation. */
  restart(at: Instant): void {
    this.#monotonicOffset = at - this.#passed();
  }

  /** Fires when the monotonic clock has advanced by `delay`, never before. */
  after(delay: Duration, fire: () => void): Cancel {
    const alarm: Alarm = { due: this.#passed() + Math.max(0, delay), fire, cancel: () => {} };
    this.#alarms.add(alarm);
    this.#arm(alarm);
    return () => {
      this.#alarms.delete(alarm);
      alarm.cancel();
    };
  }

  /** Steps the wall clock. */
  step(by: Duration): void {
    this.#wallOffset += by;
  }

  /** From now on, both clocks advance by `rate` per unit of true time. 1 is a correct clock. */
  runAt(rate: number): void {
    invariant(rate > 0, () => `clock rate must be positive, got ${rate}`);
    if (rate === this.#rate) return;
    this.#passedThen = this.#passed();
    this.#since = this.#timeline.now();
    this.#rate = rate;
    for (const alarm of this.#alarms) {
      alarm.cancel();
      this.#arm(alarm);
    }
  }

  #arm(alarm: Alarm): void {
    alarm.cancel = this.#timeline.after(this.#until(alarm.due), () => {
      const passed = this.#passed();
      // Allow the timer to fire 1 ns early, because a fractional delay may leave a rounding error below a nanosecond.
      assertSimulation(
        passed + 1 >= alarm.due,
        () => `a timer for ${alarm.due} fired at ${passed}, at the clock rate ${this.#rate}`,
      );
      this.#alarms.delete(alarm);
      alarm.fire();
    });
  }

  #passed(): number {
    const elapsed = this.#timeline.now() - this.#since;
    return this.#passedThen + (this.#rate === 1 ? elapsed : Math.floor(elapsed * this.#rate));
  }

  /** Returns the true time until `#passed` reaches `due`, rounded up to whole nanoseconds. */
  #until(due: number): Duration {
    const now = this.#timeline.now();
    const wanted = due - this.#passedThen;
    let at = this.#since + (this.#rate === 1 ? wanted : Math.ceil(wanted / this.#rate));
    // The division may be off by a rounding error, but a timer must never be early.
    while (Math.floor((at - this.#since) * this.#rate) < wanted) at++;
    return (at - now) as Duration;
  }
}
