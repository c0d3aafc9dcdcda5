/** Checks a bare history file, which has no plan: the flags say how to read and judge it. */
import {
  type CheckFileOptions,
  type FileAnalysis,
  type FileOptions,
  type ModelsFileAnalysis,
  type ModelsFileOptions,
  type ReadOptions,
  type Value,
  analysisJson,
  analysisText,
  checkFile,
  checkModelsFile,
  checkModelsStream,
  checkStream,
  formatNames,
  fileModels,
  modelsAndLevels,
  modelsText,
  overallVerdict,
  readingNotes,
} from 'knossos-ts';
import { UsageError } from '../core/errors.ts';
import { unknownName } from '../core/suggest.ts';
import { usageOf } from '../harness/results/history-errors.ts';
import { type Texts, secondsOf, textOf } from './flags.ts';
import type { Terminal } from './terminal.ts';

/** `path`: `-` for standard input. */
export async function analyzeHistory(path: string, flags: Texts, terminal: Terminal): Promise<number> {
  const names = textOf(flags, 'models');
  if (names !== undefined) return bareModels(path, names, flags, terminal);
  const options = { ...modelOptions(flags), ...readOptions(flags), ...limitOptions(flags) };
  const analysis = await checkType(path, options);
  const { verdict, model } = analysis;
  for (const note of readingNotes(analysis, verdict.valid === true, options.ties)) terminal.note(note);
  if (flags['json'] === true) {
    terminal.print(analysisJson(analysis));
    if (verdict.valid === false) terminal.note(verdict.counterexample.sentence);
    if (verdict.valid === 'unknown') terminal.note(verdict.detail);
  } else terminal.print(analysisText(analysis, { model }));
  return verdict.valid === false ? 1 : verdict.valid === true ? 0 : 2;
}

/** Checks a bare history for consistency models. */
async function bareModels(path: string, names: string, flags: Texts, terminal: Terminal): Promise<number> {
  for (const flag of ['model', 'witness']) {
    if (flags[flag] !== undefined)
      throw new UsageError(`--${flag} and --models cannot be used together. Leave one out.`);
  }
  const models =
    names === 'all'
      ? ('all' as const)
      : names.split(',').map((name) => chosen('consistency model', name, modelsAndLevels));
  const options = { models, ...readOptions(flags), ...limitOptions(flags) };
  const analysis = await checkModels(path, options);
  const valid = overallVerdict(analysis);
  for (const note of readingNotes(analysis, valid === true || analysis.holds.length > 0, options.ties))
    terminal.note(note);
  terminal.print(flags['json'] === true ? analysisJson(analysis) : modelsText(analysis));
  return valid === false ? 1 : valid === true ? 0 : 2;
}

async function checkModels(path: string, options: ModelsFileOptions): Promise<ModelsFileAnalysis> {
  try {
    return await (path === '-' ? checkModelsStream(process.stdin, options) : checkModelsFile(path, options));
  } catch (error) {
    throw usageOf(path === '-' ? 'standard input' : path, error);
  }
}

async function checkType(path: string, options: CheckFileOptions): Promise<FileAnalysis> {
  try {
    return await (path === '-' ? checkStream(process.stdin, options) : checkFile(path, options));
  } catch (error) {
    throw usageOf(path === '-' ? 'standard input' : path, error);
  }
}

function chosen<Name extends string>(kind: string, name: string, known: readonly Name[]): Name {
  const found = known.find((one) => one === name);
  if (found === undefined) throw unknownName(kind, name, known);
  return found;
}

function modelOptions(flags: Texts): Pick<CheckFileOptions, 'model' | 'allowNegativeBalances'> {
  const model = textOf(flags, 'model');
  const allowNegativeBalances = flags['allow-negative-balances'];
  return {
    ...(model === undefined ? {} : { model: chosen('model', model, fileModels) }),
    ...(typeof allowNegativeBalances === 'boolean' ? { allowNegativeBalances } : {}),
  };
}

function readOptions(flags: Texts): ReadOptions {
  const format = textOf(flags, 'format');
  const independent = flags['independent'];
  return {
    ...(format === undefined ? {} : { format: chosen('format', format, formatNames) }),
    ...(typeof independent === 'boolean' ? { independent } : {}),
    ...(flags['nil-reads-match-anything'] === true ? { nilReadsMatchAnything: true } : {}),
  };
}

function limitOptions(flags: Texts): Pick<FileOptions, 'initial' | 'budget' | 'ties' | 'witness'> {
  const seconds = secondsOf(flags, 'time-limit');
  const init = textOf(flags, 'init');
  const ties = textOf(flags, 'ties');
  return {
    ...(seconds === undefined ? {} : { budget: { milliseconds: seconds * 1_000 } }),
    ...(init === undefined ? {} : { initial: initialOf(init) }),
    ...(ties === undefined ? {} : { ties: chosen('rule for ties', ties, ['concurrent', 'ordered'] as const) }),
    ...(flags['witness'] === true ? { witness: true } : {}),
  };
}

/** JSON, or `nil` as Clojure writes null. */
function initialOf(text: string): Value {
  try {
    return text === 'nil' ? null : (JSON.parse(text) as Value);
  } catch {
    throw new UsageError(`--init must be JSON, for example 0, null or '"a text"'; got ${text}.`);
  }
}
