/** The outcome of each case of a sweep, and the verdict on all of them. It is plain data, so that shards can save it. */
import type { CallProblem, CallSite } from '../../core/observed/disk-calls.ts';
import { formatCount, pluralize } from '../../core/format.ts';
import { groupBy } from '../../core/group-by.ts';
import type { Reaction } from '../../core/observed/fault-effects.ts';
import type { MessageSite } from '../../core/observed/messages.ts';
import { formatEstimate } from '../../core/time-format.ts';
import type { FailureSymptom } from '../../report/failure-symptom.ts';
import { type Likeness, hasNewFailure } from '../../report/known-failures.ts';
import {
  type Excuse,
  type FailOn,
  type NetworkFailOn,
  failOnChoices,
  listFailOn,
  noticeKinds,
} from '../../report/notices.ts';
import type { RunOutcome } from '../../report/run-report.ts';
import type { Shard } from '../../report/run-summary.ts';
import { formatShard } from '../../run/plan/shard.ts';
import { type Tested, withKnown } from '../known-verdict.ts';
import { explainLowShare } from '../seeds/batch.ts';
import { identifyGroup } from '../seeds/failure-groups.ts';
import { toDiskSymptom } from '../cases/case-symptom.ts';
import { type SeedResult, isConclusive, isFailing } from '../seed-result.ts';
import type { Scope } from '../cases/disk-cases.ts';
import { type CaseEffect, concurrentCalls, placeOf, wholeBoot } from './network/message-target.ts';
import type { Stage } from '../cases/case-order.ts';
import { type PlannedCase, isMessageCase } from './stages.ts';
import {
  type UnreadConnections,
  explainOpaqueSites,
  explainUntestedWrites,
  listUnreadConnections,
} from './network/unread-connections.ts';

/**
 * The outcomes of a case, worst first. `crashed`, `refused` and `exited` say how a node reacted to a fault when no
 * loss of data was seen. `missed` means that the fault was not injected, because the node did not repeat the call or
 * the message.
 */
export const caseOutcomes = ['failed', 'crashed', 'refused', 'undecided', 'missed', 'exited', 'passed'] as const;

export type CaseOutcome = (typeof caseOutcomes)[number];

export type CaseResult = DiskResult | MessageResult;

export interface DiskResult extends CommonResult, Pick<CallProblem, 'effect' | 'persists' | 'failsRetry' | 'atStart'> {
  readonly site: Pick<CallSite, 'call' | 'file' | 'functions'>;
  readonly scope: Scope;
}

interface MessageResult extends CommonResult {
  readonly message: MessageSite;
  readonly effect: CaseEffect;
  /** For a case of the first stage: its position among those of all shards. */
  readonly order?: number;
  /** Set if the site's messages are unread, and calls of a function that writes cause them. */
  readonly isOfWrite?: true;
}

export const isMessageResult = (one: CaseResult): one is MessageResult => 'message' in one;

interface CommonResult {
  readonly siteId: string;
  /** The stage in which the case ran. Missing in results that an older version of harness wrote. */
  readonly stage?: Stage;
  readonly outcome: CaseOutcome;
  /** The kind of the run's verdict, such as `violated`. */
  readonly kind: RunOutcome['kind'];
  /**
   * Describes the injected fault, as in ``n2's write to `1.cpd` failed with ENOSPC``. Null if the outcome is `missed`.
   */
  readonly fault: string | null;
  /** The headline of a failure, or the reason for another outcome. */
  readonly text: string;
  /** Set if the outcome is from a shared boot, because another case has had the same in a run of its own. */
  readonly isUnconfirmed?: true;
  /** The symptoms of the case's run, followed by that of the case itself. Set only if the case may show a bug. */
  readonly symptoms?: readonly FailureSymptom[];
  /**
   * For a failed case, see `identifyInBuild`. For an excused assertion, it is the id. Missing in results that an older
   * version of harness wrote.
   */
  readonly identity?: string | undefined;
  /** Set if the case is like an entry in the folder of failures. */
  readonly like?: Likeness | undefined;
  readonly unlike?: RunOutcome['unlike'];
  /** Set if the case has symptoms, and its run could not have shown another failure. */
  readonly isUntested?: true;
  /** The run's unread assertions, and those of its other excused events that its own `--fail-on` can turn into a failure. */
  readonly excuses?: readonly Excuse[];
  /** The saved run's path in the results folder. Only the first case of each finding is saved. */
  readonly folder?: string;
}

