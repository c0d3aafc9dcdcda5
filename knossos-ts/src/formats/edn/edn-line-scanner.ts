/**
 * Fast path for EDN with one Jepsen map per line, which works directly on the bytes. Any other line, including a
 * malformed one, falls back to the general reader.
 */
import type { Value } from '../../history/operation.ts';
import { ByteLine, findStringEnd, ValueCache, Field, MapFields, word } from '../events/byte-line.ts';
import { readEdn } from './edn-text.ts';
import { ednToValue } from './edn-values.ts';
import type { JepsenMap } from '../events/jepsen-events.ts';
import type { LineScanner } from '../text/scanned-lines.ts';
import { mayBeIncomplete } from './unprinted.ts';
import { unlessMalformed } from '../../history/history-error.ts';

const lineEnd = 10;
const carriageReturn = 13;
const space = 32;
const quote = 34;
const hash = 35;
const comma = 44;
const semicolon = 59;
const openList = 91;
const backslash = 92;
const closeList = 93;
const caret = 94;
const openRecord = 123;
const closeRecord = 125;
const openSequence = 40;
const closeSequence = 41;

const types = [
  { written: word(':invoke'), name: 'invoke' },
  { written: word(':ok,'), name: 'ok' },
  { written: word(':ok '), name: 'ok' },
  { written: word(':ok}'), name: 'ok' },
  { written: word(':fail'), name: 'fail' },
  { written: word(':info'), name: 'info' },
] as const;
const operation = [word('#jepsen.hist'), word('ory.Op')] as const;
const nemesis = word(':nemesis');
/** The bytes of `nil` as a little-endian integer, and a mask for three bytes. */
const nil = 0x6c696e;
const threeByteMask = 0xffffff;

/** Values nested deeper than this fall back to the general reader. */
const maxDepth = 16;

/** A string without escapes. */
const plainString = /^"[^"\\]*"$/;

/** Parses the text, or returns undefined unless it is exactly one complete form. */
function parseSingleForm(text: string): Value | undefined {
  if (mayBeIncomplete(text)) return undefined;
  if (plainString.test(text)) return ednToValue(text.slice(1, -1));
  const [form, ...more] = unlessMalformed(() => readEdn(text)) ?? [];
  return form === undefined || more.length > 0 ? undefined : ednToValue(form);
}

/**
 * Interns a name, so that comparing it later is a fast pointer comparison. `JSON.parse` returns one shared instance for
 * equal short strings.
 */
const intern = (name: string): string => JSON.parse(`"${name}"`) as string;

/** Scans EDN lines. Returns types and functions without their colons, which avoids slicing a string for every event. */
export class EdnLineScanner extends ByteLine implements LineScanner<JepsenMap> {
  // Match the field `:f` as `:f :`, including the colon of the keyword that follows, because a `Word` needs at least
  // four bytes.
  readonly #fields = new MapFields((name) => (name === 'f' ? ':f :' : `:${name} `));
  readonly #known = new ValueCache(parseSingleForm);
  readonly #functions = new ValueCache((text) => (/^[a-z][\w-]*$/i.test(text) ? intern(text) : undefined));

  scan(from: number): JepsenMap | undefined {
    this.at = from;
    if (this.take(operation[0]) && !this.take(operation[1])) return undefined;
    if (!this.takeByte(openRecord)) return undefined;
    let position = 0;
    do {
      const field = this.#fields.takeName(this, position++);
      const value = field < 0 ? undefined : this.#takeField(field);
      if (value === undefined) return undefined;
      this.#fields.set(field, value);
      this.#skipSpace();
    } while (!this.takeByte(closeRecord));
    this.takeByte(carriageReturn);
    return this.takeByte(lineEnd) ? this.#fields.map() : undefined;
  }

  #takeField(field: number): Value | undefined {
    if (field === Field.index || field === Field.time) return this.#number();
    if (field === Field.process) return this.take(nemesis) ? ':nemesis' : this.#number();
    if (field === Field.type) return this.#type();
    return field === Field.f ? this.#other(this.#functions) : this.takeValue(maxDepth);
  }

  #type(): Value | undefined {
    const from = this.at;
    for (const { written, name } of types) {
      if (!this.take(written)) continue;
      this.at = from + 1 + name.length;
      return this.#isAtEnd() ? name : undefined;
    }
    return undefined;
  }

  #number(): number | undefined {
    const number = this.takeNumber();
    return number >= 0 && this.#isAtEnd() ? number : undefined;
  }

  protected override takeValue(left: number): Value | undefined {
    const from = this.at;
    if (this.bytes[from] === openList && left > 0) return this.takeList(left);
    const number = this.#number();
    if (number !== undefined) return number;
    this.at = from + 3;
    if ((this.view.getInt32(from, true) & threeByteMask) === nil && this.#isAtEnd()) return null;
    this.at = from;
    return this.#other(this.#known);
  }

  protected override takeNextItem(left: number): Value | undefined {
    this.#skipSpace();
    return this.takeValue(left);
  }

  #other(known: ValueCache): Value | undefined {
    const from = this.at;
    this.at = findFormEnd(this.bytes, from);
    return this.at <= from ? undefined : known.get(this, from, this.at);
  }

  #skipSpace(): void {
    while (this.bytes[this.at] === space || this.bytes[this.at] === comma) this.at++;
  }

  /** Whether a number or name ends here. */
  #isAtEnd(): boolean {
    const byte = this.bytes[this.at];
    return byte === space || byte === comma || byte === closeRecord || byte === closeList;
  }
}

/**
 * Returns the end offset of the form that starts at `from`, or -1 if it has a tag, metadata or a comment, or continues
 * on the next line.
 */
function findFormEnd(bytes: Buffer, from: number): number {
  let depth = 0;
  for (let at = from; ; at++) {
    const byte = bytes[at] as number;
    if (byte < space) return -1;
    if (byte === quote) {
      at = depth === 0 && at > from ? -1 : findStringEnd(bytes, at);
      if (at < 0) return -1;
    } else if (byte === hash || byte === backslash || byte === caret || byte === semicolon) return -1;
    else if (byte === openList || byte === openRecord || byte === openSequence) {
      if ((depth === 0 && at > from) || depth === maxDepth) return -1;
      depth++;
    } else if (byte === closeList || byte === closeRecord || byte === closeSequence) {
      if (depth === 0) return at;
      depth--;
    } else if ((byte === space || byte === comma) && depth === 0) return at;
    else continue;
    if (depth === 0) return at + 1;
  }
}
