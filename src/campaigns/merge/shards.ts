/** Groups the shards in several results folders by command, and describes the ones that are missing or unfinished. */
import { UsageError } from '../../core/errors.ts';
import { formatShard } from '../../run/plan/shard.ts';
import { cellsLeft } from '../../run/results/records.ts';
import type { CommandRecord, Shard } from '../../report/run-summary.ts';

export interface StoredShard {
  /** The results folder that contains the shard. */
  readonly store: string;
  readonly record: CommandRecord & { readonly shard: Shard };
  /** A key that is equal for all shards of one command. */
  readonly groupKey: string;
  /** The remaining work, such as `12 cells`; null if the shard has finished. */
  readonly left: string | null;
  /** The hash of the tested system's programs, images and definition, if it is known. */
  readonly systemHash?: string | undefined;
}

/** The shards of one command. */
export interface ShardGroup {
  /** Sorted by shard number. */
  readonly shards: readonly StoredShard[];
  /** The numbers of the shards that no results folder contains. */
  readonly missing: readonly number[];
}

/**
 * Returns the groups in order of first appearance. Throws a UsageError if two results folders contain the same shard.
 */
export const groupShards = (all: readonly StoredShard[]): readonly ShardGroup[] =>
  [...new Set(all.map(({ groupKey }) => groupKey))].map((key) => {
    const shards = distinct(all.filter((one) => one.groupKey === key));
    const count = shards[0]?.record.shard.count ?? 0;
    const found = new Set(shards.map(({ record }) => record.shard.index));
    const missing = Array.from({ length: count }, (_, offset) => offset + 1).filter((index) => !found.has(index));
    return { shards, missing };
  });

function distinct(all: readonly StoredShard[]): readonly StoredShard[] {
  const shards = new Map<number, StoredShard>();
  // Copies of a results folder share record ids, but one copy may predate a --resume. Sort the copy with the fewest
  // remaining cells last, so that it replaces the others in the map.
  const copies = all.toReversed().toSorted((one, other) => cellsLeft(other.record) - cellsLeft(one.record));
  for (const one of new Map(copies.map((found) => [found.record.id, found])).values()) {
    const { shard, startedAt } = one.record;
    const other = shards.get(shard.index);
    if (other !== undefined && other.store !== one.store)
      throw new UsageError(
        `Both ${one.store} and ${other.store} contain shard ${formatShard(shard)}. Omit one of the folders, or rerun its job with the ` +
          'missing shard number.',
      );
    // Keep the newest record of a shard, because a results folder may also hold an earlier attempt with the same seeds.
    const isNewer = other === undefined || other.record.startedAt < startedAt;
    shards.set(shard.index, isNewer ? withRunsOf(other, one) : withRunsOf(one, other));
  }
  return [...shards.values()].toSorted((one, other) => one.record.shard.index - other.record.shard.index);
}

/**
 * Adds the run folders of an `earlier` attempt at the same shard to `shard`. Otherwise they would be listed as separate
 * tests.
 */
function withRunsOf(earlier: StoredShard | undefined, shard: StoredShard): StoredShard {
  const [row] = shard.record.rows;
  if (earlier === undefined || row === undefined || shard.record.command !== 'explore') return shard;
  const folders = earlier.record.rows.flatMap(({ folder, others = [], shrunk }) =>
    [folder ?? [], others, shrunk?.folder ?? []].flat(),
  );
  return { ...shard, record: { ...shard.record, rows: [{ ...row, others: [...(row.others ?? []), ...folders] }] } };
}

/**
 * Warns if the shards have tested different builds of the system. That is not an error, because two machines that build
 * the same source may get different files.
 */
const describeMixedBuilds = ({ shards }: ShardGroup): readonly string[] =>
  new Set(shards.flatMap(({ systemHash }) => systemHash ?? [])).size > 1
    ? ['Warning: the shards have tested different builds of the system. Their programs, images or definitions differ.']
    : [];

/**
 * Returns one message for the missing shards, if any, and one for each unfinished shard. Also warns of mixed builds.
 */
export const describeGaps = (group: ShardGroup): readonly string[] => [
  ...describeMixedBuilds(group),
  ...(group.missing.length === 0 ? [] : [describeMissing(group)]),
  ...group.shards.flatMap((shard) => {
    if (shard.left === null) return [];
    const { store, record } = shard;
    const fix =
      record.command === 'matrix'
        ? `Resume it with: harness matrix --resume --store ${store}`
        : 'Run it again. With --resume, a shard of explore continues where it stopped.';
    return [`${describeUnfinished(shard)} ${fix}`];
  }),
];

/** For example `Missing: shards 1, 3 of 3 (matrix).` */
export function describeMissing({ shards: [first], missing }: ShardGroup): string {
  const count = first?.record.shard.count ?? 0;
  return `Missing: shard${missing.length === 1 ? '' : 's'} ${formatRanges(missing)} of ${count} (${shardTitle(first)}).`;
}

export const describeUnfinished = (shard: StoredShard): string =>
  `Unfinished: shard ${formatShard(shard.record.shard)} (${shardTitle(shard)}) in ${shard.store}, with ${shard.left} left.`;

const shardTitle = (shard: StoredShard | undefined): string =>
  shard?.record.command === 'matrix' ? 'matrix' : (shard?.record.rows[0]?.title ?? 'explore');

/** Formats ascending numbers as ranges, such as `1, 4 to 99`. */
function formatRanges(numbers: readonly number[]): string {
  const ranges: { readonly from: number; to: number }[] = [];
  for (const number of numbers) {
    const last = ranges.at(-1);
    if (last?.to === number - 1) last.to = number;
    else ranges.push({ from: number, to: number });
  }
  return ranges.map(({ from, to }) => (from === to ? `${from}` : `${from} to ${to}`)).join(', ');
}