export interface StageResult {
  readonly stage: Stage;
  readonly planned: number;
  /** The status is `skipped` if `--stages` excluded the stage. */
  readonly status: 'complete' | 'incomplete' | 'skipped';
  /**
   * The estimated time that the stage's remaining cases would take. Set only if the stage is incomplete, and missing in
   * results that an older version of harness wrote.
   */
  readonly secondsLeft?: number;
}

export interface SweepResults {
  /** The results of the cases that have run, in their planned order. */
  readonly cases: readonly CaseResult[];
  /** The number of planned cases, excluding those of skipped stages. */
  readonly planned: number;
  /** Whether `--for` has ended the sweep. */
  readonly isOutOfTime: boolean;
  /** The stages that have cases. Missing in results that an older version of harness wrote. */
  readonly stages?: readonly StageResult[] | undefined;
  /**
   * A hash of the planned cases of all shards. `merge` compares it to detect shards that planned different cases.
   * Missing in results that an older version of harness wrote.
   */
  readonly listId?: string | undefined;
  /** Whether `--site` or `--skip-site` was given. */
  readonly selectsSites?: boolean | undefined;
  readonly shard?: Shard | undefined;
  readonly failOn?: readonly NetworkFailOn[] | undefined;
  readonly tested?: Tested | undefined;
  /** The connections that no parser could read. Set for a network sweep, unless an older version of harness ran it. */
  readonly unread?: UnreadConnections | undefined;
}

/** Returns undefined unless these are the cases of a network sweep. */
export function findUnread(cases: readonly CaseResult[]): UnreadConnections | undefined {
  const sites = cases.filter(isMessageResult).map(({ message }) => message);
  return sites.length === 0 ? undefined : listUnreadConnections(sites);
}

type Verdict = Pick<CommonResult, 'outcome' | 'kind' | 'fault' | 'text' | 'isUnconfirmed' | 'folder'>;

/** The site and the fault of a case. */
export type CaseIdentity = Omit<DiskResult, keyof Verdict> | Omit<MessageResult, keyof Verdict>;

/** The values of `--fail-on` that the run of each case applies. The sweep itself applies the others. */
export const failOnInRuns: readonly FailOn[] = failOnChoices.filter((name) =>
  listFailOn(({ isInCase }) => isInCase === undefined).includes(name),
);

const isShownBesideOutcome = ({ kind }: Excuse): boolean =>
  kind === 'unread-assertions' || failOnInRuns.some((name) => name === noticeKinds[kind].failOn);

