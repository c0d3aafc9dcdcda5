/**
 * Reads and writes histories in EDN, as a sequence of maps or one list of maps. jepsen-events.ts describes how Jepsen's
 * maps differ from our events.
 */
import { HistoryError, lineError } from '../../history/history-error.ts';
import type { HistoryEvent, Value } from '../../history/operation.ts';
import { showKey } from '../../history/value.ts';
import { EdnLineScanner } from './edn-line-scanner.ts';
import { EdnMap, EdnSet, Keyword, Literal, Tagged, type Edn, EndOfText, readEdn } from './edn-text.ts';
import { ednToValue, writeEdn } from './edn-values.ts';
import { writtenTime } from '../exact-times.ts';
import { excerpt } from '../text/excerpt.ts';
import { FormCutter, rejectTrailing, type Cut } from '../text/form-cutter.ts';
import { maxEventLength, type EventReader, type Format, type FormatOptions, type ReaderOptions } from '../format.ts';
import { JepsenEvents, jepsenFields, resultsFileError, type JepsenMap } from '../events/jepsen-events.ts';
import { asJepsen, withInvocations } from '../events/jepsen-output.ts';
import type { LineOrder } from '../line-order.ts';
import type { Unused } from '../operation-fields.ts';
import { decodePiece, type Piece } from '../piece.ts';
import { ScannedLines, type LineReader } from '../text/scanned-lines.ts';
import { tooLong } from '../text/text-lines.ts';
import { isTransaction } from '../events/transaction-values.ts';
import { mayBeIncomplete, rejectUnprinted } from './unprinted.ts';

export const edn: Format = {
  title: 'EDN maps, as written by Jepsen and Knossos',
  read: (options) => new EdnReader(options),
  interpret: (options) => {
    const events = new JepsenEvents(options, keyword);
    return (fields) => {
      const event = events.event(fields);
      rejectUnprinted(event, fields.line);
      return event;
    };
  },
  write: formatEdnLines,
};

/**
 * Parses a sequence of maps, or one list of maps. A missing `:index` defaults to the position of the event, and a
 * missing `:time` to the index.
 * @throws HistoryError with the line of the first form that is not an event.
 */
export function parseEdn(text: string, options: FormatOptions = {}): HistoryEvent[] {
  const reader = new EdnReader(options);
  const events = [...reader.push(text), ...reader.end()];
  if (reader.torn !== undefined) throw reader.torn;
  return events;
}

class EdnReader implements EventReader, LineReader<JepsenMap> {
  readonly #cutter = new FormCutter({ hasComments: true });
  readonly #events: JepsenEvents;
  readonly #options: ReaderOptions;
  /**
   * Text that must wait for more input, because it ends with something that precedes a form, such as a discarded form
   * (`#_`).
   */
  #pending: Cut | undefined;
  #scanner: EdnLineScanner | undefined;
  line = 0;
  torn: Error | undefined;

  constructor(options: ReaderOptions) {
    this.#events = new JepsenEvents(options, keyword);
    this.#options = options;
  }

  get order(): LineOrder {
    return this.#events.order;
  }

  get hasKeylessEvents(): boolean {
    return this.#events.hasKeylessEvents;
  }

  get isInside(): boolean {
    return this.#pending !== undefined || !this.#cutter.isBetweenForms;
  }

