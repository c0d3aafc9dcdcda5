/** Ends the main phase of a run early, when the search that started the run has used up its time. */
import { type Duration, inMilliseconds, milliseconds } from '../../core/time.ts';

/** The shortest main phase that `--cut-at` accepts. */
const minLength = milliseconds(100);

export class Cut {
  /** The length of the main phase, once it has been decided. `--cut-at` with this value repeats the run exactly. */
  at: Duration | undefined;
  readonly #isDue: () => boolean;

  constructor(isDue: () => boolean) {
    this.#isDue = isDue;
  }

  /**
   * Returns the time at which the main phase must end, or undefined while it may go on. That time is the next whole
   * millisecond instead of `elapsed`. The driver polls several times at one instant, so a replay with `--cut-at` set to
   * `elapsed` could stop at an earlier poll than this run did.
   */
  poll(elapsed: Duration): Duration | undefined {
    if (this.at === undefined && this.#isDue())
      this.at = Math.max(minLength, milliseconds(Math.floor(inMilliseconds(elapsed)) + 1)) as Duration;
    return this.at;
  }
}
