/**
 * Fast path for our JSON lines, which works directly on the bytes and so avoids a string and an extra object per line.
 * It handles lines whose fields are in the order that `formatJsonLine` writes. Any other line, including a malformed
 * one, falls back to the general reader.
 */
import type { EventType, HistoryEvent } from '../history/operation.ts';
import { isError } from './event-rules.ts';
import { Middles, type Middle } from './json-line-middles.ts';
import { maxListDepth, JsonValueLine } from './json-value-line.ts';
import type { LineScanner } from './scanned-lines.ts';
import { word, type Word } from './word.ts';

const [space, comma] = [32, 44] as const;

/** Returns a field name preceded by the byte `before`, in two variants: without and with a space between them. */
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
const [invoke, ok, fail, info] = [word('"invoke"'), word('"ok"'), word('"fail"'), word('"info"')] as const;
const nemesis = word('"nemesis"');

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
    // Most completions of a run have a node, and object spread is several times slower.
    const { index, time, process, type, f, key, value, error } = event;
    return error === undefined ? { index, time, process, type, f, key, value, node } : { ...event, node };
  }
}
