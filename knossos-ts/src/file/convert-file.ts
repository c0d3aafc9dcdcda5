/** Converts the history in a file to another format, with its events in order. */
import { getHeapStatistics } from 'node:v8';
import type { FormatName } from '../formats/format.ts';
import { filePieces } from '../formats/history-file.ts';
import { readHistory, type ReadOptions } from '../formats/read-history.ts';
import { BrokenRule } from '../formats/well-formed.ts';
import { formatHistory } from '../formats/write-history.ts';
import { HistoryError } from '../history/history-error.ts';
import { orderFile, type OrderedFile, type Reading } from './ordered-file.ts';
import { inLineOrder } from './in-line-order.ts';

/** Number of characters to write at a time. */
const page = 2 ** 16;
export interface ConvertOptions extends ReadOptions {
  /**
   * Number of characters to buffer before the first is written. A line that is out of order usually comes early, and
   * output that was written cannot be taken back. Default 33,554,432.
   */
  readonly held?: number;
}

export interface Converted {
  /** Set when the file ends in the middle of an event, which was dropped: a description of the error. */
  readonly torn: string | undefined;
  /** Set when the events were ordered by time: the first line that contradicts the times. */
  readonly disorder: string | undefined;
}

/** @throws HistoryError with the line of what is malformed. */
export async function convertFile(
  path: string,
  { held = 2 ** 25, ...options }: ConvertOptions,
  to: FormatName,
  print: (text: string) => void,
): Promise<Converted> {
  const lines = readHistory(filePieces(path), options);
  const reading = inLineOrder(lines);
  let hasBegun = false;
  try {
    write(reading, to, held, (text) => {
      hasBegun = true;
      print(text);
    });
    return { torn: reading.torn, disorder: undefined };
  } catch (error) {
    if (!(error instanceof BrokenRule) || lines.order === undefined) throw error;
    if (hasBegun) throw tooLate(error);
    const limit = getHeapStatistics().heap_size_limit / 32;
    using file = await orderFile(path, options, { pace: { deadline: Infinity }, limit });
    const sorted = inSomeOrder(file, () => readHistory(filePieces(path), options), error);
    write(sorted, to, 0, print);
    return { torn: sorted.torn, disorder: file.disorder };
  }
}

function write(reading: Reading, to: FormatName, held: number, print: (text: string) => void): void {
  const waiting: string[] = [];
  let [text, length] = ['', 0];
  for (const line of formatHistory(reading, to)) {
    text += `${line}\n`;
    if (text.length < page) continue;
    length += text.length;
    waiting.push(text);
    text = '';
    if (length >= held) for (const one of waiting.splice(0)) print(one);
  }
  for (const one of [...waiting, text]) if (one !== '') print(one);
}

/** Orders the events by index or time, or keeps the order of the lines if the times of a process go back. */
function inSomeOrder({ by, disorder, open }: OrderedFile, lines: () => Reading, broken: BrokenRule): Reading {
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
