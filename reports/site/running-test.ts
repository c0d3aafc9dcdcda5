/** What `harness serve` tells its page about the tests that are running. */
export interface Running {
  /** The oldest first. */
  readonly tests: readonly RunningTest[];
  /** Changes when the store has new results. */
  readonly resultsAt: number;
}

export interface RunningTest {
  readonly title: string;
  /** `docker, seed 118` */
  readonly about: string;
  /** ISO 8601. */
  readonly startedAt: string;
  /** `38 s left`, `final reads` */
  readonly status: string;
  /** From 0 to 1, of the main phase. */
  readonly done: number;
  readonly counts: { readonly ok: number; readonly fail: number; readonly info: number };
  /** Operations per second since the last time, on the clock of the run; null after the main phase. */
  readonly rate: number | null;
  readonly faults: readonly string[];
}
