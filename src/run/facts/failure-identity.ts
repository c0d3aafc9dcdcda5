/** Derives the identities of a run's failures from its report. src/report/failure-id.ts defines and compares them. */
import { basename } from 'node:path';
import type { NodeExit } from '../../core/observed/exits.ts';
import { splitPosition } from '../../core/observed/stack-trace.ts';
import { type FailureId, exitFindings, keyOf } from '../../report/failure-id.ts';
import type { Incident } from '../../report/incident.ts';
import type { FindingReport, ModelReport, RunReport } from '../../report/run-report.ts';
import { readQuotedExit } from '../../environments/quoted-exit.ts';
import { changesData, isUnfoundedRead } from './anomalies.ts';
import { type QuietPoint, readDump } from '../../core/store-commands.ts';
import { groupBy } from '../../core/group-by.ts';
import { formerError } from '../../stored/symptom-aliases.ts';

export type Failures = Pick<RunReport, 'models' | 'findings' | 'incidents' | 'falseSuspicions' | 'commandTally'>;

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

export function identifyFinding(found: FindingReport): FailureId {
  const { kind: finding, node, text, assertion } = found;
  if (assertion !== undefined) return { kind: 'finding', finding, message: assertion.id, error: assertion.id };
  const exit = readError(found);
  const { status = null, lastLine = '', message = status === null ? '' : lastLine } = exit;
  const error = `${status ?? ''} ${mask(node === '' ? message : message.replaceAll(node, 'nN'))}`.trim();
  const location = exit.position ?? findSourceLocation(text);
  const generalize = (own: string, place = findSourceLocation(text)): { message: string; file?: string } => ({
    message: mask(own),
    ...(place !== null && { file: basename(place.replace(/(?::\d+)+$/, '')) }),
  });
  const alias = formerError(finding, exit);
  return {
    kind: 'finding',
    finding,
    ...(exit.message && generalize(exit.message, exit.position)),
    ...(error !== '' && { error }),
    ...(location !== null && { location }),
    ...(alias && { alias: { kind: 'finding', finding, ...generalize(alias.message, alias.position) } }),
  };
}

/** Returns the identities of the violations, strongest claim and worst incident first, and then those of the findings. */
export function listFailures(report: Failures): readonly FailureId[] {
  const { models, findings, incidents } = report;
  const ids = [
    ...models
      .filter(({ judged, valid }) => judged && valid === false)
      .flatMap((one) => identifyViolations(one, report)),
    ...findings
      .toSorted((one, other) => one.at - other.at)
      .map((one) => Object.assign(identifyFinding(one), findRule(incidents[0]))),
  ];
  return Array.from(groupBy(ids, (id) => keyOf(id, 'build')).values(), ([first]) => first);
}

/** The warnings that are not about a rule of the protocol. */
const otherWarnings = new Set(['dead-thread', 'exit-after-stall']);

const findRule = ({ warning }: Partial<Incident> = {}): { readonly rule?: string } =>
  warning === undefined || otherWarnings.has(warning.kind) ? {} : { rule: warning.kind };

function identifyViolations(model: ModelReport, report: Failures): readonly FailureId[] {
  const incidents = report.incidents.filter((one) => one.promised && one.models.includes(model.model));
  const shared = {
    kind: 'violation',
    claim: model.model,
    ...(report.falseSuspicions && { hasFalseSuspicion: true as const }),
    ...(report.commandTally && { subjects: listSubjects(model, incidents[0]) }),
  } as const;
  const ids = incidents.flatMap((incident) =>
    [incident.anomaly, ...(incident.otherAnomalies ?? [])].map((anomaly): FailureId => ({
      ...shared,
      ...(changesData(anomaly) && { changesData: true }),
      ...(isUnfoundedRead(anomaly) && { isUnfounded: true }),
      ...findRule(incident),
      ...(anomaly !== undefined && { anomaly }),
    })),
  );
  return ids.length === 0 ? [shared] : ids;
}

function listSubjects({ refutation }: ModelReport, incident: Incident | undefined): readonly string[] {
  const dump = refutation?.operations.findLast(({ f }) => f === readDump);
  const { differences = [] } = (dump?.output ?? {}) as Partial<QuietPoint>;
  return differences.length > 0
    ? differences.map(({ type, facet }) => JSON.stringify([type, facet]))
    : [incident?.anomaly ?? []].flat();
}

/**
 * Returns the failure that shrinking or a replay looks for, or null if the run did not fail. It has no rule, because some
 * rules are detected by polling the nodes, which not every run does.
 */
export function findFailure(report: Failures): FailureId | null {
  const [main] = listFailures(report);
  if (main === undefined || main.kind === 'case') return null;
  const { rule: _, ...failure } = main;
  return failure;
}

/**
 * Returns the key by which a command groups its runs: the main failure, and the error of a node that did not start again.
 * Every such error makes the node stop serving, so the violation alone would not tell them apart.
 */
export function toGroupKey([main, ...others]: readonly FailureId[]): string {
  const startError = others.find((one) => one.kind === 'finding' && one.finding === 'no-restart');
  return [main ?? [], startError ?? []]
    .flat()
    .map((id) => keyOf(id, 'build'))
    .join();
}
