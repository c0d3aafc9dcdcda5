/** The part of a run's report that a campaign keeps. It is plain data because it is sent between threads. */
import type { NodeWarning } from '../core/observed/node-warnings.ts';
import { ofKind } from '../core/observed/observations.ts';
import { inSeconds } from '../core/time.ts';
import type { Cut } from '../run/drive/cut.ts';
import { combineFigures, computeFigures } from '../report/figures.ts';
import type { Likeness } from '../report/known-failures.ts';
import type { VerdictReason } from '../report/reasons.ts';
import type { CoverageItem, RunOutcome, RunReport } from '../report/run-report.ts';
import type { Figures } from '../report/run-summary.ts';
import { mainPhaseStart, marksOf } from '../run/history/marks.ts';
import type { FinishedRun } from '../run/finish.ts';
import type { FaultEffect } from '../core/observed/fault-effects.ts';
import { toGroupKey } from '../run/facts/failure-identity.ts';
import { finalReadsItem, memoryItem, scriptItem } from '../run/judge/coverage/coverage-item.ts';
import { hasSeen, toObservation, weigh } from '../run/judge/evidence.ts';

export interface SeedResult {
  readonly seed: number;
  readonly kind: RunOutcome['kind'];
  readonly headline: string;
  readonly reasons: readonly string[];
  /** The main cause of the outcome in structured form: the first finding of a failed run, or else the first reason. */
  readonly cause?: VerdictReason | undefined;
  readonly counts: Pick<RunReport['counts'], 'ok' | 'fail' | 'info' | 'rejected'>;
  readonly figures: Figures;
  readonly leaderChanges: number;
  /** The nemeses of the run that inject faults. */
  readonly nemeses: readonly string[];
  /** The number of confirmed faults, by nemesis. */
  readonly proven: { readonly [nemesis: string]: number };
  /** The number of confirmed faults, by variant such as `partition:ring`. */
  readonly provenVariants: { readonly [variant: string]: number };
  readonly coverage: readonly Omit<CoverageItem, 'text'>[];
  /** The claimed models that no checker can decide. The run was still checked for everything else. */
  readonly undecidable: readonly string[];
  /** How often each kind of input reached a node in each role, as in `append > follower`. */
  readonly inputs: { readonly [pair: string]: number };
  /** The kinds of the findings, such as `crash` or `liveness`. */
  readonly findings: readonly string[];
  /** Sorted by time. Absent if there are none. */
  readonly warnings?: readonly NodeWarning[];
  readonly symptoms?: RunReport['symptoms'];
  /** A key that is equal for seeds with the same failure (see `toGroupKey`). Set together with `symptoms`. */
  readonly identity?: string | undefined;
  /**
   * Identifies the disk call or connection that this run's fault targets, as in a sweep. A disk call is identified by
   * its kind and its code location, and a connection by its two services. Empty for a sweep's fault-free run. Missing
   * if the run has no such target.
   */
  readonly place?: string;
  /** The known failure (see `--failures`) that this seed's failure matches, if any. */
  readonly like?: Likeness | undefined;
  readonly unlike?: RunOutcome['unlike'];
  /**
   * The run's workload. Set only if the seed failed. The result carries it because a store's workload may be known only
   * after its client has been loaded.
   */
  readonly workload?: string;
  /**
   * Whether the seed failed without completing its other checks, so that a second bug could have gone unnoticed. For
   * example, a crash may end the run before the final reads.
   */
  readonly isUntested?: boolean | undefined;
  readonly excuses?: RunReport['excuses'];
  readonly checks?: RunReport['checks'];
  readonly commandTally?: RunReport['commandTally'];
  readonly properties?: RunReport['properties'];
  /** The seconds from the start of the main phase to the first warning that a committed entry was lost, if any. */
  readonly lostCommitAfter?: number;
  /** Set if the replicas of a store still differed at the end of the run. */
  readonly hasDifferingReplicas?: true;
  /** The last fault that has affected a single disk call, and how its nodes reacted. */
  readonly affectedCall?: {
    readonly evidence: string;
    readonly reaction: string;
    readonly effects: readonly FaultEffect[];
  };
  /** Set if a node refused to start after a disk error. */
  readonly refusedToStart?: true;
  /**
   * The error text of the first finding that does not count against the system, such as a node's refusal to start after
   * a disk error.
   */
  readonly excusedError?: string;
  /** Set if the simulation has stopped a server that used the CPU without end. */
  readonly hasSpun?: true;
  /** Set if the two runs of the seed took different steps. */
  readonly isNondeterministic?: true;
  /** Set if the search ran out of time and stopped this run early: how many seconds the main phase lasted. */
  readonly cutAt?: number;
  /**
   * Set if `explore --seed N` would not repeat this run, for example because the search shortened the run. Harness then
   * prints a command with all of the run's options instead.
   */
  readonly needsFullCommand?: true;
  readonly trace: RunReport['trace'];
  /** Whether the seed was run twice, in different threads, to compare trace hashes. */
  readonly compared: boolean;
}

