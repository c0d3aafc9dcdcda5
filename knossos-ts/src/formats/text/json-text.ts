/**
 * Reads and writes JSON without loss. `JSON.parse` rounds integers beyond 2^53, so two different values may become
 * equal and a stale read may look fresh. Here integers of any size are exact, as bigints where necessary. Numbers with
 * a point or an exponent are floats.
 */
import type { Value } from '../../history/operation.ts';
import { excerpt } from './excerpt.ts';
import { maxValueDepth } from '../format.ts';

/** Returns undefined if the text is not JSON. */
export function readJson(text: string): { readonly value: unknown } | undefined {
  try {
    const value = JSON.parse(text) as unknown;
    return { value: hasRounded(value) ? new ExactParser(text).value() : value };
  } catch (error) {
    if (!(error instanceof SyntaxError || error instanceof RangeError)) throw error;
    return undefined;
  }
}

/** Like `readJson`, but allows trailing commas, which are common in hand-edited files. */
export function readLooseJson(text: string): { readonly value: unknown } | undefined {
  return readJson(text) ?? (trailing.test(text) ? readJson(withoutTrailingCommas(text)) : undefined);
}

const trailing = /,\s*(?:[\]}]|$)/;
const closes = /\s*(?:[\]}]|$)/y;

function withoutTrailingCommas(text: string): string {
  let kept = '';
  let start = 0;
  let isText = false;
  for (let at = 0; at < text.length; at++) {
    const char = text.charAt(at);
    if (char === '"') isText = !isText;
    else if (char === '\\') at++;
    else if (char === ',' && !isText) {
      closes.lastIndex = at + 1;
      if (!closes.test(text)) continue;
      kept += text.slice(start, at);
      start = at + 1;
    }
  }
  return kept + text.slice(start);
}

/** Whether the value contains an integer that may have been rounded. Searches at most `left` levels deep. */
const hasRounded = (value: unknown, left: number = maxValueDepth): boolean =>
  typeof value === 'number'
    ? value >= 2 ** 53 || value <= -(2 ** 53)
    : left > 0 && someInside(value, hasRounded, left - 1);

/** Whether `test` holds for any item or field. Lists use an indexed loop, because `for in` is much slower for them. */
function someInside(value: unknown, test: (part: unknown, left: number) => boolean, left: number): boolean {
  if (typeof value !== 'object' || value === null) return false;
  if (Array.isArray(value)) {
    for (let index = 0; index < value.length; index++) if (test(value[index], left)) return true;
    return false;
  }
  for (const name in value) if (test((value as { readonly [name: string]: unknown })[name], left)) return true;
  return false;
}

/**
 * Returns a numeric field of the JSON `text` with all its digits. The result is a string if the number has more decimal
 * places than a double holds. `value` is the field's parsed value. Set `isRound` to look at the text even if `value` is
 * an integer, since rounding may have removed its fraction.
 */
export function writtenNumber(text: string, field: string, value: unknown, isRound: boolean): unknown {
  if (typeof value !== 'number' || (Number.isInteger(value) ? !isRound : String(value).length < 16)) return value;
  const written = new ExactParser(text).written(field);
  return written?.includes('.') === true ? written : value;
}

/**
 * Writes integers of any size as plain digits, and floats with a point or an exponent. As in `JSON.stringify`, a field
 * that is undefined is left out, and any other undefined value becomes null.
 */
export function writeJson(value: Value): string {
  if (typeof value === 'number') return writeNumber(value);
  if (typeof value === 'bigint') return String(value);
  if (typeof value !== 'object' || value === null) return JSON.stringify(value) ?? 'null';
  if (Array.isArray(value)) return `[${Array.from(value as readonly Value[], writeJson).join(',')}]`;
  const fields = Object.entries(value)
    .filter(([, field]) => field !== undefined)
    .map(([name, field]) => `${JSON.stringify(name)}:${writeJson(field)}`);
  return `{${fields.join(',')}}`;
}

function writeNumber(value: number): string {
  if (Number.isSafeInteger(value)) return String(value);
  return Number.isInteger(value) ? `${value}`.replace(/^-?\d+$/, '$&.0') : JSON.stringify(value);
}

/** Whether lists and records are nested deeper than allowed. */
export const isTooDeep = (value: unknown, left: number = maxValueDepth): boolean =>
  typeof value === 'object' && value !== null && (left === 0 || someInside(value, isTooDeep, left - 1));

