/** Wording for replication groups and lost writes, shared by the console and the page. */
import { printable } from 'knossos-ts';
import { formatTime } from '../src/core/time-format.ts';
import { formatCount, pluralize } from '../src/core/format.ts';
import type { Incident, RoleChange } from '../src/report/incident.ts';
import type { ConvergenceReport, GroupReport, Losses } from '../src/report/run-report.ts';
import { clip, formatKey, formatOperation } from './wording.ts';

export const groupName = (name: string): string => clip(printable(name), 40);

/** Returns `2 faults, 1 leader change`. */
export const describeGroup = ({ faults, leaderChanges }: GroupReport): string =>
  `${faults.length === 0 ? 'no fault' : pluralize(faults.length, 'fault')}, ${pluralize(leaderChanges, 'leader change')}`;

/** Returns the names of one or two groups, or the number of groups if there are more. */
export const formatGroups = (names: readonly string[]): string =>
  names.length > 2 ? `${names.length} groups` : names.map(groupName).join(' and ');

/** Returns ` of shard1` for a leader, ` in shard1` for another member, and an empty string without groups. */
export function groupSuffix({ groups = [] }: Pick<RoleChange, 'groups'>): string {
  const led = groups.flatMap(({ name, leads }) => (leads ? [name] : []));
  if (led.length > 0) return ` of ${formatGroups(led)}`;
  return groups.length === 0 ? '' : ` in ${formatGroups(groups.map(({ name }) => name))}`;
}

/** Returns ` (2 in shard1, 1 in shard3)`, or an empty string without groups. */
export function formatGroupCounts(counts: Losses['byGroup'] = []): string {
  const parts = counts.map(({ group, count }) => `${formatCount(count)} in ${groupName(group)}`).join(', ');
  return parts && ` (${clip(parts, 200)})`;
}

/** Returns `3 acknowledged writes lost (2 in shard1, 1 in shard3)`. */
export const describeLosses = ({ lost, lostByGroup }: ConvergenceReport): string =>
  `${pluralize(lost, 'acknowledged write')} lost${formatGroupCounts(lostByGroup)}`;

/** Returns a line that counts the lost writes of an incident, followed by the first `limit` of them. */
export function lostWriteLines({ lostWrites, group }: Partial<Incident>, limit: number): readonly string[] {
  if (lostWrites === undefined) return [];
  const { count, operations } = lostWrites;
  const shown = operations.slice(0, limit).map((write) => {
    const by = write.node === undefined ? '' : ` by ${clip(printable(write.node), 40)}`;
    return `${formatOperation(write)} on key ${formatKey(write.key)}, acknowledged${by} at ${formatTime(write.completedAt)}`;
  });
  return [
    `at least ${pluralize(count, 'acknowledged write')}${group === undefined ? '' : ` in ${groupName(group)}`}`,
    ...shown,
    ...(count > shown.length ? [`and ${formatCount(count - shown.length)} more`] : []),
  ];
}
