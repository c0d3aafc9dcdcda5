/**
 * The entry point of `harness check FILE`. It has its own bundle, which `bin/harness` loads with the code cache of
 * `knossos-ts check`, because loading the whole program takes longer than checking a small history.
 */
import { statSync } from 'node:fs';
import type { WrittenFile } from 'knossos-ts';
import { ignoreErrors } from '../core/errors.ts';
import { type PrintContext, printCheck } from '../frontend/check/print-check.ts';
import { type CheckArguments, checkFlags } from '../frontend/options/check-flags.ts';
import { readOptions } from '../frontend/options/flag.ts';
import { type Output, createTerminal } from '../frontend/terminal.ts';
import { isVerbose, reportErrors, reportUncaughtErrors } from './exit-codes.ts';
import { parseFlags } from './parse.ts';

/** The functions that this small bundle borrows from the full harness program. Calling one loads that program. */
export interface WholeProgram extends Pick<PrintContext, 'loadCatalogue'> {
  /** Checks the history of a log, prints the result or the error, and resolves to the exit code. */
  readonly checkLog: (argv: readonly string[], request: Request, log: WrittenFile) => Promise<number>;
}

type Request = readonly [path: string, options: CheckArguments];

/** Resolves to the exit code. Returns null, and does nothing, if the arguments need the whole program. */
export function checkFile(
  argv: readonly string[],
  stdout: Output,
  stderr: Output,
  context: WholeProgram,
): Promise<number> | null {
  // The whole program reports bad arguments, and has the source maps for stack traces.
  const request = isVerbose(argv) ? null : ignoreErrors(() => readRequest(argv.slice(1)));
  if (request === null) return null;
  const terminal = createTerminal(stdout, stderr);
  reportUncaughtErrors(argv, terminal);
  return reportErrors(argv, terminal, async (own) => {
    const checked = await printCheck(...request, own, context);
    return 'log' in checked ? context.checkLog(argv, request, checked.log) : checked.exitCode;
  });
}

function readRequest(args: readonly string[]): Request | null {
  const values = parseFlags(args, { name: 'check', flags: checkFlags, positional: { name: 'path' } });
  const { path } = values;
  if (['html', 'json-file', 'config', 'workload', 'claim'].some((flag) => flag in values)) return null;
  if (typeof path !== 'string' || path === 'help' || (path !== '-' && statSync(path).isDirectory())) return null;
  return [path, readOptions(checkFlags, values)];
}
