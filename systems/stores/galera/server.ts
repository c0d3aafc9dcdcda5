/** The configuration and start script of a MariaDB Galera node. */
import type { StartedNode, StoreNode } from '../../../src/store-api/definition.ts';
import { readAnyFolder } from '../private-folder.ts';

/** Returns `host:port` with the port increased by `by`. */
const offsetPort = (address: string, by: number): string =>
  address.replace(/\d+$/, (port) => String(Number(port) + by));

export const settings = (me: StartedNode, all: readonly StoreNode[]): string => `[mariadbd]
datadir=${me.folder}/data
socket=${me.folder}/mariadb.sock
port=${me.client.split(':')[1]}
bind-address=${me.client.split(':')[0]}
skip-name-resolve
binlog-format=ROW
innodb-autoinc-lock-mode=2
innodb-snapshot-isolation=${me.options['snapshots'] === true ? 'ON' : 'OFF'}
wsrep-on=ON
wsrep-cluster-address=gcomm://${all.map(({ peer }) => peer).join()}
wsrep-node-name=${me.name}
wsrep-node-address=${me.peer}
wsrep-sync-wait=${me.options['syncWait']}
wsrep-sst-method=rsync
wsrep-sst-receive-address=${offsetPort(me.peer, 1000)}
wsrep-provider-options="gmcast.listen_addr=tcp://${me.peer};ist.recv_addr=${offsetPort(me.peer, 2000)};evs.keepalive_period=PT0.2S;evs.suspect_timeout=PT4S;evs.inactive_timeout=PT8S;evs.install_timeout=PT8S"
`;

/** Expects the client password in HARNESS_PASSWORD. The client account can access only its own database. */
export const startScript: string = `set -e
export TMPDIR="$PWD"
PATH="$PATH:/usr/sbin:/usr/libexec"
missing() { echo "Error: $1 was not found." >&2; exit 127; }
for program in mariadbd mariadb-install-db rsync; do command -v $program >/dev/null || missing "the program $program"; done
prefix=$(dirname "$(dirname "$(readlink -f "$(command -v mariadbd)")")")
for folder in "$prefix"/lib*/galera* "$prefix"/lib* /usr/local/lib*/galera* /usr/local/lib* /usr/lib*/galera*; do
  if [ -z "$WSREP_PROVIDER" ] && [ -f "$folder/libgalera_smm.so" ]; then WSREP_PROVIDER="$folder/libgalera_smm.so"; fi
done
[ -f "$WSREP_PROVIDER" ] || missing "the library \${WSREP_PROVIDER:-libgalera_smm.so} (WSREP_PROVIDER)"
run=
if [ "$(id -u)" = 0 ]; then
  chown -R mysql .
  as=--user=mysql switch="setpriv --reuid mysql --regid $(id -g mysql) --clear-groups"
  if $switch true 2>/dev/null && ! $switch test -x "$PWD"; then run="$switch ${readAnyFolder}" as=; fi
fi
if [ ! -d data/mysql ]; then
  (umask 077 && echo "flush privileges;
create database harness;
grant all on harness.* to harness identified by '$HARNESS_PASSWORD';" >account.sql)
  $run mariadb-install-db --no-defaults $as --datadir="$PWD/data" --skip-test-db --extra-file=account.sql >/dev/null
  rm account.sql
fi
set -- --defaults-file="$PWD/my.cnf" --wsrep-provider="$WSREP_PROVIDER" $as "$@"
# Recover the position from before the kill, so that the cluster can tell which nodes have different data.
position=$($run mariadbd "$@" --wsrep-recover --disable-log-error 2>&1 | sed -n 's/.*Recovered position: *//p' | tail -n 1)
exec $run mariadbd "$@" \${position:+--wsrep-start-position="$position"}
`;
