/**
 * The native format of harness: one JSON object per line and event, with the fields of `HistoryEvent` in order. If the
 * writer crashed in the middle of a line, that line is recognized by its missing newline.
 */
import { HistoryError, lineError } from '../../history/history-error.ts';
import type { HistoryEvent, Value } from '../../history/operation.ts';
import { isRecord } from '../../history/value.ts';
import { invalidEventError, isEvent, isType, type Fields } from '../events/event-rules.ts';
import { ExactTimes, withWrittenTime, writtenTime, type WrittenTime } from '../exact-times.ts';
import type { EventFields, EventReader, Format, ReaderOptions } from '../format.ts';
import { findNode, reportField } from '../events/ignored-fields.ts';
import { reportIgnored, unknownFieldsOf } from '../events/jepsen-events.ts';
import { JsonLineScanner } from './json-line-scanner.ts';
import { JsonObjects, tooDeep } from './json-objects.ts';
import { describeInvalidJson, isTooDeep, readLooseJson, writeJson, writtenNumber } from '../text/json-text.ts';
import { isNonClient, mutators, readers } from '../events/names.ts';
import { decodePiece, type Piece } from '../piece.ts';
import { ScannedLines, type LineReader } from '../text/scanned-lines.ts';
import { TextLines } from '../text/text-lines.ts';

export const jsonLines: Format = {
  title: 'one JSON object per line, as written by harness',
  read: (options) => new JsonLinesReader(new OwnEvents(options)),
  interpret: () => {
    const times = new ExactTimes();
    return (fields) => toEvent(fields, fields['time'], fields.line, times);
  },
  write: function* (events) {
    for (const event of events) yield formatJsonLine(event);
  },
};

/**
 * Formats an event as one line, without a newline. A bigint is written as plain digits, which JSON allows but
 * `JSON.parse` would round.
 */
export function formatJsonLine(event: HistoryEvent): string {
  return formatLine(event, writtenTime(event));
}

/** Like `formatJsonLine`, but writes `event.time` instead of the time as it was read. */
export const formatPlainLine = (event: HistoryEvent): string => formatLine(event, event.time);

function formatLine(event: HistoryEvent, time: WrittenTime): string {
  const { process, error, node } = event;
  const who = process === 'nemesis' ? '"nemesis"' : process;
  let line = `{"index":${event.index},"time":${time},"process":${who},"type":"${event.type}","f":${JSON.stringify(event.f)},"key":${writeJson(event.key)},"value":${writeJson(event.value)}`;
  if (error !== undefined) line += `,"error":{"code":${error.code},"text":${JSON.stringify(error.text)}}`;
  if (node !== undefined) line += `,"node":${JSON.stringify(node)}`;
  if (event.final === true) line += ',"final":true';
  return `${line}}`;
}

export interface ParsedLines {
  readonly events: HistoryEvent[];
  /** Whether the last line was incomplete; it was dropped. */
  readonly torn: boolean;
}

/**
 * Parses a whole text.
 * @throws HistoryError with the number of the first malformed line, and what was expected there.
 */
export function parseJsonLines(text: string): ParsedLines {
  const reader = new JsonLinesReader(new OwnEvents({}));
  const events = [...reader.push(text), ...reader.end()];
  return { events, torn: reader.torn !== undefined };
}

/** Streams the events from lines that `formatPlainLine` wrote. */
export function* parsePlainLines(pieces: Iterable<Piece>): Generator<HistoryEvent> {
  const reader = new JsonLinesReader(new OwnEvents({}, plainTimes));
  for (const piece of pieces) yield* reader.push(piece);
  yield* reader.end();
}

/** Returns a reader for our events when they are saved as one JSON list or span several lines each. */
export function createMultilineReader(options: ReaderOptions): EventReader {
  const events = new OwnEvents(options);
  return new MultilineReader((record, { line, text }) => events.event(record, line, text));
}

class MultilineReader extends JsonObjects {
  readonly order = 'index';
}

type Times = Pick<ExactTimes, 'at' | 'hasFractions'>;

const plainTimes: Times = { at: Number, hasFractions: false };

export class JsonLinesReader implements EventReader, LineReader<HistoryEvent> {
  readonly #lines = new TextLines();
  readonly #events: OwnEvents;
  #scanner: JsonLineScanner | undefined;
  readonly order = 'index';
  torn: HistoryError | undefined;

  constructor(events: OwnEvents) {
    this.#events = events;
  }

  get line(): number {
    return this.#lines.number;
  }

  get isInside(): boolean {
    return this.#lines.isInLine;
  }

