/** How the script of a bug report runs PostgreSQL: a primary with streaming standbys, which listen only on Unix sockets. */
import type { CommandFailure } from '../../../../src/core/command-steps.ts';
import { quoteText } from '../../shell-text.ts';
import type { SqlShell } from '../dialect.ts';
import { amcheckQueries, amcheckSetup, relations, selectFacet } from './postgres-dump.ts';

const definitions = String.raw`# The script uses the programs beside the first "postgres" on the PATH. Set SERVER to use others.
SERVER=${'${SERVER:-$(command -v postgres || ls /usr/lib/postgresql/*/bin/postgres 2>/dev/null | sort -V | tail -n 1)}'}
SERVER=$(command -v "$SERVER") || { echo 'postgres was not found. Set SERVER.' >&2; exit; }
PATH=$(dirname "$(readlink -f "$SERVER")"):$PATH
programs='postgres initdb pg_basebackup psql timeout'
# These variables could send psql to another server.
unset $(env | sed -n 's/^\(PG[A-Z_]*\)=.*/\1/p')
export PGCLIENTENCODING=UTF8
mkdir -m 700 "$dir/data" && cd "$dir/data" || exit
# PostgreSQL refuses to run as root.
as=
if [ "$(id -u)" = 0 ]; then chmod 711 "$dir"; chown nobody .; as="setpriv --reuid nobody --regid $(id -g nobody) --clear-groups"; fi
port() { echo $((PORT + ${'${1#n}'})); }
client() { port=$(port "$1"); shift; exec "$@" psql -X -q -At -v VERBOSITY=verbose -h "$PWD" -p "$port" -U postgres postgres; }
before_start() {
  [ ! -d "$1" ] || return 0
  if [ "$1" = "$first" ]; then $as initdb -D "$1" -U postgres -A trust -E UTF8 --no-sync $initdb_flags
  else retry is_ready "$first" && $as pg_basebackup -D "$1" -R -c fast --no-sync -h "$PWD" -p "$(port "$first")" -U postgres
  fi >>"$dir/$1.log" 2>&1 || undecided "it cannot create the folder of $1."
}
# With restart_after_crash=off, the server exits if one of its processes crashes.
launch() {
  exec $as postgres -D "$1" -p "$(port "$1")" -k "$PWD" -h '' -c restart_after_crash=off -c dynamic_shared_memory_type=mmap \
    -c wal_retrieve_retry_interval=200ms $flags
}
# SIGINT is a fast shutdown. SIGQUIT stands for a kill: it ends all processes without a checkpoint.
send_signal() { if [ "$1" = TERM ]; then kill -INT "$2"; else kill -QUIT "$2"; fi; }
is_listening() { false; }
has_caught_up() {
  [ "$1" != "$first" ] || { ask "$1" 'SELECT pg_current_wal_flush_lsn();' && position=$(cat "$dir/answer"); return; }
  ask "$1" "SELECT pg_last_wal_replay_lsn() >= '$position';" && grep -qx t "$dir/answer"
}`;

/** Converts the built-in store's WAL options, such as `wal-segment-mb`, to flags for `initdb` and `postgres`. */
function formatFlags({ 'wal-segment-mb': segment, 'wal-buffers-kb': buffers }: CommandFailure['options']): string {
  const initdb = Number(segment) > 0 ? `--wal-segsize ${Number(segment)}` : '';
  return `initdb_flags='${initdb}' flags='${Number(buffers) > 0 ? `-c wal_buffers=${Number(buffers)}kB` : ''}'`;
}

/** amcheck reports a broken index as an error, and a broken table as rows. */
const check = `    ask "$node" ${quoteText(`${amcheckQueries.indexes};`)} || { cat "$dir/answer"; grep -q '^ERROR:  XX' "$dir/answer" && found 'an index is corrupt.'; } ||
      undecided "amcheck cannot check the indexes of $node."
    ask "$node" ${quoteText(`${amcheckQueries.tables};`)} || { doubt='amcheck cannot check the tables.'; continue; }
    ! grep . "$dir/answer" || found 'a table is corrupt.'`;

export const postgresShell: SqlShell = {
  software: /postgres|pgvector|postgis|timescale|spilo|patroni/i,
  define: ({ options }) => `${formatFlags(options)}\n${definitions}`,
  // The slot keeps the WAL for a standby that is down.
  setup: ({ nodes }) =>
    nodes.length > 1 ? [`ask "$first" "SELECT pg_create_physical_replication_slot('standbys', true);"`] : [],
  error: '^(ERROR|FATAL|PANIC|psql):',
  internalError: '^ERROR:  (XX|58)',
  endMark: String.raw`\\echo %s`,
  read: (object, facet) => `SET search_path = public; ${selectFacet(object, facet)}`,
  listReads: `WITH ${relations} SELECT 'SELECT max(length(x::text)) FROM ONLY ' || name || ' x;' FROM relations WHERE relkind IN ('r', 'm')`,
  integrity: {
    setup: [
      `ask "$first" ${quoteText(`${amcheckSetup.join('; ')};`)} || undecided 'the extension amcheck is missing.'`,
    ],
    check,
  },
  admin: new Map(Object.entries({ checkpoint: 'CHECKPOINT', vacuum: 'VACUUM FULL' })),
};
