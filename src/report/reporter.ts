import type { HistoryEvent } from 'knossos-ts';
import type { RunReport } from './run-report.ts';

/**
 * Writes a report about a run. If it throws, the harness prints the reporter's name; the run's result is not affected.
 */
export interface Reporter {
  readonly name: string;
  readonly summary: string;
  write(run: RunReport, history: readonly HistoryEvent[], files: ReportFiles): Promise<void>;
}

export interface ReportFiles {
  /** The run's folder, as a path to show to the user. Null if the run is not saved. */
  readonly folder: string | null;
  /**
   * Writes a file at `path`, relative to the run's folder. If `summary` is given, later reports list the file among the
   * run's files.
   */
  write(path: string, content: string | Uint8Array, summary?: string): Promise<void>;
  /** Prints lines to the console. */
  print(text: string): void;
  /** Whether `print` writes to a terminal that supports color. Already takes NO_COLOR into account. */
  readonly colour: boolean;
  /** Whether the user asked for details with `--verbose`. */
  readonly verbose?: boolean | undefined;
}
