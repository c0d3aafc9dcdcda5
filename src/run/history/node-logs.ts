/** Reads the node logs in a run's folder. */
import { existsSync, closeSync, openSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import { messageOf } from '../../core/errors.ts';
import { nodeId } from '../../core/ids.ts';
import { type LogLine, logReader, maxLineLength } from '../../core/logs/log-lines.ts';
import { maskValues } from '../../core/published-secrets.ts';
import { redact } from '../../core/secrets.ts';
import type { RunReport } from '../../report/run-report.ts';

/** Calls `onLine` for every line of every log, one node at a time. */
export type ReadLogs = (onLine: (line: LogLine) => void) => Promise<void>;

/** Longer logs are truncated, because reading them would delay the verdict. */
const maxLogBytes = 2 ** 27;

export const logPath = (node: string): string => `nodes/${node}/node.log`;
export const stacksPath = (node: string): string => `nodes/${node}/stacks.txt`;

/** Lists the logs and stacks that exist, as entries for the report's file list. */
export const listLogFiles = (folder: string, nodes: readonly string[]): RunReport['files'] =>
  nodes
    .flatMap((node) => [
      { path: logPath(node), summary: `the log of ${node}` },
      { path: stacksPath(node), summary: `the stacks of ${node} at the end of the run` },
    ])
    .filter(({ path }) => existsSync(join(folder, path)));

/**
 * Returns a reader for the logs in a run's folder. `folder` is null if the run is not saved, and `startedAt` is in ISO
 * 8601. `warn` is called once for each log that is unreadable or truncated. The verdict does not depend on logs.
 */
export function createLogReader(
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
  return async (onLine) => {
    if (folder === null) return;
    for (const node of nodes) {
      const path = join(folder, logPath(node));
      if (!existsSync(path)) continue;
      const read = logReader(nodeId(node), Date.parse(startedAt));
      try {
        const isComplete = readLines(path, maxLogBytes, (line) => onLine(redactLine(read(line))));
        if (!isComplete)
          warnOnce(`${logPath(node)} is too long. Only its first ${maxLogBytes / 2 ** 20} MB were read.`);
      } catch (error) {
        warnOnce(`${logPath(node)} could not be read: ${messageOf(error)}`);
      }
    }
  };
}

/** Redacts only the text of a parsed line, because a numeric password could also match digits of the timestamp. */
const redactLine = (line: LogLine): LogLine => ({ ...line, text: maskValues(redact(line.text)) });

const chunkBytes = 2 ** 20;

/** Reads a text file line by line in bounded memory. Returns whether the file ended within `maxBytes`. */
export function readLines(path: string, maxBytes: number, onLine: (line: string) => void): boolean {
  const file = openSync(path, 'r');
  try {
    const buffer = Buffer.alloc(chunkBytes);
    const decoder = new StringDecoder('utf8');
    let open = '';
    for (let read = 0; read < maxBytes;) {
      const bytes = readSync(file, buffer);
      if (bytes === 0) {
        if (open !== '') onLine(open);
        return true;
      }
      read += bytes;
      const [first = '', ...lines] = decoder.write(buffer.subarray(0, bytes)).split(/\r?\n/);
      open = (open + first.slice(0, maxLineLength)).slice(0, maxLineLength);
      for (const line of lines) {
        onLine(open);
        open = line.slice(0, maxLineLength);
      }
    }
    return readSync(file, buffer) === 0;
  } finally {
    closeSync(file);
  }
}
