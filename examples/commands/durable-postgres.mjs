// One PostgreSQL server, for a project that expects every table to survive a crash. The built-in client does not compare
// the rows of unlogged tables, and this definition takes that exception away. It needs Debian's package postgresql.
import { randomBytes } from 'node:crypto';
import { clients, defineStore } from 'harness-ts';
import { withLogin } from './login.mjs';

const environment = { PGUSER: 'postgres', PGPASSWORD: randomBytes(16).toString('hex') };

// PostgreSQL refuses to run as root.
const startScript = ([host, port]) => `set -e
PATH="$PATH:$(ls -d /usr/lib/postgresql/*/bin | tail -n 1)"
if [ "$(id -u)" = 0 ]; then
  chown -R postgres .
  exec setpriv --reuid postgres --regid postgres --clear-groups sh start.sh
fi
if [ ! -d data ]; then
  (umask 077 && echo "$PGPASSWORD" >password)
  initdb --pgdata new --username postgres --pwfile password --auth scram-sha-256
  echo 'host all all samenet scram-sha-256' >new/pg_hba.conf
  mv new data && sync .
fi
rm -f data/postmaster.pid
exec postgres -D data -h ${host} -p ${port} -c unix_socket_directories= -c dynamic_shared_memory_type=mmap
`;

export default defineStore({
  ...withLogin(clients.postgres, environment),
  name: 'durable-postgres',
  title: 'PostgreSQL',
  mayDiffer: {},
  commands: { ...clients.postgres.commands, onlyIfNamed: false },
  nodeCount: 1,
  ports: { client: 5432 },
  files: ({ client }) => ({ 'start.sh': startScript(client.split(':')) }),
  environment: () => environment,
  command: ({ folder }) => ['sh', '-c', 'cd "$0" && exec sh start.sh', folder],
});
