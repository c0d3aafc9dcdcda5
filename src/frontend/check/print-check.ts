/** Checks a history file with the same code as `knossos-ts check`, and prints the verdict. */
import { closeSync, openSync, readSync, statSync } from 'node:fs';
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
import { UsageError, ignoreErrors } from '../../core/errors.ts';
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
  const onUnrecognized = async (file: string): Promise<void> =>
    void (log = await readIfLog(file, options, /^:?(send|poll)$/i));
  try {
    // A poll is also a queue's operation, so `checkCommand` would check a whole log as a queue before it gave up.
    if (path !== '-' && mentionsSendAndPoll(path))
      log = await readIfLog(path, options, /^:?send$/i).catch(ignoreMalformed);
    if (log !== undefined) return { log };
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

/** Whether the start of a regular file has both words. That is much faster than reading its first events. */
function mentionsSendAndPoll(path: string): boolean {
  const start = ignoreErrors(() => {
    if (!statSync(path).isFile()) return '';
    const [file, bytes] = [openSync(path, 'r'), Buffer.alloc(2 ** 16)];
    try {
      return bytes.toString('latin1', 0, readSync(file, bytes));
    } finally {
      closeSync(file);
    }
  });
  return /\bsend\b/i.test(start ?? '') && /\bpoll\b/i.test(start ?? '');
}

/** `checkCommand` reports a malformed history, with the name of the file. */
function ignoreMalformed(error: unknown): undefined {
  if (!(error instanceof HistoryError)) throw error;
}

/** The functions that show that a history with `send` or `poll` is of a queue. */
const queueFunctions = /^:?(receive|recv|consume|deq|pop|take|drain|enq|offer|push|put$|add$)/i;

/**
 * Reads the file if one of its first events has a function in `logFunctions`, none has one of a queue, and no model
 * was named.
 * @throws HistoryError if a later line of a log is malformed.
 */
async function readIfLog(
  file: string,
  { model, models, format: name }: CheckArguments,
  logFunctions: RegExp,
): Promise<WrittenFile | undefined> {
  if (model !== undefined || models !== undefined) return undefined;
  const format = formatNames.find((one) => one === name);
  const start = await readWrittenFile(file, { format, maxEvents: 1000 }).catch(ignoreMalformed);
  const functions = (start?.events ?? []).flatMap(({ process, fields: { f, value } }) => {
    const names = [f, ...(Array.isArray(value) ? value : []).map((part: unknown) => Array.isArray(part) && part[0])];
    return process === 'nemesis' ? [] : names.filter((one) => typeof one === 'string');
  });
  const isLog = functions.some((f) => logFunctions.test(f)) && !functions.some((f) => queueFunctions.test(f));
  return isLog ? readWrittenFile(file, { format }) : undefined;
}

/**
 * Suggests a queue's names or a Maelstrom workload for a history that fits no model. The history must contain all of the workload's
 * functions. Workloads with `read` or `txn` are never suggested, because too many histories would match.
 */
function suggestWorkload(
  functions: readonly string[],
  { maelstromWorkloads }: typeof builtIn,
  terminal: Terminal,
): void {
  if (functions.some((f) => /^send$/i.test(f)) && functions.some((f) => queueFunctions.test(f)))
    return terminal.note('If this is a queue, name its operations enqueue and dequeue. A log has send and poll.');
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
