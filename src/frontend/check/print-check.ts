/** Checks a history file with the same code as `knossos-ts check`, and prints the verdict. */
import {
  type CheckFlags,
  type CheckResult,
  TemporaryFileError,
  UsageError as CheckUsageError,
  HistoryError,
  type WrittenFile,
  checkCommand,
  formatNames,
  readWrittenFile,
} from 'knossos-ts';
import type * as builtIn from '../../catalogue/built-in.ts';
import { UsageError } from '../../core/errors.ts';
import type { CheckArguments } from '../options/check-flags.ts';
import type { Terminal } from '../terminal.ts';

export interface PrintContext {
  /** If set, the result includes the history, truncated to this number of events. */
  readonly maxEvents?: number | undefined;
  /** The catalogue is passed in to keep it out of the bundle of `src/cli/check-file.ts`. */
  readonly loadCatalogue: () => Promise<typeof builtIn>;
}

/** A `path` of `-` means standard input. The history of a log is returned instead, and nothing is printed. */
export async function printCheck(
  path: string,
  options: CheckArguments,
  terminal: Terminal,
  { maxEvents, loadCatalogue }: PrintContext,
): Promise<CheckResult | { readonly log: WrittenFile }> {
  // Accessing process.stdin opens it, so defer the access until the input is read.
  const input = { [Symbol.asyncIterator]: () => process.stdin[Symbol.asyncIterator]() };
  let log: WrittenFile | undefined;
  const onUnrecognized = async (file: string): Promise<void> => void (log = await readIfLog(file, options));
  try {
    const context = { signal: terminal.signal, maxEvents, input, onUnrecognized };
    const result = await checkCommand(path, toCheckFlags(options), context);
    if (log !== undefined) return { log };
    const { output, notes, verdict, detected } = result;
    for (const note of notes) terminal.note(note);
    if (detected?.fit === 'partial') suggestWorkload(detected.functions, await loadCatalogue(), terminal);
    terminal.print(output);
    if (options.json === true && verdict !== undefined && verdict.valid !== true)
      terminal.note(verdict.valid === false ? verdict.counterexample.sentence : verdict.detail);
    return result;
  } catch (error) {
    if (log !== undefined) return { log };
    const isUsage = error instanceof CheckUsageError || error instanceof TemporaryFileError;
    throw isUsage ? new UsageError(error.message, { cause: error }) : error;
  }
}

/**
 * Reads the file if its first events send or poll, and no model was named.
 * @throws HistoryError if a later line of a log is malformed.
 */
async function readIfLog(
  file: string,
  { model, models, format: name }: CheckArguments,
): Promise<WrittenFile | undefined> {
  if (model !== undefined || models !== undefined) return undefined;
  const format = formatNames.find((one) => one === name);
  const start = await readWrittenFile(file, { format, maxEvents: 1000 }).catch((error: unknown) => {
    if (!(error instanceof HistoryError)) throw error;
  });
  const isLog = start?.events.some(({ process, fields: { f, value } }) => {
    const names = [f, ...(Array.isArray(value) ? value : []).map((part: unknown) => Array.isArray(part) && part[0])];
    return process !== 'nemesis' && names.some((one) => typeof one === 'string' && /^:?(send|poll)$/i.test(one));
  });
  return isLog === true ? readWrittenFile(file, { format }) : undefined;
}

/**
 * Suggests a Maelstrom workload for a history that fits no model. The history must contain all of the workload's
 * functions. Workloads with `read` or `txn` are never suggested, because too many histories would match.
 */
function suggestWorkload(
  functions: readonly string[],
  { maelstromWorkloads }: typeof builtIn,
  terminal: Terminal,
): void {
  const fitting = Object.values(maelstromWorkloads).find((workload) => {
    const own = workload.functions({});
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
    'ignore-fields': options.ignoreFields?.join(','),
  };
}
