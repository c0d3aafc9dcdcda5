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
  | { readonly type: 'meta' | 'comment' | 'unclosed' }
);

const restOfLine = /[^\n]*/y;
const delimiterCommand = /delimiter[ \t]+\S+[^\n]*/iy;
/** A backslash and a g send the statement, as a semicolon does. */
const sendCommand = /\\[gG](?=[ \t]*\n)/y;
/** The rows of `COPY ... FROM STDIN` start on the next line. */
const copyRows = /[^\n]*\n(?:.*?\n)??\\\.(?=\n)/sy;
const routineTypes = new Set(['TRIGGER', 'FUNCTION', 'PROCEDURE', 'EVENT']);

/** The tokens of one statement so far. */
class Statement {
  readonly line: number;
  readonly #tokens: Token[] = [];
  #firstWord: string | undefined;
  #lastWord = '';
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
    const previous = this.#tokens.at(-1)?.text;
    this.#tokens.push(token);
    if (token.type === 'word' && previous !== '.') this.#addWord(token.text.toUpperCase());
    if (token.type !== 'symbol') return;
    this.#lastWord = '';
    this.#hasParenthesis ||= token.text === '(';
    this.#parentheses += Number(token.text === '(') - Number(token.text === ')');
  }

  #addWord(word: string): void {
    const followsEnd = this.#lastWord === 'END';
    this.#lastWord = word;
    this.#firstWord ??= word;
    if (this.#blocks === undefined) {
      if (this.#firstWord === 'CREATE' && !this.#hasParenthesis && routineTypes.has(word)) this.#blocks = 0;
      return;
    }
    if (this.#parentheses > 0) return;
    // The blocks that END IF and its like close are not counted, so such a word undoes the effect of its END.
    const opens = followsEnd ? /^(?:IF|LOOP|WHILE|REPEAT)$/.test(word) : word === 'BEGIN' || word === 'CASE';
    this.#blocks += Number(opens) - Number(word === 'END');
  }

  toPiece(): Extract<Piece, { readonly type: 'statement' }> {
    const tokens = this.#tokens.slice(0, this.#tokens.findLastIndex(({ type }) => !isBlank(type)) + 1);
    const join = (textOf: (token: Token) => string): string =>
      tokens
        .map((token) => (isBlank(token.type) ? ' ' : textOf(token)))
        .join('')
        .replaceAll(/\s+/g, ' ')
        .trim();
    const codeOf = ({ type, text }: Token): string =>
      type === 'body' && text.startsWith('/*') ? text.slice(0, -2).replace(/^\/\*M?!\d*/, ' ') : text;
    return {
      type: 'statement',
      line: this.line,
      text: tokens.map(({ text }) => text).join(''),
      code: join(codeOf),
      outline: join((token) => (token.text.endsWith("'") ? "''" : codeOf(token))),
    };
  }
}

const isBlank = (type: Token['type']): boolean => type === 'space' || type === 'comment';

class Splitter {
  readonly #text: string;
  readonly #lexicon: Lexicon;
  #at = 0;
  #line = 1;
  #delimiter = ';';
  #statement: Statement | undefined;

  constructor(text: string, lexicon: Lexicon) {
    this.#text = text;
    this.#lexicon = lexicon;
  }

  *split(): Generator<Piece, void> {
    while (this.#at < this.#text.length) {
      const piece = this.#step();
      if (piece !== undefined) yield piece;
    }
    if (this.#statement !== undefined) yield this.#statement.toPiece();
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
    if (token.type === 'unclosed' || (token.type === 'comment' && isBetween))
      return { type: token.type, line, text: token.text };
    if (token.type !== 'space' || !isBetween) (this.#statement ??= new Statement(line)).add(token);
    return undefined;
  }

  #endStatement(end: string): Piece | undefined {
    this.#take(end);
    const piece = this.#statement?.toPiece();
    this.#statement = undefined;
    if (piece === undefined || !/^copy\b.*\bfrom stdin\b/i.test(piece.outline)) return piece;
    const rows = this.#match(copyRows);
    if (rows === undefined) return { type: 'unclosed', line: piece.line, text: piece.text };
    return { ...piece, text: `${piece.code};${this.#take(rows).slice(rows.indexOf('\n'))}` };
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
export const splitSql = (text: string, lexicon: Lexicon): Iterable<Piece> => new Splitter(text, lexicon).split();
