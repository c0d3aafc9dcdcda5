/** Writes a shell script that repeats a failure with only the engine's own programs. */
import type { CommandFailure } from '../../../src/core/command-steps.ts';
import { type ActiveStep, writeJudgingScript } from '../judging-script.ts';
import { quoteText } from '../shell-text.ts';
import { type SqlCommand, listStatements } from './command.ts';
import type { SqlDialect } from './dialect.ts';
import { mayReachOutside } from './file.ts';

/**
 * The shell functions that send SQL. All commands use one connection, as in the original run. A single client process
 * reads them from a named pipe, which the script holds open as file descriptor 4.
 */
const sessionFunctions = String.raw`open_pipe() { exec 4>&-; rm -f "$dir/input"; mkfifo "$dir/input" && exec 4<>"$dir/input" || exit; }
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
ask_each() { ask "$1" "$2" && ask "$1" "$(sed "s/^'\(.*\)'$/\1/" "$dir/answer")"; }`;

const embeddedFunctions = String.raw`output=$dir/$first.log
# The engine's shell is the node. It closes the database at the end of its input, and exits with 1 after any error.
before_start() { open_pipe; printf '%s\n' "$opening" >&4; }
send_signal() { if [ "$1" = TERM ]; then exec 4>&-; else kill "-$1" "$2"; fi; }
clean_exits='0 1'
is_listening() { false; }
connect() { session=$(cat "$dir/$first.pid") || undecided 'the database is closed.'; : >>"$output"; }
ask() { connect; exchange "$2"; }
is_ready() {
  if [ -s "$dir/db" ]; then ask "$1" 'SELECT count(*) FROM sqlite_master;'; else ask "$1" 'SELECT 1;'; fi ||
    { check_running; report_exit "$1" 'cannot read its database'; }
}
has_caught_up() { :; }`;

const serverFunctions = String.raw`output=$dir/session.log session=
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
is_ready() { ask "$1" 'SELECT 1;'; }`;

/** Returns a regex for the start of an error message, with wildcards for its numbers and paths, which vary between runs. */
const toPattern = (error: string): string =>
  error
    .replace(/^\w+ failed: /, '')
    .replace(/\n.*/s, '')
    .slice(0, 100)
    .split(/(\d+|(?<!\w)\/[^\s"']+)/)
    .map((part, index) => (index % 2 === 1 ? '.*' : part.replaceAll(/[$()*+.?[\\^{|]/g, String.raw`\$&`)))
    .join('');

/**
 * Returns the shell function `check_answer`, which looks for errors in a reply. Only the original run's internal error
 * counts as the bug, because an engine may use another one just to reject a statement.
 */
function formatAnswerCheck({ rule, error = '' }: CommandFailure<SqlCommand>, { shell }: SqlDialect): string {
  const internalChecks = [
    `  ! grep -aE ${quoteText(toPattern(error))} "$dir/errors" >&3 || found 'the engine has reported an internal error.'`,
    `  ! grep -aE ${quoteText(shell.internalError)} "$dir/errors" >&3 || doubt='the engine has reported another internal error.'`,
  ];
  return [
    'check_answer() {',
    '  grep -aE "$error" "$dir/answer" >"$dir/errors" || return 0',
    ...(rule === 'internal' && error.trim() !== '' ? internalChecks : []),
    '  false',
    '}',
  ].join('\n');
}

/**
 * Returns the shell function `data`, which prints what the script compares. `query` reads only the facet that differed in
 * the run, because others may legitimately differ, such as the rows of an unlogged table. Without a query, the function
 * reads all tables, in case that is what crashes the engine.
 */
function formatData(query: string | undefined, { shell }: SqlDialect): string {
  const read =
    query === undefined
      ? `  ask_each "$1" ${quoteText(`${shell.listReads};`)} || is_ready "$1"`
      : `  if ask "$1" ${quoteText(`${query};`)}; then ${shell.filter ?? 'cat'} "$dir/answer" | sort; else is_ready "$1" && echo unreadable; fi`;
  return `data() {\n  has_caught_up "$1" || return\n${read}\n}`;
}

function terminate(sql: string, { lexicon }: SqlDialect): string {
  if (sql.endsWith('\n\\.')) return sql;
  const end = /(?:--|#).*$/.test(sql) ? '\n' : '';
  return lexicon.family === 'mysql' && sql.includes(';')
    ? `DELIMITER $$$\n${sql}${end}$$$\nDELIMITER ;`
    : `${sql}${end};`;
}

function formatCommand({ begin = [], statements, end = [], continues }: SqlCommand, dialect: SqlDialect): string {
  const join = (list: readonly string[]): string => quoteText(list.map((sql) => terminate(sql, dialect)).join('\n'));
  const body = continues === true ? [join(statements)] : statements.map((sql) => join([sql]));
  const words = begin.length + end.length === 0 ? ['send', ...body] : ['transaction', join(begin), join(end), ...body];
  return words.join(body.length > 1 ? ' \\\n  ' : ' ');
}

/** Returns the shell lines for a command or an admin fault. All commands go to the first node, which stays the primary. */
function formatStep(step: ActiveStep<SqlCommand>, dialect: SqlDialect): readonly string[] | undefined {
  if (step.type === 'command') return [formatCommand(step.command, dialect)];
  const sql = step.nemesis === 'admin' ? dialect.shell.admin?.get(step.variant) : undefined;
  return sql === undefined ? undefined : step.nodes.map((node) => `ask ${node} ${quoteText(`${sql};`)}`);
}

const unreadable = 'it cannot read the data that differed';

const refusal = `#!/bin/sh
echo 'This script cannot tell whether the bug shows: a statement may reach outside the database. Run the steps by hand.' >&2
exit 125`;

/** `raceJudge` defines the shell function `judge_race`, which then runs after the steps. */
export function writeScript(failure: CommandFailure<SqlCommand>, dialect: SqlDialect, raceJudge?: string): string {
  const { object, facet, objectType, rule } = failure;
  const { shell } = dialect;
  const statements = failure.steps.flatMap((step) => (step.type === 'command' ? listStatements(step.command) : []));
  if (statements.some((sql) => mayReachOutside(terminate(sql, dialect), dialect))) return refusal;
  const query = object === undefined ? undefined : shell.read(object, facet, objectType);
  const integrity = rule === 'verify' || rule === 'internal' ? shell.integrity : undefined;
  return writeJudgingScript(failure, {
    definitions: [
      ...(raceJudge === undefined ? [] : [raceJudge]),
      shell.define(failure),
      `error=${quoteText(shell.error)} end_mark=${quoteText(shell.endMark)}`,
      sessionFunctions,
      shell.isEmbedded ? embeddedFunctions : serverFunctions,
      formatAnswerCheck(failure, dialect),
      formatData(query, dialect),
      ...(integrity === undefined
        ? []
        : [`check_integrity() {\n  for node in $nodes; do\n${integrity.check}\n  done\n}`]),
    ].join('\n'),
    setup: [...(shell.setup?.(failure) ?? []), ...(integrity?.setup ?? [])],
    check: integrity && 'check_integrity',
    lastCheck:
      raceJudge === undefined
        ? query && `! grep -qsx unreadable "$dir/before.data" || doubt='${unreadable}.'`
        : 'judge_race',
    rules: shell.integrity === undefined ? ['internal', 'race'] : ['internal', 'race', 'verify'],
    software: shell.software,
    doubt: object !== undefined && query === undefined ? unreadable : shell.findDoubt?.(failure),
    formatStep: (step) => formatStep(step, dialect),
  });
}
