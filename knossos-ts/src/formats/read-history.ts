/** Reads a history in any format, event by event, so that the text need not fit into memory. */
import type { HistoryEvent, Value } from '../history/operation.ts';
import { formats } from './catalogue.ts';
import {
  detectFormat,
  detectIndependent,
  detectVersions,
  endsInFirstEvent,
  enoughToDetect,
  type Head,
  createReader,
} from './detect.ts';
import { FieldClocks } from './events/field-clocks.ts';
import { type EventReader, type FormatName, type FormatOptions, maxEventLength, type ReaderOptions } from './format.ts';
import { Interpretations, type OnInterpretation } from './interpretations.ts';
import type { LineOrder } from './line-order.ts';
import { decodePiece, type Piece } from './piece.ts';
import { tooLong } from './text/text-lines.ts';
import { BrokenRule, WellFormed } from './events/well-formed.ts';

export interface ReadOptions extends FormatOptions {
  /** The format of the text. Default: detected from its start. */
  readonly format?: FormatName;
}

/**
 * Reads the events of a text, given whole or in pieces that may be split anywhere (see `Piece`). The text is read
 * lazily, so the events can be iterated only once.
 * @throws HistoryError during iteration, with the line that is malformed or makes the history invalid.
 */
export function readHistory(text: string | Iterable<Piece>, options: ReadOptions = {}): HistoryReading {
  return new HistoryReading(typeof text === 'string' ? [text] : text, options);
}

/**
 * Reads events without interpreting them, so that they can be sorted: the `value` of each event is its `EventFields`.
 */
export const readAsWritten = (
  pieces: Iterable<Piece>,
  options: ReadOptions & Pick<ReaderOptions, 'allFields' | 'timeField'>,
): HistoryReading => new HistoryReading(pieces, options, true);

export class HistoryReading implements Iterable<HistoryEvent> {
  readonly format: FormatName;
  /** Whether values are read as `[key value]`. This matters only for EDN and JSON. */
  readonly independent: boolean;
  /** Whether the values of registers are `[version value]`; only the value is kept. */
  readonly versioned: boolean;
  /** The unknown fields that may be timestamps. Available after iteration. */
  readonly clocks: FieldClocks;
  readonly #reader: EventReader;
  readonly #rules: WellFormed;
  readonly #head: Piece;
  readonly #pieces: Iterator<Piece>;
  /** Whether lines end with CR only, as some spreadsheets write them. */
  #endsInReturns = false;

  readonly #asWritten: boolean;

  readonly #interpretations = new Interpretations();

