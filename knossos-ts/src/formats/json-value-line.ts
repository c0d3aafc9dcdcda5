/** Steps over JSON values in the bytes of a line. */
import type { Value } from '../history/operation.ts';
import { ByteLine } from './byte-line.ts';
import { endOfString } from './end-of-string.ts';
import { deepestValue } from './format.ts';
import { isTooDeep, readJson } from './json-text.ts';
import { KnownValues } from './known-values.ts';
import { word } from './word.ts';

const [lineEnd, carriageReturn, space, quote, comma, zero, nine] = [10, 13, 32, 34, 44, 48, 57] as const;
const [openList, backslash, closeList, openRecord, closeRecord] = [91, 92, 93, 123, 125] as const;

const nothing = word('null');
const refused = [word('{"swapped"'), word(':false,"cur'), word('rent":')] as const;

/** Deeper lists are left to `JSON.parse`. */
export const deepestList = 8;

/** The caller checks what follows a value, which may be more of it: `1.5`, `nullx`. */
export abstract class JsonValueLine extends ByteLine {
  readonly #known = new KnownValues((text) => {
    const read = readJson(text);
    return read === undefined || isTooDeep(read.value, deepestValue - deepestList) ? undefined : (read.value as Value);
  });

  protected override takeValue(left: number): Value | undefined {
    const byte = this.bytes[this.at] as number;
    if (byte >= zero && byte <= nine) return this.#number();
    if (byte === quote) return this.takeText();
    if (byte === openList && left > 0) return this.takeList(left);
    if (this.take(nothing)) return null;
    return this.#refusal() ?? this.#other();
  }

  protected override takeNextItem(left: number): Value | undefined {
    if (!this.takeByte(comma)) return undefined;
    this.takeByte(space);
    const byte = this.bytes[this.at] as number;
    return byte >= zero && byte <= nine ? this.#number() : this.takeValue(left);
  }

  /** Steps over a value that is probably a string. */
  protected takeText(): Value | undefined {
    const { bytes, at: from } = this;
    let at = from + 1;
    let byte = bytes[at] as number;
    while (byte > quote && byte !== backslash) byte = bytes[++at] as number;
    if (byte !== quote || bytes[from] !== quote) return this.#other();
    this.at = at + 1;
    return this.#known.of(this.view, from, at + 1);
  }

  /** Steps over the end of an object and of its line. */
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

  /** The result of a refused cas, of which there are many different ones. */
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
    this.at = endOf(this.bytes, from);
    return this.at <= from ? undefined : this.#known.of(this.view, from, this.at);
  }
}

/** Where the value ends that begins at `from`; -1 where the line ends before. Correct for whatever is JSON. */
function endOf(bytes: Buffer, from: number): number {
  let depth = 0;
  for (let at = from; ; at++) {
    const byte = bytes[at] as number;
    if (byte < space) return -1;
    if (byte === quote) {
      at = endOfString(bytes, at);
      if (at < 0) return -1;
    } else if (byte === openList || byte === openRecord) depth++;
    else if (byte === comma || byte === space || byte === closeList || byte === closeRecord) {
      if (depth === 0) return at;
      if (byte >= closeList) depth--;
    } else continue;
    if (depth === 0) return at + 1;
  }
}
