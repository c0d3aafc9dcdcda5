/** Says which checks at the end of a run were complete. A pass claims only what the complete ones have shown. */

/** A check that the run has started. Checks that do not apply to the run are omitted. */
export interface CheckAccount {
  /** `tour` is the check of `anyMajorityServes`. */
  readonly name: 'final-reads' | 'tour';
  /** A clause that says what the check has left out. Absent if the check was complete. */
  readonly gap?: string;
}

/** Returns a suffix for the line of a model that holds, if the history lacks some final reads. Otherwise it is empty. */
export function qualifyHolding(checks: readonly CheckAccount[] = []): string {
  const gap = checks.find(({ name }) => name === 'final-reads')?.gap;
  return gap === undefined ? '' : `, but ${gap}`;
}
