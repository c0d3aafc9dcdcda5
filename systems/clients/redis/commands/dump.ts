/** Reads all data of a node with ordinary commands. Serialized values would differ with the encoding of the same data. */
import type { Json } from '../../../../src/core/json.ts';
import type { Dump } from '../../../../src/core/store-commands.ts';
import { type Ask, fieldsOf, itemsOf, pairsOf, textOf } from './replies.ts';

type Facets = Readonly<Record<string, Json | undefined>>;

/** Reads one key. If a part of the key expires, the result has the facet `expiresIn`. */
type Reader = (ask: Ask, key: string) => Promise<Facets>;

/** Converts replies to `PTTL` or `HPTTL` to the seconds until the first expiry. -1 means never, and -2 means gone. */
function findLifetime(replies: readonly Json[]): number | undefined {
  const times = replies.flatMap((time) => (typeof time === 'number' && time !== -1 ? Math.max(0, time) / 1000 : []));
  return times.length === 0 ? undefined : times.reduce((first, time) => Math.min(first, time));
}

const sorted = (items: readonly Json[]): Json => items.toSorted((one, other) => (textOf(one) < textOf(other) ? -1 : 1));

/** Returns a reader that makes one call for each facet, with the key as its first argument. The fields of `info` are facets too. */
const calls =
  (facets: Readonly<Record<string, readonly (string | number)[]>>, info?: string): Reader =>
  async (ask, key) => {
    const replies = Object.entries(facets).map(
      async ([facet, [name = '', ...rest]]) => [facet, await ask(name, key, ...rest)] as const,
    );
    const [found, described] = await Promise.all([Promise.all(replies), info === undefined ? null : ask(info, key)]);
    return { ...fieldsOf(described), ...Object.fromEntries(found) };
  };

const readSet: Reader = async (ask, key) => {
  const [members, length] = await Promise.all([ask('SMEMBERS', key), ask('SCARD', key)]);
  return { members: sorted(itemsOf(members)), length };
};

const readHash: Reader = async (ask, key) => {
  const [reply, length] = await Promise.all([ask('HGETALL', key), ask('HLEN', key)]);
  const fields = pairsOf(reply).toSorted(([one], [other]) => (one < other ? -1 : 1));
  const askFields = async (command: string): Promise<readonly Json[]> =>
    itemsOf(await ask(command, key, 'FIELDS', fields.length, ...fields.map(([name]) => name)));
  const expiries = await askFields('HPEXPIRETIME');
  const expiresIn = expiries.some((time) => time !== -1) ? findLifetime(await askFields('HPTTL')) : undefined;
  return { fields, length, 'field-expiries': expiries, expiresIn };
};

const readStream: Reader = async (ask, key) => {
  const [entries, info, listed] = await Promise.all([
    ask('XRANGE', key, '-', '+'),
    ask('XINFO', 'STREAM', key),
    ask('XINFO', 'GROUPS', key),
  ]);
  const facets = new Map<string, Json[]>();
  const add = (facet: string, value: Json | undefined): void =>
    void facets.set(facet, [...(facets.get(facet) ?? []), value ?? null]);
  for (const group of itemsOf(listed).map(fieldsOf)) {
    const name = textOf(group['name']);
    const [pending, consumers] = await Promise.all([
      ask('XPENDING', key, name, '-', '+', 100_000),
      ask('XINFO', 'CONSUMERS', key, name),
    ]);
    for (const [field, value] of Object.entries(group)) add(`group-${field}`, value);
    // A pending entry has its id, its consumer, its idle time and the number of its deliveries.
    for (const [id = null, consumer = null, , deliveries] of itemsOf(pending).map(itemsOf)) {
      add('pending', [id, consumer]);
      add('deliveries', deliveries);
    }
    for (const [field, value] of itemsOf(consumers).flatMap(pairsOf)) add(`consumer-${field}`, value);
  }
  return { ...fieldsOf(info), ...Object.fromEntries(facets), entries };
};

const readVectorSet: Reader = async (ask, key) => {
  const [listed, info] = await Promise.all([ask('VRANDMEMBER', key, 100_000), ask('VINFO', key)]);
  const members = itemsOf(sorted(itemsOf(listed))).map(textOf);
  const askEach = (name: string): Promise<Json> => Promise.all(members.map((member) => ask(name, key, member)));
  return { ...fieldsOf(info), members, vectors: await askEach('VEMB'), attributes: await askEach('VGETATTR') };
};

/** The members that the generator draws most often. A filter can only be asked about a given member. */
const usualMembers = ['0', '1', '2', '3', '5', '10', '100', '-1', 'v0', 'v1', 'v2', 'v3'];

