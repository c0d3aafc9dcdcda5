/** Turns a user's file of SQL into commands: it groups the transactions, and finds the lines that must not be sent. */
import type { FileEntry } from '../../../src/store-api/commands/command-fields.ts';
import type { SqlCommand } from './command.ts';
import type { SqlDialect } from './dialect.ts';
import { type Piece, splitSql } from './split.ts';

type Statement = Extract<Piece, { readonly type: 'statement' }>;

/** The commands of psql and of the SQLite and DuckDB shells that affect only what the shell prints, or when it stops. */
const displayCommand =
  /^(?:\\(?:d\w*\+?|l\+?|s[fv]\+?|[atxz]|q?echo|pset|timing|(?:un)?restrict|(?:un)?set (?:ON_ERROR_STOP|VERBOSITY|SHOW_CONTEXT|QUIET|ECHO))|\.(?:headers?|mode|print|echo|bail|timer|width|nullvalue|tables|schema))(?:\s(?:'[^']*'|[^\\`'])*)?$/;

/** The comment with which goose, sql-migrate and dbmate start the part of a file that undoes its migration. */
const undoSection = /^--[ \t]*(?:\+goose +down|\+migrate +down|migrate:down)\b/im;

/** A stretch of statements that must be sent as one command. `advice` names the statement that ends it. */
interface Bracket {
  readonly end: (code: string) => boolean;
  readonly advice: string;
}

const transactionStart =
  /^(?:begin(?! not atomic)|start transaction|xa (?:start|begin))\b|^set .{0,500}\bautocommit ?= ?(?:0|off)\b/i;
const transactionEnd =
  /^(?:commit|end|abort|rollback|prepare transaction|xa (?:commit|rollback))\b(?!(?: work| transaction)? (?:to|and chain)\b)/i;

const normalize = (name: string): string => name.replaceAll(/["`[\]]/g, '').toLowerCase();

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

/** Matches statements, and gives the kind of the setting or object that the pattern's group names. */
type Naming = readonly (readonly [kind: string, pattern: RegExp])[];

/** The statements that change only their connection. */
const sessionStatements: Naming = [
  [
    'setting',
    /^(?:set|reset|pragma) (?:session )?(?!local\b|transaction\b|constraints\b|password\b|statement\b)([@\w.]+)/i,
  ],
  ['setting', /^(use) /i],
  ['setting', /^select (?:pg_catalog\.)?set_config ?\('([\w.]+)'/i],
  ['statement', /^prepare ([^\s(]+)/i],
  ['table', /^create (?:or replace )?temp(?:orary)? (?:table|view) (?:if not exists )?([^\s(]+)/i],
];

/** The statements after which a temporary object is gone. If it were created again, it could hide a table with its name. */
const endingStatements: Naming = [
  ['statement', /^(?:deallocate|drop(?= prepare))(?: prepare)? (\S+)/i],
  ['table', /^drop (?:temporary )?(?:table|view) (?:if exists )?(.+?)(?: cascade| restrict)?$/i],
  ['table', /^alter table (\S+) rename to\b/i],
];

const findNames = (naming: Naming, { code }: Statement): readonly string[] =>
  naming.flatMap(([kind, pattern]) =>
    (pattern.exec(code)?.[1]?.split(/ ?, ?/) ?? []).map(
      (name) => `${kind} ${normalize(name).replace(/^(?:pg_)?temp\./, '')}`,
    ),
  );

/** Returns the fields of an entry that say how its statements change the connection. */
function describeSession(statements: readonly Statement[], isAlone: boolean) {
  const [session] = isAlone ? statements.flatMap((one) => findNames(sessionStatements, one)) : [];
  const ends = statements.flatMap((one) => findNames(endingStatements, one));
  return { ...(session !== undefined && { session }), ...(ends.length > 0 && { ends }) };
}

const shorten = (text: string): string => (text.length > 50 ? `${text.slice(0, 50)}...` : text);

function findProblem(piece: Piece, { unsafe }: SqlDialect): string | undefined {
  if (piece.type === 'unclosed')
    return `the text that starts with “${shorten(piece.text.split('\n', 1).join())}” never ends. Look for an open quote, comment, parenthesis or block, or for rows without their end mark`;
  if (piece.type === 'meta' && !displayCommand.test(piece.text))
    return `“${shorten(piece.text)}” is a command for the database's shell, and not SQL. Remove it, or write out the SQL that it stands for`;
  if (piece.type !== 'statement') return undefined;
  if (/^source /i.test(piece.code))
    return `“${shorten(piece.code)}” is a command for the database's shell, and not SQL. Remove this line, put both files in one folder, and pass that folder with --set file=PATH`;
  // A string is only data in these statements. In the others, it may be the body of a function or a prepared statement.
  const isData = /^(?:insert|replace|update|delete|comment|copy)\b/i.test(piece.code);
  const found = unsafe.exec(isData ? piece.outline : piece.code)?.[0];
  return (
    found &&
    `“${shorten(found)}” can run a program, load code, use a file, reach another host or reconfigure the database. Remove the statement`
  );
}

/** Yields the statements that are sent, and entries for the other lines. */
function* screen(text: string, dialect: SqlDialect): Generator<Statement | FileEntry<never>, void> {
  const forward = text.slice(0, undoSection.exec(text)?.index);
  for (const piece of splitSql(forward, dialect.lexicon)) {
    const { line } = piece;
    if (piece.type === 'statement' && dialect.skipped?.test(piece.code) === true) {
      yield { line, skipped: shorten(piece.code) };
      continue;
    }
    const problem = findProblem(piece, dialect);
    if (problem !== undefined) yield { line, problem };
    else if (piece.type === 'meta') yield { line, skipped: piece.text.split(/\s/, 1).join() };
    // An executable comment may have nothing but a command for the shell, as the first line of mariadb-dump has.
    else if (piece.type === 'statement' && !/^(?:\\- enable the sandbox mode)?$/.test(piece.code)) yield piece;
  }
  if (forward.length < text.length) yield { line: forward.split('\n').length, skipped: 'the down migration' };
}

export function* parseSql(text: string, dialect: SqlDialect): Generator<FileEntry<SqlCommand>, void> {
  let open: { readonly first: Statement; readonly bracket: Bracket; readonly inner: Statement[] } | undefined;
  for (const piece of screen(text, dialect)) {
    if (!('type' in piece)) {
      yield piece;
      if ('problem' in piece) return;
    } else if (open === undefined) {
      const bracket = findBracket(piece.code, dialect);
      if (bracket !== undefined) open = { first: piece, bracket, inner: [] };
      else yield { line: piece.line, command: { statements: [piece.text] }, ...describeSession([piece], true) };
    } else if (open.bracket.end(piece.code)) {
      const { first, inner } = open;
      const command = { begin: [first.text], statements: inner.map((one) => one.text), end: [piece.text] };
      yield { line: first.line, command: { ...command, continues: true }, ...describeSession(inner, false) };
      open = undefined;
    } else open.inner.push(piece);
  }
  if (open !== undefined)
    yield {
      line: open.first.line,
      problem: `“${shorten(open.first.code)}” is never ended. Add ${open.bracket.advice}`,
    };
}
