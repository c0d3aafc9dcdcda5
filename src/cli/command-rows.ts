/** The rows of a command: shows each when it is there, and keeps all of them in the store. */
import { messageOf } from '../core/errors.ts';
import { inResultsFolder, machineError } from '../core/machine-error.ts';
import { addPastResult } from '../harness/results/history.ts';
import { newRecordId, writeRecord } from '../harness/results/records.ts';
import { changesOf } from '../report/changes.ts';
import type { RowReporter } from '../report/row-reporter.ts';
import type { CommandRecord, Gap, RunSummary } from '../report/run-summary.ts';
import { knownRecords, newestRecords } from './known-records.ts';

export interface CommandRowsSettings {
  readonly command: CommandRecord['command'];
  readonly store: string;
  /** The folder of `--past-results`. */
  readonly history: string | undefined;
  readonly reporters: readonly RowReporter[];
  /** Those that `--reporter` names. */
  readonly files: readonly ResultFile[];
  /** Whether the log shows rows instead of long texts. */
  readonly isQuiet: boolean;
  readonly note: (text: string) => void;
}

/** What a command leaves behind at its end. */
export interface ResultFile {
  /** `junit file` */
  readonly name: string;
  readonly write: (record: CommandRecord) => void | Promise<void>;
}

/** Adds to a record what only one command knows. */
export type CompleteRecord = (record: CommandRecord) => CommandRecord;

export class CommandRows {
  readonly #settings: CommandRowsSettings;
  readonly #startedAt = new Date();
  /** Of the record. */
  readonly id: string = newRecordId(this.#startedAt);
  readonly #begun = performance.now();
  readonly #rows: RunSummary[] = [];
  readonly #lost: Gap[] = [];
  #text: string[] = [];

  constructor(settings: CommandRowsSettings) {
    this.#settings = settings;
  }

  /** Whether the log shows one row per run, as in CI, and hides or folds the long text. */
  get isQuiet(): boolean {
    return this.#settings.isQuiet;
  }

  /** Milliseconds between two lines about the progress of a run, where the log is no terminal. */
  get progressEvery(): number {
    return this.#settings.isQuiet ? 60_000 : 5_000;
  }

  /** A part of the long text of the next row. */
  print(text: string): void {
    this.#text.push(text);
    for (const reporter of this.#settings.reporters) reporter.text?.(text);
  }

  /** `details`: the long text of a run among several at once, none of which can be printed part by part. */
  add(row: RunSummary, details: string = this.#text.join('\n')): void {
    this.#text = [];
    this.#rows.push(row);
    for (const reporter of this.#settings.reporters) reporter.row(row, details);
  }

  /** Keeps what there is so far, because the command may be killed. */
  save(exitCode: number, complete: CompleteRecord): void {
    const { store, note } = this.#settings;
    try {
      writeRecord(store, complete({ ...this.#record(exitCode), isOpen: true }));
    } catch (error) {
      note(`The record of this command could not be kept: ${messageOf(error)}`);
    }
    // If the list cannot be written at the end either, the user is told then.
    this.#list().catch(() => undefined);
  }

  /** Names something that was asked for and could not be kept. `why`: in whole sentences. */
  lose(title: string, why: string): void {
    this.#settings.note(`The ${title} could not be kept: ${why}`);
    this.#lost.push({ title, brief: 'not kept', sentence: why, repeat: null });
  }

  /**
   * Writes and shows the results. What cannot be written does not cost the verdict of a run that failed, but a command that
   * lost something has not passed: its record says so, with the exit code.
   */
  async end(exitCode: number, complete: CompleteRecord = (record) => record): Promise<CommandRecord> {
    const { store, history, reporters, files, note } = this.#settings;
    const whole = complete(this.#record(exitCode));
    const wanted: readonly ResultFile[] = [
      { name: 'record of this command', write: (record) => writeRecord(store, record) },
      ...(history === undefined
        ? []
        : [{ name: 'history', write: (record: CommandRecord) => addPastResult(history, record) }]),
      { name: 'list of the store', write: () => this.#list() },
      ...files,
    ];
    const failed = new Set<ResultFile>();
    let record = whole;
    let lost = -1;
    // Once more after a loss, so that everything that was kept names it.
    while (lost < this.#lost.length) {
      lost = this.#lost.length;
      record = lacking(whole, this.#lost);
      for (const file of wanted.filter((one) => !failed.has(one))) {
        try {
          await file.write(record);
        } catch (error) {
          failed.add(file);
          this.lose(file.name, machineError(error, inResultsFolder(store))?.message ?? messageOf(error));
        }
      }
    }
    const earlier = knownRecords({ store, history }, newestRecords).filter(({ id }) => id !== record.id);
    const changes = changesOf([...earlier, record]);
    for (const reporter of reporters)
      await reporter
        .end(record, changes)
        .catch((error: unknown) => note(`The reporter ${reporter.name} failed: ${messageOf(error)}`));
    return record;
  }

  async #list(): Promise<void> {
    const { store, history } = this.#settings;
    const { writeStorePage } = await import('./store-page.ts');
    writeStorePage({ store, history });
  }

  #record(exitCode: number): CommandRecord {
    return {
      schema: 1,
      id: this.id,
      command: this.#settings.command,
      startedAt: this.#startedAt.toISOString(),
      seconds: (performance.now() - this.#begun) / 1000,
      exitCode,
      rows: this.#rows,
      skipped: [],
    };
  }
}

const lacking = (record: CommandRecord, lost: readonly Gap[]): CommandRecord =>
  lost.length === 0
    ? record
    : { ...record, exitCode: record.exitCode === 0 ? 2 : record.exitCode, gaps: [...(record.gaps ?? []), ...lost] };
