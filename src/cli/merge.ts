/** `harness merge`: joins the stores of several machines, and judges their shards as if one machine had done all. */
import { existsSync, realpathSync } from 'node:fs';
import { sep } from 'node:path';
import { pluralize } from '../core/format.ts';
import { UsageError } from '../core/errors.ts';
import { machineError, inStore } from '../core/machine-error.ts';
import { readPart, seedsLeft, type ExploredPart } from '../explore/part.ts';
import { type Moved, copyStore } from '../harness/results/join.ts';
import { shardName } from '../harness/plan/shard.ts';
import { readRecords, recordsFolder, removeRecords } from '../harness/results/records.ts';
import { linkRuns } from '../harness/results/store.ts';
import { gapsOf } from '../matrix/gaps.ts';
import { type StoredShard, campaignsOf } from '../matrix/shards.ts';
import type { CommandRecord } from '../report/run-summary.ts';
import { type Texts, defaultStore, textOf } from './flags.ts';
import { judgeShards } from './joined-shards.ts';
import type { Terminal } from './terminal.ts';
import { requireFolder } from './writable.ts';

export async function mergeCommand(flags: Texts, terminal: Terminal): Promise<number> {
  const stores = storesFrom(flags['stores']);
  const target = textOf(flags, 'store') ?? defaultStore;
  requireFolder(target, '--store');
  refuseInputs(stores, target);
  const campaigns = campaignsOf(stores.flatMap(shardsIn));
  const moved = copied(stores, target);
  terminal.note(`Joined ${pluralize(stores.length, 'store')} in ${target}.`);
  if (campaigns.length === 0) {
    terminal.note('None of them has a result of --shard, so there is nothing to judge.');
    return 2;
  }
  const texts: string[] = [];
  const json = flags['json'] === true;
  const screen = json ? { ...terminal, print: (text: string) => void texts.push(text) } : terminal;
  const codes: number[] = [];
  for (const campaign of campaigns) {
    for (const text of gapsOf(campaign)) terminal.note(text);
    const ids = campaign.shards.map(({ record }) => record.id);
    // An earlier merge may have had fewer shards.
    for (const folder of [recordsFolder(target), textOf(flags, 'past-results')])
      if (folder !== undefined) removeRecords(folder, ids);
    codes.push(await judgeShards(campaign, moved, flags, screen));
  }
  if (json) terminal.print(texts.length === 1 ? texts.join('') : `[${texts.join(',\n')}]`);
  return codes.includes(1) ? 1 : Math.max(...codes);
}

function storesFrom(given: unknown): readonly string[] {
  const stores = [given ?? []].flat().map(String);
  if (stores.length === 0) throw new UsageError('Name the stores to join: harness merge one two --store all.');
  const missing = stores.find((store) => !existsSync(store));
  if (missing !== undefined) throw new UsageError(`There is no store ${missing}. Give the folders that shards wrote.`);
  return stores;
}

/** The stores must stay as they are. */
function refuseInputs(stores: readonly string[], target: string): void {
  if (!existsSync(target)) return;
  const into = realpathSync(target) + sep;
  const same = stores.find((store) => into.startsWith(realpathSync(store) + sep));
  if (same !== undefined)
    throw new UsageError(`${target} is in the store ${same}, which must not change. Choose another --store.`);
}

function copied(stores: readonly string[], target: string): ReadonlyMap<string, Moved> {
  try {
    const moved = new Map(stores.map((store) => [store, copyStore(store, target)]));
    linkRuns(target);
    return moved;
  } catch (error) {
    throw machineError(error, inStore(target)) ?? error;
  }
}

const isShard = (record: CommandRecord): record is StoredShard['record'] => record.shard !== undefined;

const shardsIn = (store: string): readonly StoredShard[] =>
  readRecords(store)
    .filter(isShard)
    .map((record) => {
      const { command, matrix, shard } = record;
      const { asked, left } = matrix === undefined ? exploredIn(store, record) : matrixLeft(matrix);
      const sorted = Object.entries(asked).toSorted(([one], [other]) => (one < other ? -1 : 1));
      return { store, record, campaign: JSON.stringify([command, shard.count, sorted, matrix?.cells]), left };
    });

type Work = Pick<ExploredPart, 'asked'> & Pick<StoredShard, 'left'>;

const matrixLeft = ({ asked, left }: NonNullable<CommandRecord['matrix']>): Work => ({
  asked,
  left: left.length === 0 ? null : pluralize(left.length, 'cell'),
});

function exploredIn(store: string, { id, shard }: StoredShard['record']): Work {
  const part = readPart(store, id);
  if (part === null)
    throw new UsageError(
      `${store} lacks parts/${id}.json, the result of shard ${shardName(shard)}. Copy all of the store, or run the ` +
        'shard again.',
    );
  const left = seedsLeft(part, shard);
  return { asked: part.asked, left: left === 0 ? null : pluralize(left, 'seed') };
}
