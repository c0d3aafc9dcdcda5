/**
 * Membership changes for PostgreSQL. It has no built-in failover, so this file does what an operator would. To remove
 * the primary, it stops that node as if it had crashed, and the node restarts as a standby. Once every node reports
 * being a standby, the member with the most WAL is promoted, because the others may lack acknowledged commits. Each
 * call performs one step, and throws if more steps remain.
 */
import type { Client } from 'pg';
import type { StoreNode } from '../../../src/store-api/definition.ts';
import { execute } from '../../clients/postgres/connection.ts';
import { type Connect, clientEndpoint, standbyNames } from './server.ts';

/** Returns the names of the primary and its synchronous standbys. */
export async function listMembers(primary: Client): Promise<readonly string[]> {
  const names = `select current_setting('cluster_name') as own, current_setting('synchronous_standby_names') as others`;
  const { own, others } = (await execute(primary, names)).rows[0];
  return [own, ...(/\((.*)\)/.exec(others)?.[1]?.split(',') ?? [])];
}

export async function setMembers(
  connect: Connect,
  wanted: readonly StoreNode[],
  all: readonly StoreNode[],
): Promise<void> {
  const roles = await Promise.allSettled(
    all.map((node) => queryNode<{ follows: boolean }>(connect, node, 'select pg_is_in_recovery() as follows')),
  );
  const known = roles.flatMap((role) => (role.status === 'fulfilled' ? [role.value] : []));
  const primary = known.find(({ follows }) => !follows)?.node;
  if (primary === undefined && known.length < all.length) throw new Error('an unresponsive node may be the primary');
  if (primary === undefined) return await promote(connect, wanted);
  if (!wanted.some(({ name }) => name === primary.name)) return await demote(connect, primary, wanted);
  await queryNode(
    connect,
    primary,
    `alter system set synchronous_standby_names = '${standbyNames(primary.name, wanted)}'`,
  );
  await queryNode(connect, primary, 'select pg_reload_conf()');
}

interface Standby {
  /** The WAL position, in bytes. */
  readonly wal: string;
  /** The name of the standby's oldest WAL file, without the timeline. */
  readonly oldest: string;
  /** The size of a WAL file. */
  readonly bytes: string;
  /** Whether the standby has read all of its local WAL and is not receiving more. */
  readonly waits: boolean;
}

const standby = `select greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) - '0/0' as wal,
  (select min(substr(name, 9)) from pg_ls_waldir() where length(name) = 24) as oldest,
  (select setting from pg_settings where name = 'wal_segment_size') as bytes,
  pg_is_in_recovery() and pg_last_wal_receive_lsn() is not null
    and not exists (select from pg_stat_wal_receiver where status = 'streaming') as waits`;

const walFileStart = ({ oldest, bytes }: Standby): number =>
  parseInt(oldest.slice(0, 8), 16) * 2 ** 32 + parseInt(oldest.slice(8), 16) * Number(bytes);

async function demote(connect: Connect, primary: StoreNode, wanted: readonly StoreNode[]): Promise<never> {
  const standbys = await Promise.all(wanted.map((node) => queryNode<Standby>(connect, node, standby)));
  // Refuse the failover while a standby still needs WAL files that another standby lacks. A node that joined later does
  // not have the older files, so it could not supply them as the new primary.
  if (standbys.some(({ wal }) => standbys.some((other) => Number(wal) < walFileStart(other))))
    throw new Error('a standby is too far behind to replicate from another standby');
  const command = 'touch standby.signal demoted && sync standby.signal . && kill -QUIT $(head -n 1 postmaster.pid)';
  await queryNode(connect, primary, `copy (select where false) to program '${command}'`);
  throw new Error(`${primary.name} is being stopped`);
}

async function promote(connect: Connect, wanted: readonly StoreNode[]): Promise<never> {
  const standbys = await Promise.all(wanted.map((node) => queryNode<Standby>(connect, node, standby)));
  const [best] = standbys.toSorted((one, other) => Number(other.wal) - Number(one.wal));
  if (best === undefined || !standbys.every(({ waits }) => waits))
    throw new Error('not all members are waiting for a primary yet');
  await queryNode(connect, best.node, 'select pg_promote()');
  throw new Error(`${best.node.name} was promoted, but the other nodes do not follow it yet`);
}

async function queryNode<Row>(
  connect: Connect,
  node: StoreNode,
  query: string,
): Promise<Row & { readonly node: StoreNode }> {
  const connection = await connect(clientEndpoint(node), { connectionTimeoutMillis: 1_000, query_timeout: 2_000 });
  const { rows } = await connection.query(query).finally(() => connection.end());
  return { ...rows[0], node };
}
