/** The hooks of the workload `races` for Redis, Valkey and Kvrocks. */
import type { Json } from '../../../../src/core/json.ts';
import type { Race } from '../../../../src/core/race.ts';
import type { Random } from '../../../../src/core/random.ts';
import { type Dump, markBuiltIn } from '../../../../src/core/store-commands.ts';
import { raceShapes } from '../../../../src/store-api/commands/races/default-races.ts';
import type { RaceHooks } from '../../../../src/store-api/commands/races/race-hooks.ts';
import type { StoreAddress } from '../../../../src/store-api/definition.ts';
import { Aborted, Redirect, Refused } from '../../../../src/store-api/failures.ts';
import type { Connection } from '../connection.ts';
import { ArgumentDraws, mayBlock } from './arguments.ts';
import { type CommandDescription, type ServerDescription, countKeys } from './description.ts';
import { readKeys } from './dump.ts';
import { generalGroups } from './generator.ts';
import { askerOf, itemsOf, textOf } from './replies.ts';
import { writeRaceScript } from './shell-script.ts';
import { type Batch, type Words, isWords, toWire } from './syntax.ts';

type Command = Words | Batch;

/**
 * Matches the commands that races omit, because their result is random (SPOP), depends on the clock (TTL), or depends on
 * keys that they do not name (DBSIZE).
 */
const unfit =
  /rand|^spop|ttl$|expiretime|scan$|^(?:object|dump|restore|move|swapdb|keys|dbsize|touch|xinfo|xpending|flush|memory|lolwut|v\w+)\b|^flush|^ts\./;

/** Whether a command's arguments make its result depend on the clock, as in `EXPIRE key 10 GT` or `XADD key * ...`. */
const usesClock = ([name = '', ...rest]: Words): boolean =>
  (name.includes('EXPIRE') && rest.some((word) => word === 'GT' || word === 'LT')) ||
  (name === 'XADD' && rest.includes('*'));

/**
 * Whether a GEO command may have a negative distance. That is invalid input, and a server that hangs on it would block
 * all further races. The workload `commands` tests such input.
 */
const hasNegativeDistance = ([name = '', ...rest]: Words): boolean =>
  name.startsWith('GEO') && rest.some((word) => word.startsWith('-'));

/** Templates that create a key for each data type. `@` is the key, `#` a small number, and `%` a member. */
const fills: ReadonlyMap<string, readonly string[]> = new Map([
  ['string', ['SET @ #']],
  ['bitmap', ['SETBIT @ # 1', 'SETBIT @ 9000 1']],
  ['list', ['RPUSH @ % # % #']],
  ['set', ['SADD @ % % # #']],
  ['hash', ['HSET @ % # # # % %']],
  ['sorted-set', ['ZADD @ # % # % # #']],
  ['geo', ['GEOADD @ # # % # # % # # #']],
  ['hyperloglog', ['PFADD @ % #']],
  [
    'stream',
    ['XADD @ 1-0 a b', 'XADD @ 1-1 a b', 'XGROUP CREATE @ g0 0', 'XREADGROUP GROUP g0 c0 COUNT 1 STREAMS @ >'],
  ],
  ['json', ['JSON.SET @ $ {"a":#,"b":[1,2]}']],
]);

/** The probability that one write races with many copies of a read, and the number of those copies. */
const readers = { probability: 0.3, copies: 60 };
const keysPerFamily = 3;
const maxDraws = 20;

