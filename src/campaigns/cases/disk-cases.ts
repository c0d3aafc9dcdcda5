/** Plans the cases of a sweep from the listed calls, and ranks them by how likely they are to find a bug. */
import { createHash } from 'node:crypto';
import {
  type CallProblem,
  type CallSite,
  canAffect,
  describeCallProblem,
  hangTime,
  identifySite,
  isCrashEffect,
} from '../../core/observed/disk-calls.ts';
import { groupBy } from '../../core/group-by.ts';
import type { NodeId } from '../../core/ids.ts';
import { inSeconds, milliseconds } from '../../core/time.ts';
import { losesUnsyncedData } from '../../environments/faults.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import { type Baseline, outlast, pause, schedule, withFaults } from './baseline.ts';
import { predictCrashStates } from './crash-states.ts';
import type { ListedCall } from './listing.ts';

/**
 * The nodes that get a fault. `alone` means the only node of a one-node cluster. `one`, `majority` and `all` refer to
 * the nodes of the full-size cluster.
 */
export type Scope = 'alone' | 'all' | 'one' | 'majority';

export interface SweepCase {
  /** A short name of the call site, which is stable for one build of the store. */
  readonly siteId: string;
  readonly problem: CallProblem & { readonly site: CallSite };
  readonly scope: Scope;
  /** Whether only one node of the cluster, such as the leader, makes this disk call. */
  readonly isOfOneNode: boolean;
  readonly request: PlanRequest;
  /** Cases with a lower rank are more likely to find a bug. */
  readonly rank: number;
  /**
   * Whether this case is a variant of another one: the fault and the site are the same, but the node made a different
   * disk call just before.
   */
  readonly isOtherContext: boolean;
  /**
   * A key for the state that the crash probably leaves behind: the files and the acknowledged writes. Crashes with the
   * same key are duplicates, which can be postponed. Null for an error, a torn write and a hang.
   */
  readonly crashState: string | null;
  /**
   * Whether another case injects the same fault faster, by starting from data folders in which the store is already
   * installed.
   */
  readonly hasPreparedCopy?: boolean;
  /** The estimated wall-clock time. */
  readonly seconds: number;
}

type Effect = Pick<CallProblem, 'effect' | 'persists' | 'failsRetry'>;
type Ranks = { readonly [Call in CallSite['call']]?: number };

/**
 * The faults that a sweep injects, with their rank for each kind of call. Lower ranks run first, and a kind that is not
 * listed has rank 3. Most known bugs are in the order of renames and removals (Pillai et al., OSDI 2014), and in
 * unchecked or retried errors (Rebello et al., ATC 2020).
 */
const effects: readonly (Effect & { readonly ranks: Ranks })[] = [
  { effect: 'kill', ranks: { rename: 0, remove: 0, truncate: 0, create: 1, write: 1 } },
  { effect: 'enospc', ranks: { write: 0, create: 0, allocate: 1 } },
  { effect: 'power-data', ranks: { rename: 0, remove: 1, truncate: 1, write: 2 } },
  { effect: 'eio', ranks: { sync: 0, rename: 1, truncate: 2, remove: 2 } },
  { effect: 'power-torn', ranks: { write: -0.5 } },
  { effect: 'power-hung', ranks: { sync: 1 } },
  { effect: 'short', persists: true, ranks: { write: 1 } },
  { effect: 'short', ranks: { write: 1 } },
  { effect: 'short', failsRetry: true, ranks: { write: 0 } },
  { effect: 'power', ranks: { sync: 2, write: 2 } },
  { effect: 'enospc', persists: true, ranks: { write: 2 } },
  { effect: 'eio', persists: true, ranks: { sync: 2 } },
];

/**
 * The penalties that are added to a case's rank. A fault on only some nodes runs later, because the other replicas can
 * hide the damage.
 */
const penalties = {
  scope: { alone: 0, all: 0.5, one: 1.5, majority: 2.5 },
  phase: { workload: 0, recovery: 0.75, start: 0 },
  otherContext: 1.25,
  // A crash in a compaction or a snapshot comes early, because it leaves files that the store rarely has to recover from.
  crashInAdminCall: -1,
};

type Phase = keyof typeof penalties.phase;

/** A site's context is the disk call that the node made just before. A site is tested in at most this many contexts. */
const maxContexts = 4;

/**
 * A fault is armed up to this long before its call, so that it still precedes the call when shrinking shifts the
 * timing.
 */
const maxLead = milliseconds(300);

export const nameSite = (site: CallSite): string =>
  createHash('sha256').update(identifySite(site)).digest('hex').slice(0, 6);

