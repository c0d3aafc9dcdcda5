/**
 * Reads Jepsen's maps from the bytes of EDN lines, for maps that have a line each. It leaves everything else to the
 * ordinary reader, also whatever is wrong.
 */
import type { Value } from '../history/operation.ts';
import { ByteLine } from './byte-line.ts';
import { readEdn } from './edn-text.ts';
import { valueOf } from './edn-values.ts';
import { endOfString } from './end-of-string.ts';
import type { JepsenMap } from './jepsen-events.ts';
import { KnownValues } from './known-values.ts';
import { Field, MapFields } from './map-fields.ts';
import type { LineScanner } from './scanned-lines.ts';
import { mayBeIncomplete } from './unprinted.ts';
import { word } from './word.ts';

const [lineEnd, carriageReturn, space, quote, hash, comma, semicolon] = [10, 13, 32, 34, 35, 44, 59] as const;
const [openList, backslash, closeList, caret, openRecord, closeRecord] = [91, 92, 93, 94, 123, 125] as const;
const [openSequence, closeSequence] = [40, 41] as const;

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
/** The bytes of `nil`, and those to compare with it. */
const [nil, three] = [0x6c696e, 0xffffff] as const;

/** Deeper values are left to the ordinary reader. */
const deepest = 16;

/** Returns undefined unless the text is exactly one form. */
function formIn(text: string): Value | undefined {
  if (mayBeIncomplete(text)) return undefined;
  try {
    const [form, ...more] = readEdn(text);
    return form === undefined || more.length > 0 ? undefined : valueOf(form);
  } catch {
    return undefined;
  }
}

/** `JSON.parse` returns the one string that all equal short names share, which is compared by its address. */
const shared = (name: string): string => JSON.parse(`"${name}"`) as string;

/** Types and functions are returned without their colons, so that no string has to be cut for each event. */
export class EdnLineScanner extends ByteLine implements LineScanner<JepsenMap> {
  // The name of a function is a keyword, whose colon makes this word long enough.
  readonly #fields = new MapFields((name) => (name === 'f' ? ':f :' : `:${name} `));
  readonly #known = new KnownValues(formIn);
  readonly #functions = new KnownValues((text) => (/^[a-z][\w-]*$/i.test(text) ? shared(text) : undefined));

  scan(from: number): JepsenMap | undefined {
    this.at = from;
    if (this.take(operation[0]) && !this.take(operation[1])) return undefined;
    if (!this.takeByte(openRecord)) return undefined;
    let place = 0;
    do {
      const field = this.#fields.takeName(this, place++);
      const value = field < 0 ? undefined : this.#valueOf(field);
      if (value === undefined) return undefined;
      this.#fields.set(field, value);
      this.#skipSpace();
    } while (!this.takeByte(closeRecord));
    this.takeByte(carriageReturn);
    return this.takeByte(lineEnd) ? this.#fields.map() : undefined;
  }

  #valueOf(field: number): Value | undefined {
    if (field === Field.index || field === Field.time) return this.#number();
    if (field === Field.process) return this.take(nemesis) ? ':nemesis' : this.#number();
    if (field === Field.type) return this.#type();
    return field === Field.f ? this.#other(this.#functions) : this.takeValue(deepest);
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
    if ((this.view.getInt32(from, true) & three) === nil && this.#isAtEnd()) return null;
    this.at = from;
    return this.#other(this.#known);
  }

  protected override takeNextItem(left: number): Value | undefined {
    this.#skipSpace();
    return this.takeValue(left);
  }

  #other(known: KnownValues): Value | undefined {
    const from = this.at;
    this.at = endOf(this.bytes, from);
    return this.at <= from ? undefined : known.of(this.view, from, this.at);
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

/** Where the form ends that begins at `from`; -1 if it has a tag, metadata or a comment, or does not end in this line. */
function endOf(bytes: Buffer, from: number): number {
  let depth = 0;
  for (let at = from; ; at++) {
    const byte = bytes[at] as number;
    if (byte < space) return -1;
    if (byte === quote) {
      at = depth === 0 && at > from ? -1 : endOfString(bytes, at);
      if (at < 0) return -1;
    } else if (byte === hash || byte === backslash || byte === caret || byte === semicolon) return -1;
    else if (byte === openList || byte === openRecord || byte === openSequence) {
      if ((depth === 0 && at > from) || depth === deepest) return -1;
      depth++;
    } else if (byte === closeList || byte === closeRecord || byte === closeSequence) {
      if (depth === 0) return at;
      depth--;
    } else if ((byte === space || byte === comma) && depth === 0) return at;
    else continue;
    if (depth === 0) return at + 1;
  }
}
