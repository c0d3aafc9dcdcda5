/**
 * Checks the history in a file. A file that fits into memory is read and checked as a whole. A larger file is first
 * sorted by key into temporary files, which are then checked one after the other, so the memory needed depends on the
 * number of keys and not on the number of operations.
 */
import { statSync } from 'node:fs';
import { StreamCheck } from '../check/check.ts';
import { hasColumns } from '../check/router.ts';
import { analysisOf } from '../check/summary.ts';
import { count } from '../explain/words.ts';
import { renamer } from '../data-types/usual-name.ts';
import { HistoryError } from '../history/history-error.ts';
import {
  initialProblem,
  invariantNames,
  isInvariant,
  vocabularyOf,
  type FileModel,
  type InvariantName,
} from '../invariants/catalogue.ts';
import { InvariantCheck } from '../invariants/invariant-check.ts';
import type { Analysis, UnknownReason } from '../verdict.ts';
import { withTime, type CheckFileOptions, type FileAnalysis, type FileOptions } from './file-options.ts';
import { confirmed } from './confirmed.ts';
import { EvidenceSeen } from './evidence-seen.ts';
import { judgeInOrder } from './judge-in-order.ts';
import { haveRoomForColumns, heapLimit } from './memory.ts';
import { ModelChoice, type Judged } from './model-choice.ts';
import { unlessUntested } from './nothing-judged.ts';
import type { Reading } from './ordered-file.ts';
import { judgeParts, sortByKey } from './parted-file.ts';
import { withPlainFile } from './plain-file.ts';
import { take, type Pace, type Taken } from './paced-reading.ts';

/**
 * Accepts every format; see `CheckFileOptions`. The path may also be a folder that contains a history, a pipe, or a file
 * compressed with gzip. An explicit time budget counts from the start; the default budget counts from when the file has
 * been read.
 * @throws HistoryError with the line of what is malformed, and file system errors.
 */
export async function checkFile(path: string, options: CheckFileOptions = {}): Promise<FileAnalysis> {
  const begun = performance.now();
  return withPlainFile(path, (file) => checkPlain(file, options, begun), options);
}

async function checkPlain(path: string, options: CheckFileOptions, begun: number): Promise<FileAnalysis> {
  const choice = new ModelChoice(options.model);
  const limit = options.bytesAtOnce ?? heapLimit() / 8;
  const { size } = statSync(path);
  const deadline = begun + (options.budget?.milliseconds ?? Infinity);
  const pace: Pace = { deadline, signal: options.signal };
  const room = { pace, limit: limit / 4, temporaryFolder: options.temporaryFolder };
  const analysis = await judgeInOrder<Judged>(path, options, room, {
    judge: (open, most = Infinity, initial = null) => {
      const task = { choice, pace: { ...pace, deadline: Math.min(deadline, performance.now() + most) }, begun };
      return choice.settle(async (model) => {
        if (isInvariant(model)) return checkInvariant(open(), options, task);
        // A later operation may rule out a guess that the initial value does not fit.
        if (options.model === undefined && initialProblem(model, options.initial ?? null) !== undefined)
          await take(open(), task.pace, choice.watcher());
        refuseInitial(model, options);
        return checkLinearizable(open, { ...task, options: { initial, ...options, model }, limit, size });
      });
    },
    unread: (reading, taken, reason) =>
      described(unread(taken, reason), reading, taken, { begun, read: performance.now(), parts: 0 }),
    isViolated: ({ verdict }) => verdict.valid === false,
    confirmed: (one, other, doubt) => ({ ...one, ...confirmed(one, other, doubt) }),
  });
  return unlessUntested(choice.conclude({ ...analysis, milliseconds: performance.now() - begun }));
}

function refuseInitial(model: FileModel, { initial = null }: CheckFileOptions): void {
  const problem = initialProblem(model, initial);
  if (problem !== undefined) throw new HistoryError(`invalid --init for the model ${model}: ${problem}`);
}

