/** `harness analyze`: checks a recorded run again, or a bare history file. The exit codes are those of `test`. */
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../core/errors.ts';
import { latestRun } from '../harness/results/run-folders.ts';
import { type Texts, defaultStore, textOf } from './flags.ts';
import type { Terminal } from './terminal.ts';

/** Only a run needs the whole harness; for a file, loading it takes longer than most checks. */
export async function analyzeCommand(flags: Texts, terminal: Terminal): Promise<number> {
  const path = textOf(flags, 'path') ?? latestRun(textOf(flags, 'store') ?? defaultStore);
  if (path !== '-' && !isBare(path)) return (await import('./analyze-run.ts')).analyzeRun(path, flags, terminal);
  if (flags['config'] !== undefined)
    throw new UsageError(`--config is for the folder of a run. Leave it out: ${path} is a history without a plan.`);
  return (await import('./analyze-history.ts')).analyzeHistory(path, flags, terminal);
}

/** Whether the path is a file, a pipe, or a folder with a history that is not the folder of a run. */
function isBare(path: string): boolean {
  const found = statSync(path, { throwIfNoEntry: false });
  return found !== undefined && !(found.isDirectory() && existsSync(join(path, 'test.json')));
}
