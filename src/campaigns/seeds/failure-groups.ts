/** Groups failing seeds and cases by symptom, so that a frequent bug does not hide a rare one. */
import { groupBy } from '../../core/group-by.ts';
import { type NodeWarning, warningKinds } from '../../core/observed/node-warnings.ts';
import type { SeedResult } from '../seed-result.ts';

export type FailureGroup = readonly [first: SeedResult, ...similar: SeedResult[]];

/** Returns the warning that most likely caused the seed's other warnings. */
export const findMainWarning = ({ warnings = [] }: Pick<SeedResult, 'warnings'>): NodeWarning | undefined =>
  warningKinds.flatMap((kind) => warnings.find((one) => one.kind === kind) ?? [])[0];

/** Keeps the order of the failures, both among the groups and within each. */
export const groupFailures = (failures: readonly SeedResult[]): readonly FailureGroup[] => [
  ...groupBy(failures, identifyGroup).values(),
];

/**
 * Selects up to `count` failures, each from another group. Different symptoms come first. Failures that repeat a
 * symptom, but with another warning or at another site of a sweep, fill the rest.
 */
export function selectExamples(failures: readonly SeedResult[], count: number): readonly SeedResult[] {
  const firsts = groupFailures(failures).map(([first]) => first);
  const distinct = Array.from(groupBy(firsts, ({ identity }) => identity).values(), ([first]) => first);
  return [...new Set([...distinct, ...firsts])].slice(0, count);
}

/**
 * Returns a key that is equal for the failures of one group. It includes where a sweep injected its fault (`place`),
 * because different recovery bugs mostly have the same symptom, a lost write.
 */
export const identifyGroup = (failure: Pick<SeedResult, 'identity' | 'warnings' | 'place' | 'like'>): string =>
  JSON.stringify([failure.identity, findMainWarning(failure)?.kind, failure.place, failure.like?.name]);
