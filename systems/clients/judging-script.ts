/**
 * Assembles the shell script of a bug report, which starts its own servers, repeats the failing steps and checks the
 * data. It exits with 1 if it reproduces the bug, with 0 if it does not, and with 125 if it cannot tell. `git bisect run`
 * expects those codes.
 */
import type { CommandFailure, CommandRule, CommandStep } from '../../src/core/command-steps.ts';
import { quoteText } from './shell-text.ts';

export type ActiveStep<Command> = Exclude<CommandStep<Command>, { readonly type: 'dump' }>;

export interface ScriptedStore<Command> {
  /**
   * Defines the variables `programs` (the server, then the other tools that it needs) and `error` (an extended regular
   * expression for the reply to a rejected command), and these shell functions:
   * - `launch NODE` replaces the shell with a server.
   * - `is_listening NODE` succeeds if anything answers at the node's address.
   * - `is_ready NODE` succeeds if the node serves requests.
   * - `data NODE` prints the node's data, or fails if the node has not caught up.
   * It may also replace what `defaults` defines.
   */
  readonly definitions: string;
  /** The shell lines that join the started nodes into a cluster, for example by setting up replication. */
  readonly setup: readonly string[];
  /** A shell line to run after each comparison of the data, such as an integrity check. */
  readonly check?: string | undefined;
  /** A shell line to run after the last step. It may set the variable `doubt`, which turns a pass into exit code 125. */
  readonly lastCheck?: string | undefined;
  /**
   * The kinds of failure that the script can detect besides differing data, such as `verify`. To detect `unanswered`, a
   * command must exit with 124 when it times out, as `timeout` does.
   */
  readonly rules: readonly CommandRule[];
  /**
   * Matches the server that the script starts, such as `/etcd/i`. If the original nodes' start commands, files and images
   * do not match, the run tested other software, and the script never exits with 0. Omit it if the script reuses the
   * original start commands.
   */
  readonly software?: RegExp | undefined;
  /** Why the script may miss this failure, such as `it does not read the library`. It then never exits with 0. */
  readonly doubt: string | undefined;
  /**
   * Returns the shell lines for a step, or undefined for a fault that a script cannot inject. For a command, the last
   * line must be a simple shell command (no pipeline or list) that prints the reply.
   */
  formatStep(step: ActiveStep<Command>): readonly string[] | undefined;
}

/**
 * The start of every script. The exit code comes from `$verdict`, so that a shell error cannot look like a reproduced
 * bug.
 */
const preamble = String.raw`export LC_ALL=C
dir=$(mktemp -d) && dir=$(cd "$dir" && pwd -P) || exit 125
exec 3>&1
verdict=125 on_exit=undecided doubt=
trap 'clean_up; echo "The logs are in $dir." >&3; exit $verdict' EXIT
trap exit HUP INT PIPE QUIT TERM
clean_up() { for pid in $(cat "$dir"/*.pid); do send_signal KILL "$pid" && wait "$pid"; done; } 2>/dev/null
found() { printf 'The bug shows: %s\n' "$1" >&3; verdict=1; exit; }
undecided() { printf 'This script cannot tell whether the bug shows: %s\n' "$1" >&2; exit; }`;

/**
 * The shell definitions that a store may override:
 * - `before_start` runs before a node starts, in the script's own shell, unlike `launch`.
 * - `excuse_difference` gets two dump files that differ, and may call `undecided`, for example if a key has expired.
 * - `clean_exits` lists the exit statuses of a normal shutdown.
 */
const defaults = `send_signal() { kill "-$1" "$2"; }
before_start() { :; }
excuse_difference() { :; }
clean_exits='0 143'`;

const functions = String.raw`case $WAIT$PORT in *[!0-9]*) undecided 'WAIT and PORT must be whole numbers.' ;; esac
for program in $programs; do command -v "$program" >/dev/null || undecided "$program is not installed."; done
"${'${programs%% *}'}" --version | head -n 1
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
}`;

const answered = `answered() {
  "$@"
  case $? in 0) ;; 124) check_running; found "a command had no reply after $WAIT s." ;; *) doubt='a command could not be sent.' ;; esac
}`;

/** Checks for a late crash. It sends a request, because a server that is writing its crash report still has a process. */
const awaitCrash = `# A crash may follow the last reply.
sleep 1
for node in $nodes; do [ ! -e "$dir/$node.pid" ] || retry is_ready "$node" || undecided "$node does not answer."; done
check_running`;

const ending = `[ -z "$doubt" ] || undecided "$doubt"
echo 'The bug does not show.'
verdict=0`;