export const isFailing = ({ kind }: Pick<SeedResult, 'kind'>): boolean => weigh({ kind }) === 'failed';

/** Whether the seed failed in a way that matches no known failure. A nondeterministic failure always counts as new. */
export const isNewFailure = (result: SeedResult): boolean =>
  isFailing(result) && (result.like === undefined || result.isNondeterministic === true);

/** Whether the seed has an unexplained observation, or has failed in a way that matches no known failure. */
export const isNew = (result: SeedResult): boolean => (isFailing(result) ? isNewFailure(result) : hasSeen(result));

/** How much a seed's result matters for the exit code. The highest rank wins. */
export const ranks = { nothing: 0, tolerated: 1, unexplained: 2, knownFailure: 3, newFailure: 4 } as const;

export function rankResult(result: SeedResult): number {
  if (isNewFailure(result)) return ranks.newFailure;
  if (isFailing(result)) return result.like?.isTolerated === true ? ranks.tolerated : ranks.knownFailure;
  return hasSeen(result) ? ranks.unexplained : ranks.nothing;
}

/** Whether a limit on CPU time or memory ended the run. Its last step then varies, so traces cannot be compared. */
export const isRunaway = ({ findings }: Pick<SeedResult, 'findings'>): boolean => findings.includes('runaway');

/** Whether the run had to end early without a verdict, for example because a node spins. */
export const isStopped = ({ kind, coverage }: SeedResult): boolean =>
  kind === 'inconclusive' && coverage.some(({ name, met }) => name === 'whole run' && !met);

/**
 * Whether the run may have hung: a command timed out, or the server was stuck in a busy loop. Always false if the run
 * has a finding, such as a crash.
 */
export const mayHang = ({ commandTally, hasSpun, findings }: SeedResult): boolean =>
  findings.length === 0 && (commandTally?.unanswered?.growsWithData === true || hasSpun === true);

const ranOutOfMemory = ({ coverage }: Pick<SeedResult, 'coverage'>): boolean =>
  coverage.some(({ name }) => name === memoryItem);

/** Whether a limit on CPU time or memory may explain why two runs of a seed differ. */
export const areRunaways = (one: SeedResult, other: SeedResult): boolean =>
  [one, other].some(ranOutOfMemory) || ([one, other].every(isFailing) && [one, other].some(isRunaway));

/**
 * Whether a rerun reproduced the seed's first run. If the first run has no trace hash, the step counts and outcomes are
 * compared instead.
 */
export const isRepeatedBy = (
  { trace, kind, findings, coverage }: SeedResult,
  rerun: Pick<RunReport, 'trace' | 'coverage'> & { readonly outcome: Pick<RunOutcome, 'kind'> },
): boolean =>
  [{ coverage }, rerun].some(ranOutOfMemory) ||
  (isRunaway({ findings })
    ? isFailing(rerun.outcome)
    : trace?.hash === ''
      ? trace.events === rerun.trace?.events && kind === rerun.outcome.kind
      : trace?.hash === rerun.trace?.hash);

