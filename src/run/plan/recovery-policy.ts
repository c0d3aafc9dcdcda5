/**
 * The recovery policy: which checks at the end of a run count against the system, by which deadline, and why the others
 * do not. The driver asks as it reaches each check, and records the rulings for the judge.
 *
 * A protocol claims its own recovery time, and the claim's assumptions say which faults it tolerates. A node program or a
 * store gets its time from `plan.stallTime`. It states no assumptions, so this file lists the faults that exempt it.
 */
import { type Duration, milliseconds, nanoseconds, seconds } from '../../core/time.ts';
import { type Fault, failsDiskCalls } from '../../environments/faults.ts';
import { explainExcess } from '../../nemesis/bounds.ts';
import type { Exemption } from '../../report/checks.ts';
import type { NemesisSelection } from '../schedule/selection.ts';
import { strictestAssumptions } from './assumptions.ts';
import { agreementLimit, agreesWithin, convergenceBound } from './convergence-wait.ts';
import { type Test, canPeek, claimsOf, paceIn } from './plan.ts';
import { findObstruction, obstructions, recoveryGuarantee } from './recovery.ts';
import type { Ending } from './script.ts';
import { exceedsSurvival, whyMayStayDown } from './survival.ts';

export type RecoveryCheck =
  /** The healthy nodes serve in the liveness phase. */
  | 'progress'
  /** The other nodes of a store serve while each leader in turn is cut off. */
  | 'tour'
  /** The crashed nodes of a store start again. */
  | 'restart'
  /** The healed cluster agrees on a leader. */
  | 'readiness'
  /** `System.atRest` holds in the healed cluster. */
  | 'stabilization'
  /** Some node serves a read of each key. */
  | 'final-reads'
  /** The acknowledged data of a store is readable. */
  | 'durability'
  /** The replicas agree. A claim of eventual consistency is judged separately, as a consistency model. */
  | 'convergence'
  /** The cluster accepts more writes after its recovery, and survives more restarts. */
  | 'second-recovery';

/**
 * A miss of an `enforced` check fails the run. A `noted` check runs, but a miss is only reported. `within` is the
 * deadline, and is undefined if the phase's usual time limit applies.
 */
export type Ruling = { readonly within: Duration | undefined } & (
  | { readonly mode: 'enforced'; readonly why?: undefined }
  | { readonly mode: 'noted' | 'skipped'; readonly why: Exemption }
);

/** What has happened in a run before a check. facts/recovery-facts.ts builds it. */
export interface RecoveryFacts {
  /** The faults so far, without the disk errors from which their nodes have recovered. */
  readonly faults: readonly Fault[];
  readonly isRealTime: boolean;
  /** Whether a node has failed by itself, for example with a crash. */
  readonly hasFindings: boolean;
  /** Whether the run has had any finding or violation, or has missed a deadline. */
  readonly hasProblem: boolean;
  /** Null if every fault has healed. `membership` means that all unhealed faults are membership changes. */
  readonly unhealed: 'membership' | 'other' | null;
  /** Whether a node that must recover is down, or still restarting. */
  readonly hasNodeDown: boolean;
  /** Whether the `afterRestart` function of a store has yet to succeed on some node. */
  readonly hasPendingRestart: boolean;
  /** Whether the network still loses random packets. A liveness phase stops that, and a script lists its losses. */
  readonly isLossy: boolean;
  readonly hasChangedLeader: boolean;
  /** The ending of the script, if the run follows one. */
  readonly ending: Ending | undefined;
  /** The number of keys that the clients have used. */
  readonly keys: number;
  /** How long a recovery of the store may take, according to its measured timing. */
  readonly usualRecovery: number;
}

interface Condition {
  /** Every exemption that `find` may return. The manual's tables are generated from these lists. */
  readonly reasons: readonly Exemption[];
  readonly find: (test: Test, run: RecoveryFacts) => Exemption | null | false;
}

const oneOf = <Reason extends Exemption>(
  reasons: readonly Reason[],
  find: (test: Test, run: RecoveryFacts) => NoInfer<Reason> | null | false,
): Condition => ({ reasons, find });

const when = (why: Exemption, applies: (test: Test, run: RecoveryFacts) => boolean): Condition =>
  oneOf([why], (test, run) => applies(test, run) && why);

interface Rule {
  readonly skippedIf?: readonly Condition[];
  readonly notedIf?: readonly Condition[];
  readonly within: (test: Test, run: RecoveryFacts, isEnforced: boolean) => Duration | undefined;
}

/** The shortest deadline. Polling cannot reliably detect a faster recovery. */
const minDeadline = milliseconds(500);
/**
 * The longest claimed recovery time that is still enforced while a membership fault is unhealed. The harness keeps
 * trying to add a node back for twice this long.
 */
const maxMembershipRecovery = seconds(10);

const tourGaps = ['undeclared', 'no-recovery-time', 'few-nodes', 'no-leader', 'unscripted', 'no-partition'] as const;