function drawRace(
  writes: readonly CommandDescription[],
  reads: readonly CommandDescription[],
  random: Random,
): Race<Command> {
  const { group } = random.pick(writes.filter((one) => !generalGroups.has(one.group)));
  const draws = new ArgumentDraws(random, { large: false, extreme: false, odd: false, expired: false, wide: false }, [
    group,
  ]);
  const drawFrom = (commands: readonly CommandDescription[]): Words => {
    const own = commands.filter((one) => (random.chance(0.1) ? generalGroups.has(one.group) : one.group === group));
    for (let count = 0; count < maxDraws && own.length > 0; count++) {
      const words = draws.draw(random.pick(own));
      if (!usesClock(words) && !hasNegativeDistance(words)) return words;
    }
    return ['EXISTS', `${group}0`];
  };
  const drawBatch = (commands: readonly CommandDescription[]): Command =>
    random.chance(0.1)
      ? { batch: random.pick(['MULTI', 'EVAL']), commands: [drawFrom(commands), drawFrom(commands)] }
      : drawFrom(commands);
  const keys = Array.from({ length: keysPerFamily }, (_, index) => `${group}${index}`);
  const fill = (template: string, key: string): Words =>
    template
      .split(' ')
      .map((word) =>
        word.replaceAll(/[@#%]/g, (mark) => (mark === '@' ? key : `${mark === '%' ? 'v' : ''}${random.below(4)}`)),
      );
  const filled = keys.flatMap((key) =>
    random.chance(0.8)
      ? (fills.get(group)?.map((template) => fill(template, key)) ?? [drawFrom(writes), drawFrom(writes)])
      : [],
  );
  const setup: readonly Command[] = filled.length === 0 ? [] : [{ batch: 'pipeline', commands: filled }];
  if (random.chance(readers.probability)) {
    // Skip the commands that end in STORE. They write their result, although a server may flag them as reads.
    const read = drawFrom(reads.filter(({ name }) => !name.endsWith('store')));
    return {
      setup,
      sessions: [[random.chance(0.3) ? ['DEL', ...keys] : drawBatch(writes)], [read]],
      copies: readers.copies,
    };
  }
  const all = [...writes, ...writes, ...reads];
  return { setup, sessions: random.pick(raceShapes).map((length) => Array.from({ length }, () => drawBatch(all))) };
}

/**
 * Commands with several keys, such as RENAME, are drawn this many times as often. They have more internal steps between
 * which another command could run.
 */
const multiKeyWeight = 4;

const weigh = (commands: readonly CommandDescription[]): readonly CommandDescription[] =>
  commands.flatMap((one) => Array.from({ length: countKeys(one.arguments) > 1 ? multiKeyWeight : 1 }, () => one));

/**
 * Matches the errors that depend on the state of the server instead of the data. Redis never aborts a command because
 * of a conflict, but the transactions of RocksDB in Kvrocks can.
 */
const transient =
  /^(?:BUSY|LOADING|TRYAGAIN|CLUSTERDOWN|MASTERDOWN|NOREPLICAS) |Resource busy|Operation failed\. Try again/;

function throwIfError(reply: Json): Json {
  const error = (reply as { readonly error?: string } | null)?.error;
  if (error === undefined) return reply;
  if (error.startsWith('READONLY')) throw new Redirect(error);
  throw transient.test(error) ? new Aborted(error) : new Refused(error);
}

export async function reset({ server }: Connection): Promise<void> {
  const ask = askerOf(server);
  // The dummy key `none` keeps DEL valid on an empty server, so that an empty replica still answers READONLY.
  throwIfError(await ask('DEL', 'none', ...itemsOf(await ask('KEYS', '*')).map(textOf)));
}

/**
 * Dumps all keys, and records only whether each has a TTL. The expiry time that `EXPIRE key 10` sets differs in every
 * run.
 */
async function dump({ server }: Connection): Promise<Dump> {
  const entries = (await readKeys(askerOf(server), '')).map(([key, facets]) => {
    const { expiry = -1, 'field-expiries': times, ...rest } = facets ?? {};
    const expiring = times === undefined ? undefined : itemsOf(times).map((time) => time !== -1);
    return [key, facets && Object.assign(rest, { expires: expiry !== -1 || undefined, 'expiring-fields': expiring })];
  });
  return Object.fromEntries(entries) as Dump;
}

export const races: Partial<RaceHooks<Connection, StoreAddress, Command, ServerDescription>> = {
  generator(random, { commands, reads }) {
    // Use only commands whose arguments `COMMAND DOCS` describes, unless there are none. Guessed arguments are mostly
    // rejected.
    const isDescribed = commands.some((one) => one.arguments !== null);
    const isFit = (one: CommandDescription): boolean =>
      !unfit.test(one.name) && !mayBlock(one) && (one.arguments !== null || !isDescribed);
    const writes = weigh(commands.filter(isFit));
    const fitReads = weigh(reads.filter(isFit));
    return () => drawRace(writes, fitReads, random);
  },
  parts: (command) => (isWords(command) ? [] : command.commands),
  async run({ server }, command) {
    const ask = askerOf(server);
    const replies = await Promise.all(toWire(command).map((words) => ask(...words)));
    return !isWords(command) && command.batch === 'pipeline' ? replies : throwIfError(replies.at(-1) ?? null);
  },
  dump,
  script: markBuiltIn(writeRaceScript),
  // A server runs each command atomically, but a replica may lag.
  model: () => 'linearizable',
  usesOneNode: true,
};
