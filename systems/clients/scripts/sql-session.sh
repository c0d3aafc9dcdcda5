# All commands use one connection, as in the original run. Its client reads them from a named pipe, which the script
# holds open as file descriptor 4.
open_pipe() { exec 4>&-; rm -f "$dir/input"; mkfifo "$dir/input" && exec 4<>"$dir/input" || exit; }
has_answered() { tail -c "+$offset" "$output" | grep -aq "end of reply $offset\." || has_ended "$session"; }
# exchange SQL sends statements on the connection, and saves their output as the answer.
exchange() {
  offset=$(($(wc -c <"$output") + 1))
  { printf "%s\n$end_mark\n" "$1" "end of reply $offset." 2>/dev/null 3>&- 4>&- & } >"$dir/input"
  retry has_answered || undecided "a statement had no reply after $WAIT s."
  tail -c "+$offset" "$output" >"$dir/received"
  grep -av 'end of reply [0-9]*\.' "$dir/received" >"$dir/answer"
  check_answer && ! cmp -s "$dir/received" "$dir/answer"
}
# send STATEMENT... stops at the first error.
send() {
  connect
  for statement; do
    printf '%.200s\n' "> $statement" >&3
    exchange "$statement" || { cat "$dir/answer"; return 1; }
  done
  echo ok
}
# transaction BEGIN END STATEMENT... goes to the end after an error, and rolls back if it cannot begin or end.
transaction() {
  begin=$1 end=$2; shift 2
  send "$begin" && { send "$@"; send "$end"; } || send 'ROLLBACK;'
}
# ask_each NODE QUERY runs the statements that a query returns.
ask_each() { ask "$1" "$2" && ask "$1" "$(sed "s/^'\(.*\)'$/\1/" "$dir/answer")"; }
