/** The hooks of the workload `commands` for Redis, Valkey and Kvrocks. */
import { markBuiltIn } from '../../../../src/core/store-commands.ts';
import { UsageError } from '../../../../src/core/errors.ts';
import type { CommandFields } from '../../../../src/store-api/commands/command-fields.ts';
import type { StoreAddress } from '../../../../src/store-api/definition.ts';
import { Redirect, Refused } from '../../../../src/store-api/failures.ts';
import { type Connection, askInfo, classify } from '../connection.ts';
import { type ServerDescription, describeServer, hasOwnConfiguration } from './description.ts';
import { dumpServer, mayDiffer } from './dump.ts';
import { parse } from './file.ts';
import { generator } from './generator.ts';
import { races, reset } from './races.ts';
import { askerOf, encode } from './replies.ts';
import { withTexts } from '../../reply-texts.ts';
import { writeScript } from './shell-script.ts';
import {
  type RedisCommand,
  type Settings,
  type Words,
  format,
  isWords,
  kindOf,
  largeValue,
  serializedValue,
  simplify,
  toWire,
} from './syntax.ts';

export interface CommandClient extends Connection {
  /** Returns null if the server does not reveal its role. */
  role(): Promise<{ readonly isReplica: boolean; readonly primary?: string } | null>;
  /** Runs `action` on a new connection to each node, one after another. */
  forEachNode(action: (connection: Connection, address: StoreAddress) => Promise<unknown>): Promise<void>;
}

const digits = Array.from({ length: 20_000 }, (_, index) => index + 1).join('');

/** Replaces the placeholders of a command. */
async function expand({ server }: Connection, words: Words): Promise<Words> {
  const expandWord = async (word: string): Promise<string> => {
    const [, kind, length] = largeValue.exec(word) ?? [];
    if (kind !== undefined) return kind === 'x' ? 'x'.repeat(Number(length)) : digits.slice(0, Number(length));
    const key = serializedValue.exec(word)?.[1];
    const reply = key === undefined ? word : await askerOf(server)('DUMP', key);
    return typeof reply === 'string' ? reply : '';
  };
  return words.some((word) => word.startsWith('<')) ? await Promise.all(words.map(expandWord)) : words;
}

/** Any error reply is a rejection. A lost connection leaves the outcome unknown. */
function reject(error: Error): never {
  if (error.name !== 'ReplyError') throw error;
  throw error.message.startsWith('READONLY') ? new Redirect(error.message) : new Refused(error.message);
}

/** A value that the server rejects is skipped, because the generator only guesses the range of each setting. */
async function applySettings(own: CommandClient, command: Settings): Promise<void> {
  // `CONFIG REWRITE` must not overwrite a user's file, so check every node before changing any. `describeServer` has
  // checked only one node, and does not run in a replay.
  await own.forEachNode(async ({ server }, address) => {
    if (!(await hasOwnConfiguration(askerOf(server), address)))
      throw new Refused(`the configuration file of ${address.node} is not in its folder`);
  });
  await own.forEachNode(async ({ server }) => {
    for (const words of toWire(command)) await askerOf(server)(...words);
    await server.config('REWRITE');
  });
}

async function run(own: CommandClient, command: RedisCommand): Promise<unknown> {
  if (isWords(command))
    return withTexts(await own.server.callBuffer(...encode(await expand(own, command))).catch(reject));
  if ('settings' in command) return await applySettings(own, command);
  // Check the role first, because a batch can hide the error READONLY.
  const role = await own.role();
  if (role?.isReplica === true) throw new Redirect('the node is a replica', role.primary);
  const pipeline = own.server.pipeline();
  for (const words of toWire(command)) pipeline.callBuffer(...encode(await expand(own, words)));
  const replies = (await pipeline.exec()) ?? [];
  const errors = replies.map(([error]) => error);
  const lost = errors.find((error) => error !== null && error.name !== 'ReplyError');
  const rejection = command.batch === 'pipeline' && errors.includes(null) ? null : errors.at(-1);
  if (lost ?? rejection) reject((lost ?? rejection) as Error);
  return withTexts(replies.map(([error, reply]) => error ?? reply));
}

/** Returns the fields of `INFO replication`. Throws `Refused` for a replica that is not in sync with its primary. */
async function askReplication({ server }: Connection): ReturnType<typeof askInfo> {
  const info = await askInfo(server, 'replication').catch(classify);
  if (info['master_link_status'] === 'down' || info['master_sync_in_progress'] === '1')
    throw new Refused('the replica is not connected to its primary, or still syncing');
  return info;
}

export const redisCommands: Required<
  Pick<CommandFields<CommandClient, StoreAddress>, 'commands' | 'dump' | 'position' | 'verify' | 'mayDiffer'>
> = {
  commands: {
    async describe({ server, isCluster }, address) {
      if (isCluster)
        throw new UsageError('The workload commands does not support Redis Cluster, because its commands span slots');
      return await describeServer(askerOf(server), address);
    },
    generator,
    run,
    // Redis promises no rollback of a transaction or a script.
    isAtomic: isWords,
    kindOf,
    kinds: ({ commands }: ServerDescription) => commands.map(({ name }) => name.replace(/\|.*/, '').toUpperCase()),
    format,
    simplify,
    script: markBuiltIn(writeScript),
    scriptJudges: true,
    parse,
    fileSuffix: '.redis',
    reset,
    races,
    onlyIfNamed: true,
  },
  dump: ({ server }) => dumpServer(askerOf(server)).catch(classify),
  async position(own) {
    const info = await askReplication(own);
    return [info['master_replid'] ?? null, info['slave_repl_offset'] ?? info['master_repl_offset'] ?? null];
  },
  async verify({ server }) {
    const { unexpected_error_replies: count = '0' } = await askInfo(server, 'stats');
    return count === '0'
      ? undefined
      : 'a command from its primary or its append-only file failed (unexpected_error_replies). Its log names the command';
  },
  mayDiffer,
};
