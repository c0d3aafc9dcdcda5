/** Writes a shell script that repeats a failure with only the engine's own programs. */
import type { CommandFailure } from '../../../src/core/command-steps.ts';
import { readScript } from '../read-script.ts';
import { type ActiveStep, writeJudgingScript } from '../judging-script.ts';
import { quoteText } from '../shell-text.ts';
import { type SqlCommand, listStatements } from './command.ts';
import type { SqlDialect } from './dialect.ts';
import { mayReachOutside } from './file.ts';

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

/** `raceJudge` defines the shell function `judge_race`, which then runs after the steps. */
export function writeScript(failure: CommandFailure<SqlCommand>, dialect: SqlDialect, raceJudge?: string): string {
  const { object, facet, objectType, rule } = failure;
  const { shell } = dialect;
  const statements = failure.steps.flatMap((step) => (step.type === 'command' ? listStatements(step.command) : []));
  if (statements.some((sql) => mayReachOutside(terminate(sql, dialect), dialect))) return readScript('sql-refusal.sh');
  const query = object === undefined ? undefined : shell.read(object, facet, objectType);
  const integrity = rule === 'verify' || rule === 'internal' ? shell.integrity : undefined;
  return writeJudgingScript(failure, {
    definitions: [
      ...(raceJudge === undefined ? [] : [raceJudge]),
      shell.define(failure),
      `error=${quoteText(shell.error)} end_mark=${quoteText(shell.endMark)}`,
      readScript('sql-session.sh'),
      readScript(shell.isEmbedded ? 'sql-embedded.sh' : 'sql-server.sh'),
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
