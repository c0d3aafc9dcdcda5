/** Hides the end of the node logs, where the harness stops the cluster. Those lines are no evidence of a failure. */
import { teardownText } from '../../core/logs/log-lines.ts';
import type { MarkEvent } from '../history/marks.ts';
import type { ReadLogs } from '../history/node-logs.ts';

/** Logs round their times to this many nanoseconds. */
export const logResolution = 1e3;

/**
 * Returns a reader that skips the log lines after the end of the run. Shutdown lines at the exact end are skipped too.
 */
export function withoutTeardown(read: ReadLogs, marks: readonly MarkEvent[]): ReadLogs {
  const end = marks.findLast(({ mark }) => mark.mark === 'phase' && mark.phase === 'end')?.at ?? Infinity;
  return async (onLine) =>
    await read((line) => {
      const isStop = line.role?.role === 'down' || line.text === teardownText;
      if (line.at <= (isStop ? end - logResolution : end)) onLine(line);
    });
}
