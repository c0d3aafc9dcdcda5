/** Groups failing seeds by symptom, so that a frequent bug does not hide a rare one. */
import { type NodeWarning, warningKinds } from '../core/node-warnings.ts';
import type { SeedResult } from './seed-result.ts';

export type FailureGroup = readonly [first: SeedResult, ...similar: SeedResult[]];

/** Returns the warning that most likely caused the seed's other warnings. */
export const findMainWarning = ({ warnings = [] }: SeedResult): NodeWarning | undefined =>
  warningKinds.flatMap((kind) => warnings.find((one) => one.kind === kind) ?? [])[0];

/** Keeps the order of the failures, both among the groups and within each. */
export function groupFailures(failures: readonly SeedResult[]): readonly FailureGroup[] {
  const groups = new Map<string, [SeedResult, ...SeedResult[]]>();
  for (const failure of failures) {
    const symptom = identifySymptom(failure);
    const group = groups.get(symptom);
    if (group === undefined) groups.set(symptom, [failure]);
    else group.push(failure);
  }
  return [...groups.values()];
}

/** Returns a key that is equal for failures with the same anomaly or error, and the same broken rule. */
export function identifySymptom(failure: SeedResult): string {
  const { headline, findings, reasons } = failure;
  // The description of a stall lists nodes and faults, which differ in every seed.
  const [error = ''] = findings[0] === 'liveness' ? [] : (reasons[0]?.split('\n') ?? []);
  return maskNumbers([headline, error, findMainWarning(failure)?.kind].join('\n'));
}

/** Removes numbers and their time units, but keeps line numbers as in `raft.go:241`. */
const maskNumbers = (text: string): string =>
  text.replaceAll(/(\.[a-z]+:\d+)|0x[\da-f]+|-?\d+(?:[.,]\d+)*(?: [µm]?s\b)?/g, '$1');
