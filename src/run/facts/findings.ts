/** Decides which findings are the same crash, within a run and across runs. */
import { splitPosition } from '../../core/stack-trace.ts';
import type { FindingReport } from '../../report/run-report.ts';

/** The repeats of one finding, sorted by time. */
export type Repeats = readonly [FindingReport, ...FindingReport[]];

/** A finding without its node and its time. */
export interface CrashIdentity {
  /** `FindingReport.kind`. */
  readonly finding: string;
  /** The position in the system's source, such as `systems/raft/node.ts:120:7`. Null if unknown. */
  readonly location: string | null;
  /**
   * The first line of the finding, without its node and location. Every number except an exit code is replaced with
   * `N`.
   */
  readonly message: string;
}

/** Whether the finding says that a store did not come back after its faults (drive/checks/durability.ts). */
export const isDurabilityKind = (kind: string): kind is 'no-restart' | 'unreadable' =>
  kind === 'no-restart' || kind === 'unreadable';

export function identifyCrash({ kind, node, text }: Pick<FindingReport, 'kind' | 'node' | 'text'>): CrashIdentity {
  const { summary: message, position } = splitPosition(text);
  const anonymous = node === '' ? message : message.replaceAll(node, 'nN');
  return {
    finding: kind,
    location: position ?? findSourceLocation(text),
    message: anonymous.replaceAll(/(code )?\d+(?:[.,]\d+)*/g, (match, code) =>
      kind === 'exit' && code !== undefined ? match : 'N',
    ),
  };
}

/**
 * Two crashes are the same if their locations or their messages match. One match is enough, because editing the source
 * moves the location, and different values change the message.
 */
export const isSameCrash = (one: CrashIdentity, other: CrashIdentity): boolean =>
  one.finding === other.finding &&
  (one.message === other.message ||
    addsCause(one, other) ||
    addsCause(other, one) ||
    (one.location !== null && one.location === other.location));

/**
 * Whether the message of `full` is the other crash's exit message with a cause appended. Older versions of harness
 * saved only a node program's exit code, without the cause.
 */
const addsCause = (full: CrashIdentity, { finding, message }: CrashIdentity): boolean =>
  finding === 'exit' && full.message.startsWith(`${message.slice(0, -1)}: `);

/** Groups the repeats of each crash, so that it is reported once. */
export function groupFindings(findings: readonly FindingReport[]): readonly Repeats[] {
  const groups: { readonly identity: CrashIdentity; readonly repeats: [FindingReport, ...FindingReport[]] }[] = [];
  for (const finding of findings.toSorted((one, other) => one.at - other.at)) {
    const identity = identifyCrash(finding);
    const group = groups.find((known) => isSameCrash(known.identity, identity));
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

/** Returns the first source location in the text, such as `systems/raft/node.ts:120:7`. */
export const findSourceLocation = (text: string): string | null =>
  /[\w./-]+\.[cm]?[jt]s:\d+(?::\d+)?/.exec(text)?.[0] ?? null;
