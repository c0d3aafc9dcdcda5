/** The CSV format: a header, then one row per operation with its call and return times. */
import { HistoryError, lineError } from '../history/history-error.ts';
import type { HistoryEvent, Value } from '../history/operation.ts';
import { excerpt } from './text/excerpt.ts';
import {
  cannotBeSorted,
  maxEventLength,
  type EventReader,
  type Format,
  type ReaderOptions,
  maxValueDepth,
} from './format.ts';
import { mayMatter } from './events/ignored-fields.ts';
import { isTooDeep, readJson, writeJson } from './text/json-text.ts';
import { OperationEvents } from './events/operation-events.ts';
import { roleOf } from './operation-fields.ts';
import { toRows } from './events/operation-output.ts';
import type { Piece } from './piece.ts';
import { TextLines, tooLong } from './text/text-lines.ts';
import { cutOff } from './text/whole-file.ts';

export const csv: Format = {
  title: 'a table with one row per operation, with its call and return times',
  read: (options) => new CsvReader(options),
  interpret: cannotBeSorted,
  write: function* (events) {
    yield 'client,op,key,value,result,status,error,node,call,return';
    for (const row of toRows(events, 'csv')) {
      const { client, op, key, value, result, status, error, node } = row;
      // Always write the value, even if it is null, because the reader does not accept an empty cell as the input of a
      // write.
      const cells = [optional(client), formatCell(op), optional(key), formatCell(value), optional(result), status];
      yield [...cells, optional(error), optional(node), row.call, row.return ?? ''].join(',');
    }
  },
};

const optional = (value: Value): string => (value === null ? '' : formatCell(value));

/** The header must be within this many lines. Any lines above it are skipped as a title. */
const maxTitleLines = 50;

interface Header {
  readonly separator: string;
  readonly names: readonly string[];
}

/** Parses the line as a header, which must have columns for the function, the call time and the return time. */
function parseHeader(line: string): Header | undefined {
  if (line.length > 2 ** 14) return undefined;
  for (const separator of [',', ';', '\t', '|']) {
    const names = new CsvRows(separator).push(line) ?? [];
    const roles = new Set(names.map(roleOf));
    const hasFunction = roles.has('f') || roles.has('type') || roles.has('input');
    if (hasFunction && roles.has('call') && roles.has('return')) return { separator, names };
  }
  return undefined;
}

export const isCsv = (head: string): boolean =>
  head.split('\n', maxTitleLines).some((line) => parseHeader(line) !== undefined);

export const csvExample = 'client,op,key,value,start,end,status';

class CsvReader implements EventReader {
  readonly #lines = new TextLines();
  readonly #operations: OperationEvents;
  #table: { readonly names: readonly string[]; readonly rows: CsvRows } | undefined;
  /** The first line of the current row. */
  #rowLine = 0;
  readonly #options: ReaderOptions;
  readonly #numbers = new Map<string, NumberForms>();
  readonly torn = undefined;

  constructor(options: ReaderOptions) {
    this.#options = options;
    this.#operations = new OperationEvents(options);
  }

  get line(): number {
    return this.#operations.line;
  }