export function toCaseResult(one: PlannedCase, result: SeedResult): CaseResult {
  const { kind, headline, reasons, affectedCall } = result;
  const withoutFault = one.problem.effect === 'none' ? one.problem.site.request : null;
  const { evidence: fault = withoutFault, reaction = '', effects = [] } = affectedCall ?? {};
  const asserted = result.excuses?.find((excuse) => excuse.kind === 'assertion');
  const [outcome, text] = ((): readonly [CaseOutcome, string] => {
    if (isFailing(result)) return ['failed', headline];
    if (result.refusedToStart === true) return ['refused', result.excusedError ?? headline];
    if (fault === null) return ['missed', reasons[0] ?? ''];
    if (
      !(isMessageCase(one) && one.siteId !== concurrentCalls.id ? hasCheckedClaims(result) : lacksOnlyDeletes(result))
    )
      return ['undecided', reasons[0] ?? headline];
    if (asserted !== undefined) return ['crashed', asserted.text];
    const crash = effects.find((found): found is Reaction => found.kind === 'crashed');
    // The text of a healed disk fault does not mention a crash during the recovery.
    if (crash !== undefined) return ['crashed', isMessageCase(one) ? reaction : (crash.text ?? reaction)];
    return [effects.some((found) => found.kind === 'exited') ? 'exited' : 'passed', reaction];
  })();
  const excuses = result.excuses?.filter(isShownBesideOutcome) ?? [];
  const own = { ...identifyCase(one), outcome, kind, fault, text, ...(excuses.length > 0 && { excuses }) };
  if (!isFinding(own)) return own;
  const symptoms = [...(outcome === 'failed' ? (result.symptoms ?? []) : []), toSymptom(own)];
  if (outcome === 'crashed' && asserted?.assertionId !== undefined) {
    const message = asserted.assertionId;
    return { ...own, symptoms: [{ kind: 'finding', finding: 'assertion', message }, ...symptoms], identity: message };
  }
  if (outcome !== 'failed') return { ...own, symptoms };
  // In version 1.0, a memory error after a fault at a message had the outcome `crashed`.
  const wasCrash =
    isMessageCase(one) &&
    fault !== null &&
    result.symptoms?.every((it) => it.kind === 'finding' && it.finding === 'exit');
  const former = wasCrash === true && { former: toSymptom({ ...own, outcome: 'crashed' }) };
  return {
    ...own,
    symptoms: symptoms.map((it) => ({ ...it, ...former })),
    identity: result.identity,
    ...(result.isUntested === true && { isUntested: true }),
  };
}

function toSymptom(one: CaseResult): FailureSymptom {
  if (!isMessageResult(one)) return toDiskSymptom(one.outcome, one);
  const { from, to, request, reply } = one.message;
  const site = `${from && `${from} to ${to}: `}${reply === undefined ? '' : `${reply} reply to `}${request}`;
  return { kind: 'case', outcome: one.outcome, fault: one.effect, site };
}

export function identifyCase(one: PlannedCase): CaseIdentity {
  const { siteId, stage } = one;
  const order = 'order' in one && { order: one.order };
  if (isMessageCase(one)) {
    const { problem, isOfWrite } = one;
    return { siteId, message: problem.site, effect: problem.effect, stage, ...order, ...(isOfWrite && { isOfWrite }) };
  }
  const { site, effect, persists, failsRetry, atStart } = one.problem;
  const { call, file, functions } = site;
  const options = {
    effect,
    ...(persists && { persists }),
    ...(failsRetry && { failsRetry }),
    ...(atStart && { atStart }),
  };
  return { siteId, site: { call, file, functions }, ...options, scope: one.scope, stage };
}

/**
 * Whether a network case was checked well enough to count. A case is short, so it need not have a successful call of
 * every client function; the baseline has already shown that each one works.
 */
export const hasCheckedClaims = ({ kind, undecidable, coverage, cause }: SeedResult): boolean =>
  kind === 'valid' ||
  (cause?.kind === 'coverage' && undecidable.length === 0 && coverage.every(({ met, f }) => met || f !== undefined));

/** Whether a case is conclusive, except that it may be too short for one of the rare deletes to succeed. */
const lacksOnlyDeletes = (result: SeedResult): boolean =>
  isConclusive(result) || (hasCheckedClaims(result) && result.coverage.every(({ met, f }) => met || f === 'delete'));

/**
 * Whether the node refused to start after a fault in its very first start. It then has no data to check, so the case
 * neither passes nor fails.
 */
export const isUnstarted = (one: CaseResult): boolean =>
  one.outcome === 'refused' && !isMessageResult(one) && one.atStart === true;

const findingOutcomes: readonly CaseOutcome[] = caseOutcomes.slice(0, caseOutcomes.indexOf('undecided'));

