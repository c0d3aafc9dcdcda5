/** The status that `harness serve` sends to its page. */
export interface Running {
  /** The running tests, oldest first. */
  readonly tests: readonly RunningTest[];
  /** A timestamp that changes whenever new results are recorded. */
  readonly resultsAt: number;
}

export interface RunningTest {
  readonly title: string;
  /** The environment and seed, such as `docker, seed 118`. */
  readonly about: string;
  /** The start time in ISO 8601 format. */
  readonly startedAt: string;
  /** The progress as text, such as `38 s left` or `final reads`. */
  readonly status: string;
  /** The completed fraction of the main phase, from 0 to 1. */
  readonly done: number;
  readonly counts: { readonly ok: number; readonly fail: number; readonly info: number };
  /** Operations per second since the last update, by the run's clock. Null after the main phase. */
  readonly rate: number | null;
  readonly faults: readonly string[];
}
