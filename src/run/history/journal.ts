/**
 * Records the history as it happens. Lines are written in batches, because a system call per operation is slow. If the
 * harness is killed, the last batch may be lost or its last line torn. After a failed write, nothing more is written.
 * All events also stay in memory, in a compact form if there are many.
 */
import { appendFileSync, closeSync, openSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { type HistoryEvent, RecordedHistory, formatJsonLine } from 'knossos-ts';
import { messageOf } from '../../core/errors.ts';
import { type ErrorLocation, deletedFolder, machineError } from '../../core/machine-error.ts';

export interface JournalSink {
  write(text: string): void;
  close(): void;
}

/** An event without its index, which the journal assigns. */
export type JournalEntry = Omit<HistoryEvent, 'index'>;

const batchLines = 512;

export class Journal implements Disposable {
  readonly #history = new RecordedHistory();
  /** Events that have not been written yet. */
  #waiting: HistoryEvent[] = [];
  #sink: JournalSink | null;
  #failure: string | null = null;

  /** Without a sink the history is kept in memory only, as in a batch of simulated runs. */
  constructor(sink: JournalSink | null) {
    this.#sink = sink;
  }

  get events(): readonly HistoryEvent[] {
    return this.#history.events;
  }

  /**
   * An explanation of why some events could not be written to the sink, in full sentences. Null if no write has failed.
   */
  get failure(): string | null {
    return this.#failure;
  }

  /** Returns the event with its index. */
  append(entry: JournalEntry): HistoryEvent {
    const event = { index: this.#history.length, ...entry };
    this.#history.add(event);
    if (this.#sink !== null && this.#waiting.push(event) >= batchLines) this.flush();
    return event;
  }

  /** Writes the buffered events to the sink. Called about every 100 ms of cluster time. */
  flush(): void {
    const sink = this.#sink;
    if (sink === null || this.#waiting.length === 0) return;
    let text = '';
    for (const event of this.#waiting) text += `${formatJsonLine(event)}\n`;
    this.#waiting = [];
    try {
      sink.write(text);
    } catch (error) {
      // Stop writing, because a history with a gap would misrepresent the run.
      this.#sink = null;
      this.#failure = messageOf(error);
      sink.close();
    }
  }

  [Symbol.dispose](): void {
    this.flush();
    this.#sink?.close();
  }
}

/**
 * Opens a file for appending. `location` is used in error messages. Throws a MachineError if the file cannot be opened.
 */
export function fileSink(path: string, location: ErrorLocation): JournalSink {
  const attempt = <T>(action: () => T): T => {
    try {
      return action();
    } catch (error) {
      throw machineError(error, location) ?? error;
    }
  };
  const file = attempt(() => openSync(path, 'a'));
  const write = (text: string): void => {
    appendFileSync(file, text);
    // Check that the file still exists. Writes to a deleted file succeed, but are lost.
    if (statSync(path, { throwIfNoEntry: false }) === undefined) throw deletedFolder(dirname(path));
  };
  return { write: (text) => attempt(() => write(text)), close: () => closeSync(file) };
}