const space = /[\s,:]*/y;
const number = /-?\d+(\.\d+)?([eE][+-]?\d+)?/y;
/** Matches a number, `true`, `false` or `null`. */
const bare = /[\w.+-]+/y;

/** Parses text that `JSON.parse` has already accepted, so it needs no error handling. */
class ExactParser {
  readonly #text: string;
  #at = 0;

  constructor(text: string) {
    this.#text = text;
  }

  value(): Value {
    this.#take(space);
    const first = this.#text.charAt(this.#at);
    if (first === '{') return this.#record();
    if (first === '[') return this.#list();
    if (first === '"') return this.#string();
    if (first === '-' || (first >= '0' && first <= '9')) return exact(this.#take(number));
    const word = first === 't' ? 'true' : first === 'f' ? 'false' : 'null';
    this.#at += word.length;
    return word === 'null' ? null : word === 'true';
  }

  /** Returns the text of a field's value. */
  written(field: string): string | undefined {
    let found: string | undefined;
    this.#take(space);
    for (this.#at++; !this.#ends('}');) {
      const name = this.#string();
      this.#take(space);
      const from = this.#at;
      this.#skip();
      if (name === field) found = this.#text.slice(from, this.#at);
    }
    return found;
  }

  /** Skips a value of any depth. */
  #skip(): void {
    let depth = 0;
    do {
      this.#take(space);
      const first = this.#text.charAt(this.#at);
      if (first === '"') this.#string();
      else if (this.#take(bare) === '') {
        depth += first === '{' || first === '[' ? 1 : -1;
        this.#at++;
      }
    } while (depth > 0);
  }

  #list(): Value[] {
    const items: Value[] = [];
    for (this.#at++; !this.#ends(']');) items.push(this.value());
    return items;
  }

  #record(): { readonly [name: string]: Value } {
    const fields: [string, Value][] = [];
    for (this.#at++; !this.#ends('}');) fields.push([this.#string(), this.value()]);
    return Object.fromEntries(fields);
  }

  #string(): string {
    this.#take(space);
    let end = this.#text.indexOf('"', this.#at + 1);
    while (isEscaped(this.#text, end)) end = this.#text.indexOf('"', end + 1);
    const literal = this.#text.slice(this.#at, end + 1);
    this.#at = end + 1;
    return JSON.parse(literal) as string;
  }

  #ends(close: string): boolean {
    this.#take(space);
    if (this.#text.charAt(this.#at) !== close) return false;
    this.#at++;
    return true;
  }

  #take(pattern: RegExp): string {
    pattern.lastIndex = this.#at;
    const [found = ''] = pattern.exec(this.#text) ?? [];
    this.#at += found.length;
    return found;
  }
}

function isEscaped(text: string, at: number): boolean {
  let slashes = 0;
  while (text.charAt(at - 1 - slashes) === '\\') slashes++;
  return slashes % 2 === 1;
}

function exact(token: string): number | bigint {
  const value = Number(token);
  return /^-?\d+$/.test(token) && !Number.isSafeInteger(value) ? BigInt(token) : value;
}

const jsonToken = /\s*(?:"[^"\\]*(?:\\.[^"\\]*)*"|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null|[[\]{},:])/y;

const foreignTokens: readonly (readonly [RegExp, string])[] = [
  [/^(?:None|True|False)\b|^'/, 'is Python syntax; write JSON with json.dumps'],
  [/^-?(?:NaN|nan|Infinity|inf)\b|^undefined\b/, 'is not JSON; write null or a string'],
  [/^(?:\/\/|\/\*|#)/, 'starts a comment; delete it, because JSON has no comments'],
];

/**
 * Describes invalid JSON for an error message. Returns the offending token and a fix if the mistake is a known one, and
 * otherwise an excerpt of the text.
 */
export function describeInvalidJson(text: string): string {
  let at = 0;
  for (jsonToken.lastIndex = 0; jsonToken.test(text);) at = jsonToken.lastIndex;
  const rest = text.slice(at, at + 20).trimStart();
  const remedy = foreignTokens.find(([pattern]) => pattern.test(rest))?.[1];
  return remedy === undefined ? excerpt(text) : `${/^-?\w+|^\W+/.exec(rest)?.[0]} in it, which ${remedy}`;
}
