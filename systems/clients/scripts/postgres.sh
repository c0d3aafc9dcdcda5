# The script uses the programs beside the first "postgres" on the PATH. Set SERVER to use others.
SERVER=${SERVER:-$(command -v postgres || ls /usr/lib/postgresql/*/bin/postgres 2>/dev/null | sort -V | tail -n 1)}
SERVER=$(command -v "$SERVER") || { echo 'postgres was not found. Set SERVER.' >&2; exit; }
PATH=$(dirname "$(readlink -f "$SERVER")"):$PATH
programs='postgres initdb pg_basebackup psql timeout'
# These variables could send psql to another server.
# shellcheck disable=SC2046
unset $(env | sed -n 's/^\(PG[A-Z_]*\)=.*/\1/p')
export PGCLIENTENCODING=UTF8
mkdir -m 700 "$dir/data" && cd "$dir/data" || exit
# PostgreSQL refuses to run as root.
as=
if [ "$(id -u)" = 0 ]; then chmod 711 "$dir"; chown nobody .; as="setpriv --reuid nobody --regid $(id -g nobody) --clear-groups"; fi
port() { echo $((PORT + ${1#n})); }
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
}