/**
 * Whether the seed has tested enough to count toward the share that a passing search needs. A claim that no checker can
 * decide does not count against it.
 */
export const isConclusive = (result: SeedResult): boolean =>
  weigh(result) !== 'too-little' || (result.undecidable.length > 0 && result.coverage.every(({ met }) => met));

/**
 * Turns an inconclusive result into a valid one if its only coverage gap is that some nemeses injected no fault. That
 * is normal for a seed that chooses its faults at random. The campaign as a whole still needs a confirmed fault of each
 * nemesis.
 */
export function ignoreUnusedNemeses(result: SeedResult): SeedResult {
  const { cause, coverage, nemeses, proven, refusedToStart } = result;
  const isOnlyGap =
    weigh(result) === 'too-little' &&
    cause?.kind === 'coverage' &&
    refusedToStart === undefined &&
    coverage.every(({ name, met }) => met || name === 'faults happened');
  const used = nemeses.filter((nemesis) => nemesis in proven);
  if (!isOnlyGap || used.length === 0 || used.length === nemeses.length) return result;
  return { ...result, kind: 'valid', reasons: [], cause: undefined };
}

/** Returns an inconclusive result for a seed without a usable run, such as one in which the system did not start. */
export const undecidedResult = (seed: number, reason: string): SeedResult => ({
  seed,
  kind: 'inconclusive',
  headline: 'The seed was inconclusive.',
  reasons: [reason.split('\n', 1).join()],
  counts: { ok: 0, fail: 0, info: 0 },
  figures: combineFigures([]),
  leaderChanges: 0,
  nemeses: [],
  proven: {},
  provenVariants: {},
  coverage: [],
  undecidable: [],
  inputs: {},
  findings: [],
  trace: null,
  compared: false,
});

/**
 * Returns the result of a seed that has an unexplained observation, but no usable run. `finding` names the observation,
 * such as `interrupted`.
 */
export const unexplainedResult = (seed: number, finding: string, reason: string): SeedResult => ({
  ...undecidedResult(seed, reason),
  symptoms: [toObservation(finding)],
  // The key includes the seed, so that such results are never grouped. They may have seen different things.
  identity: `${finding} ${seed}`,
});

/** Returns the result of a seed that the user interrupted while it was checking `suspicion`, which is a noun phrase. */
export const interruptedResult = (seed: number, suspicion: string): SeedResult =>
  unexplainedResult(seed, 'interrupted', `The search was interrupted before it could judge ${suspicion}.`);

export const isInterrupted = ({ symptoms: [first] = [] }: SeedResult): boolean =>
  first?.kind === 'finding' && first.finding === 'interrupted';