  push(piece: Piece): Iterable<HistoryEvent> {
    if (typeof piece === 'string' || this.#events.areAsWritten) return this.read(decodePiece(piece));
    return new ScannedLines((this.#scanner ??= new JsonLineScanner()), this, piece);
  }

  scanned(event: HistoryEvent): HistoryEvent {
    this.#lines.number++;
    return this.#events.timed(event);
  }

  *end(): Generator<HistoryEvent> {
    const last = this.#lines.end();
    if (last === undefined || isBlank(last)) return;
    if (readLine(last) === undefined) this.torn = notJson(last, this.line);
    else yield this.#event(last);
  }

  *read(text: string): Generator<HistoryEvent> {
    for (const line of this.#lines.push(text)) if (!isBlank(line)) yield this.#event(line);
  }

  #event(text: string): HistoryEvent {
    const { line } = this;
    const parsed = readLine(text);
    if (parsed === undefined || !isRecord(parsed.value)) throw notJson(text, line);
    return this.#events.event(parsed.value, line, text);
  }
}

/** Matches a string. If the string names a field that is `undefined`, the group has the rest of that field. */
const stringOrUndefinedField = /"[^"\\]*(?:\\.[^"\\]*)*"(:undefined,?)?/g;

/** Version 1.1 wrote a missing field of a value as `"name":undefined`, so such a field counts as absent. */
const readLine = (line: string): ReturnType<typeof readLooseJson> =>
  readLooseJson(line) ??
  readLooseJson(line.replaceAll(stringOrUndefinedField, (text, rest?: string) => (rest === undefined ? text : '')));

/** Event lines start with a brace, so the slower `trim` is rarely needed. */
const isBlank = (line: string): boolean => !line.startsWith('{') && line.trim() === '';

const notJson = (piece: string, line: number): HistoryError =>
  lineError(line, `expected a JSON object, found ${describeInvalidJson(piece)}`);

export class OwnEvents {
  readonly #times: Times;
  readonly #options: ReaderOptions;
  /** Whether the `value` of each event is its `EventFields`. */
  readonly areAsWritten: boolean;

  constructor(options: ReaderOptions, times: Times = new ExactTimes()) {
    this.#times = times;
    this.#options = options;
    this.areAsWritten = options.asWritten === true;
  }

  /** `text` is the source from which `record` was parsed. */
  event(record: Fields, line: number, text: string): HistoryEvent {
    const times = this.#times;
    const time = writtenNumber(text, 'time', record['time'], times.hasFractions);
    const unknown = unknownFieldsOf(record);
    const node = record['node'] ?? findNode(unknown, line, this.#options);
    const named = node === undefined || node === record['node'] ? record : { ...record, node };
    const event = toEvent(named, time, line, times);
    reportIgnored(record['process'] as Value, unknown, line, this.#options);
    if (typeof (record['final'] ?? record['final?'] ?? false) !== 'boolean')
      this.#options.onInterpretation?.('finalNotBoolean', line);
    if ('result' in record) reportField('result', line, this.#options);
    return this.areAsWritten ? { ...event, value: { ...named, time, line } as EventFields } : event;
  }

  /**
   * Converts the time of a scanned event from the integer as written to a time that is comparable with those of other
   * events.
   */
  timed(event: HistoryEvent): HistoryEvent {
    const written = event.time;
    const time = this.#times.at(written, event.index) ?? written;
    return time === written ? event : withWrittenTime({ ...event, time }, written);
  }
}

/** Validates a record and converts it to an event. `written` is the time with all its digits. */
function toEvent(record: Fields, written: unknown, line: number, times: Times): HistoryEvent {
  const rawIndex = record['index'];
  const exact = written === undefined ? undefined : times.at(written, typeof rawIndex === 'number' ? rawIndex : 0);
  const timed = exact === undefined || exact === record['time'] ? record : { ...record, time: exact };
  const value = isEvent(timed) ? timed : withDefaults(timed);
  // A record that is nested too deeply may lack fields only because the file is in another format: format detection
  // cannot parse such a record, so it may have chosen this reader by mistake. Report the depth, which is the real
  // cause.
  if (!isEvent(value)) throw isTooDeep(record) ? tooDeep(line) : invalidEventError(value, line);
  const { index, time, process, type, f, key, value: data, error, node } = value;
  if (isTooDeep(data) || isTooDeep(key)) throw tooDeep(line);
  const plain = { index, time, process, type, f, key, value: data };
  const event = record['final'] === true || record['final?'] === true ? { ...plain, final: true as const } : plain;
  if (error === undefined) return withWrittenTime(node === undefined ? event : { ...event, node }, written);
  return withWrittenTime(node === undefined ? { ...event, error } : { ...event, error, node }, written);
}

/** Normalizes records from other programs, in which empty fields may be missing or null and errors may be strings. */
function withDefaults(written: Fields): Fields {
  const { error = null, node = null, ...event } = written;
  const { process, type, f, key, value } = event as { readonly [name: string]: Value };
  return {
    ...event,
    ...(isNonClient(process, f, value) ? { process: 'nemesis', key: key ?? null, value: value ?? null } : {}),
    ...(key === undefined && type !== 'invoke' ? { key: null } : {}),
    ...(value === undefined && mayLackValue(type, typeof f === 'string' ? f : '') ? { value: null } : {}),
    ...(error === null || error === ''
      ? {}
      : { error: typeof error === 'string' ? { code: null, text: error } : error }),
    ...(node === null ? {} : { node: typeof node === 'number' ? String(node) : node }),
  };
}

/**
 * Whether an event may omit its value. Omission is not allowed where the missing value could have been a zero, because
 * reading that zero as null would make a correct store appear to invent values.
 */
function mayLackValue(type: unknown, f: string): boolean {
  if (type === 'invoke') return readers.has(f);
  return type === 'ok' ? mutators.has(f) : isType(type);
}
