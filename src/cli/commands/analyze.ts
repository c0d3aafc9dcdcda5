/**
 * `harness analyze`: rechecks a saved run, or checks a history file. The exit codes are the same as for `harness test`.
 */
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../../core/errors.ts';
import { latestRun } from '../../harness/results/run-folders.ts';
import { type FlagValues, defaultResultsFolder, readString } from '../flag-values.ts';
import type { Terminal } from '../terminal.ts';

/** Imports the code for runs lazily, because loading it takes longer than checking most history files. */
export async function analyzeCommand(flags: FlagValues, terminal: Terminal): Promise<number> {
  const path = readString(flags, 'path') ?? latestRun(readString(flags, 'store') ?? defaultResultsFolder);
  if (path !== '-' && !isStandaloneHistory(path))
    return (await import('./analyze-run.ts')).analyzeRun(path, flags, terminal);
  if (flags['config'] !== undefined)
    throw new UsageError(`--config applies only to a run folder. Remove it: ${path} is a history file without a plan.`);
  return (await import('./analyze-history.ts')).analyzeHistory(path, flags, terminal);
}

/** Whether the path is a file, a pipe, or a folder that is not a run folder. */
function isStandaloneHistory(path: string): boolean {
  const found = statSync(path, { throwIfNoEntry: false });
  return found !== undefined && !(found.isDirectory() && existsSync(join(path, 'test.json')));
}
