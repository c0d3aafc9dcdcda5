/**
 * Checks the history in a file. A file that fits in memory is checked as a whole. A larger file is first partitioned by
 * key into temporary files, which are checked one at a time, so memory use depends on the number of keys rather than
 * the number of operations.
 */
import { statSync } from 'node:fs';
import { StreamCheck } from '../check/check.ts';
import { hasColumns } from '../check/router.ts';
import { buildAnalysis } from '../check/summary.ts';
import { renamer } from '../data-types/function-names.ts';
import { count } from '../text/format.ts';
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
import { undecided } from '../invariants/invariant.ts';
import type { Value } from '../history/operation.ts';
import type { Analysis, UnknownReason } from '../verdict.ts';
import { keepCertainViolations, type Rechecks } from './certain-violations.ts';
import { checkModelsFile } from './check-models-file.ts';
import { UnwrittenReadFinder } from './unwritten-read.ts';
import { ChangeFinder, isOfClient, rewriteReading, type ClientEvent } from './variants.ts';
import { confirmAnalysis, unlessUntested } from './downgrade.ts';
import { ObservationTracker } from './observations.ts';
import { withTime, type CheckFileOptions, type FileAnalysis, type FileOptions } from './file-options.ts';
import { judgeInOrder } from './check-in-order.ts';
import { ModelChoice, type Judged } from './model-choice.ts';
import type { Reading } from './ordered-file.ts';
import { columnsFitInMemory, heapLimit, readEvents, type ReadLimits, type ReadCounts } from './read-events.ts';
import { checkParts, partitionByKey } from './partitioned-file.ts';
import { withPlainFile } from './plain-file.ts';
import { withCopy } from './temporary-file.ts';

/**
 * Checks the history at `path`, in any format. The path may also name a pipe, a gzip file, or a folder that contains a
 * history. An explicit time budget includes reading the file; the default budget starts afterward.
 * @throws HistoryError with the line number if the history is malformed. File system errors are passed on.
 */
export async function checkFile(path: string, options: CheckFileOptions = {}): Promise<FileAnalysis> {
  const startedAt = performance.now();
  return withPlainFile(path, (file) => checkPlain(file, options, startedAt), options);
}

/** A small file fits in any heap. Assuming a minimal heap for it avoids `node:v8`, which is slow to load. */
const [maxSmallFileBytes, minHeapBytes] = [2 ** 16, 2 ** 26];

async function checkPlain(path: string, options: CheckFileOptions, startedAt: number): Promise<FileAnalysis> {
  const choice = new ModelChoice(options.model);
  const first = choice.conclude(await checkModel(path, options, choice, startedAt));
  const analysis = await keepCertainViolations(first, choice.usages, createRechecks(path, options, first));
  return unlessUntested({ ...analysis, milliseconds: performance.now() - startedAt });
}

/** Each check gets the whole time limit, because the first check may have used it up after finding its violation. */
function createRechecks(path: string, options: CheckFileOptions, { model }: FileAnalysis): Rechecks {
  const recheck = async (more: InternalOptions & { readonly model: FileModel }) =>
    (await checkModel(path, { ...options, witness: false, ...more }, new ModelChoice(more.model), performance.now()))
      .keys;
  const rename = renamer(vocabularyOf(model));
  /** Passes the client events to a new consumer, and returns that consumer unless reading stops early. */
  const scan = <Consumer extends { add: (event: ClientEvent) => void }>(create: (initial: Value) => Consumer) => {
    const pace = { deadline: performance.now() + (options.budget?.milliseconds ?? Infinity), signal: options.signal };
    const limits = { pace, limit: heapLimit() / 32, temporaryFolder: options.temporaryFolder };
    return judgeInOrder<{ readonly consumer?: Consumer }>(path, options, limits, {
      judge: async (open, _, ofFormat = null) => {
        const consumer = create(options.initial === undefined ? ofFormat : options.initial);
        const { stopped } = await readEvents(open(), { ...pace, maxHeap: heapLimit() * 0.7 }, (event) => {
          if (isOfClient(event)) consumer.add(rename(event));
        });
        return stopped === undefined ? { consumer } : {};
      },
      unread: () => ({}),
      isViolated: () => false,
      confirmed: (result) => result,
    });
  };
  return {
    async rewritten(createRewrite) {
      const { consumer } = await scan(() => new ChangeFinder(createRewrite()));
      if (consumer?.hasChanged === false) return undefined;
      return recheck({ model, rewrite: (reading) => rewriteReading(reading, rename, createRewrite()) });
    },
    totalQueue: () => recheck({ model: 'total-queue', needsPriorEnqueue: true }),
    async readUncommitted() {
      const { levels } = await checkModelsFile(path, { ...options, models: ['read-uncommitted'] });
      return levels?.get('read-uncommitted');
    },
    async unwrittenRead() {
      const { consumer } = await scan((initial) => new UnwrittenReadFinder(initial, model !== 'key-value'));
      return consumer?.verdict() ?? undecided('stopped while reading the file');
    },
  };
}

