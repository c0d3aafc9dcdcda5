/**
 * Combines all results of a run into its outcome. The order of precedence is: violated, finding, unknown, inconclusive,
 * valid.
 */
import { formatCount, pluralize, withPeriod } from '../../../core/format.ts';
import type { ControlOutcome } from '../../../core/observed/observations.ts';
import { formatElapsed } from '../../../core/time-format.ts';
import { type CheckAccount, qualifyPass } from '../../../report/checks.ts';
import { listFailingEvents } from '../../../report/notices.ts';
import {
  type Statement,
  type UnservingNodes,
  type VerdictReason,
  describeReason,
  describeUnserving,
  listModels,
  midSentence,
  moreRounds,
} from '../../../report/reasons.ts';
import type { FindingReport, ModelReport, Outage, RunOutcome } from '../../../report/run-report.ts';
import { type Coverage, finalReadsItem, memoryItem } from '../coverage/coverage-item.ts';
import { toleranceItem } from '../excuses/corruption.ts';
import { restartItem } from '../excuses/failed-restarts.ts';
import { type Repeats, failedNodes, firstLine, groupFindings } from '../../facts/findings.ts';
import { withEffect } from '../observation-effects.ts';

/** An outcome whose reasons are still data. `toOutcome` turns them into text. */
export interface Verdict extends Omit<RunOutcome, 'reasons'> {
  readonly reasons: readonly VerdictReason[];
}

export const toOutcome = ({ reasons, ...verdict }: Verdict): RunOutcome => ({
  ...verdict,
  reasons: reasons.map(describeReason),
});

/** A remark that is shown with the verdict, but does not change it. A plain string is a remark without advice. */
export type Note = string | Statement | VerdictReason;

const toReason = (note: Note): VerdictReason =>
  typeof note === 'string' ? { kind: 'remark', text: note } : 'kind' in note ? note : { kind: 'remark', ...note };

export interface OutcomeInput {
  /** The system's name, including any planted bug: `Raft with the bug stale-read`. */
  readonly subject: string;
  /** The planted bug that the run is expected to find. */
  readonly bug?: string | null;
  readonly models: readonly ModelReport[];
  readonly findings: readonly FindingReport[];
  readonly coverage: readonly Coverage[];
  readonly checks?: readonly CheckAccount[];
  readonly notes: readonly Note[];
  /** The models that the workload can check. */
  readonly decidable: readonly string[];
  /** The workload's functions that no claim covers. */
  readonly unclaimed?: readonly string[];
  /** Whether the system has no claim at all with these options, and `--claim` is not set. */
  readonly claimsNothing?: boolean;
  /**
   * Whether the run followed a script. A script needs no successful operation if it only tests that nothing crashes.
   */
  readonly isScript?: boolean;
  /** Whether any operation succeeded. If not, no claim was checked, and the coverage items give the reason. */
  readonly hasResults?: boolean;
  /** Whether the workload has an unexplained observation, such as a race that recurs too rarely. */
  readonly hasUnexplained?: boolean;
  /** The number of operations that a node program received. Set only if the program completed none of them. */
  readonly unserved?: number | undefined;
  /**
   * The system calls that the simulation refused before a failure. Such a failure does not count against the system.
   */
  readonly refusedCalls?: readonly string[] | undefined;
  /**
   * The outcome of a second run with the same seed but without clock faults. Set only if that run showed that a clock
   * fault was the reason why this run recovered too slowly.
   */
  readonly clockControl?: ControlOutcome | undefined;
  readonly refusedToStart?: readonly string[];
  /** Whether a node in `refusedToStart` has never completed a start. Such a run cannot pass. */
  readonly hasFailedFirstStart?: boolean;
  readonly unserving?: UnservingNodes | null;
  /** Whether the system cannot run as local processes. */
  readonly needsDocker?: boolean;
}

