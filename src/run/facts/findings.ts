/** Groups the findings of a run. */
import type { FindingReport } from '../../report/run-report.ts';
import { identifyFinding } from './failure-identity.ts';
import { type FailureId, matches } from '../../report/failure-id.ts';

/** The repeats of one finding, sorted by time. */
export type Repeats = readonly [FindingReport, ...FindingReport[]];

/** Whether the finding says that a store did not come back after its faults (drive/checks/durability.ts). */
export const isDurabilityKind = (kind: string): kind is 'no-restart' | 'unreadable' =>
  kind === 'no-restart' || kind === 'unreadable';

/** Groups the repeats of each crash, so that it is reported once. */
export function groupFindings(findings: readonly FindingReport[]): readonly Repeats[] {
  const groups: { readonly identity: FailureId; readonly repeats: [FindingReport, ...FindingReport[]] }[] = [];
  for (const finding of findings.toSorted((one, other) => one.at - other.at)) {
    const identity = identifyFinding(finding);
    const group = groups.find(
      (known) => known.repeats[0].kind === finding.kind && matches(identity, known.identity, 'kind'),
    );
    if (group === undefined) groups.push({ identity, repeats: [finding] });
    else group.repeats.push(finding);
  }
  return groups.map(({ repeats }) => repeats);
}

/** Returns the nodes on which a finding occurred, in order of first occurrence. */
export const failedNodes = (repeats: Repeats): readonly string[] => [
  ...new Set(repeats.flatMap(({ node }) => (node === '' ? [] : [node]))),
];

export const firstLine = (text: string): string => text.split('\n', 1)[0] ?? '';
