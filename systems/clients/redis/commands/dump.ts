/** Reads all data of a node with ordinary commands. Serialized values would differ with the encoding of the same data. */
import type { Json } from '../../../../src/core/json.ts';
import type { Dump } from '../../../../src/store-api/commands/command-fields.ts';
import { type Ask, fieldsOf, itemsOf, pairsOf, textOf } from './replies.ts';

type Facets = Readonly<Record<string, Json | undefined>>;

/** Reads one key. Null means that a part of it may expire during the run. */
type Reader = (ask: Ask, key: string) => Promise<Facets | null>;

/** Anything that expires within a day is left out, which is far more than a run and its clock faults take. */
const expiresSoon = (time: Json | undefined): boolean =>
  typeof time === 'number' && time >= 0 && time < Date.now() + 86_400_000;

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
  const expiries = itemsOf(await ask('HPEXPIRETIME', key, 'FIELDS', fields.length, ...fields.map(([name]) => name)));
  return expiries.some(expiresSoon) ? null : { fields, length, 'field-expiries': expiries };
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

export async function dumpKeys(ask: Ask): Promise<Dump> {
  const keys = await ask('KEYS', '*');
  if (!Array.isArray(keys)) throw new Error(`KEYS failed: ${textOf(keys)}`);
  const objects = itemsOf(keys)
    .map(textOf)
    .map(async (key) => {
      const [type, expiry] = await Promise.all([ask('TYPE', key).then(textOf), ask('PEXPIRETIME', key)]);
      // A server before Redis 7 tells only the remaining time, which cannot be compared.
      const hasUnknownExpiry = typeof expiry !== 'number' && (await ask('PTTL', key)) !== -1;
      if (type === 'none' || expiresSoon(expiry) || hasUnknownExpiry) return [key, null] as const;
      const read = readers.get(type);
      if (read === undefined) return [key, { type }] as const;
      const facets = await read(ask, key);
      return [key, facets && { ...facets, type, expiry }] as const;
    });
  return Object.fromEntries(await Promise.all(objects));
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
