/** Checks a history file that does not belong to a run, with the same code as `knossos-ts check`. */
import { resolve } from 'node:path';
import {
  type CheckFlags,
  TemporaryFileError,
  UsageError as CheckUsageError,
  checkCommand,
  printable,
} from 'knossos-ts';
import { readFindings } from '../../../reports/index.ts';
import { type Result, bareResult } from '../result.ts';
import { UsageError } from '../../core/errors.ts';
import type { CheckArguments } from '../options/check-flags.ts';
import type { Terminal } from '../terminal.ts';

/** Prints and returns the result. A `path` of `-` means standard input. */
export async function checkHistory(path: string, options: CheckArguments, terminal: Terminal): Promise<Result> {
  const pagePath = options.html;
  // Import the HTML page's code only if a page was requested, because loading it takes longer than most checks.
  const page = pagePath === undefined ? undefined : { path: pagePath, ...(await import('./check-page.ts')) };
  page?.requirePageFile(page.path, path);
  const context = {
    signal: terminal.signal,
    maxEvents: page?.maxPageEvents,
    // Accessing process.stdin opens it, so defer the access until the input is read.
    input: { [Symbol.asyncIterator]: () => process.stdin[Symbol.asyncIterator]() },
  };
  try {
    const { exitCode, output, notes, verdict, detected, history, analysis } = await checkCommand(
      path,
      toCheckFlags(options),
      context,
    );
    for (const note of notes) terminal.note(note);
    if (detected?.fit === 'partial') await suggestWorkload(detected.functions, terminal);
    terminal.print(output);
    if (options.json === true && verdict !== undefined && verdict.valid !== true)
      terminal.note(verdict.valid === false ? verdict.counterexample.sentence : verdict.detail);
    if (page !== undefined && history !== undefined) {
      page.writePage(page.path, path, history, notes);
      terminal.note(`Wrote ${printable(page.path)}.`);
    }
    const { headline, summary, violations } = readFindings({ analysis });
    return {
      ...bareResult({ exitCode, headline, reasons: [summary, ...notes] }),
      incidents: exitCode === 1 ? violations.map(({ sentence, evidence }) => ({ sentence, evidence })) : [],
      report: page === undefined ? null : resolve(page.path),
    };
  } catch (error) {
    const isUsage = error instanceof CheckUsageError || error instanceof TemporaryFileError;
    throw isUsage ? new UsageError(error.message, { cause: error }) : error;
  }
}

/**
 * Suggests a Maelstrom workload for a history that fits no model. The history must contain all of the workload's
 * functions. Workloads with `read` or `txn` are never suggested, because too many histories would match.
 */
async function suggestWorkload(functions: readonly string[], terminal: Terminal): Promise<void> {
  const { maelstromWorkloads } = await import('../../catalogue/built-in.ts');
  const fitting = Object.values(maelstromWorkloads).find((workload) => {
    const own = workload.recorded.functions ?? workload.functions({});
    return own.length > 0 && own.every((f) => functions.includes(f)) && !own.includes('read') && !own.includes('txn');
  });
  if (fitting !== undefined) terminal.note(`If Maelstrom recorded this history, use --workload ${fitting.name}.`);
}

function toCheckFlags(options: CheckArguments): CheckFlags {
  return {
    model: options.model,
    models: options.models?.join(','),
    format: options.format,
    init: options.init,
    ties: options.ties,
    'time-limit': options.timeLimit?.toString(),
    output: options.json === true ? 'json' : 'text',
    witness: options.witness,
    independent: options.independent,
    'nil-reads-match-anything': options.nilReadsMatchAnything,
    'allow-negative-balances': options.allowNegativeBalances,
    'final-reads': options.finalReads,
  };
}
