/** Reads the shards of a command from results folders, and judges them as if one machine had run them all. */
import { UsageError } from '../../core/errors.ts';
import { pluralize } from '../../core/format.ts';
import { hasNewFailure } from '../../report/known-failures.ts';
import type { CommandRecord, RunSummary, Shard } from '../../report/run-summary.ts';
import { formatShard } from '../../run/plan/shard.ts';
import type { Moved } from '../../run/results/merge.ts';
import { readRecords, refuseNewerRecords } from '../../run/results/records.ts';
import { type Exploration, judgeExploration, judgeWithinBudget, requireReach } from '../explore/exploration.ts';
import {
  type MergedResults,
  type ShardResult,
  countRemainingSeeds,
  mergeShardResults,
  readShardResult,
  writeShardResult,
} from './shard-result.ts';
import { Progress } from '../matrix/progress.ts';
import { type ShardGroup, type StoredShard, describeMissing, describeUnfinished } from './shards.ts';
import type { CaseResult } from '../sweep/results.ts';
import { mergeSweeps } from '../sweep/merge-sweeps.ts';

const isShard = (record: CommandRecord): record is StoredShard['record'] => record.shard !== undefined;

export function readShards(store: string): readonly StoredShard[] {
  refuseNewerRecords(store);
  return readRecords(store)
    .filter(isShard)
    .flatMap((record) => {
      const { command, matrix, shard } = record;
      const { asked, isSuperseded, ...work } =
        matrix === undefined ? explorationWork(store, record) : matrixWork(matrix);
      const groupKey = JSON.stringify([command, shard.count, identifyFlags(asked), matrix?.cells]);
      return isSuperseded === true ? [] : { store, record, groupKey, ...work };
    });
}

/** Returns a key that is equal for the same flags in any order. */
export const identifyFlags = (flags: ShardResult['asked']): string =>
  JSON.stringify(Object.entries(flags).toSorted(([one], [other]) => (one < other ? -1 : 1)));

/**
 * Marks a shard's saved results as outdated. Call it when the shard starts over. If the new attempt is killed, `merge`
 * must not report the old verdict, because the system may have changed since then.
 */
export function supersedeShard(store: string, shard: Shard, asked: ShardResult['asked']): void {
  for (const record of readRecords(store).filter(isShard)) {
    const part = formatShard(record.shard) === formatShard(shard) ? readShardResult(store, record.id) : null;
    if (part !== null && part.isSuperseded !== true && identifyFlags(part.asked) === identifyFlags(asked))
      writeShardResult(store, record.id, { ...part, isSuperseded: true });
  }
}

type Work = Pick<ShardResult, 'asked' | 'isSuperseded' | 'systemHash'> & Pick<StoredShard, 'left'>;

const matrixWork = ({ asked, left }: NonNullable<CommandRecord['matrix']>): Work => ({
  asked,
  left: left.length === 0 ? null : pluralize(left.length, 'cell'),
});

const hasTimeBudget = ({ asked }: ShardResult): boolean => asked['for'] !== undefined;

function explorationWork(store: string, { id, shard }: StoredShard['record']): Work {
  const part = readShardResult(store, id);
  if (part === null)
    throw new UsageError(
      `${store} is missing parts/${id}.json, the result of shard ${formatShard(shard)}. Copy the whole results folder, or ` +
        'rerun the shard.',
    );
  if (part.sweep !== undefined) {
    const { cases, planned, isOutOfTime } = part.sweep;
    return {
      asked: part.asked,
      left: isOutOfTime || cases.length === planned ? null : pluralize(planned - cases.length, 'case'),
    };
  }
  const left = countRemainingSeeds(part, shard);
  const { asked, isSuperseded, systemHash } = part;
  return {
    asked,
    ...(isSuperseded && { isSuperseded }),
    systemHash,
    left: left === 0 ? null : hasTimeBudget(part) ? 'some time' : pluralize(left, 'seed'),
  };
}

/** Combines the cells of the shards of `matrix`. `repeat` is the command line that runs the remaining cells. */
export function judgeMatrixShards(group: ShardGroup, failOnSkip: boolean, repeat: string): Progress {
  const { asked: own, cells = [] } = group.shards[0]?.record.matrix ?? {};
  const asked = { ...own, ...(failOnSkip && { 'fail-on-skip': true }) };
  const plan = { asked, failsOnSkip: asked['fail-on-skip'] === true, cells, own: [...cells.keys()], shard: null };
  const progress = new Progress({ ...plan, whyLeft: (cell) => ({ sentence: whyLeft(cell, group), repeat }) }, null);
  for (const { record } of group.shards) {
    for (const [index, cell] of record.matrix?.rows.entries() ?? []) {
      const row = record.rows[index];
      if (row !== undefined) progress.add(cell, row);
    }
    for (const [index, cell] of record.matrix?.skipped.entries() ?? [])
      progress.skip(cell, record.skipped[index]?.reason ?? '');
  }
  return progress;
}

