/** Implements `knossos-ts check`. `harness check` calls the same code for a history file. */
import { existsSync, statSync } from 'node:fs';
import {
  checkedModelName,
  describeUnsupportedModel,
  repeatableReadNote,
  standardModelName,
} from '../consistency/model-names.ts';
import { modelNames } from '../consistency/options.ts';
import { overallVerdict } from '../consistency/verdict.ts';
import { checkFile } from '../file/check-file.ts';
import { checkModelsFile, type ModelsFileOptions } from '../file/check-models-file.ts';
import { loadCheckedHistory, type CheckedHistory } from '../file/checked-history.ts';
import type { CheckFileOptions, Detection } from '../file/file-options.ts';
import { withPlainFile } from '../file/plain-file.ts';
import { withCopy } from '../file/temporary-file.ts';
import { formatNames } from '../formats/catalogue.ts';
import { readJson } from '../formats/text/json-text.ts';
import type { ReadOptions } from '../formats/read-history.ts';
import { HistoryError } from '../history/history-error.ts';
import type { Value } from '../history/operation.ts';
import { fileModels, initialProblem, isInvariant } from '../invariants/catalogue.ts';
import { analysisJson, analysisText } from '../text/analysis-text.ts';
import { modelsText } from '../text/models-text.ts';
import { readingNotes } from '../text/reading-notes.ts';
import type { Verdict } from '../verdict.ts';
import { parseDuration } from './duration.ts';
import { adviseOnNilReads } from './nil-reads.ts';
import { parseChoice, UsageError } from './usage-error.ts';

/** The flags of `knossos-ts check`, as the user typed them. `knossos-ts --help` describes each. */
export interface CheckFlags {
  readonly model?: string | undefined;
  readonly models?: string | undefined;
  readonly format?: string | undefined;
  readonly init?: string | undefined;
  readonly for?: string | undefined;
  readonly memory?: string | undefined;
  readonly workers?: string | undefined;
  readonly ties?: string | undefined;
  readonly witness?: boolean | undefined;
  readonly output?: string | undefined;
  readonly independent?: boolean | undefined;
  readonly 'nil-reads-match-anything'?: boolean | undefined;
  readonly 'allow-negative-balances'?: boolean | undefined;
  readonly 'final-reads'?: boolean | undefined;
  readonly 'ignore-fields'?: string | undefined;
}

export interface CheckContext {
  /** The stream to read if the path is `-`. */
  readonly input: AsyncIterable<string | Uint8Array>;
  /** Stops the check early. Keys that are already decided keep their verdicts. */
  readonly signal?: AbortSignal | undefined;
  /** Whether to enforce linearizability even for a data type that is checked against a weaker model by default. */
  readonly claimsLinearizability?: boolean | undefined;
  /** Width of the terminal in columns. Undefined if the output is not a terminal. */
  readonly width?: number | undefined;
  /** If set, the result includes the history, truncated to this number of events. */
  readonly maxEvents?: number | undefined;
  /**
   * Called with the path of the history if the history is malformed or its verdict is `unknown`, so that the caller can
   * try to read it as another kind of history. For piped input, the path names a temporary copy, which still exists
   * during this call.
   */
  readonly onUnrecognized?: ((file: string) => Promise<void>) | undefined;
}

export interface CheckResult {
  /** 0 if the history is valid, 1 if it has a violation, 2 if the check is undecided. */
  readonly exitCode: 0 | 1 | 2;
  /** The text or JSON for standard output, without a final newline. */
  readonly output: string;
  /** Warnings for standard error. They may quote the history, so escape them with `printable`. */
  readonly notes: readonly string[];
  /** The analysis that `output` describes. */
  readonly analysis: CheckedHistory['analysis'];
  /** The merged verdict of all keys. Absent with `--models`. */
  readonly verdict?: Verdict;
  /** The data type that was detected. Present only if the model was detected automatically. */
  readonly detected?: Detection;
  /** The checked history. Present only if `CheckContext.maxEvents` is set. */
  readonly history?: CheckedHistory;
}

/**
 * Checks the history at `path`, or on standard input if `path` is `-`, and returns the output to print.
 * @throws UsageError if a flag is invalid, or if the history is missing or malformed.
 * @throws TemporaryFileError if a temporary file cannot be written.
 */
