/** Lets a run go on after a change of its data that the search has already reported, so that one bug does not hide the next. */
import { groupBy } from '../../src/core/group-by.ts';
import type { CommandSupport, DumpRequest } from '../../src/core/store-commands.ts';
import { describeBreach } from './breach-text.ts';
import type { Breach, Ruling } from './rules.ts';

type Change = Extract<Breach, { readonly rule: 'stable' | 'rejected' }>;

/** After a change, the replicas still agree with each other, so later dumps can be compared with the changed one. */
export const isChange = (breach: Breach): breach is Change => breach.rule === 'stable' || breach.rule === 'rejected';

export interface WithoutKnown {
  /** Has the breaches that are not known or, if there are none, those of the first quiet point with a known change. */
  readonly ruling: Ruling;
  /** Whether the run has only known changes, and at least one. */
  readonly isKnown: boolean;
  /** The objects of the known changes that `ruling` omits in favor of another breach. */
  readonly knownObjects: readonly string[];
}

export function skipKnownChanges(ruling: Ruling, support: CommandSupport): WithoutKnown {
  const isListed = (breach: Breach): boolean =>
    isChange(breach) &&
    (breach.offending.input as unknown as DumpRequest).known?.includes(describeBreach(breach, support).name) === true;
  // One bug often changes several objects, so the first change of a quiet point decides for all its changes.
  const groups = [...groupBy(ruling.breaches.filter(isChange), ({ offending }) => offending).values()];
  const known = groups.filter(([first]) => isListed(first));
  const skipped = new Set<Breach>(known.flat());
  const breaches = ruling.breaches.filter((breach) => !skipped.has(breach));
  if (breaches.length === 0)
    return { ruling: { ...ruling, breaches: known[0] ?? [] }, isKnown: known.length > 0, knownObjects: [] };
  const knownObjects = [...new Set(known.flat().map(({ difference }) => difference.object))];
  return { ruling: { ...ruling, breaches }, isKnown: false, knownObjects };
}
