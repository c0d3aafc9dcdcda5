/**
 * Reads the logs of Jepsen's etcd test, which Porcupine's tests use. They cover one register, and a line looks like
 * `INFO  jepsen.util - 0        :invoke :cas    [3 0]`. A failed cas means that the register had a different value, so
 * it counts as an observation. A read that timed out is a failure. The format has no keys, indices or times.
 */
import { tookEffect } from '../../history/results.ts';
import { HistoryError, lineError } from '../../history/history-error.ts';
import type { EventType, HistoryEvent, Value } from '../../history/operation.ts';
import { isList, showValue } from '../../history/value.ts';
import { readEdn } from './edn-text.ts';
import { ednToValue, writeEdn } from './edn-values.ts';
import { excerpt } from '../text/excerpt.ts';
import { cannotBeSorted, type EventReader, type Format, type FormatOptions } from '../format.ts';
import { asJepsen, withInvocations } from '../events/jepsen-output.ts';
import type { Piece } from '../piece.ts';
import { TextLines } from '../text/text-lines.ts';

export const porcupineJepsen: Format = {
  title: "Jepsen's logs of etcd, as used by Porcupine's tests: read, write and cas on one register",
  read: (options) => new LogReader(options),
  interpret: cannotBeSorted,
  write: function* (events) {
    for (const [event, invocation] of withInvocations(events)) yield formatLine(event, invocation);
  },
};

/** Matches a log line with an event. An error may follow the value. */
const operation = /^INFO\s+jepsen\.util\s+-\s+(\d+|:nemesis)\s+:(invoke|ok|fail|info)\s+:(\S+)\s+(\S[^\t]*)(?:\t.*)?$/;
/** Matches the other log lines, which are skipped. */
const other = /^(TRACE|DEBUG|INFO|WARN|ERROR|FATAL)\s+\S+\s+-\s+(?!\d|:)|^\s*$/;

class LogReader implements EventReader {
  readonly #lines = new TextLines();
  readonly #options: FormatOptions;
  #index = 0;
  torn: HistoryError | undefined;

  constructor(options: FormatOptions) {
    this.#options = options;
  }

  get line(): number {
    return this.#lines.number;
  }

  *push(piece: Piece): Generator<HistoryEvent> {
    for (const line of this.#lines.push(piece)) yield* this.#read(line);
  }

  *end(): Generator<HistoryEvent> {
    const last = this.#lines.end();
    if (last === undefined) return;
    const { line } = this;
    try {
      // A trailing number may be truncated: 12 may be the start of 123.
      if (/[^\]"})]$/.test(last))
        throw lineError(line, 'the last line has no newline and may be truncated; add one if the line is complete');
      yield* this.#read(last);
    } catch (error) {
      if (!(error instanceof HistoryError)) throw error;
      this.torn = error;
    }
  }

  *#read(text: string): Generator<HistoryEvent> {
    const { line } = this;
    const [, process = '', type, f = '', data = ''] = operation.exec(text) ?? [];
    if (type !== undefined) yield this.#event(process, type as EventType, f, this.#value(data));
    else if (!other.test(text)) {
      throw lineError(line, `expected a line such as INFO  jepsen.util - 0 :invoke :read nil, found ${excerpt(text)}`);
    }
  }

  #value(data: string): Value {
    const { line } = this;
    const [form, more] = readEdn(data, line);
    if (form !== undefined && more === undefined) return ednToValue(form);
    throw lineError(line, `expected one value, found ${excerpt(data)}`);
  }

  #event(process: string, type: EventType, f: string, value: Value): HistoryEvent {
    const index = this.#index++;
    const base = { index, time: index, f, key: null };
    if (process === ':nemesis') return { ...base, process: 'nemesis', type, value };
    const event = { ...base, process: Number(process), type };
    if (type === 'invoke') return { ...event, value: f === 'read' ? null : value };
    if (f === 'cas' && type === 'fail' && isList(value)) {
      this.#options.onInterpretation?.('observation', this.line);
      return { ...event, type: 'ok', value: { swapped: false } };
    }
    return { ...event, value: type === 'ok' ? value : null };
  }
}

function formatLine(event: HistoryEvent, invocation: HistoryEvent | undefined): string {
  const { process, key } = event;
  if (key !== null)
    throw new HistoryError(
      'This format (porcupine-jepsen) supports only a single object, and the history has keys; choose another format',
    );
  const { f, value, error, result, ...rest } = asJepsen(event, invocation);
  if (result !== undefined && f === 'cas') {
    throw new HistoryError(
      `This format (porcupine-jepsen) cannot represent a cas that returned ${showValue(result).slice(0, 60)}; choose another format`,
    );
  }
  const isUndone = result !== undefined && tookEffect(result, 'written') === false;
  const type = isUndone ? 'fail' : rest.type;
  const isRefused = error !== undefined && event.type === 'ok';
  const isLost = process !== 'nemesis' && (type === 'info' || (type === 'fail' && !isRefused));
  const data = isLost ? (type === 'info' ? ':timed-out' : ':failed') : writeEdn(value);
  return `INFO  jepsen.util - ${process === 'nemesis' ? ':nemesis' : process}\t:${type}\t:${f}\t${data}`;
}