/** A real machine may simply be slow. */
const realTime = when('real-time', (_, run) => run.isRealTime);
const finding = when('finding', (_, run) => run.hasFindings);
const unhealed = when('unhealed', (_, run) => run.unhealed !== null);
const nodeDown = when('node-down', (_, run) => run.hasNodeDown);
const pendingRestart = when('node-down', (_, run) => run.hasPendingRestart);
const lossy = when('unreliable-network', (_, run) => run.isLossy);
/** A slow disk, and a crash at a disk call, do not count, because no call fails. */
const diskError = when('disk-error', (_, { faults }) => faults.some(failsDiskCalls));
const clock = when(
  'clock',
  ({ plan }, { faults }) => plan.failOn?.includes('clock') !== true && faults.some(({ kind }) => kind === 'clock'),
);
const corruption = when('corruption', (_, { faults }) => faults.some(({ kind }) => kind === 'corrupt'));
const dataLoss = when('data-loss', (test, { faults }) => exceedsSurvival(test, faults));
const crash = when('crash', (test, { faults }) =>
  test.plan.nodes.some((node) => whyMayStayDown(test, faults, node) !== null),
);
const noPeek = when('no-peek', ({ system }) => !canPeek(system));
const obstructed = oneOf(obstructions, findObstruction);
const unguaranteed = oneOf([...obstructions, 'slow-operations', 'unclaimed'], (test) => {
  const recovery = recoveryGuarantee(test);
  return recovery.kind === 'none' && recovery.why;
});
const isUnguaranteed = (test: Test): boolean => recoveryGuarantee(test).kind === 'none';
/** With a given recovery time, only an edited script can take the guarantee away. */
const lossyScript = when('lossy-script', isUnguaranteed);
const noTour = oneOf(tourGaps, whyNoTour);

const givenTime: Rule['within'] = ({ plan }) => plan.stallTime;

function claimedTime(
  test: Test,
  { isRealTime = false }: Partial<RecoveryFacts>,
  min = minDeadline,
): Duration | undefined {
  const recovery = recoveryGuarantee(test);
  return isRealTime || recovery.kind === 'none' ? undefined : (Math.max(min, recovery.within) as Duration);
}

/** A store states no time for its restart, so it gets much longer than its measured timing suggests. */
const generousTime: Rule['within'] = (_, { usualRecovery }) => nanoseconds(Math.max(seconds(120), 4 * usualRecovery));

const listSettlingTimes = (test: Test): readonly Duration[] => claimsOf(test).flatMap((one) => one.settlesWithin ?? []);

export const declares = ({ system }: Test, field: 'converges' | 'anyMajorityServes'): boolean =>
  system.kind === 'store' && system[field] === true;

const convergence = (...conditions: readonly Condition[]): Rule => ({
  skippedIf: [noPeek],
  notedIf: [
    when('undeclared', (test, { keys }) => !declares(test, 'converges') && agreesWithin(test, keys) === null),
    ...conditions,
    unhealed,
  ],
  within: (test, { keys }, isEnforced) =>
    (isEnforced && declares(test, 'converges') ? convergenceBound : agreementLimit)(test, keys),
});

/** A second recovery must not hide the state of a failed run, and must not inject a crash that the claims exclude. */
const secondRecovery: Rule = {
  skippedIf: [
    when('earlier-problem', (_, run) => run.hasProblem),
    unhealed,
    nodeDown,
    corruption,
    when('unclaimed-restart', (test, { faults }) => {
      const all = [...faults, { kind: 'kill', nodes: test.plan.nodes } as const];
      const assumes = strictestAssumptions(claimsOf(test));
      return exceedsSurvival(test, all) || explainExcess(assumes, all.slice(-1), test.plan.nodes) !== null;
    }),
  ],
  within: () => undefined,
};

/** The rules of a run without `plan.stallTime`. In each list, the first condition that applies gives the reason. */
export const claimedRules: Record<RecoveryCheck, Rule> = {
  progress: { notedIf: [unguaranteed], within: (test) => claimedTime(test, {}, seconds(0)) },
  tour: { skippedIf: [realTime, noTour], within: givenTime },
  restart: { skippedIf: [realTime, unhealed, finding, obstructed], within: generousTime },
  readiness: { notedIf: [realTime, unguaranteed, unhealed], within: (test, run) => claimedTime(test, run) },
  stabilization: {
    notedIf: [when('undeclared', (test) => listSettlingTimes(test).length === 0), realTime, obstructed, unhealed],
    within: (test, _, isEnforced) =>
      isEnforced ? (Math.max(minDeadline, ...listSettlingTimes(test)) as Duration) : undefined,
  },
  'final-reads': {
    notedIf: [
      realTime,
      unguaranteed,
      // Only the system itself can undo a membership change, so it must serve even if it has failed to do so.
      when('unhealed', (test, run) =>
        run.unhealed === 'membership' ? (claimedTime(test, run) ?? 0) > maxMembershipRecovery : run.unhealed !== null,
      ),
    ],
    within: (test, run, isEnforced) => (isEnforced ? claimedTime(test, run) : undefined),
  },
  durability: {
    skippedIf: [realTime, unhealed, finding, obstructed, clock, corruption, dataLoss, pendingRestart],
    within: generousTime,
  },
  convergence: convergence(realTime, when('no-recovery-time', isUnguaranteed)),
  'second-recovery': secondRecovery,
};