export async function checkCommand(path: string, flags: CheckFlags, context: CheckContext): Promise<CheckResult> {
  const { signal, width } = context;
  const common = { ...parseReadFlags(flags), ...optional('signal', signal) };
  const isJson = parseChoice('output', flags.output, ['text', 'json']) === 'json';
  const { ties } = parseSharedFlags(flags);
  const { analysis, advice, ...loaded } = await (flags.models === undefined
    ? checkAndLoad(
        path,
        context,
        { ...common, ...parseModelFlags(flags) },
        context.claimsLinearizability === true ? checkLinearizable : checkFile,
      )
    : checkAndLoad(path, context, { ...common, ...parseModelsFlags(flags.models, flags) }, checkModelsFile));
  if (!('model' in analysis)) {
    const valid = overallVerdict(analysis);
    const names = flags.models?.split(',').map(standardModelName) ?? [];
    const meaning = names.includes('repeatable-read') ? [`Note: ${repeatableReadNote}`] : [];
    return {
      exitCode: toExitCode(valid),
      output: isJson ? analysisJson(analysis) : modelsText(analysis),
      notes: [...readingNotes(analysis, valid === true || analysis.holds.length > 0, ties), ...meaning, ...advice],
      analysis,
      ...loaded,
    };
  }
  const { verdict, model } = analysis;
  return {
    exitCode: toExitCode(verdict.valid),
    output: isJson
      ? analysisJson(analysis)
      : analysisText(analysis, { model, hasInitial: flags.init !== undefined, ...optional('width', width) }),
    notes: [...readingNotes(analysis, verdict.valid === true, ties), ...advice],
    analysis,
    verdict,
    ...optional('detected', analysis.detected),
    ...loaded,
  };
}

/**
 * Prefers the default check, which handles larger files and knows the variants of each data type. That check does not
 * enforce linearizability for sets, counters, lists and transactions, because many stores guarantee less for them.
 */
async function checkLinearizable(file: string, options: CheckFileOptions): Promise<CheckedHistory['analysis']> {
  const analysis = await checkFile(file, options);
  const { model, verdict, detected } = analysis;
  const isLenient = detected?.fit === 'strict' || detected?.functions.includes('txn') === true;
  const isExcused = isLenient && verdict.valid === 'unknown' && verdict.reason === 'error';
  return isInvariant(model) || isExcused ? checkModelsFile(file, { ...options, models: ['linearizable'] }) : analysis;
}

/**
 * The base time limit for the second check that `adviseOnNilReads` runs, in milliseconds. The full limit is this value
 * plus twice the duration of the first check.
 */
const minSuggestionTime = 10_000;

/**
 * Runs `check`, and also loads the history if `maxEvents` is set. Input from a pipe is copied once, and every pass
 * reads that copy.
 */
function checkAndLoad<Options extends Omit<CheckFileOptions, 'model'>, Result extends CheckedHistory['analysis']>(
  path: string,
  { input, maxEvents, onUnrecognized }: CheckContext,
  options: Options,
  check: (file: string, options: Options) => Promise<Result>,
): Promise<{ readonly analysis: Result; readonly advice: readonly string[]; readonly history?: CheckedHistory }> {
  const checkReadable = async (file: string) => {
    const analysis = await check(file, options).catch(async (error: unknown) => {
      if (error instanceof HistoryError) await onUnrecognized?.(file);
      throw error;
    });
    if ('model' in analysis && analysis.verdict.valid === 'unknown') await onUnrecognized?.(file);
    const left = (options.budget?.milliseconds ?? Infinity) - analysis.milliseconds;
    const budget = {
      ...options.budget,
      milliseconds: Math.max(0, Math.min(left, 2 * analysis.milliseconds + minSuggestionTime)),
    };
    const recheck = () => check(file, { ...options, budget, nilReadsMatchAnything: true });
    const advice = options.nilReadsMatchAnything === undefined ? await adviseOnNilReads(analysis, recheck) : [];
    if (maxEvents === undefined) return { analysis, advice };
    return { analysis, advice, history: await loadCheckedHistory(file, options, analysis, maxEvents) };
  };
  return withHistoryFile(path, input, (file) => {
    const found = statSync(file);
    const isRereadable = maxEvents === undefined && (found.isFile() || found.isDirectory());
    return isRereadable ? checkReadable(file) : withPlainFile(file, checkReadable);
  });
}

const toExitCode = (valid: Verdict['valid']): CheckResult['exitCode'] => (valid === 'unknown' ? 2 : valid ? 0 : 1);

/**
 * Calls `work` with `path`, or with a temporary copy of `input` if `path` is `-`. Converts a HistoryError into a
 * UsageError that names the file.
 */
