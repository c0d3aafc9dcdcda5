/**
 * The results of a sweep. Each case tests one fault. A finding groups the cases that fail in the same way at the same
 * place: one disk call in the store's code, or one pair of services. The results are plain data, so shards can save them.
 */
import type { CallProblem, CallSite } from '../../core/observed/disk-calls.ts';
import { groupBy } from '../../core/group-by.ts';
import type { MessageSite } from '../../core/observed/messages.ts';
import type { FailureId } from '../../report/failure-id.ts';
import type { Likeness } from '../../report/known-failures.ts';
import { type Excuse, type NetworkFailOn, listFailOn } from '../../report/notices.ts';
import type { RunOutcome } from '../../report/run-report.ts';
import type { Shard } from '../../report/run-summary.ts';
import type { Tested } from '../known-verdict.ts';
import { identifyGroup } from '../seeds/failure-groups.ts';
import type { Scope } from '../cases/disk-cases.ts';
import { type CaseEffect, placeOf, wholeBoot } from './network/message-target.ts';
import type { Stage } from '../cases/case-order.ts';
import { type UnreadConnections, listUnreadConnections } from './network/unread-connections.ts';
import { weigh } from '../../run/judge/evidence.ts';

/**
 * The possible outcomes of testing one fault in a sweep, worst first. The less obvious ones are:
 * - `crashed`, `exited`: a node crashed or exited, but no data loss was seen.
 * - `refused`: a node refused to start again, but no data loss was seen.
 * - `missed`: the fault was never injected, because the run did not reach the targeted disk call or message.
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
  /** The case's position in the whole sweep, before the cases are divided among shards. Set only in stage 1. */
  readonly order?: number;
  /** Set if harness cannot parse the targeted messages, and a client's write operation causes them. */
  readonly isOfWrite?: true;
}

export const isMessageResult = (one: CaseResult): one is MessageResult => 'message' in one;

interface CommonResult {
  readonly siteId: string;
  /** The stage of the sweep (1, 2 or 3) that tested this fault, if known. */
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
  /**
   * Set if the outcome was seen only in a run with other faults. The case was not rerun alone, because a similar case
   * had already confirmed the same symptom.
   */
  readonly isUnconfirmed?: true;
  /**
   * The data for matching the case against known failures: the symptoms of its run, and then one that names its fault,
   * site and outcome. Set only if the case may show a bug.
   */
  readonly symptoms?: readonly FailureId[];
  /**
   * A key that is equal for cases with the same failure. For a failed run, it comes from `toGroupKey`. If a node
   * crashed on an assertion without failing the run, it is the assertion's id.
   */
  readonly identity?: string | undefined;
  /** The known failure in the user's `--failures` folder that this case resembles, if any. */
  readonly like?: Likeness | undefined;
  readonly unlike?: RunOutcome['unlike'];
  /** Set if the case failed, and its run tested too little to rule out a second, different failure. */
  readonly isUntested?: true;
  /**
   * Problems that did not fail the run, but that the report still shows. These are events that count as failures only with
   * `--fail-on`, and assertion output that harness could not parse.
   */
  readonly excuses?: readonly Excuse[];
  /**
   * Set only in results from an older version of harness that left some messages untested. The sweep then cannot pass, and
   * this text tells the user why.
   */
  readonly objection?: string;
  /** The saved run's path in the results folder. Only the first case of each finding is saved. */
  readonly folder?: string;
}

export interface StageResult {
  readonly stage: Stage;
  readonly planned: number;
  /** The status is `skipped` if `--stages` excluded the stage. */
  readonly status: 'complete' | 'incomplete' | 'skipped';
  /** The estimated time that the stage's remaining cases would take. Set only if the stage is incomplete. */
  readonly secondsLeft?: number;
}

export interface SweepResults {
  /** The results of the cases that have run, in their planned order. */
  readonly cases: readonly CaseResult[];
  /** The number of planned cases, excluding those of skipped stages. */
  readonly planned: number;
  /** Whether `--for` has ended the sweep. */
  readonly isOutOfTime: boolean;
  /** The stages that have cases. Missing until the cases have been planned. */
  readonly stages?: readonly StageResult[] | undefined;
  /**
   * A hash of the planned cases of all shards. `merge` compares it to detect shards that planned different cases.
   * Missing until the cases have been planned, and in merged results.
   */
  readonly listId?: string | undefined;
  /** Whether `--site` or `--skip-site` was given. */
  readonly selectsSites?: boolean | undefined;
  readonly shard?: Shard | undefined;
  readonly failOn?: readonly NetworkFailOn[] | undefined;
  readonly tested?: Tested | undefined;
  /** The connections whose protocol harness could not parse. Set only for a network sweep. */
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

/**
 * Whether the node refused to start after a fault in its very first start. It then has no data to check, so the case
 * neither passes nor fails.
 */
export const isUnstarted = (one: CaseResult): boolean =>
  one.outcome === 'refused' && !isMessageResult(one) && one.atStart === true;

const findingOutcomes: readonly CaseOutcome[] = caseOutcomes.slice(0, caseOutcomes.indexOf('undecided'));

/** Whether the case may show a bug. */
export const isFinding = (one: CaseResult): boolean => findingOutcomes.includes(one.outcome) && !isUnstarted(one);

/** Whether the case has an unexplained observation. For example, a value was wrong at the deadline, but still changing. */
export const isUnexplained = (one: CaseResult): boolean => one.outcome === 'undecided' && weigh(one) === 'unexplained';

/**
 * Returns where a case's fault hit, for grouping failures: the id of a disk call site, or the two services that exchange
 * the message.
 */
export const placeOfCase = (one: CaseResult): string => (isMessageResult(one) ? placeOf(one.message) : one.siteId);

/**
 * Returns a key that is equal for cases that should be reported together. Cases that inject an HTTP 504 are kept apart
 * from the others, because they fail the sweep only with `--fail-on gateway`.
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

/** Sorts new failures before known ones. Within each group, the cases that inject an HTTP 504 come last. */
export const compareByLikeness = (one: CaseResult, other: CaseResult): number =>
  rankLikeness(one) - rankLikeness(other) || Number(one.effect === 'gateway') - Number(other.effect === 'gateway');

/** Returns the values that `--fail-on` must have for a finding to fail the sweep. */
export const listNeededFailOn = (one: Pick<CaseResult, 'outcome' | 'effect'>): readonly NetworkFailOn[] =>
  listFailOn(({ isInCase }) => isInCase?.(one) === true);

export const failsSweep = (
  one: Pick<CaseResult, 'outcome' | 'effect'>,
  { failOn = [] }: Pick<SweepResults, 'failOn'>,
): boolean => findingOutcomes.includes(one.outcome) && listNeededFailOn(one).every((name) => failOn.includes(name));

export const sum = (numbers: readonly number[]): number => numbers.reduce((total, number) => total + number, 0);

export const countSites = (cases: readonly Pick<CaseResult, 'siteId'>[]): number =>
  new Set(cases.map(({ siteId }) => siteId)).size;

/** Whether the result belongs to one fault. False for a failed run with many faults that none of them explains. */
export const hasSite = ({ siteId }: CaseResult): boolean => siteId !== wholeBoot.id;
