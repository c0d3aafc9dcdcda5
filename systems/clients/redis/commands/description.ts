/** Asks a server which commands and settings it has, and keeps those that are safe to use. */
import { posix } from 'node:path';
import { readFile } from 'node:fs/promises';
import { UsageError, messageOf } from '../../../../src/core/errors.ts';
import type { Json } from '../../../../src/core/json.ts';
import type { StoreAddress } from '../../../../src/store-api/definition.ts';
import { type Ask, fieldsOf, itemsOf, pairsOf, textOf } from './replies.ts';

/** An argument as `COMMAND DOCS` describes it. */
export type Argument = {
  readonly name: string;
  readonly type: string;
  readonly token?: string;
  readonly flags: readonly string[];
  /** The parts of a `block`, or the choices of a `oneof`. */
  readonly parts: readonly Argument[];
};

export type CommandDescription = {
  /** In lowercase. A subcommand follows a vertical bar, as in `xgroup|create`. */
  readonly name: string;
  /** The family of the command, such as `hash`. Each family gets its own keys. */
  readonly group: string;
  /** The number of words, or its negated minimum. */
  readonly arity: number;
  /** Null if the server does not describe them. */
  readonly arguments: readonly Argument[] | null;
};

export type ServerDescription = {
  readonly commands: readonly CommandDescription[];
  /** The commands on keys that the server flags as reads. */
  readonly reads: readonly CommandDescription[];
  /** The settings that may be changed, with their current values. */
  readonly settings: { readonly [name: string]: string };
  readonly omitted: readonly string[];
};

/**
 * The commands that write, but must not be drawn: they reach other hosts, load code or files, need a cluster, or build
 * an index in the background. Scripts are sent only with a fixed text. Administrative commands are left out by their flag.
 */
const unsafeCommands =
  /^(?:_|migrate|module|function|fcall|eval|script|replicaof|slaveof|failover|cluster|trimslots|restore-asking|pfdebug|applybatch|rdb|sst|movex|ft\.|search\.|flushmem|flushblock|timeseries\.)/;

/**
 * Redis documents that a range by name is unspecified in a sorted set whose scores differ, and each replica may then select
 * other members. This matches such a command, and the token of such an option.
 */
const unspecified = /bylex$/i;

/** These are skipped if their arguments are not described, because a guessed timeout of 0 would block forever. */
const blockingCommands = /^(?:b[lrz]|xread)/;

/** The settings that change only how data is encoded, freed, persisted or transferred, and never what is kept. */
const safeSettings =
  /listpack|intset|compress-depth|compression$|^stream-node|^hll-|lazyfree|lazy-flush|preamble|aof-timestamp|sanitize|diskless-(?:sync|load)$|channel|rehashing|json-storage|blob_files|min_blob|txn-context|group-sync/;
/** Of the settings above, these concern access to publish-subscribe channels. */
const accessSettings = /^acl/;

function toArgument(reply: Json): Argument {
  const { name, type, token, flags, arguments: parts } = fieldsOf(reply);
  return {
    name: textOf(name),
    type: textOf(type),
    ...(typeof token === 'string' && { token }),
    flags: itemsOf(flags).map(textOf),
    parts: itemsOf(parts)
      .map(toArgument)
      .filter((part) => !unspecified.test(part.token ?? '')),
  };
}

type Docs = ReadonlyMap<string, Readonly<Record<string, Json | undefined>>>;

const listDocs = (reply: Json | undefined): (readonly [string, ReturnType<typeof fieldsOf>])[] =>
  pairsOf(reply).flatMap(([name, doc]) => [
    [name.toLowerCase(), fieldsOf(doc)] as const,
    ...listDocs(fieldsOf(doc)['subcommands']),
  ]);

async function readDocs(file: string): Promise<Json> {
  try {
    return JSON.parse(await readFile(file, 'utf8')) as Json;
  } catch (cause) {
    throw new UsageError(
      `Cannot read the option commandDocs: ${messageOf(cause)}. Create the file with: redis-cli -2 --json command docs`,
      { cause },
    );
  }
}

function describeCommand(name: string, arity: number, docs: Docs): CommandDescription {
  const doc = docs.get(name);
  const { group = 'module', arguments: all } = doc ?? {};
  // The commands of a module share a prefix, such as `json.`, or else at least their first letter.
  const family = group === 'module' ? (/^\w+(?=\.)/.exec(name)?.[0] ?? name.charAt(0)) : textOf(group);
  return { name, group: family, arity, arguments: all === undefined ? null : itemsOf(all).map(toArgument) };
}

