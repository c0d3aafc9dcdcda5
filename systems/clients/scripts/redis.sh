command -v redis-cli >/dev/null || CLI=${CLI:-valkey-cli}
CLI=${CLI:-redis-cli} error='^\(error\)'
programs="$SERVER $CLI timeout"
port() { echo $((PORT + ${1#n})); }
# send NODE COMMAND... sends the commands on one connection.
send() { to=$1; shift; printf '%s\n' "$@" | timeout "$WAIT" "$CLI" --no-raw -p "$(port "$to")"; }
ask() { timeout 3 "$CLI" -p "$(port "$1")" "$2" $3 2>/dev/null; }
is_listening() { ask "$1" PING >/dev/null || [ $? = 124 ]; }
is_ready() { ask "$1" INFO persistence | grep -q '^loading:0'; }
position() { ask "$1" INFO replication | grep -E '^master_(replid:|repl_offset:|link_status:down)'; }
has_caught_up() { is_ready "$1" && [ "$(position "$1")" = "$(position "$primary")" ]; }
# A node that forwards to another server, or keeps its data elsewhere, must get no command.
require_own_data() {
  for node in $nodes; do
    case $(send "$node" 'CONFIG GET dir') in *"\"$dir/$node"*) ;; *) undecided "$node does not keep its data in $dir." ;; esac
  done
}
follow() { send "$1" "REPLICAOF $2" 'CONFIG REWRITE' >/dev/null; }
has_rewritten() { ! ask "$1" INFO persistence | grep -Eq '^aof_rewrite_(in_progress|scheduled):1'; }
has_compacted() { ! ask "$1" INFO rocksdb | grep -q '^is_compacting:yes'; }
promote() {
  primary=$1
  follow "$1" 'NO ONE'
  for node in $nodes; do [ "$node" = "$1" ] || follow "$node" "127.0.0.1 $(port "$1")"; done
}
x() { head -c "$1" /dev/zero | tr '\0' x; }
digits() { seq 99999 | tr -d '\n' | head -c "$1"; }
# queue WORD... adds a command to a pipeline, and flush NODE sends the pipeline at once.
queue() {
  printf '*%d\r\n' $#
  for word; do printf '$%d\r\n%b\r\n' "$(printf %b "$word" | wc -c)" "$word"; done
} >>"$dir/pipeline"
# flush needs bash for /dev/tcp. The CLI's --pipe would send one more command, which can wake a server that has stalled.
# It reads one reply for each of COUNT commands, and exits with 124 if one is overdue: flush NODE COUNT
flush() {
  command -v bash >/dev/null || undecided 'a pipeline needs bash.'
  mv "$dir/pipeline" "$dir/sent"
  timeout "$WAIT" bash -c 'exec 3<>"/dev/tcp/127.0.0.1/$0" && cat >&3 || exit; left=$1
    while ((left-- > 0)); do
      IFS= read -r line <&3 || exit; echo "${line:0:300}"; size=${line:1:${#line}-2}
      case $line in [*][1-9]*) ((left += size)) ;; [$][0-9]*) dd bs=1 count=$((size + 2)) <&3 2>/dev/null | cut -c 1-300 ;; esac
    done; true' "$(port "$1")" "$2" <"$dir/sent"
}
# These Lua scripts list each field of a hash with its value and expiry, each vector with its attributes, and each
# stream with its groups. They leave out the fields of XINFO and VINFO that may rightly differ.
fields="local all = redis.call('HKEYS', KEYS[1]) table.sort(all) for i, name in ipairs(all) do \
  all[i] = {name, redis.call('HGET', KEYS[1], name), redis.pcall('HPEXPIRETIME', KEYS[1], 'FIELDS', 1, name)[1]} end return all"
info="local function info(...) local reply, kept = redis.call(...), {} for i = 1, #reply, 2 do \
  if not (' $ignored_fields '):find(' ' .. (reply[i].ok or reply[i]) .. ' ', 1, true) then kept[#kept + 1] = {reply[i], reply[i + 1]} end end return kept end"
vectors="local all = redis.call('VRANDMEMBER', KEYS[1], 1000) table.sort(all) for i, name in ipairs(all) do \
  all[i] = {name, redis.call('VEMB', KEYS[1], name), redis.call('VGETATTR', KEYS[1], name)} end \
  $info return {info('VINFO', KEYS[1]), all}"
stream="$info local groups = redis.call('XINFO', 'GROUPS', KEYS[1]) for i, group in ipairs(groups) do \
  local pending, consumers = redis.call('XPENDING', KEYS[1], group[2], '-', '+', 100000), redis.call('XINFO', 'CONSUMERS', KEYS[1], group[2]) \
  for j, entry in ipairs(pending) do pending[j] = {entry[1], entry[2]} end for j, one in ipairs(consumers) do consumers[j] = one[2] end \
  groups[i] = {group, pending, consumers} end return {info('XINFO', 'STREAM', KEYS[1]), redis.call('XRANGE', KEYS[1], '-', '+'), groups}"
data() {
  has_caught_up "$1" || return
  [ -n "$key" ] || return 0
  type=$(send "$1" "SELECT $database" "TYPE $key" | tail -n 1)
  size=EXISTS
  case $type in
    none) printf '%s\n' "$key is missing"; return ;;
    '') return 1 ;;
    string | bitmap) reads="GET $key" ;;
    list) reads="LRANGE $key 0 -1" size=LLEN ;;
    set) reads="SORT_RO $key ALPHA" size=SCARD ;;
    zset) reads="ZRANGE $key 0 -1 WITHSCORES" size=ZCARD ;;
    hash) reads="EVAL \"$fields\" 1 $key" size=HLEN ;;
    vectorset) reads="EVAL \"$vectors\" 1 $key" ;;
    stream) reads="EVAL \"$stream\" 1 $key" ;;
    ReJSON-RL) reads="JSON.GET $key" ;;
    sortedint) reads="SIRANGE $key 0 100000" ;;
    hyperloglog) reads="PFCOUNT $key" ;;
    *) undecided "it cannot read a key of the type $type." ;;
  esac
  value=$(send "$1" "SELECT $database" "$reads" "$size $key" "PEXPIRETIME $key" | tail -n +2 | tr -s ' \n' ' ')
  case $value in '') return 1 ;; '(error)'*) undecided "it cannot read $key: $value" ;; esac
  printf '%s\n' "$type $key, its size and its expiry: $value"
}
# A key or a field may rightly be gone once its expiry, a time in milliseconds, has passed.
excuse_difference() {
  for time in $(cat "$@" | grep -Eo '\(integer\) [0-9]{13}( |$)' | cut -c 11-20); do
    [ "$time" -gt "$(date +%s)" ] || undecided "a part of $key has expired."
  done
}
