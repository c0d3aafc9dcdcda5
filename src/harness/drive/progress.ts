/** The phases of a run, and the limits on their time and steps. */

export type Phase = 'setup' | 'main' | 'liveness' | 'heal' | 'quiesce' | 'final' | 'converge' | 'end';

/** A snapshot of a running test, for the console and the log. */
export interface Progress {
  readonly phase: Phase;
  readonly counts: { readonly ok: number; readonly fail: number; readonly info: number };
  /** Descriptions of the active faults, such as `partition n3 | n1 n2 n4 n5`. */
  readonly active: readonly string[];
  /** Seconds remaining in the main phase. */
  readonly left: number;
}
