/**
 * `harness check`: rechecks a saved run, or checks a history file. The exit codes are the same as for `harness test`.
 */
import { existsSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Result } from '../result.ts';
import { defaultResultsFolder } from '../../campaigns/options.ts';
import { UsageError } from '../../core/errors.ts';
import { latestRun } from '../../run/results/run-folders.ts';
import { type CheckArguments, historyFileFlags, maelstromFlags, listGiven } from '../options/check-flags.ts';
import type { Invocation } from '../options/work-flags.ts';
import type { Terminal } from '../terminal.ts';

/**
 * Runs `harness check`. The code for saved runs is imported lazily, because loading it takes longer than checking most
 * history files.
 */
export async function showCheck(
  options: CheckArguments,
  terminal: Terminal,
  { path: given }: Invocation,
): Promise<Result> {
  const isLatest = given === undefined || (given === 'latest' && !existsSync(given));
  const path = isLatest ? latestRun(options.store ?? defaultResultsFolder) : given;
  if (path !== '-' && !isStandaloneHistory(path))
    return (await import('./check-run.ts')).checkRun(path, options, terminal);
  if (options.config !== undefined)
    throw new UsageError(`--config applies only to a run folder. Remove it: ${path} is a history file without a plan.`);
  const workload = await findMaelstromWorkload(path, options);
  if (workload !== undefined)
    return (await import('./check-maelstrom.ts')).checkMaelstrom(path, workload, options, terminal);
  return (await import('./check-history.ts')).checkHistory(path, options, terminal);
}

/** Whether the path is a file, a pipe, or a folder that is not a run folder. */
function isStandaloneHistory(path: string): boolean {
  const found = statSync(path, { throwIfNoEntry: false });
  return found !== undefined && !(found.isDirectory() && existsSync(join(path, 'test.json')));
}

/**
 * Returns the value of `--workload`. Without that flag, detects the workload from the path of a Maelstrom results
 * folder, `WORKLOAD/TIME`. Detection is skipped if a flag for other kinds of history files is given.
 */
async function findMaelstromWorkload(path: string, options: CheckArguments): Promise<string | undefined> {
  const given = listGiven(maelstromFlags, options)[0];
  const other = listGiven(historyFileFlags, options).find(
    (flag) => !['time-limit', 'format', 'ignore-fields'].includes(flag),
  );
  if (given !== undefined && other !== undefined)
    throw new UsageError(`--${given} and --${other} cannot be used together. Remove one of them.`);
  const workload = options.workload ?? (other === undefined ? await detectWorkload(path) : undefined);
  if (workload !== undefined || given === undefined) return workload;
  if (options.claim === 'log-integrity' || options.claim === 'at-least-once-log') return 'log';
  throw new UsageError('--claim applies only to a log or a history of Maelstrom. Add --workload, or use --models.');
}

async function detectWorkload(path: string): Promise<string | undefined> {
  // Other Jepsen tests use the same layout and may use the same workload names, but only Maelstrom writes these
  // folders.
  if (!['node-logs', 'net-journal'].some((folder) => existsSync(join(path, folder)))) return undefined;
  const name = basename(dirname(realpathSync(path)));
  return Object.hasOwn((await import('../../catalogue/built-in.ts')).maelstromWorkloads, name) ? name : undefined;
}
