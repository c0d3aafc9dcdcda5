/** The hooks of the workload `commands` for etcd. */
import { markBuiltIn } from '../../../../src/core/store-commands.ts';
import type { Etcd3, IHashKVResponse } from 'etcd3';
import type { CommandFields } from '../../../../src/store-api/commands/command-fields.ts';
import type { StoreAddress } from '../../../../src/store-api/definition.ts';
import { Redirect } from '../../../../src/store-api/failures.ts';
import { withTexts } from '../../reply-texts.ts';
import { dumpMember } from './dump.ts';
import { generator } from './generator.ts';
import { races, reset } from './races.ts';
import { type Body, type EtcdCommand, classify, encodeBody, hasRevision, senders, simplify } from './requests.ts';
import { writeScript } from './shell-script.ts';
import { readStoredLeases } from './stored-leases.ts';

interface Client {
  readonly connection: Etcd3;
  readonly open: (url: string) => Etcd3;
}

async function run({ connection }: Client, { type, body }: EtcdCommand): Promise<unknown> {
  const request = encodeBody(body, {
    bytes: (bytes) => bytes,
    revision: await findRevisions(connection, body),
  });
  const reply = await senders[type](connection, request as never).catch(classify);
  // Drop the header. It is nearly the same in every reply, and would crowd out the rest when a report truncates it.
  return withTexts({ ...(reply as object), header: undefined });
}

/** Throws `Redirect` if the node does not tell its revision, because the request has not been sent then. */
async function findRevisions({ kv }: Etcd3, body: Body): Promise<(offset: number) => number> {
  if (!hasRevision(body)) return (offset) => offset;
  const { header } = await kv.range({ key: Buffer.of(0), serializable: true }).catch((error: Error) => {
    throw new Redirect(error.message);
  });
  return (offset) => Number(header.revision) + offset;
}

/** The library's own `hashKV` misspells the name of the gRPC method. */
const hashKeys = (connection: Etcd3): Promise<IHashKVResponse> =>
  (Reflect.get(connection, 'pool') as { exec(...call: readonly unknown[]): Promise<IHashKVResponse> }).exec(
    'Maintenance',
    'HashKV',
    {},
  );

/** Compares etcd's own hash of the keys and their history with that of another member. */
async function compareHashes(
  { connection, open }: Client,
  { node, nodes = [] }: StoreAddress,
): Promise<string | undefined> {
  const own = await hashKeys(connection);
  const peer = nodes.find(({ name }) => name !== node);
  if (peer === undefined) return undefined;
  const other = open(peer.url);
  const expected = await hashKeys(other).finally(() => other.close());
  const isComparable =
    own.header.revision === expected.header.revision && own.compact_revision === expected.compact_revision;
  return isComparable && own.hash !== expected.hash
    ? `its HashKV at revision ${own.header.revision} is ${own.hash}, but that of ${peer.name} is ${expected.hash}`
    : undefined;
}

/**
 * Checks that the leases in a member's own database match the leader's. Dumps cannot show that, because a follower
 * forwards requests for a lease's details to the leader.
 */
async function compareLeases({ connection }: Client): Promise<string | undefined> {
  const { leases } = await connection.leaseClient.leaseLeases();
  if (leases.length === 0) return undefined;
  const stored = await readStoredLeases(connection);
  for (const { ID } of leases) {
    const { grantedTTL, TTL } = await connection.leaseClient.leaseTimeToLive({ ID });
    // The TTL is -1 for a lease that has ended in the meantime.
    if (TTL !== '-1' && stored.get(ID) !== grantedTTL)
      return `its database has ${stored.has(ID) ? `the TTL ${stored.get(ID)}` : 'no entry'} for the lease ${ID}, but the leader has the TTL ${grantedTTL}`;
  }
  return undefined;
}

export const etcdCommands: Required<
  Pick<CommandFields<Client, StoreAddress>, 'commands' | 'dump' | 'position' | 'verify'>
> = {
  commands: {
    generator,
    run,
    isAtomic: () => true,
    format: ({ type, body }: EtcdCommand) => `${type} ${JSON.stringify(body)}`,
    simplify,
    script: markBuiltIn(writeScript),
    scriptJudges: true,
    notation:
      'A command is a path below `/v3/` and the JSON to post to it. The fields `key`, `range_end` and `value` are shown as text, and must be sent in Base64. `<revision+N>` is the current revision plus N.',
    reset,
    races,
    onlyIfNamed: true,
  },
  dump: ({ connection }) => dumpMember(connection),
  verify: async (own, address) => (await compareHashes(own, address)) ?? (await compareLeases(own)),
  position: async ({ connection }) => (await connection.maintenance.status()).raftAppliedIndex,
};