/** The details that a headline mentions. They change its wording, but never the kind of the outcome. */
export interface Highlights {
  /** The name of the anomaly that violates the claims, such as `stale read`. */
  readonly anomaly?: string | undefined;
  /** Whether the worst incident is part of a split brain. */
  readonly isSplitBrain?: boolean;
  /**
   * Whether the most serious failure is a finding, such as a crash. If the run also violated a consistency model, the
   * headline then names the finding first.
   */
  readonly isFindingWorse?: boolean;
  /** Set if the store lost every key at once, or every key of this replication group. */
  readonly wiped?: { readonly group?: string } | undefined;
  /** The period at the end of the run in which no operation succeeded, in the cluster or in one group. */
  readonly openOutage?: Outage | undefined;
  /** The nodes that exited while they were restarting after a kill. */
  readonly failedRestarts?: readonly string[];
}

/** The shortest outage at the end of a run that the headline mentions, in nanoseconds. */
const minFinalOutage = 10e9;

export function judge(input: OutcomeInput, highlights: Highlights = {}): Verdict {
  const { findings, hasResults } = input;
  const { openOutage } = highlights;
  const decision = decide(input);
  const verdict = 'headline' in decision ? decision : { ...decision, headline: describeFailure(input, highlights) };
  const length = openOutage === undefined ? 0 : openOutage.to - openOutage.from;
  // Do not mention the outage if the system stalled or never worked, because the headline already implies it.
  if (length < minFinalOutage || hasResults === false || findings.some(({ kind }) => kind === 'liveness'))
    return verdict;
  const subject = openOutage?.group === undefined ? 'No operation' : `No operation of ${openOutage.group}`;
  const headline = `${withPeriod(verdict.headline)} ${subject} succeeded in the last ${formatElapsed(length)} of the run.`;
  return { ...verdict, headline };
}

const listViolated = (models: readonly ModelReport[]): readonly string[] =>
  namesOf(models.filter(({ judged, valid }) => judged && valid === false));

/** Returns the headline of a run that has violated a claim, or that has a finding. */
function describeFailure(input: OutcomeInput, highlights: Highlights): string {
  const { subject, models, findings } = input;
  const { anomaly, wiped, failedRestarts: down = [] } = highlights;
  const violated = listViolated(models);
  const groups = groupFindings(findings);
  if (violated.length === 0) {
    const isOnlyStall = findings.every(({ kind }) => kind === 'liveness');
    const headline = `${subject} ${(isOnlyStall ? describeUnserved(input) : null) ?? `${summarizeFindings(groups)}.`}`;
    return down.length === 0 ? headline : `${headline} ${down.join(', ')} did not come back after a kill.`;
  }
  const finding = highlights.isFindingWorse === true ? `${summarizeFindings(groups)}, and ` : '';
  const details = `${anomaly === undefined ? '' : `: ${anomaly}`}${highlights.isSplitBrain === true ? ' during a split brain' : ''}`;
  return [
    `${subject} ${finding}violated ${listModels(violated)}${details}.`,
    ...(wiped === undefined
      ? []
      : [`Every key${wiped.group === undefined ? '' : ` of ${wiped.group}`} was lost at once.`]),
    ...(finding === '' && groups.length > 0 ? [`It also ${summarizeFindings(groups)}.`] : []),
  ].join(' ');
}

/**
 * Decides the outcome. For a failed run, the caller adds the headline, because it needs details such as the name of the
 * anomaly.
 */
