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
 * Selects up to `count` failures that differ from each other. Failures with different symptoms come first. If there is
 * room, it adds failures that differ only in a detail, such as a node's warning or the location of the fault.
 */
export function selectExamples(failures: readonly SeedResult[], count: number): readonly SeedResult[] {
  const firsts = groupFailures(failures).map(([first]) => first);
  const distinct = Array.from(groupBy(firsts, ({ identity }) => identity).values(), ([first]) => first);
  return [...new Set([...distinct, ...firsts])].slice(0, count);
}

/**
 * Returns the key by which failures are grouped. For a sweep, the key includes where the fault was injected (`place`).
 * The symptom alone would merge different recovery bugs, because most of them show up as a lost write.
 */
export const identifyGroup = (failure: Pick<SeedResult, 'identity' | 'warnings' | 'place' | 'like'>): string =>
  JSON.stringify([failure.identity, findMainWarning(failure)?.kind, failure.place, failure.like?.name]);