/** Condenses a finished run. `nemeses` lists the run's nemeses that inject faults. */
export function seedResult(
  { report, inputs, history }: Pick<FinishedRun, 'report' | 'inputs' | 'history'>,
  nemeses: readonly string[],
  cut?: Pick<Cut, 'at'>,
): SeedResult {
  const { plan, outcome, counts, leaderChanges, faults, models, coverage, findings, trace } = report;
  const proven: Record<string, number> = {};
  const provenVariants: Record<string, number> = {};
  for (const { nemesis, variant, proof } of faults) {
    if (!proof.held) continue;
    const name = `${nemesis}:${variant}`;
    proven[nemesis] = (proven[nemesis] ?? 0) + 1;
    provenVariants[name] = (provenVariants[name] ?? 0) + 1;
  }
  const { ok, fail, info, rejected } = counts;
  // List the claims that no checker could decide. Skip this for the workload `commands`, where the verdict `unknown`
  // only means that the run tested too little.
  const undecided =
    outcome.kind === 'inconclusive' && report.commandTally === undefined
      ? models.filter(({ judged, valid }) => judged && valid === 'unknown')
      : [];
  const atCall = faults.findLast(({ affectsCall }) => affectsCall);
  const { reasonData = [] } = report;
  const excused = reasonData.find((reason) => reason.kind === 'excused-finding');
  const hasSpun = reasonData.some(
    (one) => one.kind === 'coverage' && ofKind(one.observations ?? [], 'spin').length > 0,
  );
  return {
    seed: plan.seed,
    kind: outcome.kind,
    headline: outcome.headline,
    // For a failed run, keep only the leading reasons, which describe its findings. The remaining reasons are coverage
    // notes, which did not cause the failure.
    reasons: outcome.exitCode === 1 ? outcome.reasons.slice(0, findings.length) : outcome.reasons,
    cause: outcome.exitCode === 1 && findings.length === 0 ? undefined : reasonData[0],
    counts: { ok, fail, info, ...(rejected !== undefined && { rejected }) },
    figures: computeFigures(report),
    leaderChanges: leaderChanges ?? 0,
    nemeses,
    proven,
    provenVariants,
    coverage: coverage.map(({ name, met, f }) => ({ name, met, ...(f !== undefined && { f }) })),
    undecidable: undecided.map(({ model }) => model),
    inputs: inputs ?? {},
    findings: findings.map(({ kind }) => kind),
    ...(report.warnings === undefined ? {} : { warnings: report.warnings }),
    ...(report.symptoms && {
      symptoms: report.symptoms,
      identity: toGroupKey(report.symptoms),
      workload: plan.workload,
      isUntested: !hasTestedOthers(report),
    }),
    ...(report.excuses && { excuses: report.excuses }),
    ...(report.checks && { checks: report.checks }),
    ...(report.commandTally && { commandTally: report.commandTally }),
    ...(report.properties && { properties: report.properties }),
    ...findLostCommit(report, history),
    ...(report.differingReplicas && { hasDifferingReplicas: true }),
    ...(atCall && {
      affectedCall: { evidence: atCall.proof.text, reaction: atCall.healed.text, effects: atCall.effects ?? [] },
    }),
    ...(report.refusedToStart !== undefined && { refusedToStart: true }),
    ...(hasSpun && { hasSpun }),
    ...(excused && { excusedError: excused.error }),
    ...(cut?.at !== undefined && { cutAt: inSeconds(cut.at) }),
    trace,
    compared: false,
  };
}

const lostCommitKinds: ReadonlySet<NodeWarning['kind']> = new Set([
  'lost-entry',
  'discarded-commit',
  'replaced-commit',
]);

function findLostCommit({ warnings }: RunReport, history: FinishedRun['history']): Pick<SeedResult, 'lostCommitAfter'> {
  const warning = warnings?.find(({ kind }) => lostCommitKinds.has(kind));
  if (warning === undefined) return {};
  const start = mainPhaseStart(marksOf(history)) ?? Infinity;
  // The result is used as a time limit, which cannot be shorter than 0.1 s.
  return warning.at < start ? {} : { lostCommitAfter: Math.max(0.1, Math.ceil((warning.at - start) / 1e6) / 1000) };
}

/**
 * Whether a failed run could have shown a second failure. That needs its final reads, and a verdict on every claim. A
 * crash or a stall often ends a run before those.
 */
export function hasTestedOthers({
  coverage,
  models,
  commandTally: tally,
}: Pick<RunReport, 'coverage' | 'models' | 'commandTally'>): boolean {
  // After a rare race, the claim is undecided, but the other races were still checked.
  const hasGoneOn = tally?.unexplained?.every(({ kind }) => kind === 'race') === true && tally.isShort !== true;
  return (
    coverage.some(({ name, met }) => met && (name === finalReadsItem || name === scriptItem)) &&
    (hasGoneOn || !models.some(({ judged, valid }) => judged && valid === 'unknown'))
  );
}
