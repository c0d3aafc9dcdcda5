case $WAIT$PORT in *[!0-9]*) undecided 'WAIT and PORT must be whole numbers.' ;; esac
for program in $programs; do command -v "$program" >/dev/null || undecided "$program is not installed."; done
"${programs%% *}" --version | head -n 1
has_ended() { ! kill -0 "$1" 2>/dev/null; }
report_exit() { tail -n 60 "$dir/$1.log" | cut -c 1-200 >&3; $on_exit "$1 $2."; }
check_running() {
  for one in $nodes; do
    if [ -e "$dir/$one.pid" ] && has_ended "$(cat "$dir/$one.pid")"; then rm "$dir/$one.pid"; report_exit "$one" 'has exited'; fi
  done
}
# retry COMMAND... repeats a command until it succeeds, for up to WAIT seconds.
retry() {
  set -- $(($(date +%s) + WAIT)) "$@"
  until attempt "$@"; do
    check_running
    [ "$(date +%s)" -lt "$1" ] || return 1
    sleep 0.02
  done
}
attempt() { shift; "$@"; }
start() {
  for node; do
    if is_listening "$node"; then undecided "the port of $node is in use. Set PORT."; fi
    before_start "$node"
    launch "$node" >>"$dir/$node.log" 2>&1 3>&- 4>&- &
    echo $! >"$dir/$node.pid"
  done
  for node; do retry is_ready "$node" || undecided "$node was not ready after $WAIT s."; done
}
# stop SIGNAL NODE...
stop() {
  check_running
  signal=$1; shift
  for node; do
    pid=$(cat "$dir/$node.pid")
    send_signal "$signal" "$pid"
    mv "$dir/$node.pid" "$dir/stopping.pid"
    retry has_ended "$pid" || undecided "$node had not stopped after $WAIT s."
    wait "$pid" 2>/dev/null
    status=$?
    rm "$dir/stopping.pid"
    case " $signal $clean_exits " in ' KILL '* | *" $status "*) ;; *) report_exit "$node" "has stopped with the status $status" ;; esac
  done
}
# accepted and rejected send a command. After another reply than in the original run, the steps may test something else.
accepted() { "$@" >"$dir/reply" && grep -q . "$dir/reply" && ! grep -aEq "$error" "$dir/reply"; show_reply $? accepted; }
rejected() { "$@" >"$dir/reply"; grep -aEq "$error" "$dir/reply"; show_reply $? rejected; }
show_reply() {
  cut -c 1-1000 "$dir/reply"
  [ "$1" = 0 ] || { doubt="a command was not $2, unlike in the original run."; rm -f "$dir/before.data"; }
}
read_data() { for node in $nodes; do data "$node" >"$dir/$node.data" || return 1; done; }
# find_difference sets left, right and problem if two copies of the data differ.
find_difference() {
  retry read_data || undecided "the nodes had not caught up after $WAIT s."
  left=$first
  for right in $nodes; do
    cmp -s "$dir/$left.data" "$dir/$right.data" || { problem="$left and $right have different data."; return; }
  done
  left=before right=$first problem='the data has changed without a write.'
  [ $# != 0 ] && [ -e "$dir/before.data" ] && ! cmp -s "$dir/before.data" "$dir/$first.data"
}
# compare requires the same data on all nodes. "compare unchanged" also requires the data of the previous comparison.
# A difference counts only if it is still there a second later.
compare() {
  if find_difference "$@" && sleep 1 && find_difference "$@"; then
    echo "--- $left"; echo "+++ $right"
    diff -a -U 3 "$dir/$left.data" "$dir/$right.data" | tail -n +3 | head -n 40 | cut -c 1-1000
    check_running
    excuse_difference "$dir/$left.data" "$dir/$right.data"
    found "$problem"
  fi
  cp "$dir/$first.data" "$dir/before.data"
}
