/** Summarizes a run as one row. */
import { traitsOf } from '../../src/core/environment-traits.ts';
import { formatDuration, formatTime } from '../../src/core/time-format.ts';
import { describeCaveat } from '../../src/report/caveats.ts';
import { computeFigures } from '../../src/report/figures.ts';
import { type Evidence, type Incident, type RoleChange, rolesByGroup, nameRole } from '../../src/report/incident.ts';
import { nameEntries } from '../../src/report/known-failures.ts';
import { modelNoun } from '../../src/report/labels.ts';
import type { PlanIdentity, RunOutcome, RunReport } from '../../src/report/run-report.ts';
import type { RunSummary, ShrunkSummary } from '../../src/report/run-summary.ts';
import { visibleRoles } from '../../src/report/timeline.ts';
import { groupSuffix } from '../groups.ts';
import { endedBefore, getIncidentFaults, incidentTime, isNeeded } from '../incidents.ts';
import { getReasons, getVerdict } from '../verdict.ts';
import { faultName, serviceNamer } from '../wording.ts';
import { distinctSymptoms } from '../../src/report/failure-id.ts';

/**
 * Returns the exit code of a row. With a planted bug, the row tests whether the harness finds that bug, so a passing
 * run counts as undecided.
 */
export const rowExitCode = ({ exitCode }: Pick<RunOutcome, 'exitCode'>, bug: string | null): RunOutcome['exitCode'] =>
  exitCode === 0 && bug !== null ? 2 : exitCode;

export const missedText = (bug: string): string => `The planted bug ${bug} was not found.`;

/** Summarizes a run. `folder` is its path in the results folder, or null if the run was not saved. */
export function summarizeRun(run: RunReport, folder: string | null = run.name): RunSummary {
  const { plan, outcome, durations, startedAt } = run;
  const incidents = outcome.exitCode === 1 ? run.incidents.filter(({ promised }) => promised) : [];
  const [first] = incidents;
  const sentence = first?.sentence ?? describeOutcome(run);
  return {
    ...identifyReport(run),
    ...(run.versions.store === undefined ? {} : { version: run.versions.store }),
    seeds: { first: plan.seed, count: 1, failed: outcome.exitCode === 1 ? 1 : 0 },
    startedAt,
    // A report does not record how long a simulation took in wall-clock time, so count 0. The command that ran the
    // simulation overwrites `seconds` later.
    seconds: durations.setup + (traitsOf(plan.environment).hasVirtualTime ? 0 : durations.run) + durations.check,
    kind: outcome.kind,
    exitCode: getVerdict(run) === 'valid' ? outcome.exitCode : rowExitCode(outcome, plan.bug),
    brief: first === undefined ? labelOutcome(run) : labelIncident(first),
    sentence: sentence && serviceNamer(run)(sentence),
    ...(first?.cause === undefined ? {} : { cause: first.cause }),
    ...(run.caveats && { notes: run.caveats.map(describeCaveat) }),
    ...(outcome.exitCode === 1 && run.symptoms && { symptoms: distinctSymptoms(run.symptoms) }),
    failures: incidents.length,
    during: first === undefined ? null : describeCircumstances(first, run),
    folder,
    holds: run.consistency?.holds ?? run.models.flatMap(({ model, valid }) => (valid === true ? [model] : [])),
    figures: computeFigures(run),
  };
}

/** Adds the failures that are like known ones to a row. If there are no other failures, `outcome` decides the row. */
export function withKnownRow(row: RunSummary, { kind, exitCode, headline, known, unlike }: RunOutcome): RunSummary {
  if (known === undefined || known.hasOthers) return { ...row, known, unlike };
  const names = nameEntries(known.entries.filter(({ isTolerated }) => exitCode !== 1 || !isTolerated));
  const brief = exitCode === 2 ? outcomeLabels[kind] : `failed like ${names}${exitCode === 0 ? ' (tolerated)' : ''}`;
  const failures =
    exitCode === 1 ? { failures: 1 } : { failures: 0, symptoms: undefined, seeds: { ...row.seeds, failed: 0 } };
  const sentence = row.exitCode === 2 && exitCode === 2 && known.total > 1 ? row.sentence : headline;
  return { ...row, ...failures, kind, exitCode, brief, sentence, during: null, holds: [], known };
}

/** Summarizes a shrunk run. Returns undefined if the run was not produced by shrinking, or did not fail. */
export function summarizeShrunkRun(run: RunReport, folder: string): ShrunkSummary | undefined {
  if (run.shrunk === undefined || run.outcome.exitCode !== 1) return undefined;
  const { sentence, cause, during } = summarizeRun(run, folder);
  const { before, after, anomaly, isComplete } = run.shrunk;
  const sizes = { before, after, ...(anomaly && { anomaly }), isComplete };
  return { folder, sentence, ...(cause === undefined ? {} : { cause }), during, ...sizes };
}

/**
 * Identifies the plan of a run. A scripted run counts as a separate plan, so that its result is not compared with
 * ordinary runs that have the same options.
 */
function identifyReport(run: RunReport): Identity {
  const { plan, command, planCommand } = run;
  const identity = identifyRun({ ...plan, nemesis: plan.nemeses.join(',') }, run.identity, command);
  if (planCommand === undefined) return identity;
  return { ...identity, title: identity.title + scriptSuffix, plan: `${scriptPrefix}${identity.plan}` };
}

/** The prefixes of a row's `plan` field that mark the row as a scripted run or as a sweep. */
const scriptPrefix = 'replay ';
const sweepPrefix = 'sweep ';
const scriptSuffix = ', script';