interface InternalOptions extends CheckFileOptions {
  readonly rewrite?: (reading: Reading) => Reading;
  readonly needsPriorEnqueue?: boolean;
}

function checkModel(path: string, options: InternalOptions, choice: ModelChoice, startedAt: number): Promise<Judged> {
  const { rewrite = (reading: Reading) => reading, ...plain } = options;
  const { size } = statSync(path);
  const limit = options.bytesAtOnce ?? (size <= maxSmallFileBytes ? minHeapBytes : heapLimit()) / 8;
  const deadline = startedAt + (options.budget?.milliseconds ?? Infinity);
  const pace: ReadLimits = { deadline, signal: options.signal };
  const limits = { pace, limit: limit / 4, temporaryFolder: options.temporaryFolder };
  return judgeInOrder<Judged>(path, options, limits, {
    judge: (openRecorded, timeLimit = Infinity, initial = null) => {
      const open = (): Reading => rewrite(openRecorded());
      const task = {
        choice,
        pace: { ...pace, deadline: Math.min(deadline, performance.now() + timeLimit) },
        startedAt,
      };
      return choice.settle(async (model) => {
        if (isInvariant(model)) return checkInvariant(open(), plain, task);
        // Read the whole file before rejecting the initial value, because a later operation may change the detected
        // model.
        if (options.model === undefined && initialProblem(model, options.initial ?? null) !== undefined)
          await readEvents(open(), task.pace, choice.watcher());
        validateInitial(model, options);
        return checkLinearizable(open, { ...task, options: { initial, ...plain, model }, limit, size });
      });
    },
    unread: (reading, counts, reason) =>
      withFileFacts(unreadAnalysis(counts, reason), reading, counts, { startedAt, read: performance.now(), parts: 0 }),
    isViolated: ({ verdict }) => verdict.valid === false,
    confirmed: (one, other, doubt) => ({ ...one, ...confirmAnalysis(one, other, doubt) }),
  });
}

function validateInitial(model: FileModel, { initial = null }: CheckFileOptions): void {
  const problem = initialProblem(model, initial);
  if (problem !== undefined) throw new HistoryError(`invalid --init for the model ${model}: ${problem}`);
}

/**
 * Checks an invariant while reading the file. If no model was specified, all that detection can choose are checked at once, because
 * the right choice may not be known until the last read.
 */
async function checkInvariant(
  reading: Reading,
  options: CheckFileOptions,
  { choice, pace, startedAt }: Omit<Task, 'options'>,
): Promise<Judged> {
  const guess = choice.model as InvariantName;
  const isDetected = options.model === undefined;
  const lenient = { allowNegativeBalances: isDetected, ...options };
  const checks = (isDetected ? invariantNames.filter((name) => name !== 'total-queue') : [guess]).map((name) => ({
    name,
    check: new InvariantCheck(name, lenient),
  }));
  const seen = new ObservationTracker(guess);
  const rename = renamer(vocabularyOf(guess));
  const watch = choice.watcher();
  const counts = await readEvents(reading, { ...pace, maxHeap: heapLimit() * 0.7 }, (recorded) => {
    const event = watch(recorded);
    seen.add(rename(event));
    for (const { check } of checks) check.add(event);
  });
  const times = { startedAt, read: performance.now(), parts: 1 };
  if (counts.stopped !== undefined)
    return withFileFacts(unreadAnalysis(counts, counts.stopped), reading, counts, times);
  validateInitial(choice.model, options);
  const { check } = checks.find(({ name }) => name === choice.model) as (typeof checks)[number];
  return { ...withFileFacts(check.judge(), reading, counts, times), ...seen.summary() };
}

