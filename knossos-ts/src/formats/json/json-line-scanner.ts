/** Scanners for JSON with one event per line, in our format and in Jepsen's. */
import type { Value, EventType, HistoryEvent } from '../../history/operation.ts';
import { ByteLine, findStringEnd, ValueCache, word, type Word, Field, MapFields } from '../events/byte-line.ts';
import { isError } from '../events/event-rules.ts';
import { maxValueDepth } from '../format.ts';
import type { JepsenMap } from '../events/jepsen-events.ts';
import { isTooDeep, readJson } from '../text/json-text.ts';
import type { LineScanner } from '../text/scanned-lines.ts';

const lineEnd = 10;
const carriageReturn = 13;
const space = 32;
const quote = 34;
const comma = 44;
const zero = 48;
const nine = 57;
const openList = 91;
const backslash = 92;
const closeList = 93;
const openRecord = 123;
const closeRecord = 125;

const nullWord = word('null');
const refused = [word('{"swapped"'), word(':false,"cur'), word('rent":')] as const;

/** Lists nested deeper than this fall back to `JSON.parse`. */
const maxListDepth = 8;

/**
 * Scans JSON values directly from the bytes of a line.
 *
 * Callers must check the byte after a value, because the token may continue, as in `1.5` or `nullx`.
 */
abstract class JsonValueLine extends ByteLine {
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
    return this.#known.get(this, from, at + 1);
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
    return this.at <= from ? undefined : this.#known.get(this, from, this.at);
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

interface Middle {
  readonly type: EventType;
  readonly f: string;
}

interface Known extends Middle {
  readonly length: number;
  /** The bytes of the text, in groups of eight. The last group may overlap the previous group. */
  readonly groups: Float64Array;
}

const bits = 8;

/**
 * Caches the middle section of JSON lines, between the process and the key: `,"type":"ok","f":"read","key":`. A history
 * has only a few distinct middle sections, and comparing one as a whole is much faster than parsing its five parts.
 */
class Middles {
  readonly #known: (Known | undefined)[] = Array.from({ length: 2 ** bits }, () => undefined);

  /** Returns the cached middle that starts at `from`, if any. At least 32 bytes must follow. */
  at(view: DataView, from: number): Known | undefined {
    const known = this.#known[hashSlot(view, from)];
    if (known === undefined || from + known.length > view.byteLength) return undefined;
    const { groups, length } = known;
    const last = groups.length - 1;
    for (let group = 0; group < last; group++)
      if (view.getFloat64(from + 8 * group, true) !== groups[group]) return undefined;
    return view.getFloat64(from + length - 8, true) === groups[last] ? known : undefined;
  }

  add(view: DataView, from: number, end: number, { type, f }: Middle): void {
    const groups = new Float64Array(Math.ceil((end - from) / 8)).map((_, group) =>
      view.getFloat64(Math.min(from + 8 * group, end - 8), true),
    );
    this.#known[hashSlot(view, from)] = { type, f, length: end - from, groups };
  }
}

/** Hashes the bytes that vary with the type and the function, in lines with or without spaces. */
const hashSlot = (view: DataView, from: number): number =>
  Math.imul(view.getInt32(from + 17, true) ^ Math.imul(view.getInt32(from + 22, true), 1_031), 0x9e3779b1) >>>
  (32 - bits);

/**
 * Returns two patterns for a field name that follows the character `before`: one without a space between them, and one
 * with a space.
 */
const named = (before: string, name: string): readonly [Word, Word] => [
  word(`${before}"${name}":`),
  word(`${before} "${name}":`),
];

const names = {
  index: named('{', 'index'),
  time: named(',', 'time'),
  process: named(',', 'process'),
  type: named(',', 'type'),
  f: named(',', 'f'),
  key: named(',', 'key'),
  value: named(',', 'value'),
  error: named(',', 'error'),
  node: named(',', 'node'),
} as const;
const invoke = word('"invoke"');
const ok = word('"ok"');
const fail = word('"fail"');
const info = word('"info"');
const nemesis = word('"nemesis"');

/**
 * Fast path for our JSON lines, which works directly on the bytes and so avoids a string and an extra object per line.
 * It handles lines whose fields are in the order that `formatJsonLine` writes. Any other line, including a malformed
 * one, falls back to the general reader.
 */
export class JsonLineScanner extends JsonValueLine implements LineScanner<HistoryEvent> {
  readonly #middles = new Middles();

