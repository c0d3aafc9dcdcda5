/**
 * Decides whether two failures are the same. Nodes, numbers and addresses never count. There are three degrees:
 *
 * - `identifyInBuild` is the strictest. It groups the seeds of a search and the cases of a sweep. They all run the same
 *   build, so the line of a crash counts too.
 * - `listSymptoms` compares across builds, for known failures and trends. It ignores lines and exit codes.
 * - `isSameWhenShrunk` is the most lenient, because a shorter run may reach a bug with other values. Replays on real
 *   nodes use it too, and so do the repeats of a crash within a run. It compares findings. Shrunk violations only need
 *   the same model, so a lost write may shrink to a stale read.
 */
import { basename } from 'node:path';
import type { NodeExit } from '../../core/observed/exits.ts';
import { splitPosition } from '../../core/observed/stack-trace.ts';
import { type FailureSymptom, distinctSymptoms, exitFindings } from '../../report/failure-symptom.ts';
import type { Incident } from '../../report/incident.ts';
import type { FindingReport, RunReport } from '../../report/run-report.ts';
import { readQuotedExit } from '../../environments/quoted-exit.ts';
import { formerError } from '../../stored/symptom-aliases.ts';
import { changesData } from './anomalies.ts';

type Failures = Pick<RunReport, 'models' | 'findings' | 'incidents'>;

/** A finding without its node and its time. */
export interface FindingIdentity {
  /** `FindingReport.kind`. */
  readonly finding: string;
  /** The position in the system's source, such as `systems/raft/node.ts:120:7`. Null if unknown. */
  readonly location: string | null;
  /**
   * The masked error message, after the status of an exit, or the unmasked id of an assertion. Empty if the kind of
   * finding has no such message.
   */
  readonly message: string;
}

/**
 * Removes the parts of a message that differ between runs, builds and machines: folders, addresses and numbers. Stored
 * symptoms contain the result, so it must not change.
 */
const mask = (message: string): string =>
  message
    .replaceAll(/(?<![\w.-])(?:\/[\w.@+-]+)+\//g, '')
    .replaceAll(/0x[\da-f]+|\b[\da-f]{8}(?:-?[\da-f]{4,})*\b|\b(?=[a-f]*\d)[\da-f]+\b|\d+/gi, 'N')
    .replaceAll(/(?<!\w)-?N(?:[.,] ?N)*/g, 'N');

/** Returns the first position in JavaScript or TypeScript that the text names, such as `systems/raft/node.ts:120:7`. */
export const findSourceLocation = (text: string): string | null =>
  /[\w./-]+\.[cm]?[jt]s:\d+(?::\d+)?/.exec(text)?.[0] ?? null;

/** The findings whose first line is an error message. The other findings list nodes and keys, which vary by seed. */
const errorFindings = ['crash', 'client', 'protocol', 'status'];

function readError({ kind, text, exit }: FindingReport): Partial<NodeExit> {
  if (exit !== undefined) return exit;
  if (exitFindings.includes(kind)) return readQuotedExit(text);
  const { summary, position } = splitPosition(text);
  return { ...(errorFindings.includes(kind) && { message: summary }), ...(position !== null && { position }) };
}

export function toIdentity(finding: FindingReport): FindingIdentity {
  if (finding.assertion !== undefined) return { finding: finding.kind, location: null, message: finding.assertion.id };
  const { status = null, lastLine = '', message = status === null ? '' : lastLine, position } = readError(finding);
  const anonymous = finding.node === '' ? message : message.replaceAll(finding.node, 'nN');
  return {
    finding: finding.kind,
    location: position ?? findSourceLocation(finding.text),
    message: `${status ?? ''} ${mask(anonymous)}`.trim(),
  };
}

/** The location or the message must match. Editing the source moves the location, and other values change the message. */
export const isSameWhenShrunk = (one: FindingIdentity, other: FindingIdentity): boolean =>
  one.finding === other.finding &&
  (one.message === other.message || (one.location !== null && one.location === other.location));

/**
 * Returns a key that is equal for failed runs with the same worst violation, or else with the same first finding. The error
 * of a node that did not start again also tells violations apart, because every such error makes the node stop serving.
 */
export function identifyInBuild({ models, findings, incidents }: Failures): string {
  const claims = models.flatMap(({ model, judged, valid }) => (judged && valid === false ? model : []));
  const worst = incidents.find((one) => one.promised && one.models.length > 0);
  const [first] = findings.toSorted((one, other) => one.at - other.at);
  const kinds = [...new Set(findings.map(({ kind }) => kind))].toSorted();
  const startError = findings
    .filter(({ kind }) => kind === 'no-restart')
    .slice(0, 1)
    .map(toIdentity);
  return JSON.stringify(
    claims.length > 0 ? [claims[0], worst?.anomaly, ...startError] : [kinds, first && toIdentity(first)],
  );
}

/** Returns the symptoms of the violations, worst first, and then those of the findings. */
export function listSymptoms({ models, findings, incidents }: Failures): readonly FailureSymptom[] {
  const violations = models.flatMap(({ model: claim, judged, valid }): readonly FailureSymptom[] => {
    if (!judged || valid !== false) return [];
    const own = incidents.filter((one) => one.promised && one.models.includes(claim));
    return own.length === 0 ? [{ kind: 'violation', claim }] : own.flatMap((one) => fromIncident(claim, one));
  });
  return distinctSymptoms([...violations, ...findings.map(fromFinding)]);
}

/** The warnings that are not about a rule of the protocol. */
const otherWarnings = new Set(['dead-thread', 'exit-after-stall']);

const fromIncident = (claim: string, { warning, anomaly: worst, otherAnomalies = [] }: Incident): FailureSymptom[] =>
  [worst, ...otherAnomalies].map((anomaly) =>
    warning === undefined || otherWarnings.has(warning.kind)
      ? { kind: 'violation', claim, ...(anomaly !== undefined && { anomaly }) }
      : { kind: 'violation', claim, rule: warning.kind, ...(changesData(anomaly) && { changesData: true }) },
  );

function fromFinding(found: FindingReport): FailureSymptom {
  if (found.assertion !== undefined) return { kind: 'finding', finding: found.kind, message: found.assertion.id };
  const error = readError(found);
  const alias = formerError(found.kind, error);
  const generalize = (text: string, place = findSourceLocation(found.text)): { message: string; file?: string } => ({
    message: mask(text),
    ...(place !== null && { file: basename(place.replace(/(?::\d+)+$/, '')) }),
  });
  return {
    kind: 'finding',
    finding: found.kind,
    ...(error.message && generalize(error.message, error.position)),
    ...(alias && { alias: { kind: 'finding', finding: found.kind, ...generalize(alias.message, alias.position) } }),
  };
}