/** Whether the case may show a bug. */
export const isFinding = (one: CaseResult): boolean => findingOutcomes.includes(one.outcome) && !isUnstarted(one);

/** Returns the call site of a case, or a name for the messages between its two services. */
export const placeOfCase = (one: CaseResult): string => (isMessageResult(one) ? placeOf(one.message) : one.siteId);

/**
 * Returns a key that is equal for the cases of one finding. Failures are grouped as those of a search are. The harm of a
 * gateway's error is a finding of its own, because it may not fail the sweep.
 */
export function identifyFinding(one: CaseResult): string {
  const identity = one.identity ?? (one.outcome === 'failed' ? one.text : '');
  const group = identifyGroup({ identity, place: placeOfCase(one), like: one.like });
  return JSON.stringify([one.outcome, group, one.effect === 'gateway']);
}

/** The cases with the same result at one place. */
export type CaseGroup = readonly [first: CaseResult, ...CaseResult[]];

/** Returns the findings with the worst outcome first. Those that are like a known failure come after all others. */
export const listFindings = (cases: readonly CaseResult[]): readonly CaseGroup[] =>
  findingOutcomes
    .flatMap((outcome) => [
      ...groupBy(
        cases
          .filter((one) => one.outcome === outcome && isFinding(one))
          .toSorted((one, other) => Number(one.isUnconfirmed === true) - Number(other.isUnconfirmed === true)),
        identifyFinding,
      ).values(),
    ])
    .toSorted(([one], [other]) => compareByLikeness(one, other));

const rankLikeness = ({ like }: CaseResult): number => (like === undefined ? 0 : like.isTolerated ? 2 : 1);

/** Puts new findings first. Among equals, those that assume a gateway come last. */
export const compareByLikeness = (one: CaseResult, other: CaseResult): number =>
  rankLikeness(one) - rankLikeness(other) || Number(one.effect === 'gateway') - Number(other.effect === 'gateway');

const reactions = { crashed: 'crashed', refused: 'refused to start again' };

/** Returns the values that `--fail-on` must have for a finding to fail the sweep. */
export const listNeededFailOn = (one: Pick<CaseResult, 'outcome' | 'effect'>): readonly NetworkFailOn[] =>
  listFailOn(({ isInCase }) => isInCase?.(one) === true);

export const failsSweep = (
  one: Pick<CaseResult, 'outcome' | 'effect'>,
  { failOn = [] }: Pick<SweepResults, 'failOn'>,
): boolean => findingOutcomes.includes(one.outcome) && listNeededFailOn(one).every((name) => failOn.includes(name));

/** Returns a phrase such as `crashed at 7 sites and refused to start again at 1 site`, which may be empty. */
function describeReactions(findings: readonly CaseGroup[]): string {
  const phrases = Object.entries(reactions).flatMap(([outcome, verb]) => {
    const count = countSites(findings.filter(([first]) => first.outcome === outcome).flat());
    return count === 0 ? [] : `${verb} at ${pluralize(count, 'site')}`;
  });
  return phrases.join(' and ');
}

/** Returns sentences such as `Stage 1 is complete. Stages 2 and 3 were not run (2,093 cases).` */
function describeStages({ cases, stages = [], selectsSites, shard }: SweepResults): readonly string[] {
  const part = `${selectsSites === true ? ' for the selected sites' : ''}${shard === undefined ? '' : ` in shard ${formatShard(shard)}`}`;
  const hasRun = ({ stage }: StageResult): boolean => cases.some((one) => one.stage === stage);
  const states = groupBy(stages, (one) => (one.status === 'complete' || hasRun(one) ? one.status : 'skipped'));
  return Array.from(states, ([status, own]) => {
    const numbers = own.map(({ stage }) => stage);
    const isOne = numbers.length === 1;
    const name = isOne ? `Stage ${numbers[0]}` : `Stages ${numbers.slice(0, -1).join(', ')} and ${numbers.at(-1)}`;
    // The later stages of a network sweep list their cases only when they start.
    const planned = sum(own.map((one) => one.planned));
    const count = planned === 0 ? '' : ` (${pluralize(planned, 'case')})`;
    if (status === 'skipped') return `${name} ${isOne ? 'was' : 'were'} not run${count}.`;
    return `${name} ${isOne ? 'is' : 'are'} ${status}${status === 'complete' ? part : ''}.`;
  });
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, number) => total + number, 0);

