/** Says which checks at the end of a run were complete. A pass claims only what the complete ones have shown. */

/** `tour` checks a store's declaration `anyMajorityServes`, and `convergence` checks `converges`. */
export type CheckName = 'final-reads' | 'tour' | 'convergence';

/** How far a run got with one check. A guarantee that the store does not declare has no account. */
export interface CheckAccount {
  readonly name: CheckName;
  /** A clause that says what the check has left out. Absent if the check was complete, or was skipped. */
  readonly gap?: string;
  /** Why the check did not apply to this run. Absent if it did. */
  readonly skipped?: keyof typeof skipReasons;
}

/** Each clause follows "because". */
export const skipReasons = {
  options: 'that needs --env sim and --recovery-time',
  tour: 'that needs partitions, at least three nodes, a single leader, and no fault with a lasting effect',
  comparison: 'the replicas were not all compared, or a fault may have had a lasting effect',
} as const;

/** The field of a store's definition that each check tests. The final reads need no declaration. */
export const declarations: { readonly [Name in CheckName]?: string } = {
  tour: 'anyMajorityServes',
  convergence: 'converges',
};

/** Returns the sentences to append to the headline of a pass, one for each declaration whose check has a gap. */
export const qualifyPass = (checks: readonly CheckAccount[] = []): string =>
  checks
    .filter(({ name, gap }) => name in declarations && gap !== undefined)
    .map(({ name }) => ` The check of ${declarations[name]} was incomplete.`)
    .join('');

/** Returns the notes of a pass that name the declarations whose checks were skipped. */
export const describeSkipped = (checks: readonly CheckAccount[] = []): readonly string[] =>
  Object.entries(skipReasons).flatMap(([reason, clause]) => {
    const fields = checks.filter(({ skipped }) => skipped === reason).map(({ name }) => declarations[name]);
    return fields.length === 0 ? [] : `The run did not check ${fields.join(' or ')}, because ${clause}.`;
  });

/** Returns a suffix for the line of a model that holds, if the history lacks some final reads. Otherwise it is empty. */
export function qualifyHolding(checks: readonly CheckAccount[] = []): string {
  const gap = checks.find(({ name }) => name === 'final-reads')?.gap;
  return gap === undefined ? '' : `, but ${gap}`;
}
