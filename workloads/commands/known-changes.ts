/**
 * Lets a run go on after a bug that `harness explore` has already reported, so that one bug does not hide the next.
 * This applies only to data that has changed on all replicas alike, such as a list that loses an element in a restart.
 */
import { groupBy } from '../../src/core/group-by.ts';
import type { CommandSupport, DumpRequest } from '../../src/core/store-commands.ts';
import { describeBreach } from './breach-text.ts';
import type { Breach, Ruling } from './rules.ts';

type Change = Extract<Breach, { readonly rule: 'stable' | 'rejected' }>;

/** Whether the violation is an unexpected change of the data. The replicas still agree, so the run can go on. */
const isChange = (breach: Breach): breach is Change => breach.rule === 'stable' || breach.rule === 'rejected';

export interface WithoutKnown {
  /**
   * The checker's result, without the bugs that `harness explore` has already reported. If the run has no other
   * failure, the first of those bugs stays in the result, so that the run still fails.
   */
  readonly ruling: Ruling;
  /** Whether the run has failed, but only with bugs that were already reported. */
  readonly isKnown: boolean;
  /** The keys or tables affected by bugs that were already reported. Empty unless the run also has a new failure. */
  readonly knownObjects: readonly string[];
}

/**
 * Removes the violations that `harness explore` has already reported. `hasFinding` is true if the run also has a
 * failure that this workload does not check for, such as a crash.
 */
export function skipKnownChanges(ruling: Ruling, support: CommandSupport, hasFinding: boolean): WithoutKnown {
  const isListed = (breach: Breach): boolean =>
    isChange(breach) &&
    (breach.offending.input as unknown as DumpRequest).known?.includes(describeBreach(breach, support).name) === true;
  // One bug often changes several keys or tables at once, so group the changes by the dump that revealed them. Skip a
  // whole group if its first change has already been reported.
  const groups = [...groupBy(ruling.breaches.filter(isChange), ({ offending }) => offending).values()];
  const known = groups.filter(([first]) => isListed(first));
  const skipped = new Set<Breach>(known.flat());
  const breaches = ruling.breaches.filter((breach) => !skipped.has(breach));
  if (breaches.length === 0 && !hasFinding)
    return { ruling: { ...ruling, breaches: known[0] ?? [] }, isKnown: known.length > 0, knownObjects: [] };
  const knownObjects = [...new Set(known.flat().map(({ difference }) => difference.object))];
  return { ruling: { ...ruling, breaches }, isKnown: false, knownObjects };
}
