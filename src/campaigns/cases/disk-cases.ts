/**
 * Turns a store's recorded disk calls into test cases, each with one fault. Ranks the likeliest to find a bug first.
 */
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
 * Which nodes get a fault. `alone` is the node of a one-node cluster. In a larger cluster, the fault hits `one` node, a
 * `majority`, or `all` nodes that make the disk call.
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
   * Whether another case injects the same fault at the same place in the code. The two differ in which disk call the
   * node made just before.
   */
  readonly isOtherContext: boolean;
  /**
   * A key for the state that the crash probably leaves behind: the files and the acknowledged writes. Crashes with the
   * same key are duplicates, which can be postponed. Null for an error, a torn write and a hang.
   */
  readonly crashState: string | null;
  /**
   * Whether a faster copy of this case exists. The copy skips the store's installation by reusing installed data
   * folders.
   */
  readonly hasPreparedCopy?: boolean;
  /** The estimated wall-clock time. */
  readonly seconds: number;
}

type Effect = Pick<CallProblem, 'effect' | 'persists' | 'failsRetry'>;
type Ranks = { readonly [Call in CallSite['call']]?: number };

/**
 * The faults that a sweep injects. `ranks` gives a fault's priority for each kind of disk call. Lower ranks run first,
 * and the default is 3. The ranks favor the most common causes of known bugs: misordered renames and removals (Pillai
 * et al., OSDI 2014), and errors that are ignored or retried (Rebello et al., ATC 2020).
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
  // A crash during a compaction or a snapshot gets priority. It leaves files that the store rarely has to recover from.
  crashInAdminCall: -1,
};

type Phase = keyof typeof penalties.phase;

/**
 * One place in the code may be reached after different disk calls, such as a write after an fsync or after a rename. A
 * sweep tests at most this many of these contexts per place.
 */
const maxContexts = 4;

/**
 * A fault is armed up to this long before its disk call is expected, because shrinking may make the call happen
 * earlier.
 */
const maxLead = milliseconds(300);

export const nameSite = (site: CallSite): string =>
  createHash('sha256').update(identifySite(site)).digest('hex').slice(0, 6);

/** Plans a sweep's test cases. Includes power losses and failed fsyncs only if `keepsUnsynced` is set. */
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
        // Cases with the same stack trace are usually near-duplicates, and are postponed. That is wrong if the trace
        // has no function names: in an interpreter, unrelated code shares one trace.
        const isNamed = ofSite[0].site.functions.length > 0;
        // Group the calls by the disk call that preceded them (for a hang, by file). The fault hits the latest call of
        // each group, when the node has the most data to lose.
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
 * Selects the fsyncs that the sweep will hang until the power fails. For each node, file and stack trace, it takes the
 * first fsync. During the hang, the node keeps replicating data that it has not synced. That is riskiest just after the
 * node has switched to a new file. Selects none in a one-node cluster, which replicates nothing.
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
 * Returns the alternatives for where to inject a fault: on all nodes, on one node, or on a majority. `latestFirst`
 * holds the disk calls from one place in the code. Each chosen node gets the fault at its latest call.
 */
function selectTargets(nodes: readonly NodeId[], latestFirst: Targets): readonly { scope: Scope; targets: Targets }[] {
  const [latest] = latestFirst;
  if (nodes.length === 1) return [{ scope: 'alone', targets: [latest] }];
  const others = [...groupBy(latestFirst, ({ node }) => node).values()].slice(1).map(([call]) => call);
  // Only one node, such as the leader, makes this disk call. The scope `all` means all nodes that make the call.
  if (others.length === 0) return [{ scope: 'all', targets: [latest] }];
  const spare = Math.floor(nodes.length / 2);
  return [
    { scope: 'all', targets: [latest, ...others] },
    { scope: 'one', targets: [latest] },
    ...(others.length > spare ? [{ scope: 'majority', targets: [latest, ...others.slice(0, spare)] } as const] : []),
  ];
}

/**
 * Plans one test case. The case repeats the recorded run up to the disk calls in `targets`, injects the fault there,
 * and restarts the affected nodes. `all` holds the candidate disk calls, from which `targets` were chosen.
 *
 * Some damage shows only later, so the case may continue after the restart (see `--second-recovery`):
 *
 * - After a short write, the clients write again and all nodes restart. This reveals whether the store loses data that
 *   it appended after the partial record.
 * - After a crash, the clients also write again and all nodes restart. The case then deletes keys, calls the admin
 *   functions and restarts the nodes once more. A leftover file may do harm only once a compaction has used it.
 * - With the workload `commands`, the nodes always restart a second time, because that workload compares the data
 *   before and after a restart.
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
  const isHang = effect.effect === 'power-hung';
  // An injected error may hit an admin function, such as a compaction. Let that function finish before the restart.
  const settling = pause + (isHang ? hangTime : isCrashEffect(effect.effect) ? 0 : pace.admin);
  // `failsRetry` leaves half a record on disk, which may corrupt the next record. Restart soon, or the clients would
  // overwrite the corrupted value and hide the loss.
  const until = Math.max(pause, latest.at) + (effect.failsRetry === true ? pause / 4 : settling);
  const fault = schedule({ kind: 'disk', nodes, trouble: problem }, atStart ? 0 : from, until);
  const faults = [
    ...(request.schedule?.faults ?? []).filter(({ at }) => at <= latest.at),
    { ...fault, targets: `${fault.targets}: ${describeCallProblem(problem)}` },
  ];
  // Keep the clients running after the restart in three situations:
  // - The fault starts early. A run is inconclusive unless some operations succeed while no fault is active.
  // - An fsync hung. A replica may acknowledge a few more writes before it gets stuck, so a short run would miss the
  //   stall.
  // - The fault hits during the recovery from an earlier kill. A slow store needs `extra` time to recover a second
  //   time.
  const extra = latest.at > killedAt ? outlast(pace, 3) : 0;
  const end = extra + (from < pause || isHang ? until + pace.recovery + pause : until);
  const secondRecovery: PlanRequest['secondRecovery'] = isCrashEffect(effect.effect)
    ? 'all'
    : effect.effect === 'short' || comparesDumps
      ? 'restart'
      : undefined;
  // After a hung fsync, the node loses data that it has already replicated. Its replicas may then be unable to follow
  // it, so check for a stall.
  const stallTime = isHang ? Math.max(minStallTime, Math.ceil(10 * inSeconds(pace.recovery))) : undefined;
  const own = { ...withFaults(request, faults, end), secondRecovery, stallTime };
  return { siteId: nameSite(first.site), problem, request: own };
}
