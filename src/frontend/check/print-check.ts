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
import { describeUncheckedClaims } from './run-claims.ts';

export interface PrintContext {
  /** If set, the result includes the history, truncated to this number of events. */
  readonly maxEvents?: number | undefined;
  /** The catalogue is passed in to keep it out of the bundle of `src/cli/check-file.ts`. */
  readonly loadCatalogue: () => Promise<typeof builtIn>;
}

/**
 * Checks the history at `path` and prints the verdict. A `path` of `-` means standard input. The history of a
 * Kafka-style log needs another checker, so it is returned as `log` instead, and nothing is printed.
 */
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
    // Detect a log first. Queues have a `poll` operation too, so `checkCommand` would check the entire history as a
    // queue before it gave up.
    if (path !== '-' && mentionsSendAndPoll(path))
      log = await readIfLog(path, options, /^:?send$/i).catch(ignoreMalformed);
    if (log !== undefined) return { log };
    const context = {
      signal: terminal.signal,
      maxEvents,
      input,
      onUnrecognized,
      claimsLinearizability: options.claim === 'linearizable',
    };
    const result = await checkCommand(path, toCheckFlags(options), context);
    if (log !== undefined) return { log };
    const { output, verdict, detected } = result;
    const notes = result.notes.concat(describeUncheckedClaims(path, result.analysis) ?? []);
    for (const note of notes) terminal.note(note);
    if (detected?.fit === 'partial') suggestWorkload(detected.functions, await loadCatalogue(), terminal);
    terminal.print(output);
    if (options.json === true && verdict !== undefined && verdict.valid !== true)
      terminal.note(verdict.valid === false ? verdict.counterexample.sentence : verdict.detail);
    return { ...result, notes };
  } catch (error) {
    if (log !== undefined) return { log };
    const isUsage = error instanceof CheckUsageError || error instanceof TemporaryFileError;
    throw isUsage ? new UsageError(error.message, { cause: error }) : error;
  }
}

/**
 * Whether `path` is a regular file whose first 64 KiB contain the words `send` and `poll`. This test is much faster
 * than parsing the file's first events.
 */
function mentionsSendAndPoll(path: string): boolean {
  const start = ignoreErrors(() => {
    if (!statSync(path).isFile()) return '';
    const file = openSync(path, 'r');
    const bytes = Buffer.alloc(2 ** 16);
    try {
      return bytes.toString('latin1', 0, readSync(file, bytes));
    } finally {
      closeSync(file);
    }
  });
  return /\bsend\b/i.test(start ?? '') && /\bpoll\b/i.test(start ?? '');
}

/** Swallows the error for a malformed history, because `checkCommand` reports it too, with the name of the file. */
function ignoreMalformed(error: unknown): undefined {
  if (!(error instanceof HistoryError)) throw error;
}

/** Matches the function names that only queues have. A history with any of them is not treated as a log. */
const queueFunctions = /^:?(receive|recv|consume|deq|pop|take|drain|enq|offer|push|put$|add$)/i;

/**
 * Reads the file if it looks like the history of a Kafka-style log, and otherwise returns undefined. It looks like one
 * if, among its first 1,000 events, some function matches `logFunctions` and none matches `queueFunctions`. If the user
 * has named a model, the file is never treated as a log.
 * @throws HistoryError if a later line of a log's history is malformed.
 */
async function readIfLog(
  file: string,
  { model, models, format: name, ignoreFields }: CheckArguments,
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
  return isLog ? readWrittenFile(file, { format, ignoreFields }) : undefined;
}

/**
 * Prints a hint for a history that fits no model: either to rename its operations to `enqueue` and `dequeue`, or to
 * check it as a Maelstrom workload. A workload is suggested only if the history contains all of its functions.
 * Workloads with `read` or `txn` are never suggested, because too many histories would match.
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
    for: options.for?.toString(),
    output: options.json === true ? 'json' : 'text',
    witness: options.witness,
    independent: options.independent,
    'nil-reads-match-anything': options.nilReadsMatchAnything,
    'allow-negative-balances': options.allowNegativeBalances,
    'final-reads': options.finalReads,
    'ignore-fields': options.ignoreFields?.join(','),
  };
}
