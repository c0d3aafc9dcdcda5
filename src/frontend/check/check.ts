/**
 * `harness check`: rechecks a saved run, or checks a history file. The exit codes are the same as for `harness test`.
 */
import { existsSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Result } from '../result.ts';
import { defaultResultsFolder } from '../../campaigns/options.ts';
import { UsageError } from '../../core/errors.ts';
import { latestRun } from '../../run/results/run-folders.ts';
import { type CheckArguments, historyFileFlags, listGiven } from '../options/check-flags.ts';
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
  const asked = await chooseChecker(path, options);
  if (asked.workload === undefined) return (await import('./check-history.ts')).checkHistory(path, asked, terminal);
  const other = findFileFlag(asked);
  if (other !== undefined)
    throw new UsageError(
      `--${options.workload ? 'workload' : 'claim'} and --${other} cannot be used together. Remove one of them.`,
    );
  return (await import('./check-maelstrom.ts')).checkMaelstrom(path, asked.workload, asked, terminal);
}

/** Whether the path is a file, a pipe, or a folder that is not a run folder. */
function isStandaloneHistory(path: string): boolean {
  const found = statSync(path, { throwIfNoEntry: false });
  return found !== undefined && !(found.isDirectory() && existsSync(join(path, 'test.json')));
}

/** Returns a given flag that does not apply to a log or a history of Maelstrom. */
const findFileFlag = (options: CheckArguments): string | undefined =>
  listGiven(historyFileFlags, options).find((flag) => !['for', 'format', 'ignore-fields'].includes(flag));

/**
 * Returns the options with `workload` set if a workload checks the history. Without `--workload`, it is detected from the
 * path of a Maelstrom results folder, `WORKLOAD/TIME`, unless a flag for other kinds of history files is given.
 */
async function chooseChecker(path: string, options: CheckArguments): Promise<CheckArguments> {
  const workload = options.workload ?? (findFileFlag(options) === undefined ? await detectWorkload(path) : undefined);
  if (workload !== undefined) return { ...options, workload };
  return options.claim === undefined ? options : (await import('./claim-options.ts')).translateClaim(options);
}

async function detectWorkload(path: string): Promise<string | undefined> {
  // Other Jepsen tests use the same layout and may use the same workload names, but only Maelstrom writes these
  // folders.
  if (!['node-logs', 'net-journal'].some((folder) => existsSync(join(path, folder)))) return undefined;
  const name = basename(dirname(realpathSync(path)));
  return Object.hasOwn((await import('../../catalogue/built-in.ts')).maelstromWorkloads, name) ? name : undefined;
}