/** `keepsUnsynced` says whether the data must survive power losses and failed syncs. */
export function planCases(baseline: Baseline, keepsUnsynced: boolean): readonly SweepCase[] {
  const phaseOf = ({ at }: ListedCall): Phase =>
    at <= 0 ? 'start' : at <= baseline.killedAt ? 'workload' : 'recovery';
  const isAllowed = (effect: Effect, { site }: ListedCall): boolean =>
    keepsUnsynced ||
    !losesUnsyncedData({ kind: 'disk', nodes: [], trouble: { type: 'call', site, occurrence: 1, ...effect } });
  const sites = [...groupBy(baseline.calls, ({ site }) => identifySite(site)).values()];
  const states = predictCrashStates(baseline);
  const identifyState = ({ effect }: Effect, targets: Targets): string | null =>
    effect === 'kill' || effect === 'power' || effect === 'power-data'
      ? [baseline.nodes.length, ...targets.map((call) => states.get(call)?.[effect] ?? '').toSorted()].join(' ')
      : null;
  const hangs = listHangs(baseline);
  const isInAdminCall = duringAdminCalls(baseline);
  return sites.flatMap((ofSite) =>
    effects.flatMap(({ ranks, ...effect }) => {
      const isHang = effect.effect === 'power-hung';
      const affected = ofSite.filter((call) => canAffect(effect.effect, call) && isAllowed(effect, call));
      const byPhase = groupBy(isHang ? affected.filter((call) => hangs.has(call)) : affected, phaseOf);
      return [...byPhase].flatMap(([phase, calls]) => {
        // No store can be expected to complete its first start while an error persists.
        if (phase === 'start' && effect.persists === true) return [];
        const isRepeated = phase !== 'workload' && byPhase.has('workload');
        // If the stack has no function names, as in an interpreter, calls from different places in the program share
        // one site. Each context then probably stands for a different place, so no context is postponed as a mere
        // variant.
        const isNamed = ofSite[0].site.functions.length > 0;
        // Target the latest call of each context, because the node then has the most data to lose.
        const byContext = groupBy(calls.toReversed(), ({ site, path }) => (isHang ? path : site.previous));
        const contexts = [...byContext.values()].slice(0, maxContexts);
        // Among equal ranks, a rarely called site comes first, because other tests are the least likely to reach it.
        const rank = (ranks[ofSite[0].site.call] ?? 3) + penalties.phase[phase] + calls.length / 1e6;
        const bonus = isCrashEffect(effect.effect) && calls.every(isInAdminCall) ? penalties.crashInAdminCall : 0;
        return contexts.flatMap((latestFirst, index) =>
          selectTargets(baseline.nodes, latestFirst).map(({ scope, targets }) => ({
            ...planCase(baseline, effect, targets, affected),
            scope,
            isOfOneNode: calls.every(({ node }) => node === calls[0].node),
            isOtherContext: index > 0 && isNamed,
            crashState: identifyState(effect, targets),
            seconds: baseline.seconds,
            rank:
              rank +
              bonus +
              penalties.scope[scope] +
              index / 10 +
              (isRepeated || (index > 0 && isNamed) ? penalties.otherContext : 0),
          })),
        );
      });
    }),
  );
}

/**
 * Returns the fsyncs that get a case in which they hang until the power fails: on each node, the first sync of each file
 * from each call site. A hang matters because the node keeps replicating data that it has not synced. That is riskiest
 * just after it has switched to a new file. A one-node cluster replicates nothing, so it gets no such cases.
 */
function listHangs({ nodes, calls }: Baseline): ReadonlySet<ListedCall> {
  const syncs = nodes.length === 1 ? [] : calls.filter(({ site, at }) => site.call === 'sync' && at > 0);
  const byFile = groupBy(syncs, ({ node, path, site }) => `${node} ${path} ${site.stack}`);
  return new Set(Array.from(byFile.values(), ([first]) => first));
}

/** Returns a predicate that tests whether a node made a disk call while an admin function was running on it. */
function duringAdminCalls({ adminCalls }: Baseline): (call: ListedCall) => boolean {
  return ({ node, at }) => adminCalls.some((one) => one.nodes.includes(node) && one.from <= at && at <= one.to);
}

/**
 * The minimum time in seconds that the cluster gets to serve again after a hung fsync and a power loss. A store that
 * restarts slowly gets ten times its measured recovery time instead.
 */
const minStallTime = 30;

type Targets = readonly [latest: ListedCall, ...earlier: ListedCall[]];

