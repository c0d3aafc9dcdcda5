/**
 * The interface that all formats implement. A history is read in pieces, so that a file need not fit in memory, and is
 * written line by line.
 */
import type { EventType, HistoryEvent, Value } from '../history/operation.ts';
import type { OnInterpretation, OrderGuess } from './interpretations.ts';
import type { LineOrder } from './line-order.ts';
import type { Unused } from './operation-fields.ts';
import type { Piece } from './piece.ts';

export type FormatName =
  | 'jsonl'
  | 'edn'
  | 'json'
  | 'porcupine-kv'
  | 'porcupine-jepsen'
  | 'operations-json'
  | 'csv'
  | 'plume';

/** Options that tell the reader how to interpret a file, where the file itself does not say. */
export interface FormatOptions {
  /**
   * Whether values are `[key value]` pairs, as created by jepsen.independent. Default: true. If true, a value that is
   * not a pair is an error. A single-object history in which every value looks like a pair is misread as having keys,
   * but this cannot happen if the history has reads. Transactions have no key. An explicit `key` field always takes
   * precedence, even if it is nil.
   */
  readonly independent?: boolean;
  /**
   * Whether an ok read of nil matches any value, as in Knossos' own data. Such a read becomes a `fail`, which checkers
   * ignore. Default false.
   */
  readonly nilReadsMatchAnything?: boolean;
  /** The fields that are declared to be irrelevant. They are not reported, and cannot make a violation `unknown`. */
  readonly ignoreFields?: readonly string[];
  /** Called wherever the reader ignores or reinterprets data in a way that could change the verdict. */
  readonly onInterpretation?: OnInterpretation;
}

export interface ReaderOptions extends FormatOptions {
  /**
   * Whether to return events without interpreting them. The `value` of each event is then its `EventFields`. This lets
   * the caller sort the events first, which matters because the meaning of a completion depends on its invocation.
   * Default: false.
   */
  readonly asWritten?: boolean;
  /**
   * Whether to also keep the fields that no format interprets, such as `:poll-ms`. Applies only with `asWritten`.
   * Default: false.
   */
  readonly allFields?: boolean;
  /** The values of registers are `[version value]`. Default false. */
  readonly versioned?: boolean;
  /** The field to read in place of a missing `time`. */
  readonly timeField?: string;
  /**
   * The guess of a client's order to reverse. The operations that it concerns each get a process of their own, so a
   * session continues across an indeterminate operation, or tied calls have no order.
   */
  readonly reversedGuess?: OrderGuess['kind'];
  /** Receives the unknown fields of the events that have neither a time nor an index. */
  readonly clocks?: { add(process: number, type: EventType, fields?: Unused): void };
}

/** The fields of an event as written, with all digits of its time, and the line on which it starts. */
export interface EventFields {
  readonly line: number;
  readonly [name: string]: Value;
}

export interface Format {
  /** Description for the help text: who uses the format, and what it looks like. */
  readonly title: string;
  /** The initial value of every key, if the format defines one. */
  readonly initial?: Value;
  readonly read: (options: ReaderOptions) => EventReader;
  /**
   * Returns a function that converts the fields from an `asWritten` reader to an event. That function must be called in
   * event order.
   */
  readonly interpret: (options: ReaderOptions) => (fields: EventFields) => HistoryEvent;
  /** Yields lines without newlines. */
  readonly write: (events: Iterable<HistoryEvent>) => Iterable<string>;
}

/** Reads a text in pieces that may end anywhere, and yields each event as soon as it is complete. */
export interface EventReader {
  /** The 1-based line on which the last event starts. */
  readonly line: number;
  /** The error for an incomplete last event, which was dropped. Undefined if the text is complete. */
  readonly torn: Error | undefined;
  /**
   * Whether any event is explicitly marked as having no key. Our writers mark every such event, so if one mark is
   * present, all unmarked events have a key.
   */
  readonly hasKeylessEvents?: boolean;
  /** The source of the event order. Undefined if the events cannot be sorted. */
  readonly order?: LineOrder | 'index';
  /** Reads the next piece. @throws HistoryError with the malformed line and what was expected there. */
  push(piece: Piece): Iterable<HistoryEvent>;
  /** Yields the remaining events. Call it after the last piece. */
  end(): Iterable<HistoryEvent>;
}

/** The `interpret` function of formats whose events cannot be sorted, because their reader has no `order`. */
export const cannotBeSorted: Format['interpret'] = () => () => {
  throw new Error('The events of this format cannot be sorted');
};

/** The maximum length of an event in characters. A longer event means that the input is not a history. */
export const maxEventLength: number = 2 ** 26;

/** Maximum nesting depth of values. No data type needs more, and recursive functions would overflow the stack. */
export const maxValueDepth: number = 200;
