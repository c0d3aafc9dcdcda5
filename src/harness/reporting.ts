/** Passes a finished run to its reporters. If one throws, its name is printed, and the others still run. */
import { messageOf } from '../core/errors.ts';
import { MachineError } from '../core/machine-error.ts';
import type { Reporter } from '../report/reporter.ts';
import type { RunReport } from '../report/run-report.ts';
import { endStage } from './frugal-heap.ts';
import type { FinishedRun } from './run.ts';

export interface Console {
  readonly print: (text: string) => void;
  readonly colour: boolean;
}

/** Returns the report with the files that the reporters added to it. */
export async function writeReports(
  finished: Pick<FinishedRun, 'report' | 'history' | 'folder'>,
  reporters: Iterable<Reporter>,
  { print, colour }: Console,
): Promise<RunReport> {
  const { history } = finished;
  let { folder, report } = finished;
  for (const reporter of reporters) {
    endStage(history.length);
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
      print(`The report ${reporter.name} failed: ${messageOf(error)}`);
      // The others would fail in the same way: they run without a folder.
      if (error instanceof MachineError) folder = null;
    }
  }
  return report;
}