/** Counts the keys among a command's arguments. An argument that may be repeated counts twice. */
export const countKeys = (all: readonly Argument[] | null): number =>
  (all ?? []).reduce(
    (sum, { type, flags, parts }) =>
      sum + (flags.includes('multiple') ? 2 : 1) * (type === 'key' ? 1 : countKeys(parts)),
    0,
  );

/**
 * Whether the server's configuration file is in the folder that harness created, so that `CONFIG REWRITE` may overwrite
 * it.
 */
export async function hasOwnConfiguration(ask: Ask, { folder }: StoreAddress): Promise<boolean> {
  const [, file = ''] = /^config_file:([^\r\n]*)/m.exec(textOf(await ask('INFO', 'server'))) ?? [];
  const path = Buffer.from(file, 'latin1').toString();
  return folder !== undefined && posix.isAbsolute(path) && !`${posix.relative(folder, path)}/`.startsWith('../');
}

/**
 * Returns the server's safe commands and settings. It runs `CONFIG REWRITE` to test whether settings survive a
 * restart. The option `commandDocs` may name a file with another server's reply to `COMMAND DOCS`.
 */
export async function describeServer(ask: Ask, address: StoreAddress): Promise<ServerDescription> {
  const docsFile = String(address.options['commandDocs'] ?? '');
  const docs: Docs = new Map(listDocs(docsFile === '' ? await ask('COMMAND', 'DOCS') : await readDocs(docsFile)));
  const all = itemsOf(await ask('COMMAND'))
    .flatMap((entry) => [entry, ...itemsOf(itemsOf(entry)[9])])
    .map(itemsOf)
    .filter(([, , flags]) =>
      itemsOf(flags).some((flag) => flag === 'write' || flag === 'readonly' || flag === 'read-only'),
    )
    .flatMap(([listed, arity, flags, firstKey]) => {
      const name = textOf(listed).toLowerCase();
      const subcommands = [...docs.keys()].filter((other) => other.startsWith(`${name}|`) && !other.endsWith('|help'));
      const mayHang = blockingCommands.test(name) && docs.get(name)?.['arguments'] === undefined;
      const isSafe =
        !unsafeCommands.test(name) && !unspecified.test(name) && !mayHang && !itemsOf(flags).includes('admin');
      return (subcommands.length > 0 ? subcommands : [name]).map((one) => ({
        isSafe,
        isWrite: itemsOf(flags).includes('write'),
        // Kvrocks flags keyless commands such as COMPACT as reads too, so the flag alone does not identify a read of
        // data.
        hasKey: firstKey !== 0 || countKeys(describeCommand(one, 0, docs).arguments) > 0,
        command: describeCommand(one, Number(arity), docs),
      }));
    })
    // The server lists its commands in the order of a hash table, which differs from run to run.
    .toSorted((one, other) => (one.command.name < other.command.name ? -1 : 1));
  const writes = all.filter(({ isWrite }) => isWrite);
  const omitted = writes
    .filter(({ isSafe, command }) => !isSafe && command.name !== 'eval')
    .map(({ command }) => command.name.replace(/(?<=\.).*|\|.*/, '*').toUpperCase());
  // A setting that a restart would undo could make two nodes, or two incarnations, encode the same command differently.
  const keepsSettings = (await hasOwnConfiguration(ask, address)) && (await ask('CONFIG', 'REWRITE')) === 'OK';
  const settings = (keepsSettings ? pairsOf(await ask('CONFIG', 'GET', '*')) : [])
    .filter(([name]) => safeSettings.test(name) && !accessSettings.test(name))
    .map(([name, value]) => [name, textOf(value)] as const)
    .toSorted(([one], [other]) => (one < other ? -1 : 1));
  return {
    commands: writes.filter(({ isSafe }) => isSafe).map(({ command }) => command),
    reads: all.filter(({ isSafe, isWrite, hasKey }) => isSafe && !isWrite && hasKey).map(({ command }) => command),
    settings: Object.fromEntries(settings),
    omitted: [
      ...new Set(omitted),
      ...(keepsSettings
        ? []
        : ["CONFIG SET (the server has no configuration file in the node's folder that it can rewrite)"]),
    ],
  };
}