export const isScriptRow = ({ plan }: Pick<RunSummary, 'plan'>): boolean => plan.startsWith(scriptPrefix);

export type Identity = Pick<
  RunSummary,
  'title' | 'system' | 'bug' | 'set' | 'workload' | 'nemesis' | 'environment' | 'plan' | 'repeat'
>;

/** Returns the fields of a row that identify what was tested. `repeat` is the command that repeats the run. */
export function identifyRun(
  {
    system,
    bug,
    workload,
    environment,
    nemesis,
  }: Pick<RunSummary, 'system' | 'bug' | 'workload' | 'environment' | 'nemesis'>,
  { plan, set }: PlanIdentity,
  repeat: string,
): Identity {
  const tested = { system, bug, set, workload, nemesis: nemesis === '' ? 'none' : nemesis };
  return { ...tested, title: formatTitle(tested), environment, plan, repeat };
}

type Titled = Pick<RunSummary, 'system' | 'bug' | 'set' | 'workload' | 'nemesis'>;

/**
 * Formats a title such as `raft × partition`. The bug, options and workload appear only if they differ from the
 * defaults.
 */
export const formatTitle = (row: Titled): string =>
  `${formatSubject(row)} × ${row.nemesis === 'none' ? 'no faults' : row.nemesis}${workloadSuffix(row)}`;

/**
 * Formats a row's title without the nemesis and the planted bug, for a table that has a column per nemesis. The title
 * of a sweep is returned unchanged, because it contains no nemesis and no bug.
 */
export function formatRowLabel(row: RunSummary): string {
  if (row.plan.startsWith(sweepPrefix)) return row.title;
  return `${formatSubject({ ...row, bug: null })}${workloadSuffix(row)}${isScriptRow(row) ? scriptSuffix : ''}`;
}

function formatSubject({ system, bug, set }: Titled): string {
  const variant = [...(bug === null ? [] : [`bug ${bug}`]), ...(set === '' ? [] : [set])].join(', ');
  return variant === '' ? system : `${system} (${variant})`;
}

const workloadSuffix = ({ workload }: Titled): string => (workload === 'register' ? '' : `, ${workload}`);

/** Labels an incident in a few words, such as `linearizability violated`. */
function labelIncident({ models: [model], evidence, nodes }: Incident): string {
  return model === undefined ? evidenceLabels[evidence.kind](nodes[0] ?? 'a node') : `${modelNoun(model)} violated`;
}

const evidenceLabels: { readonly [kind in Evidence['kind']]: (node: string) => string } = {
  key: () => 'consistency violated',
  cycle: () => 'consistency violated',
  replicas: () => 'replicas diverged',
  crash: (node) => `${node} failed`,
  progress: () => 'no progress',
};

/** The labels for runs without an incident. */
export const outcomeLabels: { readonly [kind in RunOutcome['kind']]: string } = {
  valid: 'passed',
  violated: 'claim violated',
  finding: 'failed',
  unknown: 'undecided',
  inconclusive: 'inconclusive',
};

/** Returns the sentence for a run without an incident, or null if there is nothing to report. */
function describeOutcome(run: RunReport): string | null {
  const { outcome, plan } = run;
  if (outcome.exitCode === 0) return plan.bug === null ? null : missedText(plan.bug);
  return getReasons(run)[0] ?? outcome.headline;
}

function labelOutcome(run: RunReport): string {
  if (getVerdict(run) === 'missed') return 'bug not found';
  const held = run.models.find(({ claimed, judged, valid }) => claimed && judged && valid === true);
  return run.outcome.kind === 'valid' && held !== undefined
    ? `${modelNoun(held.model)} holds`
    : outcomeLabels[run.outcome.kind];
}

/**
 * Describes the faults and leaders at the time of an incident, such as `partition n3 | n1 n2; n1 is the leader (since
 * 6.50 s), n3 still acts as leader`. Returns null if there were none. Omits the faults that the failure depends on,
 * because `cause` names them.
 */
function describeCircumstances(
  incident: Incident,
  run: Pick<RunReport, 'faults' | 'roles' | 'disruptions'>,
): string | null {
  const faults = getIncidentFaults(incident, run)
    .filter((fault) => !isNeeded(incident, fault))
    .slice(0, 2)
    .map((fault) => {
      const gap = endedBefore(incident, fault);
      return gap === null ? faultName(fault) : `${faultName(fault)}, ended ${formatDuration(gap)} earlier`;
    });
  const leaders = describeLeaders(incidentTime(incident), rolesByGroup(visibleRoles(run)).get(incident.group) ?? []);
  const parts = [...faults, ...(leaders === '' ? [] : [leaders])];
  return parts.length === 0 ? null : parts.join('; ');
}

/** Describes every node that considers itself the leader, newest first. */
function describeLeaders(at: number, roles: readonly RoleChange[]): string {
  const last = new Map<string, RoleChange>();
  for (const change of roles) if (change.at <= at) last.set(change.node, change);
  const [newest, ...others] = [...last.values()]
    .filter(({ leads }) => leads)
    .toSorted((one, other) => (other.term ?? 0) - (one.term ?? 0) || other.at - one.at);
  if (newest === undefined) return '';
  const since = newest.at === 0 ? '' : ` (since ${formatTime(newest.at)})`;
  return [
    `${newest.node} is the ${nameRole(newest)}${groupSuffix(newest)}${since}`,
    ...others.map((other) => `${other.node} still acts as ${nameRole(other)}`),
  ].join(', ');
}
