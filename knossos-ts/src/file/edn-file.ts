/**
 * Reads Jepsen's history.edn or history.txt without interpreting its operations. It is meant for callers that know the
 * workload and interpret the operations themselves.
 */
import { createEventReader } from '../formats/detect.ts';
import { filePieces } from '../formats/history-file.ts';
import { decodePiece } from '../formats/piece.ts';
import type { HistoryEvent, Value } from '../history/operation.ts';
import { withPlainFile } from './plain-file.ts';
import { withCopy } from './temporary-file.ts';

export interface EdnEvent extends Pick<HistoryEvent, 'time' | 'process' | 'type'> {
  /** The line on which the event starts, from 1. */
  readonly line: number;
  /**
   * The fields of the event's map. Field names have no leading colon, but keywords in values become strings that keep
   * it.
   */
  readonly fields: { readonly [name: string]: Value };
}

export interface EdnFile {
  /** The events, in line order. */
  readonly events: readonly EdnEvent[];
  /** Whether the last line was incomplete; it was dropped. */
  readonly torn: boolean;
}

/**
 * Reads a stream, a file, or the history file in a folder. It may be compressed with gzip.
 * @throws HistoryError with the number of the first malformed line, TemporaryFileError, and file system errors.
 */
export const readEdnFile = (source: string | AsyncIterable<string | Uint8Array>): Promise<EdnFile> =>
  typeof source === 'string' ? withPlainFile(source, readPlainFile) : withCopy(source, readEdnFile);

function readPlainFile(path: string): EdnFile {
  const [head = ''] = filePieces(path);
  const reader = createEventReader('edn', decodePiece(head), { asWritten: true, allFields: true });
  const events: EdnEvent[] = [];
  const add = ({ time, process, type, value }: HistoryEvent): void => {
    const { line, ...fields } = value as EdnEvent['fields'] & { readonly line: number };
    events.push({ line, time, process, type, fields });
  };
  for (const piece of filePieces(path)) for (const event of reader.push(piece)) add(event);
  for (const event of reader.end()) add(event);
  return { events, torn: reader.torn !== undefined };
}
