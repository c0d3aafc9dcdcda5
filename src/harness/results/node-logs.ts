/** Reads the node logs in a run's folder. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '../../core/errors.ts';
import { nodeId } from '../../core/ids.ts';
import { type LogLine, logReader } from '../../core/log-lines.ts';
import type { RunReport } from '../../report/run-report.ts';
import { readLines } from './read-lines.ts';

/** Calls `onLine` for every line of every log, one node at a time. */
export type ReadLogs = (take: (line: LogLine) => void) => Promise<void>;

/** Longer logs are truncated, because reading them would delay the verdict. */
const mostBytes = 2 ** 27;

const logPath = (node: string): string => `nodes/${node}/node.log`;

/** Lists the node logs that exist, as entries for the report's file list. */
export const logFilesIn = (folder: string, nodes: readonly string[]): RunReport['files'] =>
  nodes
    .filter((node) => existsSync(join(folder, logPath(node))))
    .map((node) => ({ path: logPath(node), summary: `the log of ${node}` }));

/**
 * Returns a reader for the logs in a run's folder, which is null if the run is not saved. `startedAt` is in ISO 8601.
 * `warn` is called once for each log that is unreadable or truncated. The verdict does not depend on logs.
 */
export function logsIn(
  folder: string | null,
  nodes: readonly string[],
  startedAt: string,
  warn: (text: string) => void = () => {},
): ReadLogs {
  const warned = new Set<string>();
  const warnOnce = (text: string): void => {
    if (!warned.has(text)) warn(text);
    warned.add(text);
  };
  return async (take) => {
    if (folder === null) return;
    for (const node of nodes) {
      const path = join(folder, logPath(node));
      if (!existsSync(path)) continue;
      const read = logReader(nodeId(node), Date.parse(startedAt));
      try {
        const isWhole = readLines(path, mostBytes, (line) => take(read(line)));
        if (!isWhole) warnOnce(`${logPath(node)} is very long: only its first ${mostBytes / 2 ** 20} MB were read.`);
      } catch (error) {
        warnOnce(`${logPath(node)} could not be read: ${messageOf(error)}`);
      }
    }
  };
}
