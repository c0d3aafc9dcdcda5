# shellcheck shell=bash
# Runs checks for .ci/run, and counts their results. A lane is a sequence of checks that runs in the background. Its
# output goes to the terminal and to $logs/LANE.log.

# Each finished check or test file appends the line "PASSED FAILED SECONDS NAME" to this file.
export COUNTS=$work/counts
# One lane runs its tests as another user.
chmod 711 "$work" && install -m 666 /dev/null "$COUNTS"
declare -A lanes=()
working=

# fail MESSAGE: counts a failure that no test has reported.
fail() { echo "FAIL  $1" && echo "0 1 0 $1" >>"$COUNTS"; }

# limited SECONDS COMMAND...: runs a command with a timeout. It runs in the background so that this shell handles
# signals immediately.
limited() {
  local status=0
  timeout --kill-after=20 "$@" </dev/null &
  working=$!
  wait "$working" || status=$?
  working=
  return "$status"
}

# expect TITLE STATUS SECONDS COMMAND...: requires the command to exit with STATUS. Shows its output only if it does not.
expect() {
  local title=$1 wanted=$2 status=0 started=$SECONDS output=$logs/$lane.output
  limited "${@:3}" >"$output" 2>&1 || status=$?
  if [ "$status" -eq "$wanted" ]; then
    echo "ok    $title ($((SECONDS - started)) s)" && echo "1 0 $((SECONDS - started)) $title" >>"$COUNTS"
    return
  fi
  fail "$title: exit $status instead of $wanted after $((SECONDS - started)) s: ${*:4}"
  tail -n 60 "$output" | sed 's/^/      /'
  return 1
}

# harness TITLE STATUS SECONDS ARGUMENTS...: like expect, for bin/harness. CI is unset to get the full summary.
harness() { CI='' expect "${@:1:3}" ./bin/harness "${@:4}" --store "$logs/$lane.store"; }

reporters=(--reporter=default --reporter=./.ci/count-tests.js)

# tests SCRIPT ARGUMENTS...: runs vitest through an npm script. $wrapper is a command to run npm with. A failed exit
# counts by itself, because vitest may have been killed before it reported anything.
tests() { limited 7200 ${wrapper-} npm run "$1" -- "${@:2}" "${reporters[@]}" || fail "npm run $1 exited with $?"; }

# take NAME: claims a piece of work that several lanes share. Succeeds only for the first lane that calls it.
take() { mkdir "$work/taken-$1" 2>/dev/null && echo "== $1, after $SECONDS s"; }

# begin LANE COMMAND...: starts a lane. The command may set $cleanup to a command that runs when the lane ends.
begin() {
  (
    lane=$1 cleanup=: started=$SECONDS
    # The filter ignores signals, so that the log also shows how an interrupted lane ended.
    exec > >(trap '' INT TERM && tee "$logs/$lane.log" | sed -u "s/^/[$lane] /") 2>&1
    filter=$!
    trap leave_lane EXIT
    trap 'exit 143' TERM
    "${@:2}"
    echo "The lane took $((SECONDS - started)) s."
  ) &
  lanes[$1]=$!
}

leave_lane() {
  trap '' TERM
  # `timeout` passes the signal on to its process group.
  [ -n "$working" ] && kill "$working" 2>/dev/null && wait "$working"
  $cleanup || fail "$cleanup exited with $?"
  # Let the filter print the last lines. It never ends if a leaked process holds its pipe open.
  exec >/dev/null 2>&1
  timeout 5 tail --pid="$filter" --sleep-interval=0.1 -f /dev/null
}

# Waits until all lanes have ended.
end_lanes() {
  local name
  for name in "${!lanes[@]}"; do
    wait "${lanes[$name]}" || fail "the lane $name did not finish"
    unset "lanes[$name]"
  done
}

stop_lanes() {
  [ "${#lanes[@]}" -eq 0 ] || kill "${lanes[@]}" 2>/dev/null
  end_lanes
}

# Prints the ten slowest files and checks, the failed ones, and the total. Fails if a check has failed, or if none ran.
summarize() {
  sort -k3,3nr "$COUNTS" >"$logs/counts"
  echo "The slowest files and checks, of $SECONDS s in total:"
  head -n 10 "$logs/counts" | while read -r _ _ seconds name; do printf '%6d s  %s\n' "$seconds" "$name"; done
  while read -r _ failed _ name; do [ "$failed" -eq 0 ] || echo "FAIL  $name"; done <"$COUNTS"
  echo "The logs are in $logs."
  awk '{ passed += $1; failed += $2 } END { printf "%d passed, %d failed\n", passed, failed; exit failed || !passed }' "$COUNTS"
}
