/** Inspects the files in a node's folder, for the code that deletes or redacts them after a run. */
import { closeSync, existsSync, openSync, readFileSync, readSync } from 'node:fs';
import { sampleLength, startsWithText } from '../core/logs/log-files.ts';

/** Whether a file starts with text. This distinguishes log files from write-ahead logs, which have similar names. */
export function isTextFile(path: string): boolean {
  const file = openSync(path, 'r');
  try {
    const start = Buffer.alloc(sampleLength);
    return startsWithText(start.subarray(0, readSync(file, start)));
  } finally {
    closeSync(file);
  }
}

/**
 * Reads the mount points from the mount table; see proc(5). A mount in a node's folder may hold a user's files.
 * Comparing devices is not enough to find it, because a bind mount may have the same device as its parent.
 */
export function readMountPoints(table: string = '/proc/self/mountinfo'): ReadonlySet<string> {
  const lines = existsSync(table) ? readFileSync(table, 'utf8').split('\n') : [];
  return new Set(lines.map((line) => unescapeOctal(line.split(' ')[4] ?? '')));
}

const unescapeOctal = (path: string): string =>
  path.replaceAll(/\\([0-7]{3})/g, (_, code: string) => String.fromCodePoint(Number.parseInt(code, 8)));
