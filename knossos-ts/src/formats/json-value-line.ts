/** Scans JSON values directly from the bytes of a line. */
import type { Value } from '../history/operation.ts';
import { ByteLine } from './byte-line.ts';
import { findStringEnd } from './end-of-string.ts';
import { maxValueDepth } from './format.ts';
import { isTooDeep, readJson } from './json-text.ts';
import { ValueCache } from './known-values.ts';
import { word } from './word.ts';

const [lineEnd, carriageReturn, space, quote, comma, zero, nine] = [10, 13, 32, 34, 44, 48, 57] as const;
const [openList, backslash, closeList, openRecord, closeRecord] = [91, 92, 93, 123, 125] as const;

const nullWord = word('null');
const refused = [word('{"swapped"'), word(':false,"cur'), word('rent":')] as const;

/** Lists nested deeper than this fall back to `JSON.parse`. */
export const maxListDepth = 8;

/** Callers must check the byte after a value, because the token may continue, as in `1.5` or `nullx`. */
export abstract class JsonValueLine extends ByteLine {
  readonly #known = new ValueCache((text) => {
    const read = readJson(text);
    return read === undefined || isTooDeep(read.value, maxValueDepth - maxListDepth)
      ? undefined
      : (read.value as Value);
  });

  protected override takeValue(left: number): Value | undefined {
    const byte = this.bytes[this.at] as number;
    if (byte >= zero && byte <= nine) return this.#number();
    if (byte === quote) return this.takeText();
    if (byte === openList && left > 0) return this.takeList(left);
    if (this.take(nullWord)) return null;
    return this.#refusal() ?? this.#other();
  }

  protected override takeNextItem(left: number): Value | undefined {
    if (!this.takeByte(comma)) return undefined;
    this.takeByte(space);
    const byte = this.bytes[this.at] as number;
    return byte >= zero && byte <= nine ? this.#number() : this.takeValue(left);
  }

  /** Consumes a value that is expected to be a string, with a fast path for strings without escapes. */
  protected takeText(): Value | undefined {
    const { bytes, at: from } = this;
    let at = from + 1;
    let byte = bytes[at] as number;
    while (byte > quote && byte !== backslash) byte = bytes[++at] as number;
    if (byte !== quote || bytes[from] !== quote) return this.#other();
    this.at = at + 1;
    return this.#known.get(this.view, from, at + 1);
  }

  /** Consumes the closing brace of an object and the end of its line. */
  protected takeEnd(): boolean {
    if (!this.takeByte(closeRecord)) return false;
    this.takeByte(carriageReturn);
    return this.takeByte(lineEnd);
  }

  #number(): Value | undefined {
    const from = this.at;
    const number = this.takeNumber();
    const next = this.bytes[this.at];
    if (number >= 0 && (next === comma || next === closeList || next === closeRecord)) return number;
    this.at = from;
    return this.#other();
  }

  /** Fast path for the result of a refused cas, which has too many distinct values to cache. */
  #refusal(): Value | undefined {
    const from = this.at;
    if (this.take(refused[0]) && this.take(refused[1]) && this.take(refused[2])) {
      const current = this.takeNumber();
      if (current >= 0 && this.takeByte(closeRecord)) return { swapped: false, current };
    }
    this.at = from;
    return undefined;
  }

  #other(): Value | undefined {
    const from = this.at;
    this.at = findValueEnd(this.bytes, from);
    return this.at <= from ? undefined : this.#known.get(this.view, from, this.at);
  }
}

/** Returns the end offset of the value that starts at `from`, or -1 if the line ends first. Assumes valid JSON. */
function findValueEnd(bytes: Buffer, from: number): number {
  let depth = 0;
  for (let at = from; ; at++) {
    const byte = bytes[at] as number;
    if (byte < space) return -1;
    if (byte === quote) {
      at = findStringEnd(bytes, at);
      if (at < 0) return -1;
    } else if (byte === openList || byte === openRecord) depth++;
    else if (byte === comma || byte === space || byte === closeList || byte === closeRecord) {
      if (depth === 0) return at;
      if (byte >= closeList) depth--;
    } else continue;
    if (depth === 0) return at + 1;
  }
}
