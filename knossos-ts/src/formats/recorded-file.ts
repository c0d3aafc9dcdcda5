/** Reads a history that a program wrote with `formatJsonLine`, of any length. */
import type { HistoryEvent } from '../history/operation.ts';
import { RecordedHistory } from '../intake/recorded-history.ts';
import { filePieces } from './history-file.ts';
import { JsonLinesReader, OwnEvents } from './json/json-lines.ts';

export interface RecordedFile {
  /** The events of the file. A long history is stored compactly (see `RecordedHistory`). */
  readonly events: readonly HistoryEvent[];
  /** Whether the last line was incomplete; it was dropped. */
  readonly torn: boolean;
}

/** @throws HistoryError with the number of the first malformed line, and file system errors. */
export function readRecordedFile(path: string): RecordedFile {
  const reader = new JsonLinesReader(new OwnEvents({}));
  const history = new RecordedHistory();
  for (const piece of filePieces(path)) for (const event of reader.push(piece)) history.add(event);
  for (const event of reader.end()) history.add(event);
  return { events: history.events, torn: reader.torn !== undefined };
}