/** Explains why a cell was not run. If no shard lists the cell, it belongs to a missing shard. */
function whyLeft(cell: number, group: ShardGroup): string {
  const shard = group.shards.find(({ record }) => record.matrix?.left.includes(cell) === true);
  return shard === undefined ? describeMissing(group) : describeUnfinished(shard);
}

export interface JudgedSweep extends ReturnType<typeof mergeSweeps>, Pick<ShardResult, 'asked'> {
  readonly kind: 'sweep';
  /** The summary row of the first failed shard. If no shard failed, this is the first shard's row. */
  readonly row: RunSummary;
}

export interface JudgedExploration extends MergedResults, Pick<ShardResult, 'asked' | 'checksDeterminism' | 'wanted'> {
  readonly kind: 'exploration';
  readonly exploration: Exploration;
  /** The summary row of the shard that determines the verdict. */
  readonly row: RunSummary;
  /** Whether `row` describes a saved run. */
  readonly hasRun: boolean;
  /**
   * Describes the missing and unfinished shards. Null if there are none, or if the search had a time budget (`--for`).
   */
  readonly gap: ReturnType<typeof findGap>;
}

/**
 * Judges the shards of `explore` or `sweep` together. Returns null if no shard has a result. `moved` lists the runs
 * that the merge had to rename: for each source folder, it maps their old names to their new names.
 */
export function judgeExploreShards(
  group: ShardGroup,
  moved: ReadonlyMap<string, Moved>,
): JudgedSweep | JudgedExploration | null {
  const { shards } = group;
  const [part] = readResults(group);
  if (part === undefined) return null;
  const { asked, checksDeterminism } = part;
  const gap = findGap(group);
  if (part.sweep !== undefined) {
    const rows = shards.flatMap(({ record }) => record.rows);
    const row = rows.find(hasNewFailure) ?? rows.find(({ exitCode }) => exitCode === 1) ?? rows[0];
    const parts = shards.map(({ store, record }) => {
      const { sweep, neverWorked } = readShardResult(store, record.id) ?? {};
      const rename = (one: CaseResult): CaseResult =>
        one.folder === undefined ? one : { ...one, folder: moved.get(store)?.get(one.folder) ?? one.folder };
      return { sweep: sweep && { ...sweep, cases: sweep.cases.map(rename) }, neverWorked };
    });
    const merged = mergeSweeps(parts, shards.length + group.missing.length, gap?.why);
    return row === undefined ? null : { kind: 'sweep', ...merged, asked, row };
  }
  const merged = mergeShardResults(readResults(group));
  const { totals } = merged;
  const neverWorked = totals.count === 0 ? part.neverWorked : undefined;
  const having = (has: (row: RunSummary) => boolean) => shards.find(({ record }) => record.rows.some(has));
  const deciding = neverWorked
    ? shards[0]
    : (having((one) => one.seeds.failed > 0 && hasNewFailure(one)) ??
      having(({ seeds }) => seeds.failed > 0) ??
      having(({ known }) => known !== undefined));
  const undecided = shards.find(({ record }) => record.exitCode === 2);
  const row = (deciding ?? undecided ?? shards[0])?.record.rows[0];
  if (row === undefined) return null;
  const isTimed = hasTimeBudget(part);
  const wanted = isTimed ? totals.count : part.wanted;
  const ofSeeds = isTimed ? judgeWithinBudget(totals, gap?.why ?? null) : judgeExploration(totals, wanted);
  const judged = part.needsReach === true ? requireReach(ofSeeds) : ofSeeds;
  const exploration = { ...judged, outcome: neverWorked ?? judged.outcome };
  const verdict = { exploration, row, hasRun: deciding !== undefined, gap: isTimed ? null : gap };
  return { kind: 'exploration', ...merged, asked, checksDeterminism, wanted, ...verdict };
}

/** Describes the missing and unfinished shards, and names the first of them. */
function findGap(group: ShardGroup): { readonly why: string; readonly shard: string } | null {
  const { shards, missing } = group;
  const unfinished = shards.filter(({ left }) => left !== null);
  const index = missing[0] ?? unfinished[0]?.record.shard.index;
  const count = shards[0]?.record.shard.count;
  if (index === undefined || count === undefined) return null;
  const reasons = [...(missing.length === 0 ? [] : [describeMissing(group)]), ...unfinished.map(describeUnfinished)];
  return { why: reasons.join(' '), shard: formatShard({ index, count }) };
}

function* readResults({ shards }: ShardGroup): Generator<ShardResult, undefined> {
  for (const { store, record } of shards) {
    const part = readShardResult(store, record.id);
    if (part !== null) yield part;
  }
}
