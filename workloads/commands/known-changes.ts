/** Lets a run go on after a change of its data that the search has already reported, so that one bug does not hide the next. */
import { groupBy } from '../../src/core/group-by.ts';
import type { CommandSupport, DumpRequest } from '../../src/core/store-commands.ts';
import { describeBreach } from './breach-text.ts';
import type { Breach, Ruling } from './rules.ts';

type Change = Extract<Breach, { readonly rule: 'stable' | 'rejected' }>;

/** After a change, the replicas still agree with each other, so later dumps can be compared with the changed one. */
export const isChange = (breach: Breach): breach is Change => breach.rule === 'stable' || breach.rule === 'rejected';

export interface WithoutKnown {
  /** The ruling without the known changes. If the run has no other failure, it keeps the first known ones. */
  readonly ruling: Ruling;
  /** Whether the run has only known changes, and at least one. */
  readonly isKnown: boolean;
  /** The objects of the known changes that `ruling` omits in favor of another failure. */
  readonly knownObjects: readonly string[];
}

/** `hasFinding` says whether the run has failed in a way that is no breach, such as a crash. */
export function skipKnownChanges(ruling: Ruling, support: CommandSupport, hasFinding: boolean): WithoutKnown {
  const isListed = (breach: Breach): boolean =>
    isChange(breach) &&
    (breach.offending.input as unknown as DumpRequest).known?.includes(describeBreach(breach, support).name) === true;
  // One bug often changes several objects, so the first change of a quiet point decides for all its changes.
  const groups = [...groupBy(ruling.breaches.filter(isChange), ({ offending }) => offending).values()];
  const known = groups.filter(([first]) => isListed(first));
  const skipped = new Set<Breach>(known.flat());
  const breaches = ruling.breaches.filter((breach) => !skipped.has(breach));
  if (breaches.length === 0 && !hasFinding)
    return { ruling: { ...ruling, breaches: known[0] ?? [] }, isKnown: known.length > 0, knownObjects: [] };
  const knownObjects = [...new Set(known.flat().map(({ difference }) => difference.object))];
  return { ruling: { ...ruling, breaches }, isKnown: false, knownObjects };
}
