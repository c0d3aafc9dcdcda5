/**
 * Assembles the shell script of a bug report that starts its own servers and judges their data. It exits with 1 if the bug
 * shows, with 0 if it does not, and with 125 if it cannot tell, which are the codes that `git bisect run` expects.
 */
import type { CommandFailure, CommandStep } from '../../src/core/command-steps.ts';

export type ActiveStep<Command> = Exclude<CommandStep<Command>, { readonly type: 'dump' }>;

export interface ScriptedStore<Command> {
  /**
   * Defines the variables `PORT`, `programs` (the server, then the other tools that it needs) and `error` (a pattern for
   * the reply to a rejected command), and these shell functions:
   * - `launch NODE` starts a server in the background.
   * - `is_listening NODE` succeeds if anything answers at the node's address.
   * - `is_ready NODE` succeeds if the node serves requests.
   * - `data NODE` prints the node's data, or fails if the node has not caught up.
   */
  readonly definitions: string;
  /** The lines that make a cluster of the new nodes. */
  readonly setup: readonly string[];
  /** Why the script may miss this failure, such as `it does not read the library`. It then never exits with 0. */
  readonly doubt: string | undefined;
  /** Returns the lines of a step, or undefined for a fault that a script cannot inject. A command's last line prints its reply. */
  formatStep(step: ActiveStep<Command>): readonly string[] | undefined;
}

const functions = String.raw`dir=$(mktemp -d) || exit 125
trap 'kill -9 $(cat "$dir"/*.pid 2>/dev/null) 2>/dev/null; echo "The logs are in $dir."' EXIT
trap 'exit 125' HUP INT PIPE QUIT TERM
found() { echo "The bug shows: $1"; exit 1; }
undecided() { echo "This script cannot tell whether the bug shows: $1" >&2; exit 125; }
case $WAIT$PORT in *[!0-9]*) undecided 'WAIT and PORT must be whole numbers.' ;; esac
for program in $programs; do command -v "$program" >/dev/null || undecided "$program is not installed."; done
"${'${programs%% *}'}" --version | head -n 1
on_exit=undecided
check_running() {
  for one in $nodes; do
    [ ! -e "$dir/$one.pid" ] || kill -0 "$(cat "$dir/$one.pid")" 2>/dev/null || $on_exit "$one has exited."
  done
}
# retry COMMAND... repeats a command until it succeeds, for up to WAIT seconds.
retry() {
  deadline=$(($(date +%s) + WAIT))
  until "$@"; do
    check_running
    [ "$(date +%s)" -lt "$deadline" ] || return 1
    sleep 0.1
  done
}
start() {
  for node; do
    if is_listening "$node"; then undecided "the port of $node is in use. Set PORT."; fi
    launch "$node" >>"$dir/$node.log" 2>&1 &
    echo $! >"$dir/$node.pid"
  done
  for node; do retry is_ready "$node" || undecided "$node was not ready after $WAIT s."; done
}
has_ended() { ! kill -0 "$1" 2>/dev/null; }
# stop SIGNAL NODE...
stop() {
  check_running
  signal=$1; shift
  for node; do
    pid=$(cat "$dir/$node.pid")
    kill "-$signal" "$pid"
    mv "$dir/$node.pid" "$dir/stopping.pid"
    retry has_ended "$pid" || undecided "$node had not stopped after $WAIT s."
    wait "$pid" 2>/dev/null
    status=$?
    rm "$dir/stopping.pid"
    case $signal$status in KILL* | TERM0 | TERM143) ;; *) $on_exit "$node has stopped with the status $status." ;; esac
  done
}
# If the store accepts a command that it was expected to reject, the data may change.
expect_error() { tee "$dir/reply"; grep -q "$error" "$dir/reply" || rm -f "$dir/before.data"; }
read_data() { for node in $nodes; do data "$node" >"$dir/$node.data" || return 1; done; }
require_equal() {
  cmp -s "$dir/$1.data" "$dir/$2.data" && return
  for one in "$1" "$2"; do echo "$one:"; cut -c 1-1000 "$dir/$one.data"; done
  found "$3"
}
# compare requires the same data on all nodes. "compare unchanged" also requires the data of the previous comparison.
compare() {
  retry read_data || undecided "the nodes had not caught up after $WAIT s."
  for node in $nodes; do require_equal "$first" "$node" "$first and $node have different data."; done
  if [ $# != 0 ] && [ -e "$dir/before.data" ]; then require_equal before "$first" 'the data has changed without a write.'; fi
  cp "$dir/$first.data" "$dir/before.data"
}`;

/** A shell script cannot cut the power, so it kills the process. That keeps the writes that were not synced. */
const signals: ReadonlyMap<string, string> = new Map(Object.entries({ stop: 'TERM', kill: 'KILL', power: 'KILL' }));

function formatActiveStep<Command>(
  step: ActiveStep<Command>,
  store: ScriptedStore<Command>,
): readonly string[] | undefined {
  if (step.type === 'command') {
    const lines = store.formatStep(step) ?? [];
    return step.keepsDump === 'rejected' ? [`${lines.join('\n')} | expect_error`] : lines;
  }
  const signal = signals.get(step.nemesis);
  if (signal !== undefined) return [`${step.type === 'inject' ? `stop ${signal}` : 'start'} ${step.nodes.join(' ')}`];
  return step.nemesis === 'admin' && step.type === 'heal' ? [] : store.formatStep(step);
}

/** Returns the lines of the steps, and the reasons why the script may miss the bug. */
function formatSteps<Command>(steps: readonly CommandStep<Command>[], store: ScriptedStore<Command>) {
  const lines: string[] = [];
  const doubts: string[] = [];
  let hasWritten = false;
  for (const step of steps) {
    if (step.type === 'dump') lines.push(hasWritten ? 'compare' : 'compare unchanged');
    else {
      const own = formatActiveStep(step, store);
      const isOmitted = step.type !== 'command' && (own === undefined || step.nemesis === 'power');
      if (isOmitted) doubts.push(`it cannot inject the fault ${step.nemesis}:${step.variant}`);
      lines.push(...(own ?? []));
    }
    hasWritten = step.type !== 'dump' && (hasWritten || (step.type === 'command' && step.keepsDump === undefined));
  }
  return { lines, doubts };
}

export function writeJudgingScript<Command>(failure: CommandFailure<Command>, store: ScriptedStore<Command>): string {
  const { nodes, object, hasCrashed } = failure;
  const { lines, doubts } = formatSteps(failure.steps, store);
  const isCrash = object === undefined && hasCrashed;
  const isChecked = isCrash || object !== undefined;
  const [doubt = isChecked ? store.doubt : 'it does not check for this kind of failure, so read its output'] = doubts;
  return [
    '#!/bin/sh',
    '# Exits with 1 if the bug shows, with 0 if it does not, and with 125 if it cannot tell, as "git bisect run" expects.',
    '# The steps run one after another, without their timing. WAIT is how many seconds to wait for a node.',
    `nodes='${nodes.join(' ')}' first=${nodes[0]} WAIT=\${WAIT:-30}`,
    store.definitions,
    functions,
    '',
    'start $nodes',
    ...store.setup,
    'compare',
    ...(isCrash ? ['on_exit=found'] : []),
    '',
    ...lines,
    '',
    // A crash may follow the last reply, so give it a moment.
    ...(isCrash ? ['sleep 1', 'check_running'] : []),
    doubt === undefined ? "echo 'The bug does not show.'" : `undecided '${doubt.replaceAll("'", '')}.'`,
  ].join('\n');
}
