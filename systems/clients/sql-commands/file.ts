/** Turns a user's file of SQL into commands: it groups the transactions, and finds the lines that must not be sent. */
import type { FileEntry } from '../../../src/store-api/commands/command-fields.ts';
import { listSections } from '../../../src/store-api/commands/migrations/sections.ts';
import type { SqlCommand } from './command.ts';
import type { SqlDialect } from './dialect.ts';
import { guessBuiltStatements } from './dynamic-sql.ts';
import { describeObjects, describeSession, listResets, normalize } from './effects.ts';
import { replacePasswords } from './passwords.ts';
import { type Piece, type Statement, findRunnable, splitSql } from './split.ts';

/** The commands of psql and of the SQLite and DuckDB shells that affect only what the shell prints, or when it stops. */
const displayCommand =
  /^(?:\\(?:d\w*\+?|l\+?|s[fv]\+?|[atxz]|q?echo|pset|timing|(?:un)?restrict|(?:un)?set (?:ON_ERROR_STOP|VERBOSITY|SHOW_CONTEXT|QUIET|ECHO))|\.(?:headers?|mode|print|echo|bail|timer|width|nullvalue|tables|schema))(?:\s(?:'[^']*'|[^\\`'])*)?$/;

/** SQLite's shell adds these functions, which use files or run a program. */
const shellFunction = /\b(?:writefile|readfile|edit|fsdir|zipfile)\W{0,3}\(/i;

/** A stretch of statements that must be sent as one command. `advice` names the statement that ends it. */
interface Bracket {
  readonly end: (code: string) => boolean;
  readonly advice: string;
}

const transactionStart =
  /^(?:begin(?! not atomic)|start transaction|xa (?:start|begin))\b|^set .{0,500}\bautocommit ?= ?(?:0|off)\b/i;
const transactionEnd =
  /^(?:commit|end|abort|rollback|prepare transaction|xa (?:commit|rollback))\b(?!(?: work| transaction)? (?:to|and chain)\b)/i;

function findBracket(code: string, { lexicon }: SqlDialect): Bracket | undefined {
  if (transactionStart.test(code)) return { end: (last) => transactionEnd.test(last), advice: 'COMMIT' };
  // The dump would wait for locked tables.
  if (/^lock tables? .* (?:read|write)(?: local)?$/i.test(code))
    return { end: (last) => /^unlock tables?$/i.test(last), advice: 'UNLOCK TABLES' };
  // In SQLite, a savepoint outside a transaction starts one.
  const savepoint = lexicon.family === 'sqlite' ? /^savepoint (.+)/i.exec(code)?.[1] : undefined;
  if (savepoint === undefined) return undefined;
  const releases = (last: string): boolean =>
    normalize(/^release (?:savepoint )?(.+)/i.exec(last)?.[1] ?? '') === normalize(savepoint);
  return { end: (last) => releases(last) || transactionEnd.test(last), advice: 'RELEASE' };
}

const shorten = (text: string): string => (text.length > 50 ? `${text.slice(0, 50)}...` : text);

const unsafeEffects = 'run a program, load code, use a file, reach another host or reconfigure the database';

function findProblem(piece: Piece, { unsafe }: SqlDialect): string | undefined {
  if (piece.type === 'unclosed')
    return `the text that starts with “${shorten(
      piece.text
        .split('\n', 1)
        .join()
        .replace(/(password|identified\s+by)\b.*/i, '$1 ...'),
    )}” never ends. Look for an open quote, comment, parenthesis or block, or for rows without their end mark`;
  if (piece.type === 'meta' && !displayCommand.test(piece.text))
    return `“${shorten(piece.text)}” is a command for the database's shell, and not SQL. Remove it, or write out the SQL that it stands for`;
  if (piece.type !== 'statement') return undefined;
  if (/^source /i.test(piece.code))
    return `“${shorten(piece.code)}” is a command for the database's shell, and not SQL. Remove this line, put both files in one folder, and pass that folder with --set file=PATH`;
  const found = unsafe.exec(findRunnable(piece))?.[0];
  return found && `“${shorten(found)}” can ${unsafeEffects}. Remove the statement`;
}

/**
 * Returns the field `escape` of a `FileEntry` if dynamic SQL may build an unsafe statement, such as one that writes a
 * file.
 */
function findEscape(statements: readonly Statement[], { unsafe, dynamic, lexicon }: SqlDialect) {
  const built = statements.flatMap((one) =>
    dynamic?.test(findRunnable(one)) ? guessBuiltStatements(one.text, lexicon) : [],
  );
  const [found] = built.flatMap((text) => unsafe.exec(text.trim())?.[0] ?? []);
  return found === undefined ? {} : { escape: `dynamic SQL like “${shorten(found)}” can ${unsafeEffects}` };
}

/**
 * Whether running this SQL in the engine's command-line client could act outside the database, such as on the host's
 * files.
 */
export function mayReachOutside(text: string, dialect: SqlDialect): boolean {
  const pieces = [...splitSql(`${text}\n`, dialect.lexicon)];
  const statements = pieces.filter((piece) => piece.type === 'statement');
  return (
    pieces.some((piece) => findProblem(piece, dialect) !== undefined) ||
    'escape' in findEscape(statements, dialect) ||
    (dialect.lexicon.family === 'sqlite' && shellFunction.test(text))
  );
}

/** Yields the statements that are sent, and entries for the other lines. */
function* screen(text: string, firstLine: number, dialect: SqlDialect): Generator<Statement | FileEntry<never>, void> {
  for (const piece of splitSql(text, dialect.lexicon, firstLine)) {
    const { line } = piece;
    if (piece.type === 'statement' && dialect.skipped?.test(piece.code) === true) {
      yield { line, skipped: shorten(piece.code) };
      continue;
    }
    const problem = findProblem(piece, dialect);
    if (problem !== undefined) yield { line, problem };
    else if (piece.type === 'meta') yield { line, skipped: piece.text.split(/\s/, 1).join() };
    // An executable comment may have nothing but a command for the shell, as the first line of mariadb-dump has.
    else if (piece.type === 'statement' && !/^(?:\\- enable the sandbox mode)?$/.test(piece.code))
      yield { ...piece, text: replacePasswords(piece, dialect.lexicon) };
  }
}

function* screenFile(text: string, dialect: SqlDialect): ReturnType<typeof screen> {
  for (const section of listSections(text))
    if ('isUndo' in section) yield { line: section.line, skipped: 'the down migration' };
    else yield* screen(section.text, section.line, dialect);
}

const describeEffects = (statements: readonly Statement[], isAlone: boolean, dialect: SqlDialect) => ({
  ...describeSession(statements, isAlone),
  ...describeObjects(statements),
  ...findEscape(statements, dialect),
});

export function* parseSql(text: string, dialect: SqlDialect): Generator<FileEntry<SqlCommand>, void> {
  let open: { readonly first: Statement; readonly bracket: Bracket; readonly inner: Statement[] } | undefined;
  const statements: Statement[] = [];
  for (const piece of screenFile(text, dialect)) {
    if ('type' in piece) statements.push(piece);
    if (!('type' in piece)) {
      yield piece;
      if ('problem' in piece) return;
    } else if (open === undefined) {
      const bracket = findBracket(piece.code, dialect);
      if (bracket !== undefined) open = { first: piece, bracket, inner: [] };
      else {
        const command = { statements: [piece.text], isFromFile: true } as const;
        yield { line: piece.line, command, ...describeEffects([piece], true, dialect) };
      }
    } else if (open.bracket.end(piece.code)) {
      const { first, inner } = open;
      const command = { begin: [first.text], statements: inner.map((one) => one.text), end: [piece.text] };
      const fields = describeEffects(inner, false, dialect);
      yield { line: first.line, command: { ...command, continues: true, isFromFile: true }, ...fields };
      open = undefined;
    } else open.inner.push(piece);
  }
  if (open !== undefined)
    yield {
      line: open.first.line,
      problem: `“${shorten(open.first.code)}” is never ended. Add ${open.bracket.advice}`,
    };
  for (const { line, setting, reset } of listResets(statements))
    yield { line, command: { statements: [reset], isFromFile: true }, session: `setting ${setting}`, resets: setting };
}
