/** Ends the main phase of a run early, once the time of a search is up. */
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

  /** Picks the next millisecond. The driver polls several times per instant, so a replay cut at `elapsed` could stop earlier. */
  poll(elapsed: Duration): Duration | undefined {
    if (this.at === undefined && this.#isDue())
      this.at = Math.max(minLength, milliseconds(Math.floor(inMilliseconds(elapsed)) + 1)) as Duration;
    return this.at;
  }
}