  push(piece: Piece): Iterable<HistoryEvent> {
    for (const text of this.#lines.push(piece)) this.#read(text, false);
    return [];
  }

  end(): Iterable<HistoryEvent> {
    const last = this.#lines.end();
    if (last !== undefined) this.#read(last, true);
    if (this.#table === undefined && this.#lines.number > 0) throw noHeader();
    if (this.#table?.rows.isInRow === true) throw this.#error('found a quote that is never closed');
    for (const [column, forms] of this.#numbers)
      if (forms.plain?.length === 3 && forms.hasDecimals !== true) this.#rejectMixed(column, forms);
    return this.#operations.events();
  }

  /** `isLast` is true for a final line without a newline. */
  #read(text: string, isLast: boolean): void {
    if (this.#table === undefined) return this.#readHeader(text);
    const { names, rows } = this.#table;
    if (!rows.isInRow) {
      this.#rowLine = this.#lines.number;
      if (/^#\s/.test(text)) return;
    }
    const cells = rows.push(text);
    if (rows.length > maxEventLength)
      throw rows.isInRow
        ? this.#error(`found a quote that is not closed within ${maxEventLength} characters, the limit for a row`)
        : tooLong(this.#rowLine);
    if (cells === undefined || cells.every((cell) => /^[-:]*$/.test(cell))) return;
    // Files that were concatenated repeat the header.
    if (cells.every((cell, column) => cell === (names[column] ?? ''))) return;
    const isShort = cells.length < names.length;
    if ((isShort && (isLast || cells.length === 1)) || cells.slice(names.length).some((cell) => cell !== '')) {
      const error = this.#error(
        `expected ${names.length} cells as in the header, found ${cells.length} in ${excerpt(text)}`,
      );
      throw isShort && isLast ? cutOff(error) : error;
    }
    const record: { [name: string]: Value | undefined } = {};
    for (const [column, name] of names.entries()) record[name] = this.#readCell(name, cells[column] ?? '');
    this.#operations.add(record, this.#rowLine);
  }

  /**
   * Parses a cell. `1.000` is 1 with three decimals, or 1000 with a thousands separator. A program that writes fixed
   * decimals writes them in every cell, so a column that also has a plain `999` is rejected. A caller that interprets the
   * fields itself gets the text, because it may compare the cell with numbers from other columns.
   *
   * `1.001` may also be the shortest form of a decimal. `end` rejects it only if its column has a plain number of three
   * digits, and no evident decimal.
   */
  #readCell(column: string, cell: string): Value | undefined {
    const form = numberForm.exec(cell);
    if (form === null && !decimalForm.test(cell)) return parseCell(cell);
    const found = this.#numbers.get(column) ?? {};
    this.#numbers.set(column, found);
    const isPadded = form?.[1]?.endsWith('0') === true;
    if (form === null) found.hasDecimals = true;
    else if (form[1] !== undefined) {
      if (isPadded || found.grouped === undefined) found.grouped = { cell, line: this.#rowLine };
    } else if (cell.length > (found.plain?.length ?? 0)) found.plain = cell;
    if (found.grouped?.cell.endsWith('0') === true) this.#rejectMixed(column, found);
    return isPadded && this.#options.allFields === true ? cell : parseCell(cell);
  }

  #rejectMixed(column: string, { plain, grouped }: NumberForms): void {
    if (plain === undefined || grouped === undefined) return;
    const role = roleOf(column);
    if (role === 'remark' || (role === undefined && !mayMatter(column, this.#options))) return;
    throw lineError(
      grouped.line,
      `the column ${excerpt(column)} has both ${plain} and ${grouped.cell}, whose point may separate thousands; save the numbers without separators, or all with the same number of decimals`,
    );
  }

  #readHeader(text: string): void {
    const header = parseHeader(text);
    this.#rowLine = this.#lines.number;
    if (header === undefined) {
      if (this.#rowLine >= maxTitleLines) throw noHeader();
      return;
    }
    const { names, separator } = header;
    const repeated = names.find((name, column) => name !== '' && names.indexOf(name) < column);
    if (repeated !== undefined) throw this.#error(`found two columns named ${excerpt(repeated)}; rename one`);
    this.#table = { names, rows: new CsvRows(separator) };
  }

  #error(message: string): HistoryError {
    return lineError(this.#rowLine, message);
  }
}

/** The ways in which one column writes its numbers. */
interface NumberForms {
  /** The longest whole number below 1000. */
  plain?: string;
  /** A number whose point may separate thousands. */
  grouped?: { readonly cell: string; readonly line: number };
  /** Whether some point cannot separate thousands, as in `0.125` or `1.5`. */
  hasDecimals?: boolean;
}

/** Matches a number below 1000, optionally followed by a point and three digits. */
const numberForm = /^[1-9]\d{0,2}(\.\d{3})?$/;
const decimalForm = /^\d+\.\d+$/;

const noHeader = (): HistoryError =>
  new HistoryError(
    `Line 1: expected a header with columns for the operation and its start and end times, such as ${csvExample}`,
    {
      line: 1,
    },
  );

/** Splits the lines of a table into cells (RFC 4180). With `csv-parse`, checking a large table takes a fifth longer. */
class CsvRows {
  readonly #separator: string;
  #cells: string[] = [];
  /** The text read so far of a quoted cell that continues on the next line. */
  #open: string | undefined;
  /** The number of characters in the current row. */
  length = 0;

  constructor(separator: string) {
    this.#separator = separator;
  }

  get isInRow(): boolean {
    return this.#open !== undefined;
  }

  /** Returns the trimmed cells of the row that ends on this line, or undefined if the row continues. */
  push(line: string): string[] | undefined {
    this.length = (this.isInRow ? this.length : 0) + line.length + 1;
    if (!this.isInRow && !line.includes('"')) return line.split(this.#separator).map((cell) => cell.trim());
    for (let at = 0; at <= line.length;) {
      while (!this.isInRow && line[at] === ' ') at++;
      let quoted = '';
      if (this.isInRow || line[at] === '"') {
        const from = this.isInRow ? at : at + 1;
        const close = closingQuote(line, from);
        quoted = (this.#open ?? '') + line.slice(from, close).replaceAll('""', '"');
        this.#open = close === line.length ? `${quoted}\n` : undefined;
        if (this.isInRow) return undefined;
        at = close + 1;
      }
      const next = line.indexOf(this.#separator, at);
      const end = next === -1 ? line.length : next;
      this.#cells.push(quoted + line.slice(at, end).trim());
      at = end + 1;
    }
    return this.#cells.splice(0);
  }
}

/** Returns the index of the closing quote, or the length of the line if the cell continues on the next one. */
function closingQuote(line: string, from: number): number {
  let at = line.indexOf('"', from);
  while (at !== -1 && line[at + 1] === '"') at = line.indexOf('"', at + 2);
  return at === -1 ? line.length : at;
}

const literals: ReadonlyMap<string, Value> = new Map([
  ...['null', 'NULL', 'nil', '<nil>', 'None', 'NA'].map((word) => [word, null] as const),
  ...['true', 'True', 'TRUE'].map((word) => [word, true] as const),
  ...['false', 'False', 'FALSE'].map((word) => [word, false] as const),
]);

/**
 * Parses a cell, or returns undefined if it is empty. Only the canonical spelling of a number counts as a number, so
 * `007` and `1e3` stay strings. `7.0` is 7, because pandas writes integer columns that way if they have an empty cell.
 */
function parseCell(cell: string): Value | undefined {
  if (cell === '') return undefined;
  const number = Number(cell);
  if (String(number) === cell && Math.abs(number) <= Number.MAX_SAFE_INTEGER) return number;
  const [, whole] = /^(-?(?:0|[1-9]\d*))(?:\.0+)?$/.exec(cell) ?? [];
  if (whole !== undefined) return Number.isSafeInteger(number) ? number : BigInt(whole);
  const word = literals.get(cell);
  if (word !== undefined) return word;
  const parsed = /^["[{]/.test(cell) ? readJson(cell) : undefined;
  return parsed === undefined || isTooDeep(parsed.value, maxValueDepth) ? cell : (parsed.value as Value);
}

/** Formats a value as a cell. A string is written as JSON if it would otherwise be read back as a different value. */
function formatCell(value: Value): string {
  const isPlain = typeof value === 'string' && parseCell(value) === value && !/^\s|\s$|\p{C}/u.test(value);
  const text = isPlain ? value : writeJson(value);
  return /[",]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}