/**
 * After these faults, even a correct node program or store may stay unavailable. A clock fault may delay it too, but a
 * second run can tell whether it did (see judge/excuses/clock-delays.ts).
 */
const lastingHarm = [diskError, corruption];
const unscripted = when('unscripted', (_, { ending }) => ending !== undefined && ending.kind !== 'liveness');
/** Only the liveness phase enforces a recovery time that the system has not claimed. */
const onlyNoted: Rule = { notedIf: [when('unclaimed', () => true)], within: () => undefined };

/** The rules of a run with `plan.stallTime`, which is always simulated. */
export const givenRules: Record<RecoveryCheck, Rule> = {
  progress: {
    skippedIf: [...lastingHarm, unscripted, finding],
    notedIf: [lossyScript],
    within: (test) => claimedTime(test, {}, seconds(0)),
  },
  tour: {
    skippedIf: [noTour, ...lastingHarm, crash, finding, lossyScript],
    notedIf: [when('undeclared', (test) => !declares(test, 'anyMajorityServes'))],
    within: givenTime,
  },
  restart: { skippedIf: [realTime, unhealed, finding, lossyScript], within: generousTime },
  readiness: onlyNoted,
  stabilization: claimedRules.stabilization,
  'final-reads': onlyNoted,
  durability: {
    skippedIf: [realTime, unhealed, finding, lossyScript, clock, corruption, dataLoss, pendingRestart],
    within: generousTime,
  },
  convergence: convergence(...lastingHarm, crash, finding, lossyScript, nodeDown, lossy),
  'second-recovery': secondRecovery,
};

export function ruleOn(check: RecoveryCheck, test: Test, run: RecoveryFacts): Ruling {
  const {
    skippedIf = [],
    notedIf = [],
    within,
  } = (test.plan.stallTime === undefined ? claimedRules : givenRules)[check];
  for (const condition of [...skippedIf, ...notedIf]) {
    const why = condition.find(test, run);
    if (why)
      return { mode: skippedIf.includes(condition) ? 'skipped' : 'noted', why, within: within(test, run, false) };
  }
  return { mode: 'enforced', within: within(test, run, true) };
}

/** Returns why the run has no tour, whatever its faults have done, or null if it has one. */
export function whyNoTour(test: Test, { ending, hasChangedLeader }: RecoveryFacts): (typeof tourGaps)[number] | null {
  const { system, plan } = test;
  if (system.kind !== 'store') return 'undeclared';
  if (plan.stallTime === undefined) return 'no-recovery-time';
  if (plan.nodes.length < 3) return 'few-nodes';
  if (system.leadership !== undefined) return 'no-leader';
  if (ending !== undefined) return ending.kind === 'liveness' && ending.tour === true ? null : 'unscripted';
  // The tour must not inject a fault that the user has excluded.
  if (!plan.nemeses.some((name) => name === 'partition' || name === 'partition:primary')) return 'no-partition';
  // A tour that can only produce a note is rarely worth its CPU time. The seeds of a search, which have short faults,
  // get one only if they ask for a liveness phase.
  const isWorthwhile = hasChangedLeader && (plan.liveness || paceIn(plan) === undefined);
  return declares(test, 'anyMajorityServes') || isWorthwhile ? null : 'undeclared';
}

/**
 * Whether the check of progress is enforced for the replication group with these `members`. `grouped` has the members of
 * all groups that hold keys. With a member down, a store may refuse to fail over by design. Every group may also depend on a
 * node that holds no keys, such as a configuration server.
 */
export function mustGroupServe(
  test: Test,
  { members, grouped, healthy }: Record<'members' | 'grouped' | 'healthy', readonly string[]>,
): boolean {
  const down = test.plan.nodes.filter((node) => !healthy.includes(node));
  const missing = down.filter((node) => members.includes(node)).length;
  // The declaration covers the loss of any single node, unless that node is the whole group.
  if (declares(test, 'anyMajorityServes') && down.length === 1) return missing < members.length;
  const maxMissing = declares(test, 'anyMajorityServes') ? (members.length - 1) / 2 : 0;
  return missing <= maxMissing && down.every((node) => grouped.includes(node));
}

/** Whether the nemesis may inject a fault that exempts a node program or a store from the check of progress. */
export const mayHaveLastingEffect = ({ nemesis, variants }: NemesisSelection): boolean =>
  nemesis.needs.some((kind) => kind === 'disk' || kind === 'corrupt') &&
  variants.some(({ needs }) => needs !== 'disk:slow');