  push(piece: Piece): Iterable<HistoryEvent> {
    if (typeof piece === 'string' || this.#events.isAsWritten) return this.read(decodePiece(piece));
    return new ScannedLines((this.#scanner ??= new EdnLineScanner()), this, piece);
  }

  scanned(map: JepsenMap): HistoryEvent {
    map.line = this.line = this.#cutter.skipLine();
    return this.#events.event(map);
  }

  *read(text: string): Generator<HistoryEvent> {
    for (const cut of this.#cutter.push(text)) {
      const whole = this.#pending === undefined ? cut : { ...this.#pending, text: this.#pending.text + cut.text };
      if (whole.text.length > maxEventLength) throw tooLong(whole.line);
      const forms = this.#forms(whole);
      this.#pending = forms === undefined ? whole : undefined;
      yield* this.#eventsOf(forms ?? [], cut);
    }
  }

  /**
   * Ends the input. An incomplete form on the last line is dropped and reported as `torn`. An incomplete form that
   * spans several lines is an error instead: a bracket is missing further up, and the events after it must not be
   * dropped silently.
   */
  *end(): Generator<HistoryEvent> {
    const cut = this.#cutter.end();
    const { line, isOpen } = cut;
    const rest = this.#pending === undefined ? cut : { ...this.#pending, text: this.#pending.text + cut.text };
    try {
      yield* this.#eventsOf(readEdn(rest.text, rest.line), cut);
      if (isOpen)
        throw new EndOfText(`Line ${line}: expected ] to close the list, found the end of the text`, { line });
    } catch (error) {
      if (!(error instanceof HistoryError) || !isOpen || rest.text.trim().includes('\n')) throw error;
      this.torn = error;
    }
  }

  #forms({ text, line }: Cut): Edn[] | undefined {
    try {
      return readEdn(text, line);
    } catch (error) {
      if (error instanceof EndOfText && text.includes('#')) return undefined;
      throw error;
    }
  }

  *#eventsOf(forms: readonly Edn[], cut: Cut): Generator<HistoryEvent> {
    for (const form of forms) {
      rejectTrailing(cut);
      const inner = withoutTag(form);
      if (Array.isArray(inner)) yield* this.#eventsOf(inner as readonly Edn[], cut);
      else if (inner instanceof EdnMap) {
        this.line = inner.line;
        if (cut.text.includes('#{') && holdsSet(inner.entries.filter(isResult)))
          this.#options.onInterpretation?.('sets', inner.line);
        const event = this.#events.event(...toJepsenMap(inner, this.#options));
        if (!this.#events.isAsWritten && mayBeIncomplete(cut.text)) rejectUnprinted(event, inner.line);
        yield event;
      } else throw notAMap(inner, cut);
    }
  }
}

const keyword = (name: string): string => `:${name}`;

function notAMap(form: Edn, { text, line }: Cut): HistoryError {
  const at = line + ((/^\s*/.exec(text) ?? [''])[0].split('\n').length - 1);
  const shown = excerpt(writeEdn(ednToValue(form)));
  return lineError(at, `expected a map such as {:process 0, :type :invoke, ...}, found ${shown}`);
}

/** Jepsen tags its operations: `#jepsen.history.Op{...}`. */
const withoutTag = (form: Edn): Edn => (form instanceof Tagged ? withoutTag(form.form) : form);

const isResult = ([key]: readonly Edn[]): boolean =>
  key instanceof Keyword && (key.name === 'value' || key.name === 'result');

/** Whether the form is a set with several elements, or a list that contains one. */
const holdsSet = (form: Edn): boolean =>
  form instanceof EdnSet ? form.items.length > 1 : Array.isArray(form) && (form as readonly Edn[]).some(holdsSet);

/** Converts a field that may be a name or a time, such as `#inst "..."`. Converting a stack trace would be slow. */
function toScalar(form: Edn): Value | undefined {
  const inner = withoutTag(form);
  return typeof inner !== 'object' || inner instanceof Keyword || inner instanceof Literal
    ? ednToValue(inner)
    : undefined;
}

function toJepsenMap({ entries, line }: EdnMap, options: ReaderOptions): [map: JepsenMap, unknown: Unused] {
  const { allFields = false } = options;
  const unknown: Unused = [];
  const fields: { [name: string]: Value } & JepsenMap = { line };
  for (const [key, form] of entries) {
    const name = key instanceof Keyword ? key.name : showKey(ednToValue(key));
    if (!(key instanceof Keyword && jepsenFields.has(name)) && name !== 'line') unknown.push([name, toScalar(form)]);
    if (!(key instanceof Keyword) || !(allFields ? name !== 'line' : jepsenFields.has(name))) continue;
    // Keep the time as text, so that none of its digits are lost.
    if (key.name === 'time' && form instanceof Literal) fields.time = form.text;
    else fields[key.name] = ednToValue(form instanceof Tagged && isTuple(form) ? form.form : form);
  }
  if (fields.process === undefined && entries.some(([key]) => key instanceof Keyword && key.name === 'valid?'))
    throw resultsFileError(line);
  return [fields, unknown];
}

/** Some versions of jepsen.independent tag their pairs. */
const isTuple = ({ tag }: Tagged): boolean => /(^|[./])tuple$/i.test(tag);

/**
 * Formats an event as one EDN map, without a newline. A completion repeats the input of its invocation, as Knossos
 * expects; without `invocation` the value is nil. The value is `[key value]`. An event without a key gets `:key nil`,
 * so that its value is not mistaken for such a pair. A transaction always gets a `:key` field.
 */
export function formatEdn(event: HistoryEvent, invocation?: HistoryEvent): string {
  const { index, process, node } = event;
  const { type, f, value, key, error, result } = asJepsen(event, invocation);
  return [
    `{:index ${index}, :time ${writtenTime(event)}, :process ${process === 'nemesis' ? ':nemesis' : process}`,
    `:type :${type}, :f ${formatFunction(f)}, :value ${f === 'txn' ? writeTransaction(value) : writeEdn(value)}`,
    ...(key === undefined ? [] : [`:key ${writeEdn(key)}`]),
    ...(result === undefined ? [] : [`:result ${writeEdn(result)}`]),
    ...(error === undefined ? [] : [`:error ${writeEdn(error)}`]),
    ...(node === undefined ? [] : [`:node ${JSON.stringify(node)}`]),
    ...(event.final === true ? [':final? true'] : []),
  ]
    .join(', ')
    .concat('}');
}

/** Returns the whole history, one line per event. Each completion repeats the input of its invocation. */
export function* formatEdnLines(events: Iterable<HistoryEvent>): Generator<string> {
  for (const [event, invocation] of withInvocations(events)) yield formatEdn(event, invocation);
}

/** Elle expects the functions of a transaction as keywords. */
const writeTransaction = (value: Value): string =>
  isTransaction(value)
    ? writeEdn(value.map(([name, ...rest]) => [typeof name === 'string' ? `:${name}` : (name ?? null), ...rest]))
    : writeEdn(value);

const formatFunction = (name: string): string =>
  /^[A-Za-z*!_?<>=.+-][\w*!?<>=.+/-]*$/.test(name) ? `:${name}` : JSON.stringify(name);