export const countSites = (cases: readonly Pick<CaseResult, 'siteId'>[]): number =>
  new Set(cases.map(({ siteId }) => siteId)).size;

/** `gap` explains why some cases were not run, if the time of `--for` is not the reason. */
export function judgeSweep(results: SweepResults, gap?: string): RunOutcome {
  const alike = results.cases.filter((one) => one.like !== undefined && failsSweep(one, results));
  const entries = [...groupBy(alike, ({ like }) => `${like?.isTolerated} ${like?.name}`).values()].flatMap((own) =>
    own[0].like === undefined ? [] : { ...own[0].like, count: own.length },
  );
  const outcome = withKnown(judgeCases(results, gap), {
    entries,
    total: results.cases.length,
    unit: 'case',
    kind: alike.some(({ kind }) => kind === 'violated') ? 'violated' : 'finding',
    undecided: results.cases.filter(isOpen).length,
    untested: alike.filter(({ isUntested }) => isUntested).length,
  });
  return { ...outcome, headline: [outcome.headline, ...describeStages(results)].join(' ') };
}

function judgeCases(results: SweepResults, gap: string | undefined): RunOutcome {
  const { cases, planned } = results;
  const ran = `${cases.length === planned ? '' : `${formatCount(cases.length)} of `}${pluralize(planned, 'case')}`;
  const sites = pluralize(countSites(cases.filter(hasSite)), cases.some(isMessageResult) ? 'site' : 'call site');
  const findings = listFindings(cases.filter((one) => one.like === undefined || !failsSweep(one, results)));
  const reaction = describeReactions(findings);
  const failing = findings.filter(([first]) => failsSweep(first, results));
  const harmful = cases.filter(({ outcome, like }) => outcome === 'failed' && like === undefined);
  if (failing.length > 0) {
    const failed = harmful.filter((one) => failsSweep(one, results));
    const also = reaction === '' ? '' : ` A node also ${reaction}.`;
    return {
      kind: failed.some((one) => one.kind === 'violated') ? 'violated' : 'finding',
      exitCode: 1,
      headline:
        failed.length === 0 ? `A node ${reaction}, in a sweep of ${ran}.` : `${describeFailures(failed, sites)}${also}`,
      ...(failing[0]?.[0].unlike && { unlike: failing[0][0].unlike }),
      reasons: failing.map(([{ fault, text }]) => `${fault ?? ''}. ${text}`),
    };
  }
  const unread = findUnread(cases)?.count ?? 0;
  const caveats = [
    reaction && `a node ${reaction}`,
    harmful.length > 0 && `a gateway's error would do harm at ${pluralize(countSites(harmful), 'site')}`,
    unread > 0 && `${pluralize(unread, 'connection was', 'connections were')} unread`,
  ].filter(Boolean);
  const but = caveats.length === 0 ? '' : `, but ${caveats.join(', and ')}`;
  const reasons = listDoubts(results, gap ?? describeGap(results, ran));
  if (reasons.length > 0)
    return { kind: 'inconclusive', exitCode: 2, headline: `The sweep was inconclusive${but}.`, reasons };
  const unjudged = cases.filter((one) => isOpen(one) || isUnstarted(one)).length;
  const rest = unjudged === 0 ? '' : ` ${formatCount(unjudged)} of the cases had no verdict.`;
  return { kind: 'valid', exitCode: 0, headline: `No failure in ${ran} at ${sites}${but}.${rest}`, reasons };
}

