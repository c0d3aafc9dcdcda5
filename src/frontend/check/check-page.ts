/** `harness check FILE --html OUT`: writes the page of a history file. */
import { type BigIntStats, fstatSync, mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { CheckedHistory } from 'knossos-ts';
import { filePage } from '../../../reports/index.ts';
import { UsageError, messageOf } from '../../core/errors.ts';
import { harnessVersion } from '../../campaigns/installation.ts';
import { requireFile } from '../../campaigns/writable.ts';

/** The maximum number of events on the page. The page keeps its events in memory, so a longer history is truncated. */
export const maxPageEvents = 1_000_000;

/** @throws UsageError if the page cannot be written to `output`, or would replace the history at `input`. */
export function requirePageFile(output: string, input: string): void {
  if (output === '' || output === '-') throw new UsageError('--html must name a file, for example history.html.');
  requireFile(output, '--html');
  const existing = statSync(output, { bigint: true, throwIfNoEntry: false });
  if (existing !== undefined && inputFiles(input).some(({ dev, ino }) => dev === existing.dev && ino === existing.ino))
    throw new UsageError(`Cannot write ${output}: it is the history to check. Choose another file with --html.`);
}

/** Returns the stats of the files that the check may read. Callers compare them by inode, which also detects links. */
function inputFiles(input: string): readonly BigIntStats[] {
  if (input === '-') return [fstatSync(0, { bigint: true })];
  const paths = statSync(input).isDirectory()
    ? readdirSync(input).flatMap((name) => (/^history\.(?!html?$)/.test(name) ? join(input, name) : []))
    : [input];
  return paths.flatMap((path) => statSync(path, { bigint: true, throwIfNoEntry: false }) ?? []);
}

export function writePage(output: string, input: string, history: CheckedHistory, notes: readonly string[]): void {
  const text = filePage({ name: input === '-' ? 'standard input' : input, history, notes, version: harnessVersion() });
  try {
    mkdirSync(dirname(output), { recursive: true });
    writeFileSync(output, text);
  } catch (error) {
    throw new UsageError(`Cannot write ${output}: ${messageOf(error)}. Choose another file with --html.`, {
      cause: error,
    });
  }
}
