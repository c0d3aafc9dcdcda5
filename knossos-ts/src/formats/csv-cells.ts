/** Splits the lines of a table into cells (RFC 4180), and converts cells to values and back. */
import type { Value } from '../history/operation.ts';
import { maxValueDepth } from './format.ts';
import { isTooDeep, readJson, writeJson } from './json-text.ts';

export class CsvRows {
  readonly #separator: string;
  #cells: string[] = [];
  /** The text so far of a quoted cell that continues on the next line. */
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
export function parseCell(cell: string): Value | undefined {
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
export function formatCell(value: Value): string {
  const isPlain = typeof value === 'string' && parseCell(value) === value && !/^\s|\s$|\p{C}/u.test(value);
  const text = isPlain ? value : writeJson(value);
  return /[",]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}