const isOpen = ({ outcome }: CaseResult): boolean => outcome === 'undecided' || outcome === 'missed';

/** Returns the reasons why a sweep without a failure has tested too little. `why` says why it has ended early. */
function listDoubts(results: SweepResults, why: string | undefined): readonly string[] {
  // Cases whose fault cannot fail the sweep, such as a gateway's error, neither add to the doubts nor make up for others.
  const cases = results.cases.filter(({ effect }) => failsSweep({ effect, outcome: 'failed' }, results));
  const open = cases.filter(isOpen);
  const unstarted = cases.filter(isUnstarted);
  const decided = 1 - open.length / Math.max(1, cases.length - unstarted.length);
  const reasons = why === undefined ? [] : [why];
  if (cases.length > 0 && unstarted.length === cases.length)
    reasons.push('In every case, a node refused to start after a fault at its first start, so no data was checked.');
  const lowShare = explainLowShare(decided, 'cases');
  if (lowShare !== undefined) reasons.push(lowShare, `Site ${open[0]?.siteId}: ${open[0]?.text}`);
  // One network case with the verdict `unknown` is enough to make the sweep inconclusive, because it may hide a bug.
  // For example, an invariant may have been violated at the deadline, while the checked value was still changing.
  // So is an undecided baseline of the later stages, because none of their cases could then run.
  const unknown = cases
    .filter(isMessageResult)
    .find((one) => one.outcome === 'undecided' && (one.kind === 'unknown' || one.siteId === concurrentCalls.id));
  if (unknown !== undefined && lowShare === undefined) reasons.push(`Site ${unknown.siteId}: ${unknown.text}`);
  if (cases.some(({ siteId, outcome }) => siteId === concurrentCalls.id && outcome === 'failed'))
    reasons.push('The later stages did not run, because their first run has failed without a fault.');
  const messages = cases.filter(isMessageResult);
  reasons.push(...explainOpaqueSites(messages.map(({ message }) => message)));
  // A shard has only some of the cases of each operation, so this condition applies once the shards are merged.
  if (why === undefined && results.shard === undefined)
    reasons.push(...explainUntestedWrites(messages.map((one) => ({ ...one, isJudged: !isOpen(one) }))));
  if (results.failOn?.includes('unread') === true && messages.some(({ message }) => message.unread !== undefined))
    reasons.push('With --fail-on unread, a sweep passes only if it has read every connection.');
  const isWhole = why === undefined && results.shard === undefined && results.selectsSites !== true;
  if (isWhole && results.failOn?.includes('gateway') === true && !cases.some(({ effect }) => effect === 'gateway'))
    reasons.push(
      '--fail-on gateway has tested nothing, because no service got an HTTP/1 reply without TLS. Remove it.',
    );
  if (reasons.length + results.cases.length === 0) reasons.push(`No case was run, because ${explainNoCase(results)}.`);
  return reasons;
}

/** False for the result that stands for a failed boot. */
export const hasSite = ({ siteId }: CaseResult): boolean => siteId !== wholeBoot.id;

/** `sites` is a phrase that counts all sites. */
function describeFailures(failed: readonly CaseResult[], sites: string): string {
  const own = failed.filter(hasSite);
  const cases = own.length === 0 ? [] : [`${pluralize(own.length, 'case')} failed, at ${countSites(own)} of ${sites}.`];
  return [
    ...cases,
    ...(own.length < failed.length ? ['A boot failed, but its failure was not traced to a site.'] : []),
  ].join(' ');
}

/** Says why the sweep has ended early, unless that is allowed. `ran` counts the cases that have run. */
function describeGap(results: SweepResults, ran: string): string | undefined {
  const { cases, planned, isOutOfTime, stages = [] } = results;
  if (cases.length < planned) return isOutOfTime ? describeCut(results) : `Only ${ran} were run.`;
  const unlisted = stages.find(({ status }) => status === 'incomplete');
  return unlisted === undefined || isOutOfTime ? undefined : `The sweep ended before stage ${unlisted.stage}.`;
}

