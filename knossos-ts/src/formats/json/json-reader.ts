/**
 * Reads and writes the JSON of Jepsen's tools, such as elle-cli: Jepsen's maps with strings for keywords, as a sequence
 * or one list. Transactions are lists of parts such as `["append", 3, 1]`. Integers are exact.
 */
import { writtenTime } from '../exact-times.ts';
import type { Format, ReaderOptions } from '../format.ts';
import type { HistoryEvent, Value } from '../../history/operation.ts';
import { isList } from '../../history/value.ts';
import { JepsenEvents, resultsFileError, unknownFieldsOf, type JepsenMap } from '../events/jepsen-events.ts';
import { asJepsen, withInvocations } from '../events/jepsen-output.ts';
import { JsonMapScanner } from './json-line-scanner.ts';
import { JsonObjects, type JsonRecord } from './json-objects.ts';
import type { LineOrder } from '../line-order.ts';
import { writeJson, writtenNumber } from '../text/json-text.ts';
import { keywordName } from '../events/names.ts';
import type { Piece } from '../piece.ts';
import { ScannedLines, type LineReader } from '../text/scanned-lines.ts';

export const json: Format = {
  title: "a JSON list of Jepsen's maps, as used by elle-cli",
  read: (options) => new JsonReader(options),
  interpret: (options) => {
    const events = new JepsenEvents(options, quoted);
    return (fields) => events.event(fields);
  },
  write: formatJson,
};

const quoted = (name: string): string => JSON.stringify(name);

/** Some programs keep the colons of EDN in the names of fields. */
const withoutColons = (record: JsonRecord): JsonRecord =>
  Object.fromEntries(Object.entries(record).map(([name, value]) => [keywordName(name) ?? name, value]));

class JsonReader extends JsonObjects implements LineReader<JepsenMap> {
  readonly #events: JepsenEvents;
  #scanner: JsonMapScanner | undefined;

  constructor(options: ReaderOptions) {
    const events = new JepsenEvents(options, quoted);
    super((record, { line, text }) => {
      const hasColons = ':process' in record;
      const map: JepsenMap = Object.assign(hasColons ? withoutColons(record) : record, { line });
      if (map.process === undefined && 'valid?' in record) throw resultsFileError(line);
      const time = writtenNumber(text, hasColons ? ':time' : 'time', map.time, events.times.hasFractions) as
        | Value
        | undefined;
      if (time !== undefined) map.time = time;
      return events.event(map, unknownFieldsOf(map));
    });
    this.#events = events;
  }

  override push(piece: Piece): Iterable<HistoryEvent> {
    if (typeof piece === 'string' || this.#events.isAsWritten) return super.push(piece);
    return new ScannedLines((this.#scanner ??= new JsonMapScanner()), this, piece);
  }

  scanned(map: JepsenMap): HistoryEvent {
    map.line = this.skipLine();
    return this.#events.event(map);
  }

  get order(): LineOrder {
    return this.#events.order;
  }

  get hasKeylessEvents(): boolean {
    return this.#events.hasKeylessEvents;
  }
}

function* formatJson(events: Iterable<HistoryEvent>): Generator<string> {
  let last: string | undefined;
  for (const [event, invocation] of withInvocations(events)) {
    if (last !== undefined) yield `${last},`;
    const { index, process, node } = event;
    const { type, f, value, key, error, result } = asJepsen(event, invocation);
    const fields: { readonly [name: string]: Value } = {
      process,
      type,
      f,
      value,
      ...(key === undefined ? {} : { key }),
      ...(result === undefined ? {} : { result }),
      ...(error === undefined ? {} : { error: plainCode(error) }),
      ...(node === undefined ? {} : { node }),
      ...(event.final === true ? { 'final?': true } : {}),
    };
    // Write the time as text, because it may have more digits than a JavaScript number holds.
    const times = `{"index":${index},"time":${writtenTime(event)},`;
    last = `${last === undefined ? '[' : ' '}${times}${writeJson(fields).slice(1)}`;
  }
  yield last === undefined ? '[]' : `${last}]`;
}

/** Removes the colon from an error code, since JSON has no keywords: `["precondition-failed", 4]`. */
const plainCode = (error: Value): Value =>
  isList(error) ? error.map((part, at) => (at === 0 ? (keywordName(part) ?? part) : part)) : error;
