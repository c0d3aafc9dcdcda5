PATH=$PATH:/usr/sbin
server=$(command -v "$SERVER") && PATH=$(dirname "$server"):$PATH
case $("$SERVER" --version) in
  *MariaDB*) is_mariadb=true CLI=${CLI:-mariadb} flags= ;;
  *) is_mariadb=false CLI=${CLI:-mysql} flags='--loose-mysqlx=0 --gtid-mode=ON --enforce-gtid-consistency' ;;
esac
programs="$SERVER $CLI timeout"
[ "$(id -u)" != 0 ] || flags="$flags --user=root"
unset MYSQL_PWD
port() { echo $((PORT + ${1#n})); }
client() {
  socket=$dir/$1.sock; shift
  exec "$@" "$CLI" --no-defaults --protocol=socket -h localhost -S "$socket" -u root --default-character-set=utf8mb4 \
    --batch --skip-column-names --force --unbuffered --skip-reconnect --binary-mode --comments test
}
before_start() {
  : >"$dir/$1.sql"
  [ ! -d "$dir/$1" ] || return 0
  if $is_mariadb; then
    mariadb-install-db --no-defaults --datadir="$dir/$1" --skip-test-db --auth-root-authentication-method=normal --skip-name-resolve $flags
  else "$SERVER" --no-defaults --datadir="$dir/$1" --initialize-insecure $flags
  fi >>"$dir/$1.log" 2>&1 || undecided "it cannot create the folder of $1."
  # The account root stays reachable only through the socket.
  printf '%s\n' 'SET sql_log_bin = 0;' "DROP USER IF EXISTS root@'127.0.0.1', root@'::1';" 'CREATE DATABASE test;' \
    "CREATE USER replica@'127.0.0.1' IDENTIFIED BY 'replica';" "GRANT REPLICATION SLAVE ON *.* TO replica@'127.0.0.1';" >"$dir/$1.sql"
}
launch() {
  [ "$nodes" != "$first" ] || flags="$flags --skip-networking"
  exec "$SERVER" --no-defaults --datadir="$dir/$1" --tmpdir="$dir" --socket="$dir/$1.sock" --init-file="$dir/$1.sql" \
    --bind-address=127.0.0.1 --port="$(port "$1")" --skip-name-resolve --character-set-server=utf8mb4 \
    --server-id="${1#n}" --log-bin=binlog --sync-binlog=1 --relay-log=relay --relay-log-recovery $flags
}
# The errors 2002 and 2003 mean that the connection was refused.
is_listening() {
  [ "$nodes" != "$first" ] || return
  ! timeout 3 "$CLI" --no-defaults --protocol=tcp -h 127.0.0.1 -P "$(port "$1")" -u replica </dev/null 2>&1 | grep -q '^ERROR 200[23]'
}
follow() {
  if $is_mariadb; then
    ask "$1" "CHANGE MASTER TO master_host = '127.0.0.1', master_port = $(port "$first"), master_user = 'replica',
      master_password = 'replica', master_use_gtid = slave_pos, master_connect_retry = 1; START SLAVE;"
  else
    ask "$1" "CHANGE REPLICATION SOURCE TO source_host = '127.0.0.1', source_port = $(port "$first"), source_user = 'replica',
      source_password = 'replica', source_auto_position = 1, source_connect_retry = 1, get_source_public_key = 1; START REPLICA;"
  fi || undecided "$1 cannot follow $first."
}
has_caught_up() {
  if $is_mariadb; then set -- "$1" gtid_binlog_pos master_gtid_wait; else set -- "$1" gtid_executed wait_for_executed_gtid_set; fi
  [ "$1" != "$first" ] || { ask "$1" "SELECT @@global.$2;" && position=$(cat "$dir/answer"); return; }
  ask "$1" "SELECT $3('$position', 1);" && grep -qx 0 "$dir/answer"
}
