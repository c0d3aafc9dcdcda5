/** Groups the findings of a run, so that repeats of the same crash are reported once. */
import type { FindingReport } from '../../report/run-report.ts';

/** The repeats of one finding, sorted by time. */
export type Repeats = readonly [FindingReport, ...FindingReport[]];

/** Groups the findings that differ only in their node, their time and the numbers in their message. */
export function groupFindings(findings: readonly FindingReport[]): readonly Repeats[] {
  const groups = new Map<string, [FindingReport, ...FindingReport[]]>();
  for (const finding of findings.toSorted((one, other) => one.at - other.at)) {
    const group = groups.get(signature(finding));
    if (group === undefined) groups.set(signature(finding), [finding]);
    else group.push(finding);
  }
  return [...groups.values()];
}

function signature({ kind, node, text }: FindingReport): string {
  const message = node === '' ? firstLine(text) : firstLine(text).replaceAll(node, '');
  if (kind === 'crash') return `${kind} ${findSourceLocation(text) ?? message.replaceAll(/\d+/g, 'N')}`;
  // Exit codes and signals distinguish exits, so their numbers are kept.
  return `${kind} ${findSourceLocation(text) ?? ''} ${message}`;
}

/** Returns the nodes on which a finding occurred, in order of first occurrence. */
export const failedNodes = (repeats: Repeats): readonly string[] => [
  ...new Set(repeats.flatMap(({ node }) => (node === '' ? [] : [node]))),
];

export const firstLine = (text: string): string => text.split('\n', 1)[0] ?? '';

/** Returns the first source location in the text, such as `systems/raft/node.ts:120:7`. */
export const findSourceLocation = (text: string): string | null =>
  /[\w./-]+\.[cm]?[jt]s:\d+(?::\d+)?/.exec(text)?.[0] ?? null;
