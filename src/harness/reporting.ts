import { messageOf } from '../core/errors.ts';
import { MachineError } from '../core/machine-error.ts';
import type { Reporter } from '../report/reporter.ts';
import type { RunReport } from '../report/run-report.ts';
import { collectGarbage } from './frugal-heap.ts';
import type { FinishedRun } from './run.ts';

export interface Console {
  readonly print: (text: string) => void;
  readonly colour: boolean;
}

/**
 * Passes a finished run to each reporter. If one throws, the error is printed and the others still run. Returns the
 * report, extended by the files that the reporters wrote.
 */
export async function writeReports(
  finished: Pick<FinishedRun, 'report' | 'history' | 'folder'>,
  reporters: Iterable<Reporter>,
  { print, colour }: Console,
): Promise<RunReport> {
  const { history } = finished;
  let { folder, report } = finished;
  for (const reporter of reporters) {
    collectGarbage(history.length);
    const files = folder;
    try {
      await reporter.write(report, history, {
        folder: files?.path ?? null,
        write: async (path, content, summary) => {
          files?.write(path, content);
          if (files !== null && summary !== undefined)
            report = { ...report, files: [...report.files, { path, summary }] };
        },
        print,
        colour,
      });
    } catch (error) {
      print(`The ${reporter.name} report failed: ${messageOf(error)}`);
      // The other reporters would fail in the same way, so run them without a folder.
      if (error instanceof MachineError) folder = null;
    }
  }
  return report;
}
