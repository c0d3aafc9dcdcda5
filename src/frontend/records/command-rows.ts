/**
 * Collects the result rows of a command. Passes each row to the reporters, and saves all of them in the results folder.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { formatRunCommand } from '../../campaigns/run-test.ts';
import { messageOf } from '../../core/errors.ts';
import { inResultsFolder, machineError } from '../../core/machine-error.ts';
import { hasNewFailure } from '../../report/known-failures.ts';
import { quote } from '../../run/plan/command.ts';
import { addPastResult, newRecordId, writeRecord } from '../../run/results/records.ts';
import { findChanges } from '../../report/changes.ts';
import type { RowReporter } from '../../report/row-reporter.ts';
import type { CommandRecord, Gap, RunSummary } from '../../report/run-summary.ts';
import { loadRecords, maxRecentRecords } from './load-records.ts';

export interface CommandRowsSettings {
  readonly command: CommandRecord['command'];
  readonly store: string;
  /** The folder given with `--past-results`. */
  readonly history: string | undefined;
  /** The folder given with `--failures`. */
  readonly failures?: string | undefined;
  readonly reporters: readonly RowReporter[];
  /** The files requested with `--reporter`. */
  readonly files: readonly (ResultFile & { readonly path: string })[];
  /** Whether the log shows only one line per row, without the detailed output. */
  readonly isQuiet: boolean;
  readonly note: (text: string) => void;
}

/** A file that is written when the command ends. */
export interface ResultFile {
  /** The name used in error messages, such as `junit file`. */
  readonly name: string;
  /**
   * Writes the file. `details` holds extra fields that the record omits because they are too large to keep for long.
   */
  readonly write: (record: CommandRecord, details: object) => void | Promise<void>;
}

/** Adds the command-specific fields to a record. */
export type CompleteRecord = (record: CommandRecord) => CommandRecord;