function decide(input: OutcomeInput): Verdict | Omit<Verdict, 'headline'> {
  const { subject, models, findings, coverage, decidable, refusedCalls } = input;
  const judged = models.filter((model) => model.judged);
  const undecided = judged.filter(({ valid }) => valid === 'unknown');
  const unmet = coverage.flatMap(({ met, ...item }): readonly VerdictReason[] =>
    met ? [] : [{ kind: 'coverage', ...item }],
  );
  const notes = input.notes.map(toReason);
  const reasons = [...groupFindings(findings).map(toFindingReason), ...unmet, ...notes];
  // If the run has failed, do not advise raising `--set rounds`. A run stops at its failure, so more rounds change
  // nothing.
  const ofFailure = reasons.filter((reason) => !('advice' in reason && reason.advice?.includes(moreRounds)));
  if (listViolated(models).length > 0) return { kind: 'violated', exitCode: 1, reasons: ofFailure };
  if (findings.length > 0) return { kind: 'finding', exitCode: 1, reasons: ofFailure };
  // The simulation ran out of memory. Report the run as undecided, not as inconclusive: a search over many seeds
  // tolerates a few inconclusive runs, but names every undecided one.
  if (coverage.some(({ name }) => name === memoryItem)) {
    const headline = `Undecided: ${midSentence(subject)} needed more memory than the simulation has.`;
    return { kind: 'unknown', exitCode: 2, headline, reasons: unmet };
  }
  if (refusedCalls !== undefined) {
    const why = `${midSentence(subject)} failed after the simulation had refused ${refusedCalls.join(' and ')}.`;
    const environment = input.needsDocker === true ? 'docker' : 'local';
    return inconclusive(why, [{ kind: 'refused-calls', calls: refusedCalls, environment }, ...notes]);
  }
  const excuse = findExcuse(subject, coverage);
  if (excuse !== null) return inconclusive(excuse, reasons);
  if (undecided.some(({ model }) => decidable.includes(model))) {
    const headline = `Undecided: the checker could not determine whether ${midSentence(subject)} satisfies ${listModels(namesOf(undecided))}.`;
    const open = undecided.map(({ model, summary }) => ({ kind: 'undecided-model', model, summary }) as const);
    return { kind: 'unknown', exitCode: 2, headline, reasons: [...open, ...reasons] };
  }
  const unchecked = undecided.map(({ model, summary }) => ({ kind: 'unchecked-model', model, summary }) as const);
  // What has ended the run comes first, because it causes the other gaps.
  const gaps = [...unmet.filter(hasEndedRun), ...unchecked, ...unmet.filter((gap) => !hasEndedRun(gap))];
  if (input.clockControl !== undefined) return judgeClockDelay(input, gaps, notes);
  if (judged.length === 0 && models.some(({ exceeded }) => exceeded !== undefined))
    return exceededOutcome(subject, models, [...notes, ...unmet]);
  return judgeCoverage(input, judged, gaps, notes);
}

const hasEndedRun = (gap: VerdictReason): boolean =>
  gap.kind === 'coverage' && withEffect(gap.observations ?? [], 'failure').length > 0;

/** Whether a coverage requirement is unmet only because some node was not ready in time after the faults had healed. */
function isLateRecovery(gap: VerdictReason): boolean {
  const observations = gap.kind === 'coverage' ? (gap.observations ?? []) : [];
  return observations.length > 0 && observations.every((one) => one.kind === 'not-ready' && one.phase === 'quiesce');
}

/**
 * Returns the verdict of a run that recovered too slowly after a clock fault. For example, setting a clock back can
 * delay an election. Harness has made a control run with the same seed but without clock faults, which recovered in
 * time. The slow recovery is therefore no failure. The verdict is a pass only if the control run also passed all other
 * checks.
 */
function judgeClockDelay(
  { subject, clockControl, checks }: OutcomeInput,
  gaps: readonly VerdictReason[],
  notes: readonly VerdictReason[],
): Verdict {
  // The control run failed, which suggests a bug, but harness has not saved that run and cannot show it. Report
  // `unknown`, because that keeps a whole search from passing. A search can still pass with a few inconclusive runs.
  if (clockControl === 'failed') {
    const headline = `Undecided: ${midSentence(subject)} failed in a control run without clock faults. To save such a failure, search without the clock nemesis.`;
    return { kind: 'unknown', exitCode: 2, headline, reasons: notes };
  }
  const delay = 'did not recover in time after a clock fault';
  if (clockControl !== 'passed') return inconclusive(`${midSentence(subject)} ${delay}.`, notes);
  // A passing control run excuses only the slow recovery. This run must still meet its other coverage requirements,
  // such as successful final reads.
  const others = gaps.filter((gap) => !isLateRecovery(gap));
  if (others.length > 0) return inconclusive(`${midSentence(subject)} ${delay}.`, [...gaps, ...notes]);
  const headline = `${subject} ${delay}, but passed its other checks. A run without clock faults passed too.`;
  return { kind: 'valid', exitCode: 0, headline: headline + qualifyPass(checks), reasons: notes };
}