  constructor(pieces: Iterable<Piece>, { format, ...given }: ReadOptions, asWritten: boolean = false) {
    const onInterpretation: OnInterpretation = (kind, line, name) => {
      if (kind === 'fields') this.#interpretations.add(kind, line, name);
      given.onInterpretation?.(kind, line, name);
    };
    this.clocks = new FieldClocks(given);
    const options = { ...given, onInterpretation, clocks: this.clocks };
    this.#asWritten = asWritten;
    this.#pieces = pieces[Symbol.iterator]();
    const { text: written, piece } = this.#readHead();
    this.#endsInReturns = !written.includes('\n') && /\r./.test(written);
    const text = decodePiece(this.#withNewlines(written));
    const head = { text, piece: this.#withNewlines(piece) };
    this.#head = head.piece;
    this.format = format ?? detectFormat(text);
    this.#rules = new WellFormed(this.format, options);
    this.independent = options.independent ?? detectIndependent(this.format, head) ?? true;
    const { independent } = this;
    this.versioned = independent && detectVersions(this.format, head);
    const { versioned } = this;
    this.#reader = createReader(this.format, text, { ...options, independent, versioned, asWritten });
  }

  /** The line of the last event, from 1. */
  get line(): number {
    return this.#reader.line;
  }

  /** Describes the incomplete last event if one was dropped. Available after iteration. */
  get torn(): string | undefined {
    return this.#reader.torn?.message;
  }

  /** The initial value of every key, if the format defines one. Pass it to `check` as `initial`. */
  get initial(): Value | undefined {
    return formats[this.format].initial;
  }

  /** False if the history records only the order within each process. Available after iteration. */
  get hasRealTime(): boolean {
    return this.#rules.hasRealTime;
  }

  /** The names of the ignored fields that could change a verdict. Available after iteration. */
  get ignoredFields(): readonly string[] {
    return [...new Set([...this.#interpretations.fields, ...this.clocks.unclear])];
  }

  /** Describes the first line whose time is out of order, if the events have no indices. Available after iteration. */
  get disorder(): string | undefined {
    const { order } = this.#reader;
    return order === 'index' ? undefined : order?.disorder?.what;
  }

  /** The source of the event order: indices, times or lines. */
  get order(): LineOrder | 'index' | undefined {
    return this.#reader.order;
  }

  /** Yields the events in the order of the lines. */
  [Symbol.iterator](): CheckedEvents {
    if (this.#asWritten) return this.#events((event) => event);
    const rules = this.#rules;
    return this.#events((event) => rules.checked(event, this.#reader.line));
  }

  /**
   * Yields the events in line order, and checks that their times agree with that order.
   * @throws BrokenRule at the first time that is out of order.
   */
  inOrder(): CheckedEvents {
    const rules = this.#rules;
    const { order } = this.#reader;
    return this.#events((event) => {
      const disorder = order === 'index' ? undefined : order?.disorder;
      if (disorder !== undefined) throw new BrokenRule(disorder.what, { line: disorder.line });
      return rules.checked(event, this.#reader.line);
    });
  }

  #events(checked: (event: HistoryEvent) => HistoryEvent): CheckedEvents {
    const first = [this.#head];
    const pieces = { next: () => first.pop() ?? this.#next(), close: () => void this.#pieces.return?.() };
    return new CheckedEvents(this.#reader, pieces, checked);
  }

  /** Returns enough text to detect the format. */
  #readHead(): Head {
    let text = '';
    let first: Piece | undefined;
    let needsLine: boolean | undefined;
    for (let piece = this.#next(); piece !== undefined; piece = this.#next()) {
      // Keep the raw piece only if the head consists of that single piece, because reading the next piece may overwrite
      // its bytes.
      first = text === '' ? piece : undefined;
      const added = decodePiece(piece);
      text += added;
      if (text.length < enoughToDetect) continue;
      needsLine ??= endsInFirstEvent(text);
      if (!needsLine || added.includes('\n')) break;
      if (text.length > maxEventLength) throw tooLong(1);
    }
    return { text, piece: first ?? text };
  }

  #next(): Piece | undefined {
    const { done, value } = this.#pieces.next();
    return done === true ? undefined : this.#withNewlines(value);
  }

  #withNewlines(piece: Piece): Piece {
    return this.#endsInReturns ? decodePiece(piece).replaceAll('\r', '\n') : piece;
  }
}

export interface Pieces {
  /** Returns the next piece, or undefined after the last one. */
  next(): Piece | undefined;
  /** Called at the end, after an error, or when iteration stops early. */
  close(): void;
}

/**
 * Iterates over the validated events of all pieces of a text. This is a class because a generator would make scanning
 * take a third longer.
 */
export class CheckedEvents implements IterableIterator<HistoryEvent> {
  readonly #reader: EventReader;
  readonly #pieces: Pieces;
  readonly #checked: (event: HistoryEvent) => HistoryEvent;
  #events: Iterator<HistoryEvent> = [].values();
  #isLast = false;

  constructor(reader: EventReader, pieces: Pieces, checked: (event: HistoryEvent) => HistoryEvent) {
    this.#reader = reader;
    this.#pieces = pieces;
    this.#checked = checked;
  }

  [Symbol.iterator](): this {
    return this;
  }

  next(): IteratorResult<HistoryEvent, undefined> {
    try {
      const next = this.#events.next();
      const event = next.done === true ? this.#firstOfNextPiece() : next.value;
      return { done: event === undefined, value: event && this.#checked(event) } as IteratorResult<
        HistoryEvent,
        undefined
      >;
    } catch (error) {
      this.return();
      throw error;
    }
  }

  return(): IteratorResult<HistoryEvent, undefined> {
    this.#isLast = true;
    this.#events = [].values();
    this.#pieces.close();
    return { done: true, value: undefined };
  }

  #firstOfNextPiece(): HistoryEvent | undefined {
    while (!this.#isLast) {
      const piece = this.#pieces.next();
      this.#isLast = piece === undefined;
      this.#events = (piece === undefined ? this.#reader.end() : this.#reader.push(piece))[Symbol.iterator]();
      const first = this.#events.next();
      if (first.done !== true) return first.value;
    }
    return this.return().value;
  }
}
