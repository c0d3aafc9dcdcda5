/** Says what a search has reached, and what its flags or the store's definition lack for it to reach more. */
import type { CrashCases } from '../campaigns/explore/crash-cases.ts';
import type { SeedRotation } from '../campaigns/explore/tables/seed-kind.ts';
import type { SeedTotals } from '../campaigns/seeds/seed-totals.ts';
import { formatCount, joinNames, pluralize } from '../core/format.ts';
import { groupBy } from '../core/group-by.ts';
import { adminFunctions, isStateless } from '../protocol/store-accessors.ts';
import type { StoreSystem } from '../protocol/system.ts';
import type { Test } from '../run/plan/plan.ts';
import { loadOf } from '../run/plan/load.ts';

/** Counts the seeds of each kind, and says what the other kinds would need. */
export function describeSeedKinds(
  { rows, kindOf }: SeedRotation,
  { first, count }: SeedTotals,
  cases?: CrashCases,
): readonly string[] {
  const drawn = groupBy(
    Array.from({ length: count }, (_, index) => first + index).filter((seed) => cases?.bySeed.has(seed) !== true),
    (seed) => kindOf(seed).name,
  );
  const counts = rows.flatMap(({ name, lacks }) =>
    lacks === undefined ? `${name} ${formatCount(drawn.get(name)?.length ?? 0)}` : [],
  );
  const omitted = [...groupBy(rows, ({ lacks }) => lacks)].flatMap(([lacks, own]) =>
    lacks === undefined ? [] : `  ${joinNames(own.map(({ name }) => name))} would need ${lacks}.`,
  );
  return [`Seeds of each kind: ${counts.join(', ')}.`, ...omitted];
}

export function describeCrashCases({ total }: CrashCases, covered: number): readonly string[] {
  if (total === 0) return [];
  return [`The seeds covered ${formatCount(covered)} of ${pluralize(total, 'crash case')} on one node.`];
}

export const describeAvoided = (kinds: readonly string[], workload = 'commands'): readonly string[] =>
  kinds.length === 0
    ? []
    : [
        `Some seeds left out ${joinNames(kinds)}, which had preceded repeated failures. To leave out nothing, pass --workload ${workload} --set avoid=none.`,
      ];

/**
 * Returns no line for a protocol or a node program, for a store that does not replicate its data, and for the workload
 * `commands`, which does not aim at failovers.
 */
export function describeReach(
  { system, plan, workload }: Test,
  { count, reached }: SeedTotals,
  replacesLeader: boolean,
): readonly string[] {
  if (system.kind !== 'store' || reached === undefined || plan.nodes.length < 3 || isStateless(system)) return [];
  if (!loadOf({ workload }).callsDuringFaults) return [];
  const { leaderChange, stall, adminCall } = reached;
  const counts = `${formatCount(leaderChange)} had a change of leader, ${formatCount(stall)} a paused thread and ${formatCount(adminCall)} an admin call`;
  const missing = listMissingFields(system, replacesLeader);
  return [
    `Of ${pluralize(count, 'seed')}, ${counts}.`,
    ...(replacesLeader || system.leadership !== undefined
      ? []
      : [
          'No seed used --fault-pattern failovers (floods of writes, paused threads and interrupted elections). That needs one replication group without fixed roles, whose leader is replaced within 10 s.',
        ]),
    ...(missing.length === 0
      ? []
      : ["To test more, add to the store's definition:", ...missing.map((one) => `  ${one}`)]),
  ];
}

const listMissingFields = (store: StoreSystem, replacesLeader: boolean): readonly string[] => [
  ...(store.leadership === 'unreported' ? ['status, so that harness sees the leader and aims faults at it'] : []),
  ...(store.peek === undefined ? ['peek, so that harness compares the replicas at the end of each seed'] : []),
  ...(replacesLeader && adminFunctions(store).length === 0
    ? ['admin, so that harness takes snapshots or transfers the leadership around failovers']
    : []),
  ...(replacesLeader && store.membership === undefined
    ? ['members and setMembers, if the store can replace a node, so that harness does so during partitions']
    : []),
  ...(store.options.every(({ explored }) => explored === undefined)
    ? ['options with explored values, such as a low snapshot threshold, so that short runs reach more code']
    : []),
  ...(store.converges === undefined
    ? ['converges: true, if every replica must catch up, so that a stuck one fails the seed']
    : []),
  ...(store.anyMajorityServes === undefined
    ? ['anyMajorityServes: true, if any node can lead, so that one that cannot fails the seed']
    : []),
];
