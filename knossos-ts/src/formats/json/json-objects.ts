/** Reads a sequence or list of JSON objects in any line layout, and converts each to an event or another item. */
import { HistoryError, lineError } from '../../history/history-error.ts';
import type { HistoryEvent, Value } from '../../history/operation.ts';
import { FormCutter, rejectTrailing, type Cut } from '../text/form-cutter.ts';
import { maxValueDepth, maxEventLength } from '../format.ts';
import { describeInvalidJson, isTooDeep, readJson, readLooseJson } from '../text/json-text.ts';
import { decodePiece, type Piece } from '../piece.ts';

export type JsonRecord = { readonly [name: string]: Value };

export class JsonObjects<Item = HistoryEvent> {
  readonly #cutter = new FormCutter({ hasComments: false });
  readonly #convert: (record: JsonRecord, form: Cut) => Item;
  line = 0;
  torn: Error | undefined;

  /** `convert` turns an object and its source text into an item. */
  constructor(convert: (record: JsonRecord, form: Cut) => Item) {
    this.#convert = convert;
  }

  /** Whether the last piece ended in the middle of an object. */
  get isInside(): boolean {
    return !this.#cutter.isBetweenForms;
  }

  push(piece: Piece): Iterable<Item> {
    return this.read(decodePiece(piece));
  }

  /**
   * Advances the line count past a single-object line that was parsed without the `FormCutter`. Returns the number of
   * that line.
   */
  protected skipLine(): number {
    return (this.line = this.#cutter.skipLine());
  }

  /**
   * Reads a piece of text. Most files have one object per line, and such lines are parsed without counting brackets.
   */
  *read(text: string): Generator<Item> {
    for (let start = 0; start < text.length;) {
      const end = text.indexOf('\n', start) + 1 || text.length;
      const line = text.slice(start, end);
      start = end;
      const record = this.#cutter.isBetweenForms ? parseObjectLine(line) : undefined;
      if (record === undefined) for (const cut of this.#cutter.push(line)) yield this.#event(cut);
      else yield this.#convert(record, { text: line, line: this.skipLine(), isAfterList: false });
    }
  }

  // oxlint-disable-next-line require-yield -- the text after the last object never holds an event
  *end(): Generator<Item> {
    const cut = this.#cutter.end();
    const text = trimCut(cut);
    const { line } = text;
    if (cut.isOpen) {
      this.torn = lineError(line, 'expected ] or }, found the end of the text');
      // An incomplete object that spans several lines means that a bracket is missing further up. Throw, so that the
      // events after it are not dropped silently.
      if (text.text.trimEnd().includes('\n')) throw this.torn;
    } else if (text.text !== '') throw notAnObject(text);
  }

  #event(cut: Cut): Item {
    const form = trimCut(cut);
    rejectTrailing(form);
    const value = readLooseJson(form.text)?.value;
    if (typeof value !== 'object' || value === null || Array.isArray(value)) throw notAnObject(form);
    const { line } = form;
    if (isTooDeep(value)) throw tooDeep(line);
    this.line = line;
    return this.#convert(value as JsonRecord, form);
  }
}

/** Parses a line that holds exactly one object. Returns undefined for any other line. */
function parseObjectLine(line: string): JsonRecord | undefined {
  if (!line.startsWith('{') || !line.endsWith('}\n') || line.length > maxEventLength) return undefined;
  const value = readJson(line)?.value;
  return value === undefined || isTooDeep(value) ? undefined : (value as JsonRecord);
}

export const tooDeep = (line: number): HistoryError =>
  lineError(line, `expected values nested at most ${maxValueDepth} deep`);

const notAnObject = ({ text, line }: Cut): HistoryError =>
  lineError(
    line,
    `expected a JSON object such as {"process": 0, "type": "invoke", ...}, found ${describeInvalidJson(text)}`,
  );

/** Strips the whitespace and comma before a form. */
function trimCut(cut: Cut): Cut {
  const { text } = cut;
  if (text.startsWith('{')) return cut;
  const [before = ''] = /^[\s,]*/.exec(text) ?? [];
  return { ...cut, text: cut.text.slice(before.length).trimEnd(), line: cut.line + before.split('\n').length - 1 };
}
