/**
 * Changes the members as an operator does, since PostgreSQL has no failover of its own. A primary that has to go is
 * stopped as if it had crashed. Only then the standby with the most WAL is promoted: the others may lack acknowledged
 * commits. Each call does one step, and throws if it has to be called again.
 */
import type { Client } from 'pg';
import type { StoreNode } from '../../src/stores/definition.ts';
import { addressOf, connect, standbysOf, type Address } from './server.ts';

/** The primary writes its address here when it can never start as one again. The standbys learn it from their WAL. */
export const fences = 'create table fenced (host text, port integer)';

/** The name of the primary, and those of the standbys for which it waits. */
export async function membersOf(primary: Client): Promise<readonly string[]> {
  const names = `select current_setting('cluster_name') as own, current_setting('synchronous_standby_names') as others`;
  const { own, others } = (await primary.query(names)).rows[0];
  return [own, ...(/\((.*)\)/.exec(others)?.[1]?.split(',') ?? [])];
}

/** `primary`: null if the node that is asked knows none. */
export async function setMembers(primary: Client | null, wanted: readonly StoreNode[]): Promise<void> {
  if (primary === null) return await promote(wanted);
  const [name = ''] = await membersOf(primary);
  if (!wanted.some((node) => node.name === name)) return await fence(primary);
  await primary.query(`alter system set synchronous_standby_names = '${standbysOf(name, wanted)}'`);
  await primary.query('select pg_reload_conf()');
  await primary.query('delete from fenced');
}

async function fence(primary: Client): Promise<never> {
  const run = (command: string) => primary.query(`copy (select where false) to program '${command}'`);
  await run('touch standby.signal && sync standby.signal .');
  await primary.query('insert into fenced values ($1, $2)', [primary.host, primary.port]);
  await run('kill -QUIT $(head -n 1 postmaster.pid)');
  throw new Error('the primary is being stopped');
}

/** Every member must answer, because any of them may be the only one with a commit. */
async function promote(wanted: readonly StoreNode[]): Promise<never> {
  const ask = async <Row>(query: string): Promise<readonly (Row & { readonly node: StoreNode })[]> =>
    (
      await Promise.all(
        wanted.map(async (node) => (await rowsAt<Row>(addressOf(node), query)).map((row) => ({ ...row, node }))),
      )
    ).flat();
  const [former] = await ask<Address>('select host, port from fenced');
  if (former === undefined || (await mayLead(former))) throw new Error('the primary has not been stopped');
  const standbys = await ask<{ readonly wal: string }>(`
    select greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) - '0/0' as wal
    where pg_is_in_recovery() and pg_last_wal_receive_lsn() is not null
      and not exists (select from pg_stat_wal_receiver where status = 'streaming')`);
  const [best] = standbys.toSorted((one, other) => Number(other.wal) - Number(one.wal));
  if (best === undefined || standbys.length < wanted.length) throw new Error('not all members wait for a primary');
  await rowsAt(addressOf(best.node), 'select pg_promote()');
  throw new Error(`${best.node.name} is promoted, and the others have to follow`);
}

const mayLead = ({ host, port }: Address): Promise<boolean> =>
  rowsAt({ host, port }, 'select where not pg_is_in_recovery()').then(
    ({ length }) => length > 0,
    (error: { readonly code?: string }) => error.code !== 'ECONNREFUSED',
  );

async function rowsAt<Row>(address: Address, query: string): Promise<readonly Row[]> {
  const connection = await connect(address);
  return (await connection.query(query).finally(() => connection.end())).rows;
}
