/** Groups failing seeds by symptom, so that a frequent bug does not hide a rare one. */
import { groupBy } from '../../core/group-by.ts';
import { type NodeWarning, warningKinds } from '../../core/node-warnings.ts';
import { symptomKey } from '../../report/failure-symptom.ts';
import type { SeedResult } from '../seed-result.ts';

export type FailureGroup = readonly [first: SeedResult, ...similar: SeedResult[]];

/** Returns the warning that most likely caused the seed's other warnings. */
export const findMainWarning = ({ warnings = [] }: SeedResult): NodeWarning | undefined =>
  warningKinds.flatMap((kind) => warnings.find((one) => one.kind === kind) ?? [])[0];

/** Keeps the order of the failures, both among the groups and within each. */
export const groupFailures = (failures: readonly SeedResult[]): readonly FailureGroup[] => [
  ...groupBy(failures, identifyGroup).values(),
];

/** Selects up to `count` failures with different symptoms, including the first. Prefers different headlines. */
export function selectExamples(failures: readonly SeedResult[], count: number): readonly SeedResult[] {
  const firsts = groupFailures(failures).map(([first]) => first);
  const headlines = firsts.map(maskHeadline);
  const distinct = firsts.filter((one, index) => headlines.indexOf(maskHeadline(one)) === index);
  return [...new Set([...distinct, ...firsts])].slice(0, count);
}

/**
 * The kinds of findings whose error text is ignored when failures are grouped. Their text lists nodes, keys or faults,
 * which differ in every seed.
 */
const varyingFindings = new Set(['liveness', 'divergence', 'unreadable', 'unsettled', 'availability']);

/**
 * Returns a key that is equal for the failures of one group. They have the same worst symptom. All seeds of a search
 * run the same build, so the key also has details that a symptom omits, such as the line of a crash.
 */
export function identifyGroup(failure: SeedResult): string {
  const { kind, cause, symptoms: [worst] = [] } = failure;
  const hasError = kind === 'finding' && cause?.kind === 'finding' && !varyingFindings.has(cause.finding);
  const error = hasError ? cause.error : '';
  return [worst && symptomKey(worst), maskHeadline(failure), maskNumbers(error), findMainWarning(failure)?.kind].join(
    '\n',
  );
}

const maskHeadline = ({ kind, headline, findings }: SeedResult): string =>
  kind === 'finding' && findings.length > 0 ? [...new Set(findings)].join() : maskNumbers(headline);

/** Removes numbers and their time units, but keeps line numbers as in `raft.go:241`. */
const maskNumbers = (text: string): string =>
  text.replaceAll(/(\.[a-z]+:\d+)|0x[\da-f]+|-?\d+(?:[.,]\d+)*(?: [µm]?s\b)?/g, '$1');
