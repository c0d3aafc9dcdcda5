// A MariaDB primary with asynchronous replicas, for the workload commands. It needs the package mariadb-server.
import { randomBytes } from 'node:crypto';
import { clients, defineStore } from 'harness-ts';
import { withLogin } from './login.mjs';

const password = randomBytes(16).toString('hex');
const environment = { MARIADB_ROOT_USER: 'harness', MARIADB_ROOT_PASSWORD: password, MARIADB_DATABASE: 'test' };

function settings({ name, folder, client }, [primary]) {
  const [host, port] = client.split(':');
  return `[mariadbd]
datadir=${folder}/data
tmpdir=${folder}
skip-name-resolve
socket=mariadb.sock
bind-address=${host}
port=${port}
server-id=${name.slice(1)}
log-bin=binlog
sync-binlog=1
relay-log=relay
# Without this, a replica that is killed while it removes a relay log may not replicate again.
relay-log-recovery=1
read-only=${name === primary.name ? 0 : 1}
character-set-server=utf8mb4
innodb-log-file-size=8M
innodb-buffer-pool-size=32M
`;
}

function startScript({ name }, [primary]) {
  const [host, port] = primary.client.split(':');
  const follow = `change master to master_host = '${host}', master_port = ${port}, master_user = 'harness', master_password = '$PASSWORD', master_use_gtid = slave_pos, master_connect_retry = 1;\nstart slave;`;
  return `set -e
umask 077
PATH="$PATH:/usr/sbin"
set -- --defaults-file="$PWD/my.cnf" --user="$(id -un)"
if [ ! -e installed ]; then
  rm -rf data
  echo "flush privileges;
create database test;
grant all on *.* to harness identified by '$PASSWORD' with grant option;" >account.sql
  mariadb-install-db "$@" --skip-test-db --skip-log-bin --extra-file=account.sql >/dev/null
  echo "${name === primary.name ? '' : follow}" >first.sql
  touch installed
  sync -f .
  set -- "$@" --init-file="$PWD/first.sql"
fi
exec mariadbd "$@"
`;
}

export default defineStore({
  ...withLogin(clients.mysql, environment),
  name: 'mariadb',
  title: 'MariaDB',
  // This makes commands the default workload, so the definition needs no claim.
  commands: { ...clients.mysql.commands, onlyIfNamed: false },
  ports: { client: 3306 },
  startWithin: 90,
  files: (me, all) => ({ 'my.cnf': settings(me, all), 'start.sh': startScript(me, all) }),
  environment: () => ({ PASSWORD: password }),
  command: ({ folder }) => ['sh', '-c', 'cd "$0" && exec sh start.sh', folder],
});
