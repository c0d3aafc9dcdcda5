import type { Change } from './changes.ts';
import type { CommandRecord, RunSummary } from './run-summary.ts';

/** Reports the results of a command as they arrive, one row per run. */
export interface RowReporter {
  readonly name: string;
  /** Receives a part of the run's full output as soon as it is available. */
  text?(text: string): void;
  /** Called when a run has finished. `details` is its full output as `harness test` prints it, and may be empty. */
  row(row: RunSummary, details: string): void;
  /** Called when the command has ended. `changes` holds each row's comparison with earlier runs of the same plan. */
  end(record: CommandRecord, changes: ReadonlyMap<RunSummary, Change>): Promise<void>;
}

/**
 * A choice for `--reporter`. A command has exactly one log reporter, and any number of file reporters, which write
 * their file when the command ends.
 */
export type RowReporterKind =
  | {
      readonly kind: 'log';
      readonly summary: string;
      readonly make: (target: LogTarget) => RowReporter;
    }
  | {
      readonly kind: 'file';
      readonly summary: string;
      /** The default file name in the results folder. */
      readonly file: string;
      /** Returns the file's content. `store` is the results folder, as a path to show to the user. */
      readonly content: (record: CommandRecord, store: string) => string;
    };

export interface LogTarget {
  /** Prints lines. */
  readonly print: (text: string) => void;
  /** Prints a line that the CI service may interpret as a command. */
  readonly command: (line: string) => void;
  readonly variables: { readonly [name: string]: string | undefined };
  /** The results folder, as a path to show to the user. */
  readonly store: string;
}