export async function withHistoryFile<T>(
  path: string,
  input: CheckContext['input'],
  work: (file: string) => Promise<T>,
): Promise<T> {
  if (path !== '-' && !existsSync(path))
    throw new UsageError(`${path} does not exist. Specify a history file, or - for standard input.`);
  try {
    return await (path === '-' ? withCopy(input, work) : work(path));
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    const period = error.message.endsWith('?') ? '' : '.';
    throw new UsageError(`${path === '-' ? 'standard input' : path}: ${error.message}${period}`, { cause: error });
  }
}

export const parseReadFlags = (flags: CheckFlags): ReadOptions => ({
  ...optional('format', parseChoice('format', flags.format, formatNames)),
  ...optional('independent', flags.independent),
  ...optional('nilReadsMatchAnything', flags['nil-reads-match-anything']),
  ...optional(
    'ignoreFields',
    flags['ignore-fields']?.split(',').map((name) => name.trim()),
  ),
});

function parseModelFlags(flags: CheckFlags): CheckFileOptions {
  const model = parseChoice('model', flags.model, fileModels);
  const shared = parseSharedFlags(flags);
  // Reject an invalid initial value before reading the history.
  const problem = model && initialProblem(model, shared.initial ?? null);
  if (problem !== undefined) throw new UsageError(`Invalid --init: ${problem}.`);
  return {
    ...optional('model', model),
    ...shared,
    ...optional('allowNegativeBalances', flags['allow-negative-balances']),
  };
}

/** `names` is `all` or a comma-separated list. */
function parseModelsFlags(names: string, flags: CheckFlags): ModelsFileOptions {
  if (flags.witness !== undefined)
    throw new UsageError('--witness works only with the default check of linearizability. Remove it.');
  const { model } = parseModelFlags(flags);
  if (model !== undefined && isInvariant(model))
    throw new UsageError(
      `--model ${model} is an invariant, but a consistency model needs a data type. Remove --model.`,
    );
  const models = names === 'all' ? names : names.split(',').flatMap((name) => parseModelName(name) ?? []);
  return { ...parseSharedFlags(flags), ...optional('dataType', model), models };
}

function parseModelName(name: string): (typeof modelNames)[number] | undefined {
  if (name === 'all') throw new UsageError('--models all cannot be combined with other models. List each model.');
  const unsupported = describeUnsupportedModel(name);
  if (unsupported !== undefined) throw new UsageError(unsupported);
  const known = modelNames.find((one) => one === checkedModelName(name));
  return known ?? parseChoice('consistency model', name, modelNames, ['all']);
}

function parseSharedFlags(
  flags: CheckFlags,
): Pick<CheckFileOptions, 'finalReads' | 'initial' | 'budget' | 'ties' | 'witness' | 'workers'> {
  const seconds = flags.for === undefined ? undefined : parseTimeLimit(flags.for);
  const megabytes = parseAmount('memory', flags.memory, 'megabytes');
  const budget = {
    ...optional('milliseconds', seconds && seconds * 1_000),
    ...optional('bytes', megabytes && megabytes * 2 ** 20),
  };
  return {
    ...optional('workers', parseAmount('workers', flags.workers, 'threads')),
    ...optional('initial', flags.init === undefined ? undefined : parseInitial(flags.init)),
    ...(seconds === undefined && megabytes === undefined ? {} : { budget }),
    ...optional('ties', parseChoice('tie rule', flags.ties, ['concurrent', 'ordered'])),
    ...optional('finalReads', flags['final-reads']),
    ...(flags.witness === true ? { witness: true } : {}),
  };
}

function parseTimeLimit(text: string): number {
  const seconds = parseDuration(text);
  if (seconds !== null && seconds >= 0) return seconds;
  throw new UsageError(`--for must be a number of seconds, or a duration such as 250ms, 30s or 5m; got "${text}".`);
}

function parseAmount(flag: string, text: string | undefined, unit: string): number | undefined {
  if (text === undefined) return undefined;
  const number = Number(text);
  if (text !== '' && number >= 0 && number < Infinity) return number;
  throw new UsageError(`--${flag} must be a number of ${unit}; got "${text}".`);
}

/** Parses JSON, and also accepts Clojure's `nil` and keywords. */
function parseInitial(text: string): Value {
  if (/^:\S+$/.test(text)) return text;
  const parsed = readJson(text === 'nil' ? 'null' : text);
  if (parsed !== undefined) return parsed.value as Value;
  throw new UsageError(`--init must be JSON, for example 0, null or '"text"'; got ${text}.`);
}

/** Returns `{ [name]: value }`, or an empty object if the value is undefined. */
const optional = <Name extends string, T>(name: Name, value: T | undefined): { readonly [name in Name]?: T } =>
  (value === undefined ? {} : { [name]: value }) as { readonly [name in Name]?: T };
