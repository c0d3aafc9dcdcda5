/** The start script of a PostgreSQL node, and connections to it. */
import type { Client, ClientConfig } from 'pg';
import { type Endpoint, translateAddress } from '../../../src/protocol/store-node.ts';
import type { StartedNode, StoreAddress, StoreNode } from '../../../src/store-api/definition.ts';
import { execute, open } from '../../clients/postgres/connection.ts';
import { isStartedByHarness, password, withVariables } from '../password.ts';
import { readAnyFolder } from '../private-folder.ts';
import { ifFast } from '../vendor-defaults.ts';

export function clientEndpoint({ client }: StoreNode): Endpoint {
  const [host = '', port] = client.split(':');
  return { host, port: Number(port) };
}

/** Connects to a node, given the address that the other nodes use for it. */
export type Connect = (node: Endpoint, limits?: ClientConfig) => Promise<Client>;

export const connector =
  (address: StoreAddress): Connect =>
  (node, limits) =>
    open({
      ...translateAddress(address, node),
      user: 'harness',
      database: 'postgres',
      ...(isStartedByHarness(address) ? { password } : {}),
      ...limits,
    });

export const logIn = (address: StoreAddress): StoreAddress =>
  withVariables(address, { PGUSER: 'harness', ...(isStartedByHarness(address) ? { PGPASSWORD: password } : {}) });

/** Returns the `synchronous_standby_names` value that makes the primary wait for any one of the other members. */
export function standbyNames(primary: string, members: readonly StoreNode[]): string {
  const others = members.map(({ name }) => name).filter((name) => name !== primary);
  return others.length === 0 ? '' : `ANY 1 (${others.join()})`;
}

const segmentMegabytes = ({ options }: StartedNode): number => Number(options['wal-segment-mb'] ?? 16);

/** Returns the commands that create the data folder. A standby copies it from whichever node is the primary. */
function initDataCommands(me: StartedNode, all: readonly StoreNode[]): string {
  if (me.name === all[0]?.name && !me.joins)
    return `$as sh -c 'umask 077 && echo "$PGPASSWORD" >password'
  $as initdb --pgdata data --auth scram-sha-256 --username harness --pwfile password --no-sync \\
    --wal-segsize ${segmentMegabytes(me)}
  rm password
  echo 'host all,replication harness samenet scram-sha-256' >data/pg_hba.conf
  echo "synchronous_standby_names = '${standbyNames(me.name, all)}'" >>data/postgresql.conf`;
  const others = all.filter(({ name }) => name !== me.name).map(clientEndpoint);
  const source = `host=${others.map(({ host }) => host).join()} port=${others.map(({ port }) => port).join()}`;
  return `$as pg_basebackup --pgdata data --write-recovery-conf --checkpoint fast --no-sync \\
    --dbname '${source} target_session_attrs=read-write connect_timeout=2 user=harness application_name=${me.name}'`;
}

/**
 * Returns the script that starts a node. It expects the password in PGPASSWORD. If started as root, it switches to
 * another user, because PostgreSQL refuses to run as root.
 */
export const startScript = (me: StartedNode, all: readonly StoreNode[]): string => `
set -e
# libfaketime shares memory only between programs of one user.
clock="$LD_PRELOAD"
unset LD_PRELOAD FAKETIME_SHARED
# Debian keeps its programs outside of the PATH. All programs must come from the same installation.
server=$(command -v postgres || ls /usr/lib/postgresql/*/bin/postgres 2>/dev/null | sort -V | tail -n 1)
[ -n "$server" ] || { echo 'Error: the program postgres was not found.' >&2; exit 127; }
PATH="$(dirname "$(readlink -f "$server")"):$PATH"
as=
if [ "$(id -u)" = 0 ]; then
  owner=$(id -un postgres 2>/dev/null || echo nobody)
  chown -R $owner .
  as="setpriv --reuid $owner --regid $(id -g $owner) --clear-groups"
  $as test -x "$PWD" || as="$as ${readAnyFolder}"
fi
# The node may crash at any time, so the folder counts only once it is complete and durable.
if [ ! -d data ] || [ -e incomplete ]; then
  touch incomplete
  rm -rf data
  ${initDataCommands(me, all)}
  sync -f data
  rm incomplete
  sync -f data
fi
# A server that was killed may not have been reaped yet, and would then count as running.
rm -f data/postmaster.pid data/demoted
keep=wal_keep_size=1GB
[ "$(cat data/PG_VERSION)" != 12 ] || keep=wal_keep_segments=${1024 / segmentMegabytes(me)}
set -- $as env LD_PRELOAD="$clock" postgres -D data -p ${clientEndpoint(me).port} -c cluster_name=${me.name} \\
  -c listen_addresses=${clientEndpoint(me).host} -c unix_socket_directories= -c dynamic_shared_memory_type=mmap \\
  ${me.options['wal-buffers-kb'] ? `-c wal_buffers=${me.options['wal-buffers-kb']}kB` : ''} \\
  -c $keep ${ifFast(me, '-c wal_receiver_timeout=3s -c wal_retrieve_retry_interval=200ms').join()}
# After SIGTERM, the server would wait for its clients to disconnect. SIGINT asks it for a fast shutdown.
trap 'kill -INT $! 2>/dev/null; wait $!; exit' TERM
"$@" &
wait $!
# A primary that was stopped for a failover restarts as a standby. Any other exit stops the node.
if [ -e data/demoted ]; then
  "$@" &
  wait $!
fi
`;

const role = `select pg_is_in_recovery() as follows, sender_host as host, sender_port as port
  from (select) as one left join pg_stat_wal_receiver on true`;

/** Returns the address of the primary that this node follows, or null if this node is the primary. */
export async function followed(own: Client): Promise<Endpoint | null> {
  const { follows, host, port } = (await execute(own, role)).rows[0];
  if (follows && host === null) throw new Error('the standby has no connection to its primary');
  return follows ? { host, port } : null;
}
