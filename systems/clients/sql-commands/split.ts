/** Splits a file of SQL into its statements and the commands for the engine's shell, as that shell would. */
import type { Lexicon } from './dialect.ts';
import { type Token, matchAt, readToken } from './lexer.ts';

export type Piece = { readonly line: number; readonly text: string } & (
  | {
      readonly type: 'statement';
      /** The statement without comments, on one line. An executable comment is replaced by its contents. */
      readonly code: string;
      /** Like `code`, but every string is empty. */
      readonly outline: string;
    }
  | { readonly type: 'meta' | 'unclosed' }
);

export type Statement = Extract<Piece, { readonly type: 'statement' }>;

/**
 * Returns the text to search for unsafe SQL. For INSERT, UPDATE and the like, it omits string literals, which are only
 * data. In other statements, a string may be code, such as the body of a function or a prepared statement.
 */
export const findRunnable = ({ code, outline }: Statement): string =>
  /^(?:insert|replace|update|delete|comment|copy)\b/i.test(code) ? outline : code;

const restOfLine = /[^\n]*/y;
const delimiterCommand = /delimiter[ \t]+\S+[^\n]*/iy;
/** A backslash and a g send the statement, as a semicolon does. */
const sendCommand = /\\[gG](?=[ \t]*\n)/y;
/** The rows of `COPY ... FROM STDIN` start on the next line. */
const copyRows = /[^\n]*\n(?:.*?\n)??\\\.[ \t]*(?=\n)/sy;
const routineTypes = new Set(['TRIGGER', 'FUNCTION', 'PROCEDURE', 'EVENT']);

/** After these tokens, BEGIN is the name of a column or a variable. */
const beforeName = new Set(['.', ',', '@', '=', 'OF', 'SET', 'SELECT', 'WHERE', 'AND', 'OR', 'BY']);
/** The END of a block follows one of these. Any other END closes a CASE expression, or is a name. */
const beforeEnd = new Set([';', 'BEGIN', 'ATOMIC']);
const otherBlocks = new Set(['IF', 'CASE', 'LOOP', 'WHILE', 'REPEAT']);

/** Returns by how much a token changes the number of open BEGIN blocks. */
function countBlocks(text: string, [beforeLast, last]: readonly [string, string]): number {
  if (text === 'BEGIN') return beforeName.has(last) ? 0 : 1;
  if (text === 'END') return beforeEnd.has(last) ? -1 : 0;
  // IF and its like do not increase the number, so END IF must not have decreased it.
  return last === 'END' && beforeEnd.has(beforeLast) && otherBlocks.has(text) ? 1 : 0;
}

/** The tokens of one statement so far. */
class OpenStatement {
  readonly line: number;
  readonly #tokens: Token[] = [];
  #firstWord: string | undefined;
  /** The last two tokens that are not blank, in uppercase. */
  #previous: readonly [string, string] = ['', ''];
  #parentheses = 0;
  /** The number of open blocks. Undefined outside the definition of a routine, where BEGIN starts a transaction. */
  #blocks: number | undefined;
  #hasParenthesis = false;

  constructor(line: number) {
    this.line = line;
  }

  /** Whether a semicolon would belong to the statement, as it does in the body of a trigger. */
  get isNested(): boolean {
    return this.#parentheses > 0 || (this.#blocks ?? 0) > 0;
  }

