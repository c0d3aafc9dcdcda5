/**
 * `harness merge`: combines the results folders of several machines, and judges their shards as if one machine had run
 * them all.
 */
import { existsSync, realpathSync } from 'node:fs';
import { sep } from 'node:path';
import { pluralize } from '../core/format.ts';
import { UsageError } from '../core/errors.ts';
import { machineError, inStore } from '../core/machine-error.ts';
import { readShardResult, countRemainingSeeds, type ShardResult } from '../explore/shard-result.ts';
import { type Moved, copyStore } from '../harness/results/join.ts';
import { shardName } from '../harness/plan/shard.ts';
import { readRecords, recordsFolder, removeRecords } from '../harness/results/records.ts';
import { linkRuns } from '../harness/results/store.ts';
import { describeGaps } from '../matrix/gaps.ts';
import { type StoredShard, groupShards } from '../matrix/shards.ts';
import type { CommandRecord } from '../report/run-summary.ts';
import { type Texts, defaultStore, textOf } from './flags.ts';
import { judgeShards } from './joined-shards.ts';
import type { Terminal } from './terminal.ts';
import { requireFolder } from './writable.ts';

export async function mergeCommand(flags: Texts, terminal: Terminal): Promise<number> {
  const stores = parseInputs(flags['stores']);
  const target = textOf(flags, 'store') ?? defaultStore;
  requireFolder(target, '--store');
  requireSeparateTarget(stores, target);
  const groups = groupShards(stores.flatMap(readShards));
  const moved = copyAll(stores, target);
  terminal.note(`Merged ${pluralize(stores.length, 'results folder')} into ${target}.`);
  if (groups.length === 0) {
    terminal.note('None of them contains a result from --shard, so there is nothing to judge.');
    return 2;
  }
  const texts: string[] = [];
  const json = flags['json'] === true;
  const screen = json ? { ...terminal, print: (text: string) => void texts.push(text) } : terminal;
  const codes: number[] = [];
  for (const group of groups) {
    for (const text of describeGaps(group)) terminal.note(text);
    const ids = group.shards.map(({ record }) => record.id);
    // Replace the record of an earlier merge, which may have had fewer shards.
    for (const folder of [recordsFolder(target), textOf(flags, 'past-results')])
      if (folder !== undefined) removeRecords(folder, ids);
    codes.push(await judgeShards(group, moved, flags, screen));
  }
  if (json) terminal.print(texts.length === 1 ? texts.join('') : `[${texts.join(',\n')}]`);
  return codes.includes(1) ? 1 : Math.max(...codes);
}

function parseInputs(given: unknown): readonly string[] {
  const stores = [given ?? []].flat().map(String);
  if (stores.length === 0)
    throw new UsageError('Name the results folders to merge, for example: harness merge one two --store all.');
  const missing = stores.find((store) => !existsSync(store));
  if (missing !== undefined)
    throw new UsageError(
      `The results folder ${missing} does not exist. Pass the folders that the shards wrote with --store.`,
    );
  return stores;
}

/** Refuses a target inside one of the inputs, which must not be modified. */
function requireSeparateTarget(stores: readonly string[], target: string): void {
  if (!existsSync(target)) return;
  const into = realpathSync(target) + sep;
  const same = stores.find((store) => into.startsWith(realpathSync(store) + sep));
  if (same !== undefined)
    throw new UsageError(
      `${target} is inside the input folder ${same}, which must not be modified. Choose another --store.`,
    );
}

function copyAll(stores: readonly string[], target: string): ReadonlyMap<string, Moved> {
  try {
    const moved = new Map(stores.map((store) => [store, copyStore(store, target)]));
    linkRuns(target);
    return moved;
  } catch (error) {
    throw machineError(error, inStore(target)) ?? error;
  }
}

const isShard = (record: CommandRecord): record is StoredShard['record'] => record.shard !== undefined;

const readShards = (store: string): readonly StoredShard[] =>
  readRecords(store)
    .filter(isShard)
    .map((record) => {
      const { command, matrix, shard } = record;
      const { asked, left } = matrix === undefined ? explorationWork(store, record) : matrixWork(matrix);
      const sorted = Object.entries(asked).toSorted(([one], [other]) => (one < other ? -1 : 1));
      return { store, record, groupKey: JSON.stringify([command, shard.count, sorted, matrix?.cells]), left };
    });

type Work = Pick<ShardResult, 'asked'> & Pick<StoredShard, 'left'>;

const matrixWork = ({ asked, left }: NonNullable<CommandRecord['matrix']>): Work => ({
  asked,
  left: left.length === 0 ? null : pluralize(left.length, 'cell'),
});

function explorationWork(store: string, { id, shard }: StoredShard['record']): Work {
  const part = readShardResult(store, id);
  if (part === null)
    throw new UsageError(
      `${store} is missing parts/${id}.json, the result of shard ${shardName(shard)}. Copy the whole results folder, or ` +
        'rerun the shard.',
    );
  const left = countRemainingSeeds(part, shard);
  return { asked: part.asked, left: left === 0 ? null : pluralize(left, 'seed') };
}
