output=$dir/session.log session=
connect() {
  [ -z "$session" ] || has_ended "$session" || [ "$server_pid" != "$(cat "$dir/$first.pid" 2>/dev/null)" ] || return 0
  server_pid=$(cat "$dir/$first.pid" 2>/dev/null)
  open_pipe
  : >>"$output"
  client "$first" <"$dir/input" >>"$output" 2>&1 3>&- 4>&- &
  session=$!
}
# ask NODE SQL uses a new connection.
ask() {
  printf '%s\n' "$2" | client "$1" timeout "$WAIT" >"$dir/answer" 2>&1
  status=$?
  [ $status != 124 ] || { check_running; undecided "$1 did not answer within $WAIT s."; }
  check_answer && [ $status = 0 ]
}
is_ready() { ask "$1" 'SELECT 1;'; }