export class CommandRows {
  readonly #settings: CommandRowsSettings;
  readonly #startedAt = new Date();
  /** The ID of the command's record. */
  readonly id: string = newRecordId(this.#startedAt);
  readonly #start = performance.now();
  readonly #rows: RunSummary[] = [];
  readonly #lost: Gap[] = [];
  #text: string[] = [];
  #details: object = {};

  constructor(settings: CommandRowsSettings) {
    this.#settings = settings;
  }

  /** Whether the log shows one row per run, as in CI, and hides or folds the long text. */
  get isQuiet(): boolean {
    return this.#settings.isQuiet;
  }

  /** The interval between progress lines in milliseconds, if the output is not a terminal. */
  get progressEvery(): number {
    return this.#settings.isQuiet ? 60_000 : 5_000;
  }

  /** Call this once the options are valid. If the command ends early, an old file could be mistaken for its result. */
  removeOldFiles(): void {
    for (const { path } of this.#settings.files) rmSync(path, { force: true });
  }

  /** Prints part of the detailed output of the next row. */
  print(text: string): void {
    this.#text.push(text);
    for (const reporter of this.#settings.reporters) reporter.text?.(text);
  }

  /** Adds a row. Concurrent runs cannot print while they run, so they pass their whole output as `details`. */
  add(row: RunSummary, details: string = this.#text.join('\n')): void {
    this.#text = [];
    this.#rows.push(row);
    for (const reporter of this.#settings.reporters) reporter.row(this.#withKeep(row), details);
  }

  /** Returns the command that adds a saved run to the folder of failures. Undefined if the user has named no folder. */
  readonly keepCommand = (path: string): string | undefined => {
    const { failures, store } = this.#settings;
    return failures && `${formatRunCommand('keep', path, { store })} --failures ${quote(failures)}`;
  };

  #withKeep(row: RunSummary): RunSummary {
    const { folder } = row.shrunk ?? row;
    const { store } = this.#settings;
    if (folder === null || !hasNewFailure(row) || row.entry !== undefined) return row;
    const path = join(store, folder);
    // A planted bug is expected to fail, so it gets the command only if the user has named a folder.
    const keep = this.keepCommand(path) ?? (row.bug === null ? formatRunCommand('keep', path, { store }) : undefined);
    return keep === undefined ? row : { ...row, keep };
  }

  /**
   * Sets extra fields for the file of `--json=FILE`. They are not saved in the command's record in the results folder.
   */
  setJsonDetails(details: object): void {
    this.#details = details;
  }

  /** Saves the rows so far, in case the command is killed. */
  save(exitCode: number, complete: CompleteRecord): void {
    const { store, note } = this.#settings;
    try {
      writeRecord(store, complete({ ...this.#record(exitCode), isOpen: true }));
    } catch (error) {
      note(`The record of this command could not be saved: ${messageOf(error)}`);
    }
    // Ignore errors here. If the index still cannot be written when the command ends, `end` reports the error.
    this.#writeIndex().catch(() => undefined);
  }

  /** Reports that a requested output could not be saved. `reason` consists of full sentences. */
  lose(title: string, reason: string): void {
    this.#settings.note(`The ${title} could not be saved: ${reason}`);
    this.#lost.push({ title, brief: 'not kept', sentence: reason, repeat: null });
  }

  /**
   * Writes and reports the results. If an output cannot be saved, the record lists it as a gap and exit code 0 becomes
   * 2. Other exit codes stay as they are.
   */
  async end(exitCode: number, complete: CompleteRecord = (record) => record): Promise<CommandRecord> {
    const { store, history, reporters, files, note } = this.#settings;
    const completed = complete(this.#record(exitCode));
    const whole: CommandRecord = { ...completed, rows: completed.rows.map((row) => this.#withKeep(row)) };
    const wanted: readonly ResultFile[] = [
      { name: 'record of this command', write: (record) => writeRecord(store, record) },
      ...(history === undefined
        ? []
        : [{ name: 'past results', write: (record: CommandRecord) => addPastResult(history, record) }]),
      { name: 'results index', write: () => this.#writeIndex() },
      ...files,
    ];
    const failed = new Set<ResultFile>();
    let record = whole;
    let lost = -1;
    // If a file cannot be written, write the other files again, so that they report the missing file.
    while (lost < this.#lost.length) {
      lost = this.#lost.length;
      record = withGaps(whole, this.#lost);
      for (const file of wanted.filter((one) => !failed.has(one))) {
        try {
          await file.write(record, this.#details);
        } catch (error) {
          failed.add(file);
          this.lose(file.name, machineError(error, inResultsFolder(store))?.message ?? messageOf(error));
        }
      }
    }
    const earlier = loadRecords({ store, history }, maxRecentRecords).filter(({ id }) => id !== record.id);
    const changes = findChanges([...earlier, record]);
    for (const reporter of reporters)
      await reporter
        .end(record, changes)
        .catch((error: unknown) => note(`The reporter ${reporter.name} failed: ${messageOf(error)}`));
    // Without a folder, the summaries on the console have no line with this command, except for that of a matrix.
    const isUnmentioned = record.failures === undefined && record.command !== 'matrix' && !this.isQuiet;
    if (isUnmentioned && reporters.length > 0 && record.rows[0]?.keep !== undefined)
      note(`To keep this failure: ${record.rows[0].keep}`);
    return record;
  }

  async #writeIndex(): Promise<void> {
    const { store, history } = this.#settings;
    const { writeIndexPage } = await import('./index-page.ts');
    writeIndexPage({ store, history });
  }

  #record(exitCode: number): CommandRecord {
    return {
      schema: 1,
      id: this.id,
      command: this.#settings.command,
      startedAt: this.#startedAt.toISOString(),
      seconds: (performance.now() - this.#start) / 1000,
      exitCode,
      rows: this.#rows,
      skipped: [],
      failures: this.#settings.failures,
    };
  }
}

const withGaps = (record: CommandRecord, lost: readonly Gap[]): CommandRecord =>
  lost.length === 0
    ? record
    : { ...record, exitCode: record.exitCode === 0 ? 2 : record.exitCode, gaps: [...(record.gaps ?? []), ...lost] };
