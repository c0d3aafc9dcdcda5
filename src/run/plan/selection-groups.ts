import { type NemesisSelection, callsAdmin, changesMembers, corruptsData } from '../schedule/selection.ts';

type Group = 'membership' | 'admin' | 'corruption' | 'kills';

/** Groups the nemeses of a test by what they do to a store. A nemesis may be in several groups, or in none. */
export const groupSelections = (
  selections: readonly NemesisSelection[],
): Record<Group, readonly NemesisSelection[]> => ({
  membership: selections.filter(changesMembers),
  admin: selections.filter(callsAdmin),
  corruption: selections.filter(corruptsData),
  kills: selections.filter(({ nemesis }) => nemesis.needs.includes('kill')),
});