/**
 * Returns the scopes in which the site can get a fault. A scope is a set of nodes. Its `targets` have one entry per node:
 * the last call that the node made at this site.
 */
function selectTargets(nodes: readonly NodeId[], latestFirst: Targets): readonly { scope: Scope; targets: Targets }[] {
  const [latest] = latestFirst;
  if (nodes.length === 1) return [{ scope: 'alone', targets: [latest] }];
  const others = [...groupBy(latestFirst, ({ node }) => node).values()].slice(1).map(([call]) => call);
  // If only one node makes this call, for example the leader, no other node can get the fault, so the scope is `all`.
  if (others.length === 0) return [{ scope: 'all', targets: [latest] }];
  const spare = Math.floor(nodes.length / 2);
  return [
    { scope: 'all', targets: [latest, ...others] },
    { scope: 'one', targets: [latest] },
    ...(others.length > spare ? [{ scope: 'majority', targets: [latest, ...others.slice(0, spare)] } as const] : []),
  ];
}

/**
 * Plans a run that follows the baseline up to the fault, and then restarts the affected nodes. `all` has every call of
 * the site.
 *
 * Some damage shows only later, so the run may go on after that recovery (see `--second-recovery`):
 *
 * - After a short write, the clients write again and all nodes restart. A store that appends new data after a partial
 *   record loses that data only in its next recovery.
 * - After a crash, the run then also deletes keys, calls the admin functions and restarts again. A leftover file may do
 *   harm only once a compaction has used it.
 * - The workload `commands` gets the further restart after every fault, because it compares the data before and after a
 *   restart.
 */
function planCase(
  { request, pace, killedAt, comparesDumps }: Baseline,
  effect: Effect,
  targets: Targets,
  all: readonly ListedCall[],
): Pick<SweepCase, 'siteId' | 'problem' | 'request'> {
  const [latest] = targets;
  const first = targets.at(-1) ?? latest;
  const atStart = first.at <= 0;
  const ofNode = all.filter(({ node }) => node === first.node);
  const before = ofNode.slice(0, ofNode.indexOf(first));
  const from = atStart
    ? -Infinity
    : Math.max(0, first.at - maxLead, before.findLast(({ at }) => at < first.at)?.at ?? 0) + 1;
  const occurrence = 1 + before.filter(({ at }) => at >= from).length;
  const problem = { type: 'call', site: first.site, occurrence, ...effect, ...(atStart && { atStart }) } as const;
  const nodes = targets.map(({ node }) => node).toSorted();
  // An error may hit an admin function, so leave that function the time to finish before the restart.
  const isHang = effect.effect === 'power-hung';
  const settling = pause + (isHang ? hangTime : isCrashEffect(effect.effect) ? 0 : pace.admin);
  // With `failsRetry`, the write leaves a partial record, and the damage might be limited to the next record. Restart
  // early in that case. Otherwise the clients would overwrite that record's key, and so hide the loss.
  const until = Math.max(pause, latest.at) + (effect.failsRetry === true ? pause / 4 : settling);
  const fault = schedule({ kind: 'disk', nodes, trouble: problem }, atStart ? 0 : from, until);
  const faults = [
    ...(request.schedule?.faults ?? []).filter(({ at }) => at <= latest.at),
    { ...fault, targets: `${fault.targets}: ${describeCallProblem(problem)}` },
  ];
  // If the fault starts early, keep the clients running after the restart, because a run is conclusive only if it has
  // operations outside its faults. Do so after a hung fsync too: a replica may acknowledge a few writes before it finds
  // that it cannot follow the leader, and in a short run those writes would pass for progress.
  // A fault that hits while the nodes recover from the baseline's kill causes a further recovery. If the store restarts
  // slowly, the run needs extra time for that recovery, and for successful calls after it.
  const extra = latest.at > killedAt ? outlast(pace, 3) : 0;
  const end = extra + (from < pause || isHang ? until + pace.recovery + pause : until);
  const secondRecovery: PlanRequest['secondRecovery'] = isCrashEffect(effect.effect)
    ? 'all'
    : effect.effect === 'short' || comparesDumps
      ? 'restart'
      : undefined;
  // After a hung fsync, the node loses data that it has already replicated. Its replicas may then be unable to follow it,
  // so check for a stall.
  const stallTime = isHang ? Math.max(minStallTime, Math.ceil(10 * inSeconds(pace.recovery))) : undefined;
  const own = { ...withFaults(request, faults, end), secondRecovery, stallTime };
  return { siteId: nameSite(first.site), problem, request: own };
}
