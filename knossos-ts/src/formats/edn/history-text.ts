/**
 * Reads Jepsen's human-readable files, `history.txt` and `jepsen.log`. Each line is an event with its process, type,
 * function and value, followed by an error if there was one: `0	:fail	:cas	[1 [2 3]]	:no-leader`. There are no indices
 * or times.
 */
import { readFirst } from './edn-text.ts';
import { ednToValue } from './edn-values.ts';
import { excerpt } from '../text/excerpt.ts';
import type { EventReader, ReaderOptions } from '../format.ts';
import { HistoryError, lineError } from '../../history/history-error.ts';
import type { HistoryEvent, Value } from '../../history/operation.ts';
import { JepsenEvents } from '../events/jepsen-events.ts';
import type { Piece } from '../piece.ts';
import { TextLines } from '../text/text-lines.ts';
import { mayBeIncomplete, rejectUnprinted } from './unprinted.ts';

const types = ':(?:invoke|ok|fail|info)';
const processes = '\\d+|:[a-z][\\w./-]{0,80}';
const operation = new RegExp(`^(${processes})\\s+(${types})\\s+(\\S+)\\s+(\\S.*)$`);
const startsOperation = new RegExp(`^(?:${processes})\\s+${types}\\s`);

/** Jepsen logs operations as jepsen.print since 0.3.12, and as jepsen.util before. Logback may shorten the name. */
const afterLogger = new RegExp(
  `\\bj(?:epsen)?\\.(?:util|print)\\b\\S{0,20}\\s+(?:[-:|]\\s+)?((?:${processes})\\s+${types}\\s.*)$`,
  'm',
);
/**
 * Matches an operation in a log that omits the logger name. Only the tabs then distinguish an operation from other
 * messages.
 */
const afterPrefix = new RegExp(`\\S +((?:${processes})\\t${types}\\t.*)$`, 'm');

/**
 * `history` is history.txt. In a `log` each line has a prefix with the logger name; an `unnamed-log` omits the name.
 */
type TextKind = 'history' | 'log' | 'unnamed-log';

/** Detects the kind of text, or returns undefined if none matches. A log starts with lines that are not operations. */
export function historyTextKind(head: string): TextKind | undefined {
  if (startsOperation.test(head)) return 'history';
  // Rule out EDN and JSON first, because the error in one of their events may quote a log line.
  if (/^[\s[(]*(?:[{;^]|#\S)/.test(head)) return undefined;
  if (afterLogger.test(head)) return 'log';
  if (afterPrefix.test(head)) return 'unnamed-log';
  // Also recognize a log by Jepsen's start message. A test may log so much during setup that no operation occurs in the
  // text used for detection.
  return /\bjepsen\.core\b\W+Running test/.test(head) ? 'log' : undefined;
}

export class HistoryText implements EventReader {
  readonly #lines = new TextLines();
  readonly #events: JepsenEvents;
  readonly #options: ReaderOptions;
  /** The pattern that finds the operation in a log line. Undefined for history.txt. */
  readonly #logged: RegExp | undefined;
  /** Whether the previous event had an error, which may continue over several lines. */
  #isAfterError = false;
  torn: HistoryError | undefined;

  constructor(kind: TextKind, options: ReaderOptions) {
    this.#logged = { history: undefined, log: afterLogger, 'unnamed-log': afterPrefix }[kind];
    this.#options = options;
    this.#events = new JepsenEvents(options, (name) => `:${name}`);
  }

  get line(): number {
    return this.#lines.number;
  }

  *push(piece: Piece): Generator<HistoryEvent> {
    for (const line of this.#lines.push(piece)) yield* this.#read(line);
  }

  *end(): Generator<HistoryEvent> {
    const last = this.#lines.end();
    if (last === undefined || this.#logged?.test(last) === false) return;
    // Read a last line without a newline only if it is clearly complete. A trailing number may be truncated: 12 may be
    // the start of 123.
    if (/(?:[\]"})]|\snil)\s*$/.test(last)) yield* this.#read(last);
    else if (last.trim() !== '')
      this.torn = this.#error('the last line has no newline and may be truncated; add one if the line is complete');
  }

  *#read(text: string): Generator<HistoryEvent> {
    const entry = this.#logged === undefined ? text : this.#logged.exec(text)?.[1];
    const [, process = '', type = '', f = '', data = ''] = operation.exec(entry ?? '') ?? [];
    if (type === '') {
      if (this.#logged !== undefined && entry !== undefined) this.#options.onInterpretation?.('logLines', this.line);
      if (this.#logged !== undefined || text.trim() === '' || (this.#isAfterError && !/^(\d+|:nemesis)\s+:/.test(text)))
        return;
      throw this.#error(`expected an operation such as 0 :invoke :read nil, found ${excerpt(text)}`);
    }
    const { line } = this;
    const { form, rest } = readFirst(data, line);
    if (/^\S/.test(rest)) {
      throw this.#error(
        `expected one value, found ${excerpt(data)}; if a spreadsheet added the quotes, use the original file`,
      );
    }
    this.#isAfterError = rest.trim() !== '';
    const event = this.#events.event({
      line,
      process: process.startsWith(':') ? process : Number(process),
      type,
      f,
      value: ednToValue(form),
      // This text format omits the other fields of a Jepsen event. If the caller wants all fields, mark the event as
      // abridged.
      ...(this.#options.allFields === true && { 'abridged?': true }),
      ...(this.#isAfterError ? { error: parseError(rest.trim(), data) } : {}),
    });
    if (!this.#events.isAsWritten && mayBeIncomplete(data)) rejectUnprinted(event, line);
    yield event;
  }

  #error(message: string): HistoryError {
    return lineError(this.line, message);
  }
}

/**
 * Parses the error of an event. Jepsen prints its strings without quotes, so `[:precondition-failed expected 1, but had
 * 4]` is a code followed by one string. If only digits follow the code, they are read as a number, unless the
 * operation's value (`data`) contains strings.
 */
function parseError(text: string, data: string): Value {
  const [, code, more = ''] = /^\[(:\S+?)\s*(?:\s(.*))?\]$/.exec(text) ?? [];
  if (code === undefined) return text;
  if (more === '') return [code];
  return [code, /^-?\d{1,15}$/.test(more) && !data.startsWith('"') && !/[[\s]"/.test(data) ? Number(more) : more];
}