/** Decides whether a run without a failure has tested enough to pass. */
function judgeCoverage(
  input: OutcomeInput,
  judged: readonly ModelReport[],
  gaps: VerdictReason[],
  notes: readonly VerdictReason[],
): Verdict {
  const { subject, unclaimed = [], isScript = false, hasResults = true, refusedToStart = [] } = input;
  if (input.claimsNothing === true && !isScript)
    return inconclusive(`${midSentence(subject)} has no claim to check.`, [{ kind: 'no-claim' }, ...gaps, ...notes]);
  if (judged.length === 0 && !isScript && (hasResults || gaps.length === 0))
    gaps.unshift({ kind: 'unclaimed', subject, functions: unclaimed });
  if ((gaps.length > 0 || input.hasFailedFirstStart === true) && refusedToStart.length > 0) {
    // The coverage gaps exist only because a node refused to start, so omit their usual advice, which would not help.
    const effects = gaps.map((gap) => (gap.kind === 'coverage' ? { ...gap, advice: [] } : gap));
    return inconclusive(`${refusedToStart.join(', ')} refused to start again.`, [...notes, ...effects]);
  }
  if (gaps.length === 0) return passedOutcome(input, judged, notes);
  if (input.hasUnexplained === true)
    return inconclusive('this run showed something that may be a failure.', [...gaps, ...notes]);
  const unserved = describeUnserved(input);
  const { unserving = null } = input;
  if (unserved === null && unserving !== null)
    return inconclusive(describeUnserving(unserving), [...withUnserving(gaps, unserving), ...notes]);
  const untested = `this run did not test ${midSentence(subject)} thoroughly enough.`;
  return inconclusive(unserved === null ? untested : `${midSentence(subject)} ${unserved}`, [...gaps, ...notes]);
}

const itemOf = (gap: VerdictReason): string => (gap.kind === 'coverage' ? gap.name : '');

/**
 * Adds `unserving`, the nodes that had stopped serving, to the reasons why a run is inconclusive. Drops the reasons
 * that merely follow from that, such as failed final reads. The coverage section of the report still lists them.
 */
function withUnserving(gaps: readonly VerdictReason[], unserving: UnservingNodes): readonly VerdictReason[] {
  const deadlines = gaps.filter((gap) => itemOf(gap) === 'every phase');
  const followsOn = (gap: VerdictReason): boolean =>
    itemOf(gap) === finalReadsItem || (unserving.isSilent && gap.kind === 'coverage' && gap.f !== undefined);
  return [...deadlines, unserving, ...gaps.filter((gap) => !deadlines.includes(gap) && !followsOn(gap))];
}

const describeUnserved = ({ unserved = 0 }: OutcomeInput): string | null =>
  unserved === 0 ? null : `never worked: it completed 0 of ${pluralize(unserved, 'operation')}.`;

const inconclusive = (why: string, reasons: readonly VerdictReason[]): Verdict => ({
  kind: 'inconclusive',
  exitCode: 2,
  headline: `Inconclusive: ${why}`,
  reasons,
});

/** Returns the reason why the run's failures do not count against the store. Returns null if there is no excuse. */
function findExcuse(subject: string, coverage: readonly Coverage[]): string | null {
  const has = (item: string): boolean => coverage.some(({ name }) => name === item);
  if (has(restartItem)) return `the afterRestart function of ${midSentence(subject)} kept failing.`;
  return has(toleranceItem) ? `${midSentence(subject)} need not tolerate this corruption.` : null;
}

