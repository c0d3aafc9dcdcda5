/** Groups the symptoms of a run by their possible cause. Each resulting episode becomes one incident. */
import { type Deposed, type Interval, rolesByGroup } from '../../../report/incident.ts';
import { findLostWrites, lostWrite } from '../../facts/anomalies.ts';
import { type LoggedFault, affectsCall, isActiveIn } from '../../facts/fault-log.ts';
import { isDurabilityKind } from '../../facts/findings.ts';
import { keyHistories } from '../../facts/missed-writes.ts';
import { findDeposed, withActiveFaults } from './context.ts';
import { type Aftermath, toSymptom } from './extent.ts';
import type { Failures, RunContext } from './failures.ts';
import { compareByHarm } from './ranking.ts';
import {
  type Symptom,
  crashSymptoms,
  cycleSymptom,
  involvedNodes,
  isDivergence,
  keySymptoms,
  replicaSymptom,
  stallSymptoms,
} from './symptoms.ts';

/** Returns the symptom groups in report order. Each starts with its worst symptom. */
export function collectGroups(failures: Failures, { operationsOn, shards, aftermaths }: RunContext): readonly Group[] {
  const { models, findings, faults, marks, operations } = failures;
  const historyOf = keyHistories(marks, operationsOn);
  const locate = (symptom: Symptom): Symptom => {
    const { anomaly, at, evidence } = symptom;
    if (evidence.kind === 'progress') return symptom;
    const lost = anomaly === lostWrite && typeof at !== 'number' ? findLostWrites(at, historyOf(at.key)) : [];
    const shard = 'operations' in evidence ? shards.groupServing([...lost, ...evidence.operations]) : undefined;
    return { ...symptom, lost, shard, window: withActiveFaults(symptom.window, shards.faultsAround(shard, faults)) };
  };
  const violatedClaims = models.filter(({ claimed, judged, valid }) => claimed && judged && valid === false);
  const violated =
    violatedClaims.length > 0
      ? violatedClaims
      : models.filter(({ valid, impliedBy }) => valid === false && impliedBy === undefined);
  const isClaimed = violatedClaims.length > 0;
  const keyed = violated.flatMap((model) => keySymptoms(model, isClaimed, historyOf));
  const whole = violated.flatMap((model) => cycleSymptom(model, isClaimed, operations, historyOf) ?? []);
  const divergence = replicaSymptom(failures);
  // Fall back to whole-history models only if no single key shows a violation.
  const shown = (keyed.length > 0 ? keyed : whole.slice(0, isClaimed ? undefined : 1)).map(locate);
  const others = divergence === null ? findings : findings.filter((finding) => !isDivergence(finding));
  // Prefer the last fault that hit a single disk call or message. A later kill only exposes that fault's damage.
  const lastFault = faults.findLast(affectsCall) ?? faults.at(-1);
  const failed = [...crashSymptoms(others, lastFault?.begunAt ?? 0), ...stallSymptoms(others, marks, operations)];
  const single = [...failed, ...(divergence === null ? [] : [divergence])].map((one): Group => [locate(one)]);
  const isLinearizable = !violatedClaims.some(({ model }) => model === 'linearizable');
  const derived = isLinearizable
    ? []
    : aftermaths.all
        .flatMap((one) => (aftermaths.onlyRevealsLosses(one) ? [] : (toSymptom(one) ?? [])))
        .map((one): Group => [one]);
  // Let a stall or a durability finding outrank a violation only if the run was not shrunk. A shrunk run was made to
  // reproduce the violation.
  const hasNoRecovery =
    failures.shrunk === undefined && findings.some(({ kind }) => kind === 'liveness' || isDurabilityKind(kind));
  const compare = compareByHarm(aftermaths, hasNoRecovery);
  return [...groupByOverlap(shown), ...derived, ...single]
    .map((group) => (group[0].promised ? (group.toSorted(compare) as unknown as Group) : group))
    .toSorted(([one], [other]) => compare(one, other));
}

/** Symptoms that may share a cause, in the order in which they became visible. */
export type Group = readonly [Symptom, ...Symptom[]];

