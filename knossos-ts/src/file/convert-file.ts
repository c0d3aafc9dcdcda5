/** Converts the history in a file to another format, with its events in order. */
import { getHeapStatistics } from 'node:v8';
import type { FormatName } from '../formats/format.ts';
import { filePieces } from '../formats/history-file.ts';
import { readHistory, type ReadOptions } from '../formats/read-history.ts';
import { BrokenRule } from '../formats/events/well-formed.ts';
import { formatHistory } from '../formats/catalogue.ts';
import { HistoryError } from '../history/history-error.ts';
import { orderFile, type OrderedFile, type Reading, inLineOrder } from './ordered-file.ts';

/** Number of characters to write at a time. */
const chunkLength = 2 ** 16;
export interface ConvertOptions extends ReadOptions {
  /**
   * The number of characters to buffer before writing any output. Default: 33,554,432. The events can be sorted only
   * while nothing has been written, and an out-of-order line usually appears early enough for that.
   */
  readonly held?: number;
}

export interface Converted {
  /** The parse error, if the last event is truncated and was ignored. */
  readonly torn: string | undefined;
  /** The first line that is out of timestamp order, if the events had to be sorted by time. */
  readonly disorder: string | undefined;
}

/**
 * Converts the file and passes the output to `print` in chunks.
 * @throws HistoryError with the line number if the history is malformed.
 */
export async function convertFile(
  path: string,
  { held = 2 ** 25, ...options }: ConvertOptions,
  to: FormatName,
  print: (text: string) => void,
): Promise<Converted> {
  const lines = readHistory(filePieces(path), options);
  const reading = inLineOrder(lines);
  let hasWritten = false;
  try {
    write(reading, to, held, (text) => {
      hasWritten = true;
      print(text);
    });
    for (const name of lines.clocks.unclear) options.onInterpretation?.('fields', 1, name);
    return { torn: reading.torn, disorder: undefined };
  } catch (error) {
    if (!(error instanceof BrokenRule) || lines.order === undefined) throw error;
    if (hasWritten) throw tooLate(error);
    const limit = getHeapStatistics().heap_size_limit / 32;
    using file = await orderFile(path, options, { pace: { deadline: Infinity }, limit });
    const sorted = openSorted(file, () => readHistory(filePieces(path), options), error);
    write(sorted, to, 0, print);
    return { torn: sorted.torn, disorder: file.disorder };
  }
}

function write(reading: Reading, to: FormatName, held: number, print: (text: string) => void): void {
  const waiting: string[] = [];
  let text = '';
  let length = 0;
  for (const line of formatHistory(reading, to)) {
    text += `${line}\n`;
    if (text.length < chunkLength) continue;
    length += text.length;
    waiting.push(text);
    text = '';
    if (length >= held) for (const one of waiting.splice(0)) print(one);
  }
  for (const one of [...waiting, text]) if (one !== '') print(one);
}

/** Returns the events sorted by index or time, or in line order if the timestamps of a process go backward. */
function openSorted({ by, disorder, open }: OrderedFile, lines: () => Reading, broken: BrokenRule): Reading {
  if (by === undefined) throw broken;
  try {
    for (const _ of open());
    return open();
  } catch (error) {
    if (!(error instanceof BrokenRule)) throw error;
    if (by === 'index') throw error;
    if (disorder === undefined) throw broken;
    return lines();
  }
}

const tooLate = ({ message, line }: BrokenRule): HistoryError =>
  new HistoryError(
    `${message}. The earlier events have already been written; sort the lines and convert the file again`,
    line === undefined ? {} : { line },
  );