/** An invariant is checked while the file is read. Without a named model all are, since the last read may tell which. */
async function checkInvariant(
  reading: Reading,
  options: CheckFileOptions,
  { choice, pace, begun }: Omit<Task, 'options'>,
): Promise<Judged> {
  const guess = choice.model as InvariantName;
  const isDetected = options.model === undefined;
  const lenient = { allowNegativeBalances: isDetected, ...options };
  const checks = (isDetected ? invariantNames : [guess]).map((name) => ({
    name,
    check: new InvariantCheck(name, lenient),
  }));
  const seen = new EvidenceSeen(guess);
  const rename = renamer(vocabularyOf(guess));
  const watch = choice.watcher();
  const taken = await take(reading, { ...pace, mostHeap: heapLimit() * 0.7 }, (recorded) => {
    const event = watch(recorded);
    seen.add(rename(event));
    for (const { check } of checks) check.add(event);
  });
  const times = { begun, read: performance.now(), parts: 1 };
  if (taken.stopped !== undefined) return described(unread(taken, taken.stopped), reading, taken, times);
  refuseInitial(choice.model, options);
  const { check } = checks.find(({ name }) => name === choice.model) as (typeof checks)[number];
  return { ...described(check.judge(), reading, taken, times), ...seen.summary() };
}

async function checkLinearizable(open: () => Reading, task: LargeTask): Promise<Judged> {
  const { options, limit, size } = task;
  // Operations of these data types are judged without an object for each.
  const mayFit = options.bytesAtOnce === undefined && hasColumns(options.model) && haveRoomForColumns(size);
  const whole =
    size <= limit
      ? await checkWhole(open(), task)
      : mayFit && (await checkWhole(open(), { ...task, mostSearched: limit / bytesPerOperation }));
  return whole || checkParted(open, task);
}

interface Task {
  readonly choice: ModelChoice;
  readonly options: FileOptions;
  readonly pace: Pace;
  readonly begun: number;
}

/** Approximate length of the two events of an operation in a file. */
const bytesPerOperation = 200;

interface WholeTask extends Task {
  /** Maximum number of operations that may become objects, which lie in the heap. Default: no limit. */
  readonly mostSearched?: number;
}

/** Returns undefined if the history does not fit into memory. */
async function checkWhole(
  reading: Reading,
  { choice, options, pace, begun, mostSearched = Infinity }: WholeTask,
): Promise<Judged | undefined> {
  const check = new StreamCheck(options);
  const seen = new EvidenceSeen(options.model);
  const room = mostSearched === Infinity ? pace : { ...pace, mostHeap: heapLimit() / 3 };
  const watch = choice.watcher();
  const taken = await take(reading, room, (recorded) => {
    const event = watch(recorded);
    seen.add(event);
    check.add(event);
  });
  if (taken.stopped === 'memory') return undefined;
  const read = performance.now();
  if (taken.stopped !== undefined)
    return described(unread(taken, taken.stopped), reading, taken, { begun, read, parts: 1 });
  const analysis = await check.judgeWithin(withTime(options, pace.deadline - read), mostSearched);
  if (analysis === undefined) return undefined;
  return { ...described(analysis, reading, taken, { begun, read, parts: 1 }), ...seen.summary() };
}

interface LargeTask extends Task {
  readonly limit: number;
  readonly size: number;
}

async function checkParted(open: () => Reading, task: LargeTask): Promise<Judged> {
  const { choice, options, pace, begun, limit, size } = task;
  const reading = open();
  using sorted = await sortByKey(reading, open, { watch: choice.watcher(), options, pace, limit, size });
  const read = performance.now();
  const { taken } = sorted;
  if (taken.stopped !== undefined)
    return described(unread(taken, taken.stopped), reading, taken, { begun, read, parts: 0 });
  const keys = await judgeParts(sorted, { options, pace, limit });
  const analysis = analysisOf(keys, sorted.tied, 0);
  const times = { begun, read, parts: sorted.parts.length };
  return { ...described(analysis, reading, taken, times), ...sorted.seen.summary() };
}

function unread({ events }: Taken, reason: UnknownReason): Analysis {
  const summary = `undecided: stopped while reading the file, after ${count(events)} events`;
  return { verdict: { valid: 'unknown', reason, detail: summary }, keys: [], summary, tied: 0, milliseconds: 0 };
}

function described(
  analysis: Analysis,
  { format, independent, torn }: Reading,
  { events, operations }: Taken,
  { begun, read, parts }: { readonly begun: number; readonly read: number; readonly parts: number },
): Judged {
  return {
    ...analysis,
    milliseconds: performance.now() - begun,
    format,
    independent,
    events,
    operations,
    parts,
    readMilliseconds: read - begun,
    ...(torn === undefined ? {} : { torn }),
  };
}