  scan(from: number): HistoryEvent | undefined {
    this.at = from;
    if (!this.#takeName(names.index)) return undefined;
    const index = this.takeNumber();
    if (index < 0 || !this.#takeName(names.time)) return undefined;
    const time = this.takeNumber();
    if (time < 0 || !this.#takeName(names.process)) return undefined;
    const process: HistoryEvent['process'] = this.take(nemesis) ? 'nemesis' : this.takeNumber();
    const middle = process === -1 ? undefined : this.#middle();
    if (middle === undefined) return undefined;
    const { type, f } = middle;
    const key = this.takeValue(maxListDepth);
    if (key === undefined || !this.#takeName(names.value)) return undefined;
    const value = this.takeValue(maxListDepth);
    if (value === undefined) return undefined;
    const event: HistoryEvent = { index, time, process, type, f, key, value };
    return this.bytes[this.at] === comma ? this.#withRest(event) : this.takeEnd() ? event : undefined;
  }

  #middle(): Middle | undefined {
    const known = this.#middles.at(this.view, this.at);
    if (known === undefined) return this.#newMiddle();
    this.at += known.length;
    return known;
  }

  #newMiddle(): Middle | undefined {
    const from = this.at;
    const type = this.#takeName(names.type) ? this.#type() : undefined;
    const f = type !== undefined && this.#takeName(names.f) ? this.takeText() : undefined;
    if (type === undefined || typeof f !== 'string' || f === '' || !this.#takeName(names.key)) return undefined;
    this.#middles.add(this.view, from, this.at, { type, f });
    return { type, f };
  }

  #takeName(name: readonly [Word, Word]): boolean {
    if (!this.take(name[0]) && !this.take(name[1])) return false;
    this.takeByte(space);
    return true;
  }

  #type(): EventType | undefined {
    if (this.take(invoke)) return 'invoke';
    if (this.take(ok)) return 'ok';
    if (this.take(info)) return 'info';
    return this.take(fail) ? 'fail' : undefined;
  }

  #withRest(event: HistoryEvent): HistoryEvent | undefined {
    if (!this.#takeName(names.error)) return this.#withNode(event);
    const error = this.takeValue(0);
    if (error === undefined || !isError(error)) return undefined;
    if (this.bytes[this.at] === comma) return this.#withNode({ ...event, error });
    return this.takeEnd() ? { ...event, error } : undefined;
  }

  #withNode(event: HistoryEvent): HistoryEvent | undefined {
    const node = this.#takeName(names.node) ? this.takeText() : undefined;
    if (typeof node !== 'string' || !this.takeEnd()) return undefined;
    // List the fields explicitly, because object spread is several times slower, and most completions have a node.
    const { index, time, process, type, f, key, value, error } = event;
    return error === undefined ? { index, time, process, type, f, key, value, node } : { ...event, node };
  }
}

/**
 * Fast path for JSON with one Jepsen map per line and fields in any order, which works directly on the bytes. Any other
 * line, including a malformed one, falls back to the general reader.
 */
export class JsonMapScanner extends JsonValueLine implements LineScanner<JepsenMap> {
  readonly #fields = new MapFields((name) => `"${name}":`);

  scan(from: number): JepsenMap | undefined {
    this.at = from;
    if (!this.takeByte(openRecord)) return undefined;
    let position = 0;
    do {
      this.takeByte(space);
      const field = this.#fields.takeName(this, position++);
      if (field < 0) return undefined;
      this.takeByte(space);
      const value = field === Field.time ? this.#time() : this.takeValue(maxListDepth);
      if (value === undefined) return undefined;
      this.#fields.set(field, value);
    } while (this.takeByte(comma));
    return this.takeEnd() ? this.#fields.map() : undefined;
  }

  /** Scans integer times only. Fractional times fall back to the general reader, which keeps all their digits. */
  #time(): Value | undefined {
    const from = this.at;
    const number = this.takeNumber();
    if (number >= 0) return number;
    const end = this.at;
    this.at = from;
    const long = this.takeValue(0);
    return this.at === end ? long : undefined;
  }
}