/** The readers by the reply to `TYPE`. */
const readers: ReadonlyMap<string, Reader> = new Map([
  ['string', calls({ value: ['GET'] })],
  ['bitmap', calls({ value: ['GET'] })],
  ['list', calls({ items: ['LRANGE', 0, -1], length: ['LLEN'] })],
  ['set', readSet],
  ['zset', calls({ members: ['ZRANGE', 0, -1, 'WITHSCORES'], length: ['ZCARD'] })],
  ['hash', readHash],
  ['stream', readStream],
  [
    'array',
    calls({ items: ['ARSCAN', 0, '18446744073709551614'], length: ['ARLEN'], count: ['ARCOUNT'], next: ['ARNEXT'] }),
  ],
  ['vectorset', readVectorSet],
  ['ReJSON-RL', calls({ value: ['JSON.GET'] })],
  ['MBbloom--', calls({ members: ['BF.MEXISTS', ...usualMembers] }, 'BF.INFO')],
  ['TDIS-TYPE', calls({ min: ['TDIGEST.MIN'], max: ['TDIGEST.MAX'] })],
  ['sortedint', calls({ members: ['SIRANGE', 0, 100_000], length: ['SICARD'] })],
  ['hyperloglog', calls({ count: ['PFCOUNT'] })],
]);

type Entry = readonly [name: string, facets: Dump[string]];

async function readKey(ask: Ask, key: string): Promise<Dump[string]> {
  const [type, expiry] = await Promise.all([ask('TYPE', key).then(textOf), ask('PEXPIRETIME', key)]);
  // The remaining time is measured on the node's own clock. Before Redis 7, only PTTL is available.
  const expiresIn = expiry === -1 ? undefined : findLifetime([await ask('PTTL', key)]);
  if (type === 'none') return null;
  const facets = await readers.get(type)?.(ask, key);
  if (facets === undefined) return { type, expiresIn };
  const lifetimes = [expiresIn, facets['expiresIn']].filter((time) => typeof time === 'number');
  return { ...facets, type, expiry, expiresIn: lifetimes.length === 0 ? undefined : Math.min(...lifetimes) };
}

export async function readKeys(ask: Ask, suffix: string): Promise<readonly Entry[]> {
  const keys = await ask('KEYS', '*');
  if (!Array.isArray(keys)) throw new Error(`KEYS failed: ${textOf(keys)}`);
  return await Promise.all(
    itemsOf(keys).map(async (key): Promise<Entry> => [textOf(key) + suffix, await readKey(ask, textOf(key))]),
  );
}

/** Returns the numbers of the databases that have keys according to `INFO keyspace`. */
export const listDatabases = async (ask: Ask): Promise<readonly string[]> =>
  Array.from(textOf(await ask('INFO', 'keyspace')).matchAll(/^db(\d+):keys=[1-9]/gm), ([, number = '']) => number);

/** Dumps the function libraries. Before Redis 7, the server rejects `FUNCTION LIST`, which gives an empty list. */
export const readFunctions = async (ask: Ask): Promise<readonly Entry[]> =>
  itemsOf(await ask('FUNCTION', 'LIST', 'WITHCODE'))
    .map(fieldsOf)
    .map(({ library_name: name, library_code: code }) => [`library ${textOf(name)}`, { type: 'function', code }]);

export async function dumpServer(ask: Ask): Promise<Dump> {
  const [keys, functions, databases, indexes] = await Promise.all([
    readKeys(ask, ''),
    readFunctions(ask),
    listDatabases(ask),
    ask('FT._LIST'),
  ]);
  const entries = [
    ...keys,
    ...functions,
    ...itemsOf(indexes).map((name): Entry => [`index ${textOf(name)}`, { type: 'search' }]),
  ];
  // A script, or COPY with the option DB, can write to another database.
  for (const database of databases.filter((number) => number !== '0')) {
    if ((await ask('SELECT', database)) !== 'OK') continue;
    entries.push(...(await readKeys(ask, ` (database ${database})`).finally(() => ask('SELECT', 0))));
  }
  return Object.fromEntries(entries);
}

const relativeTime = 'It is a time relative to the present.';
const layout = 'It describes the layout in memory, which depends on how the data was loaded.';
const expiring = 'It counts the ids with which a stream detects duplicates, and those expire within minutes.';
const statistic = 'It counts calls since the key was loaded.';

export const mayDiffer: { readonly [facet: string]: string } = {
  'stream.consumer-idle': relativeTime,
  'stream.consumer-inactive': relativeTime,
  'stream.deliveries': 'Redis does not replicate the delivery counts that a read of the pending entries changes.',
  'stream.radix-tree-keys': layout,
  'stream.radix-tree-nodes': layout,
  'stream.iids-added': statistic,
  'stream.iids-duplicates': statistic,
  'stream.iids-tracked': expiring,
  'stream.pids-tracked': expiring,
  'vectorset.vset-uid': layout,
  'vectorset.max-level': layout,
  'vectorset.hnsw-max-node-uid': layout,
};
