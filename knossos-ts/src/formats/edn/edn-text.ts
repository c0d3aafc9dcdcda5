/**
 * Reads EDN (github.com/edn-format/edn), the data notation of Clojure. The existing libraries that we tried round
 * 64-bit integers, accept truncated texts, and do not report line numbers.
 */
import { HistoryError, lineError } from '../../history/history-error.ts';
import { angleDepthChange } from '../text/form-cutter.ts';
import { maxValueDepth } from '../format.ts';

/** An EDN keyword such as `:name`. The name is stored without the colon. */
export class Keyword {
  readonly name: string;

  constructor(name: string) {
    this.name = name;
  }
}

export class EdnMap {
  readonly entries: readonly (readonly [Edn, Edn])[];
  /** The line on which the map starts. */
  readonly line: number;

  constructor(entries: readonly (readonly [Edn, Edn])[], line: number) {
    this.entries = entries;
    this.line = line;
  }

  /** Returns the value stored under the keyword `:name`, or undefined if there is none. */
  get(name: string): Edn | undefined {
    return this.entries.find(([key]) => key instanceof Keyword && key.name === name)?.[1];
  }
}

export class EdnSet {
  readonly items: readonly Edn[];

  constructor(items: readonly Edn[]) {
    this.items = items;
  }
}

/** A tagged EDN element: `#tag form`. */
export class Tagged {
  readonly tag: string;
  readonly form: Edn;

  constructor(tag: string, form: Edn) {
    this.tag = tag;
    this.form = form;
  }
}

export type LiteralKind = 'symbol' | 'char' | 'ratio' | 'decimal' | 'float' | '#';

/**
 * An EDN value that is kept and compared as text. This covers symbols, characters, ratios, symbolic values such as
 * `##Inf`, and decimal or floating-point numbers with more digits than a JavaScript number holds.
 */
export class Literal {
  readonly kind: LiteralKind;
  /**
   * For a character literal, the character itself. For all other kinds, the text as written, without an `M` suffix or a
   * `##` prefix.
   */
  readonly text: string;

  constructor(kind: LiteralKind, text: string) {
    this.kind = kind;
    this.text = text;
  }
}

/**
 * A parsed EDN form. Nil, booleans, numbers, strings and lists are plain JavaScript values.
 * Integers beyond Number.MAX_SAFE_INTEGER are bigints. Numbers with a point or an exponent are
 * floats.
 */
export type Edn =
  | null
  | boolean
  | number
  | bigint
  | string
  | Keyword
  | EdnMap
  | EdnSet
  | Tagged
  | Literal
  | readonly Edn[];

/** The text ended in the middle of a form. */
export class EndOfText extends HistoryError {}

/** Reads all forms in the text. `line` is the number of its first line. */
export function readEdn(text: string, line: number = 1): Edn[] {
  const reader = new Reader(text, line);
  const forms: Edn[] = [];
  while (!reader.atEnd()) forms.push(reader.form());
  return forms;
}

/** Reads the first form, which must exist, and returns it with the remaining text. */
export function readFirst(text: string, line: number): { readonly form: Edn; readonly rest: string } {
  const reader = new Reader(text, line);
  const form = reader.form();
  return { form, rest: text.slice(reader.at) };
}

const closing: { readonly [open: string]: string } = { '[': ']', '(': ')', '{': '}' };
const space = /[\s,]+/y;
const comment = /[^\n]*/y;
const tokenPattern = /[^\s,()[\]{}";]*/y;
const plain = /[^"\\]*/y;
const regex = /"(?:[^"\\]|\\[^])*"/y;
const newline = 10;

class Reader {
  readonly #text: string;
  #at = 0;
  #line: number;
  #depth = 0;

  get at(): number {
    return this.#at;
  }

  constructor(text: string, line: number) {
    this.#text = text;
    this.#line = line;
  }

  /** Skips space, commas, comments and forms after `#_`. Returns true at the end of the text. */
  atEnd(): boolean {
    for (;;) {
      this.#takeLines(space);
      const next = this.#text.charAt(this.#at);
      if (next !== ';' && next !== '#') return next === '';
      if (next === ';') this.#take(comment);
      else if (this.#text.startsWith('#_', this.#at)) {
        this.#at += 2;
        this.form();
      } else return this.#at >= this.#text.length;
    }
  }

  form(): Edn {
    if (++this.#depth > maxValueDepth) throw this.#error(`expected forms nested at most ${maxValueDepth} deep`);
    if (this.atEnd()) throw this.#cutOff('a form');
    const form = this.#next(this.#line);
    this.#depth--;
    return form;
  }

  #next(line: number): Edn {
    const first = this.#text.charAt(this.#at);
    if (first === '[' || first === '(') return this.#sequence(first);
    if (first === '{') return this.#map(line);
    if (first === '"') return this.#string();
    if (first === '#') return this.#dispatch(line);
    if (first === '^') return this.#afterMetadata();
    if (first === '\\') {
      this.#at++;
      const start = this.#at++;
      this.#take(tokenPattern);
      return this.#require(
        parseCharacter(this.#text.slice(start, this.#at)),
        'a character',
        this.#text.slice(start - 1, this.#at),
      );
    }
    if (first === ']' || first === ')' || first === '}') throw this.#error(`expected a form, found ${first}`);
    const found = this.#take(tokenPattern);
    return this.#require(parseAtom(found), 'a number, a keyword or a symbol', found);
  }