/** The signal for each fault. A script cannot cut the power, so it sends SIGKILL, which does not lose unsynced writes. */
const signals: ReadonlyMap<string, string> = new Map(Object.entries({ stop: 'TERM', kill: 'KILL', power: 'KILL' }));

function formatActiveStep<Command>(
  step: ActiveStep<Command>,
  store: ScriptedStore<Command>,
  awaitsReply: boolean,
): readonly string[] | undefined {
  if (step.type === 'command') {
    const lines = store.formatStep(step) ?? [];
    const expected = step.keepsDump === 'rejected' && step.isOffending !== true ? 'rejected' : step.reply;
    const check = awaitsReply && step.isOffending === true ? 'answered' : expected;
    return check === undefined ? lines : [...lines.slice(0, -1), `${check} ${lines.at(-1)}`];
  }
  const signal = signals.get(step.nemesis);
  if (signal !== undefined) return [`${step.type === 'inject' ? `stop ${signal}` : 'start'} ${step.nodes.join(' ')}`];
  return step.nemesis === 'admin' && step.type === 'heal' ? [] : store.formatStep(step);
}

/** Returns the lines of the steps, and the reasons why the script may miss the bug. */
function formatSteps<Command>(
  steps: readonly CommandStep<Command>[],
  store: ScriptedStore<Command>,
  awaitsReply: boolean,
) {
  const lines: string[] = [];
  const doubts: string[] = [];
  let hasWritten = false;
  for (const step of steps) {
    if (step.type === 'dump')
      lines.push(hasWritten ? 'compare' : 'compare unchanged', ...(store.check === undefined ? [] : [store.check]));
    else {
      const own = formatActiveStep(step, store, awaitsReply);
      const isOmitted = step.type !== 'command' && (own === undefined || step.nemesis === 'power');
      if (isOmitted) doubts.push(`it cannot inject the fault ${step.nemesis}:${step.variant}`);
      lines.push(...(own ?? []));
    }
    // The offending command counts as a write: it got an internal error in the run, but a correct store may accept it.
    const mayWrite = step.type === 'command' && (step.keepsDump === undefined || step.isOffending === true);
    hasWritten = step.type !== 'dump' && (hasWritten || mayWrite);
  }
  return { lines, doubts };
}

/**
 * Returns the nodes' start commands, files and images as one text, to search for a name such as `valkey`. Empty if
 * unknown.
 */
export const describeSoftware = ({ starts = [] }: Pick<CommandFailure, 'starts'>): string =>
  starts.map((start) => JSON.stringify(start)).join('\n');

function findDoubt<Command>(failure: CommandFailure<Command>, store: ScriptedStore<Command>): string | undefined {
  const { object, hasCrashed, rule } = failure;
  const isChecked = object !== undefined || hasCrashed || (rule !== undefined && store.rules.includes(rule));
  if (!isChecked) return 'it does not check for this kind of failure, so read its output';
  const software = describeSoftware(failure);
  const isOther = software !== '' && store.software?.test(software) === false;
  return isOther ? 'the original run seems to have tested another server' : store.doubt;
}

export function writeJudgingScript<Command>(failure: CommandFailure<Command>, store: ScriptedStore<Command>): string {
  const { nodes, hasCrashed, rule } = failure;
  const awaitsReply = rule === 'unanswered' && store.rules.includes(rule);
  const { lines, doubts } = formatSteps(failure.steps, store, awaitsReply);
  const [doubt = findDoubt(failure, store)] = doubts;
  return [
    '#!/bin/sh',
    '# Exits with 1 if the bug shows, with 0 if it does not, and with 125 if it cannot tell, as "git bisect run" expects.',
    '# It works in a temporary folder. The steps are at the end, and run one after another, without their timing.',
    '# WAIT is how many seconds to wait for a node.',
    `nodes='${nodes.join(' ')}' first=${nodes[0] ?? ''} WAIT=\${WAIT:-30} PORT=\${PORT:-7700}`,
    preamble,
    defaults,
    '',
    store.definitions,
    '',
    functions,
    ...(awaitsReply ? [answered] : []),
    '',
    ...(nodes.length === 0 ? [] : ['start $nodes', ...store.setup, 'compare']),
    ...(hasCrashed ? ['on_exit=found'] : []),
    '',
    '# The steps:',
    ...lines,
    '',
    ...(store.lastCheck === undefined ? [] : [store.lastCheck]),
    hasCrashed ? awaitCrash : 'check_running',
    doubt === undefined ? ending : `undecided ${quoteText(`${doubt}.`)}`,
  ].join('\n');
}
