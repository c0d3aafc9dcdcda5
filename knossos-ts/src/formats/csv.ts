/** A table with a header and one row per operation, with its call and return times. */
import { HistoryError } from '../history/history-error.ts';
import type { HistoryEvent, Value } from '../history/operation.ts';
import { formatCell, CsvRows, parseCell } from './csv-cells.ts';
import { excerpt } from './excerpt.ts';
import { cannotBeSorted, maxEventLength, type EventReader, type Format, type FormatOptions } from './format.ts';
import { OperationEvents } from './operation-events.ts';
import { roleOf } from './operation-fields.ts';
import { toRows } from './operation-output.ts';
import type { Piece } from './piece.ts';
import { TextLines } from './text-lines.ts';
import { cutOff } from './whole-file.ts';

export const csv: Format = {
  title: 'a table with one row per operation, with its call and return times',
  read: (options) => new CsvReader(options),
  interpret: cannotBeSorted,
  write: function* (events) {
    yield 'client,op,key,value,result,status,error,node,call,return';
    for (const row of toRows(events, 'csv')) {
      const { client, op, key, value, result, status, error, node } = row;
      // An empty cell is not accepted as the input of a write.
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
  readonly torn = undefined;

  constructor(options: FormatOptions) {
    this.#operations = new OperationEvents(options);
  }

  get line(): number {
    return this.#operations.line;
  }

  get ignoredFields(): readonly string[] {
    return this.#operations.ignoredFields;
  }

  push(piece: Piece): Iterable<HistoryEvent> {
    for (const text of this.#lines.push(piece)) this.#read(text, false);
    return [];
  }

  end(): Iterable<HistoryEvent> {
    const last = this.#lines.end();
    if (last !== undefined) this.#read(last, true);
    if (this.#table === undefined && this.#lines.number > 0) throw noHeader();
    if (this.#table?.rows.isInRow === true) throw this.#unclosed();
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
    if (rows.length > maxEventLength) throw this.#unclosed();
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
    for (const [column, name] of names.entries()) record[name] = parseCell(cells[column] ?? '');
    this.#operations.add(record, this.#rowLine);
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

  #unclosed(): HistoryError {
    return this.#error('found a quote that is never closed');
  }

  #error(message: string): HistoryError {
    return new HistoryError(`Line ${this.#rowLine}: ${message}`, { line: this.#rowLine });
  }
}

const noHeader = (): HistoryError =>
  new HistoryError(
    `Line 1: expected a header with columns for the operation and its start and end times, such as ${csvExample}`,
    {
      line: 1,
    },
  );
