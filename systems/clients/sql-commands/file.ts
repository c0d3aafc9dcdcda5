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
const undoSection = /^--\s*(?:\+goose\s+down|\+migrate\s+down|migrate:down)\b/i;

/** Locked tables count as a transaction, because the dump would wait for them. */
const brackets = [
  {
    begin: /^(?:begin(?! not atomic)|start transaction|xa (?:start|begin))\b/i,
    end: /^(?:commit|end|abort|rollback|prepare transaction|xa (?:commit|rollback))\b(?!(?: work| transaction)? (?:to|and chain)\b)/i,
    advice: 'COMMIT',
  },
  { begin: /^lock tables? .* (?:read|write)(?: local)?$/i, end: /^unlock tables?$/i, advice: 'UNLOCK TABLES' },
];

/** The statements that change only their connection. The groups name the setting or the object. */
const sessionStatements = [
  /^(?:set|reset|pragma) (?:session )?(?!local\b|transaction\b|constraints\b|password\b|statement\b)([@\w.]+)/i,
  /^(use) /i,
  /^select (?:pg_catalog\.)?set_config ?\('([\w.]+)'/i,
  /^(?:prepare|deallocate(?: prepare)?) (\S+)/i,
  /^create (?:or replace )?temp(?:orary)? (?:table|view) (?:if not exists )?([^\s(]+)/i,
];

const findSessionName = ({ code }: Statement): string | undefined =>
  sessionStatements
    .map((pattern) => pattern.exec(code)?.[1])
    .find((name) => name !== undefined)
    ?.toLowerCase();

const shorten = (text: string): string => (text.length > 50 ? `${text.slice(0, 50)}...` : text);

function findProblem(piece: Piece, { unsafe }: SqlDialect): string | undefined {
  if (piece.type === 'unclosed')
    return `the text that starts with “${shorten(piece.text.split('\n', 1).join())}” never ends. Close its quote, its comment or its rows`;
  if (piece.type === 'meta' && !displayCommand.test(piece.text))
    return `“${shorten(piece.text)}” is a command for the database's shell, and not SQL. Remove it, or write out the SQL that it stands for`;
  if (piece.type !== 'statement') return undefined;
  if (/^source /i.test(piece.code))
    return `“${shorten(piece.code)}” is a command for the database's shell, and not SQL. Put both files in one folder`;
  // A string is only data in these statements. In the others, it may be the body of a function or a prepared statement.
  const isData = /^(?:insert|replace|update|delete|comment|copy)\b/i.test(piece.code);
  const found = unsafe.exec(isData ? piece.outline : piece.code)?.[0];
  return (
    found &&
    `“${shorten(found)}” can run a program, use a file, reach another host or reconfigure the server. Remove the statement`
  );
}

/** Yields the statements that are sent, and entries for the other lines. A problem ends the file. */
function* screen(text: string, dialect: SqlDialect): Generator<Statement | FileEntry<never>, void> {
  for (const piece of splitSql(text, dialect.lexicon)) {
    const { line } = piece;
    if (piece.type === 'comment' && undoSection.test(piece.text))
      return yield { line, skipped: 'the part that undoes a migration' };
    if (piece.type === 'statement' && dialect.skipped.test(piece.code)) {
      yield { line, skipped: shorten(piece.code) };
      continue;
    }
    const problem = findProblem(piece, dialect);
    if (problem !== undefined) return yield { line, problem };
    if (piece.type === 'meta') yield { line, skipped: piece.text.split(/\s/, 1).join() };
    // An executable comment may have nothing but a command for the shell, as the first line of mariadb-dump has.
    else if (piece.type === 'statement' && !/^(?:\\- enable the sandbox mode)?$/.test(piece.code)) yield piece;
  }
}

export function* parseSql(text: string, dialect: SqlDialect): Generator<FileEntry<SqlCommand>, void> {
  let open: { first: Statement; bracket: (typeof brackets)[number]; statements: string[] } | undefined;
  for (const piece of screen(text, dialect)) {
    if (!('type' in piece)) {
      yield piece;
      if ('problem' in piece) return;
    } else if (open === undefined) {
      const bracket = brackets.find(({ begin }) => begin.test(piece.code));
      const session = findSessionName(piece);
      if (bracket !== undefined) open = { first: piece, bracket, statements: [] };
      else yield { line: piece.line, command: { statements: [piece.text] }, ...(session !== undefined && { session }) };
    } else if (open.bracket.end.test(piece.code)) {
      const { first, statements } = open;
      yield { line: first.line, command: { begin: [first.text], statements, end: [piece.text], continues: true } };
      open = undefined;
    } else open.statements.push(piece.text);
  }
  if (open !== undefined)
    yield {
      line: open.first.line,
      problem: `“${shorten(open.first.code)}” is never ended. Add ${open.bracket.advice}`,
    };
}