  #require(form: Edn | undefined, expected: string, found: string): Edn {
    if (form === undefined) throw this.#error(`expected ${expected}, found ${found.slice(0, 60)}`);
    return form;
  }

  /** Consumes a match of the pattern. This is the hot path, so it uses `test`: `exec` would allocate an array. */
  #take(pattern: RegExp): string {
    const from = this.#at;
    pattern.lastIndex = from;
    if (!pattern.test(this.#text)) return '';
    this.#at = pattern.lastIndex;
    return this.#text.slice(from, this.#at);
  }

  /** Like `#take`, but also counts the newlines in the match. */
  #takeLines(pattern: RegExp): string {
    const found = this.#take(pattern);
    for (let end = found.indexOf('\n'); end !== -1; end = found.indexOf('\n', end + 1)) this.#line++;
    return found;
  }

  #error(message: string): HistoryError {
    return lineError(this.#line, message);
  }

  #cutOff(expected: string): HistoryError {
    const message = `Line ${this.#line}: expected ${expected}, found the end of the text`;
    return new EndOfText(message, { line: this.#line });
  }

  #sequence(open: string): Edn[] {
    const items: Edn[] = [];
    const close = closing[open] ?? '';
    const startLine = this.#line;
    for (this.#at++; ;) {
      if (this.atEnd()) throw this.#cutOff(`${close} to close the ${open} from line ${startLine}`);
      if (this.#text.charAt(this.#at) === close) break;
      items.push(this.form());
    }
    this.#at++;
    return items;
  }

  #map(line: number): EdnMap {
    const items = this.#sequence('{');
    const last = items.at(-1);
    // Clojure's printer replaces the entries beyond *print-length* with `...`.
    if (items.length % 2 === 1 && last instanceof Literal && last.text === '...') items.push(null);
    if (items.length % 2 === 1) throw this.#error(`expected a value for each key of the map on line ${line}`);
    const entries: (readonly [Edn, Edn])[] = [];
    for (let at = 0; at < items.length; at += 2) entries.push([items[at] as Edn, items[at + 1] as Edn]);
    return new EdnMap(entries, line);
  }

  #string(): string {
    const startLine = this.#line;
    let text = '';
    for (this.#at++; ;) {
      text += this.#takeLines(plain);
      const char = this.#text.charAt(this.#at++);
      if (char === '"') return text;
      if (char === '') throw this.#cutOff(`" to close the string from line ${startLine}`);
      text += this.#escape();
    }
  }

  #escape(): string {
    const char = this.#text.charAt(this.#at++);
    const unescaped = escapes[char];
    if (unescaped !== undefined) return unescaped;
    const hex = this.#text.slice(this.#at, this.#at + 4);
    if (char !== 'u' || !/^[0-9a-fA-F]{4}$/.test(hex)) throw this.#error(`expected an escape, found \\${char}`);
    this.#at += 4;
    return String.fromCharCode(Number.parseInt(hex, 16));
  }

  #dispatch(line: number): Edn {
    this.#at++;
    const next = this.#text.charAt(this.#at);
    if (next === '{') return new EdnSet(this.#sequence('{'));
    if (next === '#') {
      this.#at++;
      return new Literal('#', this.#take(tokenPattern));
    }
    if (next === '"') return new Tagged('regex', this.#regex());
    if (next === '<') return new Tagged('unreadable', this.#unreadable());
    if (next === "'") this.#at++;
    const tag = next === "'" ? 'var' : this.#take(tokenPattern);
    if (tag === '') {
      if (next === '') throw this.#cutOff('a tag after #');
      // Clojure's printer writes # for forms nested deeper than *print-level*.
      return new Literal('symbol', '#');
    }
    const form = this.form();
    if (tag.startsWith(':') && form instanceof EdnMap) return inNamespace(tag.slice(1), form, line);
    return new Tagged(tag, form);
  }

  /** Reads a regex literal, whose backslashes are kept as written. */
  #regex(): string {
    const startLine = this.#line;
    const found = this.#takeLines(regex);
    if (found === '') throw this.#cutOff(`" to close the regex from line ${startLine}`);
    return found.slice(1, -1);
  }

  /** Reads an object as Clojure printed it up to 1.6: `#<Object java.lang.Object@1a2b>`. It may contain any text. */
  #unreadable(): string {
    const startLine = this.#line;
    const from = this.#at + 1;
    let depth = 0;
    do {
      const code = this.#text.charCodeAt(this.#at);
      if (Number.isNaN(code)) throw this.#cutOff(`> to close the #< from line ${startLine}`);
      if (code === newline) this.#line++;
      depth += angleDepthChange(code, this.#text.charCodeAt(this.#at - 1));
      this.#at++;
    } while (depth > 0);
    return this.#text.slice(from, this.#at - 1);
  }

  #afterMetadata(): Edn {
    this.#at++;
    this.form();
    return this.form();
  }
}