function passedOutcome(
  { subject, bug = null, isScript = false, checks }: OutcomeInput,
  judged: readonly ModelReport[],
  notes: readonly VerdictReason[],
): Verdict {
  const passed =
    judged.length === 0
      ? `${subject} passed the script without a crash or a stall. Consistency was not checked.`
      : `${subject} passed${isScript ? ' the script' : ''}: the history ${describePass(judged)}.`;
  if (bug === null) return { kind: 'valid', exitCode: 0, headline: passed + qualifyPass(checks), reasons: notes };
  const missed = `The planted bug ${bug} was not found.`;
  const [headline, reason] = isScript ? [passed, missed] : [missed, passed];
  return { kind: 'valid', exitCode: 0, headline, reasons: [toReason(reason), ...notes] };
}

/** Returns the outcome of a run that exceeded the assumptions of all claims, so that none is enforced. */
function exceededOutcome(subject: string, models: readonly ModelReport[], remarks: readonly VerdictReason[]): Verdict {
  const excused = models.filter(({ exceeded }) => exceeded !== undefined);
  const violated = namesOf(excused.filter(({ valid }) => valid === false));
  const [model = ''] = [...violated, ...namesOf(excused)];
  const clauses = new Set(excused.map(({ exceeded = '' }) => exceeded));
  return inconclusive(`this run exceeded an assumption of ${midSentence(subject)}.`, [
    ...Array.from(clauses, (clause) => ({ kind: 'exceeded-assumption', clause }) as const),
    { kind: 'unenforced', model, violated },
    ...remarks,
  ]);
}

function toFindingReason(repeats: Repeats): VerdictReason {
  const [{ kind: finding, text }] = repeats;
  return { kind: 'finding', finding, nodes: failedNodes(repeats), count: repeats.length, error: firstLine(text) };
}

const findingVerbs: ReadonlyMap<string, string> = new Map([
  ...listFailingEvents().map(([kind, event]) => [kind, `had ${event}`] as const),
  ['crash', 'crashed'],
  ['exit', 'exited unexpectedly'],
  ['protocol', 'violated the protocol'],
  ['storm', 'caused a message storm'],
  ['runaway', 'looped or allocated without end'],
  ['client', 'had a client failure'],
  ['liveness', 'stalled'],
  ['no-restart', 'did not start again'],
  ['unreadable', 'left acknowledged data unreadable'],
  ['unsettled', 'did not stabilize'],
  ['availability', 'missed the availability target'],
  ['status', 'reported inconsistent terms or leaders'],
  ['divergence', 'ended with diverged replicas'],
]);

/** Returns a verb phrase such as `crashed 12 times with the same error and stalled`. */
function summarizeFindings(groups: readonly Repeats[]): string {
  const kinds = new Set(groups.map(([{ kind }]) => kind));
  return Array.from(kinds, (kind) => {
    const verb = findingVerbs.get(kind) ?? `failed (${kind})`;
    const own = groups.filter(([first]) => first.kind === kind);
    const times = own.flat().length;
    if (kind === 'assertion') return describeAssertions(own);
    if (kind === 'no-restart') return `${verb} on ${[...new Set(own.flatMap(failedNodes))].join(', ')}`;
    // Give no count for a stall, because one stall may miss several deadlines.
    if (times === 1 || kind === 'liveness') return verb;
    const errors = own.length === 1 ? 'the same error' : `${formatCount(own.length)} different errors`;
    return `${verb} ${pluralize(times, 'time')} with ${errors}`;
  }).join(' and ');
}

function describeAssertions([first, ...others]: readonly Repeats[]): string {
  const rest = others.length === 0 ? '' : ` and ${pluralize(others.length, 'other')}`;
  return `failed its assertion "${first?.[0].assertion?.id}"${rest}`;
}

const namesOf = (models: readonly ModelReport[]): readonly string[] => models.map(({ model }) => model);

/** Returns `is linearizable` if the model names are adjectives, and otherwise `satisfies sequential consistency`. */
const describePass = (models: readonly ModelReport[]): string =>
  models.every(({ model }) => model.endsWith('izable'))
    ? `is ${models.map(({ model }) => model.replaceAll('-', ' ')).join(' and ')}`
    : `satisfies ${listModels(namesOf(models))}`;
