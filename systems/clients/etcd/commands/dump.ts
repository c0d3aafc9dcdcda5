/** Reads all data of one member of etcd: its keys, a part of their history, its leases, its users and its roles. */
import type { Etcd3, IRangeResponse } from 'etcd3';
import type { Dump } from '../../../../src/core/store-commands.ts';

type Entry = readonly [name: string, facets: Dump[string]];

const zero = Buffer.of(0);
const allKeys = { key: zero, range_end: zero, serializable: true };
/** The dump also has the keys as they were this many revisions ago. */
const pastRevisions = 3;
/** The name under which the dump lists the keys of that past revision. */
export const pastKeys = 'of earlier keys';

const textOf = (bytes: Buffer | undefined): string => bytes?.toString('latin1') ?? '';

export async function dumpMember(connection: Etcd3): Promise<Dump> {
  // A linearizable read returns once this member has applied every committed request.
  await connection.kv.range({ key: zero });
  const { header, kvs } = await connection.kv.range(allKeys);
  const keys = kvs.map(({ key, value, ...rest }): Entry => [
    textOf(key),
    { ...rest, type: 'key', value: textOf(value) },
  ]);
  const [past, ...others] = await Promise.all([
    readPast(connection, Math.max(1, Number(header.revision) - pastRevisions)),
    readLeases(connection),
    readUsers(connection),
    readRoles(connection),
  ]);
  const revision: Entry = ['of all keys', { type: 'history', revision: header.revision }];
  return Object.fromEntries([...keys, ...others.flat(), revision, [pastKeys, past]]);
}

const listVersions = ({ kvs }: IRangeResponse): Dump[string] => ({
  type: 'history',
  versions: kvs.map(({ key, version }) => [textOf(key), version]),
});

/** A compaction rightly discards a revision, so the result is then null, which is not compared. */
const readPast = ({ kv }: Etcd3, revision: number): Promise<Dump[string]> =>
  kv
    .range({ ...allKeys, keys_only: true, revision })
    .then(listVersions, (error: Error) => (error.message.includes('compacted') ? null : Promise.reject(error)));

/**
 * Dumps the leases. Only their IDs come from this member. Their TTLs and keys come from the leader, so `verify` also
 * checks the member's own database.
 */
async function readLeases({ leaseClient }: Etcd3): Promise<readonly Entry[]> {
  const { leases } = await leaseClient.leaseLeases();
  const entries = leases.map(async ({ ID }): Promise<Entry> => {
    const { grantedTTL, keys } = await leaseClient.leaseTimeToLive({ ID, keys: true });
    return [`#${ID}`, { type: 'lease', grantedTTL, keys: keys.map(textOf).toSorted() }];
  });
  return await Promise.all(entries);
}

async function readUsers({ auth }: Etcd3): Promise<readonly Entry[]> {
  const { users } = await auth.userList();
  return await Promise.all(
    users.map(async (name): Promise<Entry> => [name, { type: 'user', roles: (await auth.userGet({ name })).roles }]),
  );
}

async function readRoles({ auth }: Etcd3): Promise<readonly Entry[]> {
  const { roles } = await auth.roleList();
  const entries = roles.map(async (role): Promise<Entry> => {
    const { perm } = await auth.roleGet({ role });
    const permissions = perm.map(({ permType, key, range_end: end }) => [permType, textOf(key), textOf(end)]);
    return [role, { type: 'role', permissions }];
  });
  return await Promise.all(entries);
}