/** Applies a namespace to the keys of a map, so that `#:a{:b 1}` becomes `{:a/b 1}`. */
const inNamespace = (namespace: string, map: EdnMap, line: number): EdnMap =>
  new EdnMap(
    map.entries.map(([key, value]) => [
      key instanceof Keyword && !key.name.includes('/') ? new Keyword(`${namespace}/${key.name}`) : key,
      value,
    ]),
    line,
  );

/** Parses a token, or returns undefined if it is not an atom. Integers of any size are exact. */
function parseAtom(token: string): Edn | undefined {
  if (token === 'nil') return null;
  if (token === 'true' || token === 'false') return token === 'true';
  if (/^[+-]?\d/.test(token)) return parseNumber(token);
  if (token.startsWith(':')) return token.length > 1 ? new Keyword(token.slice(1)) : undefined;
  return new Literal('symbol', token);
}

function parseNumber(token: string): Edn | undefined {
  if (token.length <= 15 && /^(0|[1-9]\d*)$/.test(token)) return Number(token);
  if (/^[+-]?(0|[1-9]\d*)N?$/.test(token)) return narrowInteger(BigInt(token.replace(/^\+|N$/g, '')));
  if (/^[+-]?\d+\/\d+$/.test(token)) return parseRatio(token);
  if (!/^[+-]?\d+(\.\d*)?([eE][+-]?\d+)?M?$/.test(token) || /^[+-]?\d+M?$/.test(token)) return parseDecimalOrHex(token);
  if (token.endsWith('M')) return parseDecimal(token.slice(0, -1));
  return token.length > maxFloatLength ? new Literal('float', token) : Number(token);
}

/**
 * The maximum length of a float token that is converted directly to a number. Longer tokens keep their text, because a
 * double may not hold all their digits.
 */
const maxFloatLength = 18;

const narrowInteger = (value: bigint): number | bigint =>
  value >= Number.MIN_SAFE_INTEGER && value <= Number.MAX_SAFE_INTEGER ? Number(value) : value;

/**
 * Parses integers with an `M` suffix, and the hexadecimal addresses of Java objects. Numbers with a leading zero would
 * be octal in Clojure and are rejected.
 */
function parseDecimalOrHex(token: string): Edn | undefined {
  if (/^0[xX][\da-fA-F]+$/.test(token)) return narrowInteger(BigInt(token));
  return /^[+-]?(0|[1-9]\d*)M$/.test(token) ? parseDecimal(token.slice(0, -1)) : undefined;
}

/** Returns a number if the conversion is lossless, and otherwise a literal with the original digits. */
function parseDecimal(digits: string): Edn {
  const value = Number(digits);
  const significant = digits
    .replace(/[eE].*$/, '')
    .replace(/[^\d]/g, '')
    .replace(/^0+|0+$/g, '').length;
  return Number.isFinite(value) && significant <= 15 ? value : new Literal('decimal', digits);
}

function parseRatio(token: string): Edn | undefined {
  const [numerator, denominator] = token.split('/').map((part) => BigInt(part.replace(/^\+/, ''))) as [bigint, bigint];
  if (denominator === 0n) return undefined;
  const divisor = gcd(numerator < 0n ? -numerator : numerator, denominator);
  return denominator === divisor
    ? narrowInteger(numerator / denominator)
    : new Literal('ratio', `${numerator / divisor}/${denominator / divisor}`);
}

function gcd(one: bigint, other: bigint): bigint {
  let a = one;
  let b = other;
  while (b !== 0n) {
    const remainder = a % b;
    a = b;
    b = remainder;
  }
  return a;
}

/** Escape sequences in strings, by the character after the backslash. */
export const escapes: { readonly [char: string]: string } = {
  n: '\n',
  t: '\t',
  r: '\r',
  b: '\b',
  f: '\f',
  '"': '"',
  '\\': '\\',
};

export const namedCharacters: { readonly [name: string]: string } = {
  newline: '\n',
  space: ' ',
  tab: '\t',
  return: '\r',
  backspace: '\b',
  formfeed: '\f',
};

/** Parses the part of a character literal after the backslash. Returns undefined if there is no such character. */
function parseCharacter(name: string): Literal | undefined {
  const named = namedCharacters[name];
  if (named !== undefined) return new Literal('char', named);
  if (/^u[0-9a-fA-F]{4}$/.test(name))
    return new Literal('char', String.fromCharCode(Number.parseInt(name.slice(1), 16)));
  return /^[^]$/u.test(name) ? new Literal('char', name) : undefined;
}