  add(token: Token): void {
    this.#tokens.push(token);
    if (isBlank(token.type)) return;
    const text = token.type === 'word' || token.type === 'symbol' ? token.text.toUpperCase() : '';
    this.#firstWord ??= text;
    this.#hasParenthesis ||= text === '(';
    this.#parentheses += Number(text === '(') - Number(text === ')');
    if (this.#blocks !== undefined) this.#blocks += this.#parentheses > 0 ? 0 : countBlocks(text, this.#previous);
    else if (this.#firstWord === 'CREATE' && !this.#hasParenthesis && routineTypes.has(text)) this.#blocks = 0;
    this.#previous = [this.#previous[1], text];
  }

  toPiece(): Statement {
    const tokens = this.#tokens.slice(0, this.#tokens.findLastIndex(({ type }) => !isBlank(type)) + 1);
    const join = (textOf: (token: Token) => string): string =>
      tokens
        .map((token) => (isBlank(token.type) ? ' ' : textOf(token)))
        .join('')
        .replaceAll(/\s+/g, ' ')
        .trim();
    return {
      type: 'statement',
      line: this.line,
      // SQL that was copied from a web page often has non-breaking spaces, which no engine takes for spaces.
      text: tokens.map(({ type, text }) => (type === 'space' ? text.replaceAll(/[^\t\n]/g, ' ') : text)).join(''),
      code: join(codeOf),
      outline: join((token) => (token.text.endsWith("'") ? "''" : codeOf(token))),
    };
  }
}

/** Returns the text of a token, or the contents of an executable comment. */
const codeOf = ({ type, text }: Token): string =>
  type === 'body' && text.startsWith('/*') ? text.slice(0, -2).replace(/^\/\*M?!\d*/, ' ') : text;

const isBlank = (type: Token['type']): boolean => type === 'space' || type === 'comment';

class Splitter {
  readonly #text: string;
  readonly #lexicon: Lexicon;
  #at = 0;
  #line: number;
  #delimiter = ';';
  #statement: OpenStatement | undefined;

  constructor(text: string, lexicon: Lexicon, firstLine: number) {
    this.#line = firstLine;
    this.#text = text;
    this.#lexicon = lexicon;
  }

  *split(): Generator<Piece, void> {
    while (this.#at < this.#text.length) {
      const piece = this.#step();
      if (piece !== undefined) yield piece;
    }
    const last = this.#statement?.toPiece();
    if (last !== undefined) yield this.#statement?.isNested === true ? { ...last, type: 'unclosed' } : last;
  }

  #step(): Piece | undefined {
    const line = this.#line;
    const { family, metaPrefix } = this.#lexicon;
    const isBetween = this.#statement === undefined;
    const mayEnd = this.#delimiter !== ';' || this.#statement?.isNested !== true;
    const end = mayEnd && this.#text.startsWith(this.#delimiter, this.#at) ? this.#delimiter : this.#match(sendCommand);
    if (end !== undefined) return this.#endStatement(end);
    const setsDelimiter = isBetween && family === 'mysql' ? this.#match(delimiterCommand) : undefined;
    if (setsDelimiter !== undefined) {
      this.#delimiter = this.#take(setsDelimiter).split(/\s+/)[1] ?? ';';
      return undefined;
    }
    // MySQL reads \N as NULL.
    const startsMeta = metaPrefix === '\\' ? !this.#text.startsWith('\\N', this.#at) : isBetween;
    if (startsMeta && this.#text[this.#at] === metaPrefix)
      return { type: 'meta', line, text: this.#take(this.#match(restOfLine) ?? '').trim() };
    const token = readToken(this.#text, this.#at, this.#lexicon);
    this.#take(token.text);
    if (token.type === 'unclosed') return { type: 'unclosed', line, text: token.text };
    if (!isBlank(token.type) || !isBetween) (this.#statement ??= new OpenStatement(line)).add(token);
    return undefined;
  }

  #endStatement(end: string): Piece | undefined {
    this.#take(end);
    const piece = this.#statement?.toPiece();
    this.#statement = undefined;
    if (piece === undefined || !/^copy\b.*\bfrom stdin\b/i.test(piece.outline)) return piece;
    const rows = this.#match(copyRows);
    if (rows === undefined) return { type: 'unclosed', line: piece.line, text: piece.text };
    return { ...piece, text: `${piece.code};${this.#take(rows).slice(rows.indexOf('\n')).trimEnd()}` };
  }

  #match(pattern: RegExp): string | undefined {
    return matchAt(pattern, this.#text, this.#at);
  }

  #take(text: string): string {
    this.#at += text.length;
    for (let at = text.indexOf('\n'); at >= 0; at = text.indexOf('\n', at + 1)) this.#line++;
    return text;
  }
}

/** The text of `COPY ... FROM STDIN` is the statement and a semicolon on one line, then its rows, and then the line `\.`. */
export const splitSql = (text: string, lexicon: Lexicon, firstLine = 1): Iterable<Piece> =>
  new Splitter(text, lexicon, firstLine).split();