/**
 * Says how far the first stage got before the time of `--for` was up. Returns undefined if that stage is complete and
 * at least one case has run.
 */
function describeCut({ cases, planned, stages: [first] = [] }: SweepResults): string | undefined {
  if (first?.status === 'complete')
    return cases.length > 0 ? undefined : 'The time of --for was up before the first case. Raise it.';
  const total = first?.planned ?? planned;
  const done = cases.filter(({ stage }) => stage === first?.stage).length;
  const rest =
    first?.secondsLeft === undefined ? '' : ` The rest would take about ${formatEstimate(first.secondsLeft)}.`;
  return `The time of --for was up after ${formatCount(done)} of the ${pluralize(total, 'case')} of the first stage.${rest} Raise --for, or spread the cases over more shards.`;
}

function explainNoCase({ stages = [], selectsSites, shard }: SweepResults): string {
  if (shard !== undefined && stages.length > 0) return `shard ${formatShard(shard)} has none. Use fewer shards`;
  return selectsSites === true ? 'no site is left in the selection. Select more sites' : 'the first run listed none';
}

const orderOf = (one: CaseResult): number => (isMessageResult(one) ? one.order : undefined) ?? Number.MAX_SAFE_INTEGER;

interface ShardOfSweep {
  readonly sweep?: SweepResults | undefined;
  /** The verdict of a shard that stopped before it listed its cases. Its `sweep.planned` is then 0. */
  readonly neverWorked?: RunOutcome | undefined;
}

/**
 * Merges the results of a sweep's shards, and returns them with the overall verdict. `shardCount` is the total number
 * of shards, including any whose results are missing.
 */
export function mergeSweeps(
  shards: readonly ShardOfSweep[],
  shardCount: number,
  gap?: string,
): { readonly results: SweepResults; readonly outcome: RunOutcome } {
  const sweeps = shards.flatMap(({ sweep }) => sweep ?? []);
  const stages = groupBy(
    sweeps.flatMap((sweep) => sweep.stages ?? []),
    ({ stage }) => stage,
  );
  // Compare only the shards that listed their cases.
  const isMixed = new Set(shards.flatMap(({ sweep, neverWorked }) => (neverWorked ? [] : [sweep?.listId]))).size > 1;
  const results: SweepResults = {
    cases: sweeps.flatMap(({ cases }) => cases).toSorted((one, other) => orderOf(one) - orderOf(other)),
    planned: sum(sweeps.map(({ planned }) => planned)),
    isOutOfTime: sweeps.some(({ isOutOfTime }) => isOutOfTime),
    stages: Array.from(stages, ([stage, own]) => {
      const isComplete = !isMixed && own.filter(({ status }) => status === 'complete').length === shardCount;
      const status = own[0].status === 'skipped' ? 'skipped' : isComplete ? 'complete' : 'incomplete';
      // The shards run in parallel, so the slowest one determines the remaining time.
      const times = own.flatMap(({ secondsLeft }) => secondsLeft ?? []);
      return {
        stage,
        planned: sum(own.map(({ planned }) => planned)),
        status,
        ...(times.length > 0 && { secondsLeft: Math.max(...times) }),
      };
    }),
    selectsSites: sweeps[0]?.selectsSites,
    failOn: sweeps[0]?.failOn,
    tested: sweeps[0]?.tested,
    unread: findUnread(sweeps.flatMap(({ cases }) => cases)),
  };
  const mixed =
    'The shards listed different cases, so some were not run. Give all of them the same harness and the same build of the store.';
  const judged = judgeSweep(results, gap ?? (isMixed ? mixed : undefined));
  const [unstarted = judged] = shards.flatMap(({ neverWorked }) => neverWorked ?? []);
  return {
    results,
    outcome: judged.exitCode === 1 && (hasNewFailure(judged) || !hasNewFailure(unstarted)) ? judged : unstarted,
  };
}