/**
 * Groups symptoms by possible common cause, using as few groups as possible. The cause of a symptom lies within its
 * window, so symptoms with overlapping windows may share a cause. This is the greedy algorithm for interval stabbing:
 * take the window that ends first, and group all windows that contain its end. Symptoms in different shards stay apart.
 */
export function groupByOverlap(symptoms: readonly Symptom[]): readonly Group[] {
  const groups: [Symptom, ...Symptom[]][] = [];
  for (const symptom of symptoms.toSorted((one, other) => one.window.to - other.window.to)) {
    const group = groups.find(([first]) => symptom.shard === first.shard && symptom.window.from <= first.window.to);
    if (group === undefined) groups.push([symptom]);
    else group.push(symptom);
  }
  return groups;
}

/** Returns the intersection of the group's windows: from the last correct state to the first incorrect state. */
export function commonWindow([first, ...others]: Group): Symptom['window'] {
  return { from: Math.max(first.window.from, ...others.map(({ window }) => window.from)), to: first.window.to };
}

/** A group of symptoms, plus the other violations that followed the same fault or involve the same deposed leader. */
export interface Episode {
  readonly group: Group;
  readonly later: Symptom[];
  readonly deposed: Deposed | undefined;
  /** The stale reads and lost writes after the same fault. Set only if the group violates a claim on a single key. */
  readonly aftermath: Aftermath | undefined;
}

/** Returns at most `limit` episodes, in the order of their groups. */
export function buildEpisodes(groups: readonly Group[], context: RunContext, limit: number): readonly Episode[] {
  const episodes: Episode[] = [];
  for (const group of groups) {
    const deposed = findDeposedLeader(group[0], commonWindow(group), context);
    const [{ promised, evidence, isDerived }] = group;
    const aftermath = promised && (evidence.kind === 'key' || isDerived) ? context.aftermaths.of(group[0]) : undefined;
    const known = episodes.find(
      (one) =>
        (aftermath !== undefined && one.aftermath === aftermath) ||
        (deposed !== undefined && one.deposed?.node === deposed.node && one.deposed.since === deposed.since),
    );
    if (known !== undefined) for (const one of group) known.later.push(one);
    else if (episodes.length < limit) episodes.push({ group, later: [], deposed, aftermath });
  }
  return episodes;
}

/**
 * Looks for an episode that shows the worst anomaly without an active fault, and moves it to the front. Such an episode
 * proves that the anomaly needs no fault. Lost writes are never moved, because a read may reveal a loss long after the
 * fault that caused it.
 */
export function preferFaultFree(episodes: readonly Episode[], faults: readonly LoggedFault[]): readonly Episode[] {
  const [worst] = episodes;
  const { anomaly, promised = false } = worst?.group[0] ?? {};
  if (!promised || anomaly === undefined || anomaly === lostWrite || worst?.aftermath?.splitBrain !== undefined)
    return episodes;
  const isFaultFree = ({ window }: Symptom): boolean => !faults.some((fault) => isActiveIn(fault, window));
  const first = episodes.find(
    ({ group, later, deposed }) =>
      group[0].anomaly === anomaly && deposed === undefined && [...group, ...later].every(isFaultFree),
  );
  return first === undefined ? episodes : [first, ...episodes.filter((one) => one !== first)];
}

function findDeposedLeader(
  symptom: Symptom,
  window: Interval,
  { roles, hasOnlyTakeovers, operationsOn }: RunContext,
): Deposed | undefined {
  const { evidence, keys } = symptom;
  if (!('operations' in evidence) || hasOnlyTakeovers) return undefined;
  const nodes = new Set(involvedNodes(symptom));
  const served = [...evidence.operations, ...keys.flatMap((key) => operationsOn(key))].filter(
    ({ type, node = '', completedAt }) =>
      type === 'ok' && nodes.has(node) && completedAt >= window.from && completedAt <= window.to,
  );
  // In a sharded cluster, the key's shard may be unknown. The lookup then finds no roles and no deposed leader.
  return findDeposed(served, rolesByGroup(roles).get(symptom.shard) ?? []);
}