async function checkLinearizable(open: () => Reading, task: LargeTask): Promise<Judged> {
  const { options, limit, size } = task;
  // Registers and lists are stored in columns, without an object per operation, so a file above the limit may still fit
  // in memory.
  const mayFit = (): boolean =>
    options.bytesAtOnce === undefined && hasColumns(options.model) && columnsFitInMemory(size);
  const whole =
    size <= limit
      ? await checkWhole(open(), task)
      : mayFit() && (await checkWhole(open(), { ...task, maxSearched: limit / bytesPerOperation }));
  return whole || checkPartitioned(open, task);
}

interface Task {
  readonly choice: ModelChoice;
  readonly options: FileOptions;
  readonly pace: ReadLimits;
  readonly startedAt: number;
}

/** The approximate number of bytes that the two events of an operation take in a file. */
const bytesPerOperation = 200;

interface WholeTask extends Task {
  /** The maximum number of operation objects to create. Default: no limit. */
  readonly maxSearched?: number;
}

/** Checks the file as a whole. Returns undefined if the history does not fit in memory. */
async function checkWhole(
  reading: Reading,
  { choice, options, pace, startedAt, maxSearched = Infinity }: WholeTask,
): Promise<Judged | undefined> {
  const check = new StreamCheck(options);
  const seen = new ObservationTracker(options.model);
  const limits: ReadLimits = maxSearched === Infinity ? pace : { ...pace, maxHeap: heapLimit() / 3 };
  const watch = choice.watcher();
  const counts = await readEvents(reading, limits, (recorded) => {
    const event = watch(recorded);
    seen.add(event);
    check.add(event);
  });
  if (counts.stopped === 'memory') return undefined;
  const read = performance.now();
  if (counts.stopped !== undefined)
    return withFileFacts(unreadAnalysis(counts, counts.stopped), reading, counts, { startedAt, read, parts: 1 });
  const analysis = await check.judgeWithin(withTime(options, pace.deadline - read), maxSearched);
  if (analysis === undefined) return undefined;
  return { ...withFileFacts(analysis, reading, counts, { startedAt, read, parts: 1 }), ...seen.summary() };
}

interface LargeTask extends Task {
  readonly limit: number;
  readonly size: number;
}

async function checkPartitioned(open: () => Reading, task: LargeTask): Promise<Judged> {
  const { choice, options, pace, startedAt, limit, size } = task;
  const reading = open();
  using sorted = await partitionByKey(reading, open, { watch: choice.watcher(), options, pace, limit, size });
  const read = performance.now();
  const { counts } = sorted;
  if (counts.stopped !== undefined)
    return withFileFacts(unreadAnalysis(counts, counts.stopped), reading, counts, { startedAt, read, parts: 0 });
  const keys = await checkParts(sorted, { options, pace, limit });
  const analysis = buildAnalysis(keys, sorted.tied, 0);
  const times = { startedAt, read, parts: sorted.parts.length };
  return { ...withFileFacts(analysis, reading, counts, times), ...sorted.seen.summary() };
}

function unreadAnalysis({ events }: ReadCounts, reason: UnknownReason): Analysis {
  const summary = `undecided: stopped while reading the file, after ${count(events)} events`;
  return { verdict: { valid: 'unknown', reason, detail: summary }, keys: [], summary, tied: 0, milliseconds: 0 };
}

function withFileFacts(
  analysis: Analysis,
  { format, independent, torn }: Reading,
  { events, operations }: ReadCounts,
  { startedAt, read, parts }: { readonly startedAt: number; readonly read: number; readonly parts: number },
): Judged {
  return {
    ...analysis,
    milliseconds: performance.now() - startedAt,
    format,
    independent,
    events,
    operations,
    parts,
    readMilliseconds: read - startedAt,
    ...(torn === undefined ? {} : { torn }),
  };
}

/**
 * Like `checkFile`, but reads a stream such as standard input. The stream is first copied to a temporary file, because
 * a check may have to read the history twice.
 */
export const checkStream = (
  input: AsyncIterable<string | Uint8Array>,
  options: CheckFileOptions,
): Promise<FileAnalysis> => withCopy(input, (path) => checkFile(path, options), options);
