/**
 * Checks the history in a file. A file that fits in memory is checked as a whole. A larger file is first partitioned by
 * key into temporary files, which are checked one at a time, so memory use depends on the number of keys rather than
 * the number of operations.
 */
import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { StreamCheck } from '../check/check.ts';
import { hasColumns } from '../check/router.ts';
import { buildAnalysis } from '../check/summary.ts';
import { renamer } from '../data-types/function-names.ts';
import { mayBeToken, mayMatter } from '../formats/events/ignored-fields.ts';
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
import type { HistoryEvent, Value } from '../history/operation.ts';
import { showValue } from '../history/value.ts';
import { keepCertainViolations, type Rechecks } from './certain-violations.ts';
import { checkPlainModels } from './check-models-file.ts';
import { UnwrittenReadFinder } from './unwritten-read.ts';
import { ChangeFinder, isOfClient, rewriteReading, type ClientEvent } from './variants.ts';
import { confirmAnalysis, downgradeViolations, unlessUntested } from './downgrade.ts';
import { ObservationTracker } from './observations.ts';
import type { CheckFileOptions, FileAnalysis, FileOptions } from './file-options.ts';
import {
  describeFile,
  readPass,
  recheckDeadline,
  whyUnread,
  withTimeLeft,
  type FileFacts,
  type Pass,
  type Undecided,
} from './file-pass.ts';
import { judgeInOrder, scanInOrder } from './check-in-order.ts';
import { ModelChoice, type Judged, type Usages } from './model-choice.ts';
import type { Reading } from './ordered-file.ts';
import { columnsFitInMemory, heapLimit } from './read-events.ts';
import { checkParts, partitionByKey } from './partitioned-file.ts';
import { withPlainFile } from './plain-file.ts';
import { findFileDoubt, readTokens } from './reread-file.ts';
import { EnvelopeFinder } from './envelopes.ts';
import { withCopy } from './temporary-file.ts';

/**
 * Checks the history at `path`, in any format. The path may also name a pipe, a gzip file, or a folder that contains a
 * history. An explicit time budget includes reading the file; the default budget starts afterward.
 * @throws HistoryError with the line number if the history is malformed. File system errors are passed on.
 */
export async function checkFile(path: string, options: CheckFileOptions = {}): Promise<FileAnalysis> {
  const startedAt = performance.now();
  const choice = new ModelChoice(options.model, resolve(path));
  return withPlainFile(path, (file) => checkPlain(file, options, choice, startedAt), options);
}

/**
 * A small file fits in any heap, so the check assumes a minimal heap size for it. That avoids loading `node:v8`, which
 * is slow.
 */
const maxSmallFileBytes = 2 ** 16;
const minHeapBytes = 2 ** 26;

async function checkPlain(
  path: string,
  options: CheckFileOptions,
  choice: ModelChoice,
  startedAt: number,
): Promise<FileAnalysis> {
  const judged = await checkModel(path, options, choice, startedAt);
  const first = withUncheckedToken(choice.conclude(judged), choice.usages, options);
  const deadline = recheckDeadline(startedAt, options.budget);
  const rechecks = createRechecks(path, options, first, choice.usages, deadline);
  const analysis = await keepCertainViolations(first, choice.usages, rechecks);
  const doubt =
    analysis.verdict.valid === false
      ? ((first.model.endsWith('-queue') ? await rechecks.envelope() : undefined) ??
        (await findDoubt(path, options, { ...analysis, milliseconds: performance.now() - startedAt }, deadline)))
      : undefined;
  const kept =
    doubt === undefined
      ? await withCheckedTokens(path, options, analysis, deadline)
      : downgradeViolations(analysis, doubt);
  return unlessUntested({ ...kept, milliseconds: performance.now() - startedAt });
}

/**
 * Adds the result field that holds an acquire's fencing token to `ignoredFields`. Does nothing for the model
 * `owned-lock`, which checks the tokens.
 */
function withUncheckedToken(analysis: FileAnalysis, { lock }: Usages, options: CheckFileOptions): FileAnalysis {
  const name = `result.${lock.tokenField}`;
  if (lock.tokenField === undefined || analysis.model === 'owned-lock' || !mayMatter(name, options)) return analysis;
  return { ...analysis, ignoredFields: [...new Set(analysis.ignoredFields).add(name)] };
}

/**
 * Downgrades the pass of a lock to `unknown` if an ignored field seems to hold fencing tokens, and they do not grow. A
 * user who asks for the model `mutex` has decided against checking tokens.
 */
async function withCheckedTokens(
  path: string,
  options: CheckFileOptions,
  analysis: FileAnalysis,
  deadline: number,
): Promise<FileAnalysis> {
  const { model, verdict, ignoredFields, milliseconds } = analysis;
  const field = ignoredFields?.find(mayBeToken);
  const isLock = model === 'owned-lock' || (model === 'mutex' && options.model === undefined);
  if (field === undefined || !isLock || verdict.valid !== true) return analysis;
  const detail = `the check stopped before it could test the ignored field ${showValue(field)} as a fencing token; raise --for, or name the field in --ignore-fields`;
  const unchecked = (reason: Undecided['reason']): FileAnalysis => {
    const keys = analysis.keys.map((one) => ({ ...one, verdict: { valid: 'unknown', reason, detail } as const }));
    return { ...analysis, ...buildAnalysis(keys, analysis.tied, milliseconds) };
  };
  const createRewrite = readTokens(path, analysis, field, deadline);
  const rename = renamer(vocabularyOf(model));
  if (createRewrite === undefined) return unchecked('time');
  const rewrite = (reading: Reading): Reading => rewriteReading(reading, rename, createRewrite());
  const again = { ...withTimeLeft(options, { deadline }), model: 'owned-lock', witness: false, rewrite } as const;
  const fenced = await checkModel(path, again, new ModelChoice(again.model), performance.now());
  if (fenced.verdict.valid === true) return analysis;
  if (fenced.verdict.valid === 'unknown' && fenced.keys.length === 0) return unchecked(fenced.verdict.reason);
  const why = `That follows if the ignored field ${showValue(field)} holds fencing tokens. In that case, record the owner as the argument of an acquire and the token as its result. If the field is irrelevant, name it in --ignore-fields`;
  return { ...analysis, ...buildAnalysis(downgradeViolations(fenced, why).keys, analysis.tied, milliseconds) };
}

/** Returns why a violation is uncertain, if an ignored field explains it. */
function findDoubt(
  path: string,
  options: CheckFileOptions,
  analysis: FileAnalysis,
  deadline: number,
): Promise<string | undefined> {
  const rename = renamer(vocabularyOf(analysis.model));
  return findFileDoubt(path, analysis, deadline, async (createRewrite, milliseconds) => {
    const rewrite = (reading: Reading): Reading => rewriteReading(reading, rename, createRewrite());
    const again = { ...options, witness: false, budget: { ...options.budget, milliseconds }, rewrite };
    return unlessUntested(await checkModel(path, again, new ModelChoice(options.model), performance.now())).verdict;
  });
}

/** Creates the follow-up checks that decide whether a violation is certain. None starts after the deadline. */
function createRechecks(
  path: string,
  given: CheckFileOptions,
  { model }: FileAnalysis,
  { emptyString }: Usages,
  deadline: number,
): Rechecks {
  // If the empty string stands for a missing key, so does an initial empty string.
  const options = emptyString === 'missing' && given.initial === '' ? { ...given, initial: null } : given;
  const isLate = (): boolean => performance.now() >= deadline;
  const limited = (): CheckFileOptions => withTimeLeft(options, { deadline });
  const recheck = async (more: InternalOptions & { readonly model: FileModel }) =>
    isLate()
      ? []
      : (
          await checkModel(
            path,
            { ...limited(), witness: false, ...more },
            new ModelChoice(more.model),
            performance.now(),
          )
        ).keys;
  const rename = renamer(vocabularyOf(model));
  /** Creates a consumer, passes it all client events, and returns it. Returns undefined if reading stops early. */
  const scan = async <Consumer extends { add: (event: ClientEvent) => void }>(create: (initial: Value) => Consumer) =>
    isLate()
      ? undefined
      : scanInOrder(path, limited(), async (pass) => {
          const consumer = create(pass.initial);
          const keep = (event: HistoryEvent): void => {
            if (isOfClient(event)) consumer.add(rename(event));
          };
          const { stopped } = await readPass(pass, keep, heapLimit() * 0.7);
          return stopped === undefined ? consumer : undefined;
        });
  return {
    isLate,
    async rewritten(createRewrite) {
      const consumer = await scan(() => new ChangeFinder(createRewrite()));
      if (consumer?.hasChanged === false) return undefined;
      return recheck({ model, rewrite: (reading) => rewriteReading(reading, rename, createRewrite()) });
    },
    totalQueue: () => recheck({ model: 'total-queue', needsPriorEnqueue: true }),
    async readUncommitted() {
      if (isLate()) return undefined;
      const { levels } = await checkPlainModels(
        path,
        { ...limited(), models: ['read-uncommitted'] },
        performance.now(),
        deadline,
      );
      return levels?.get('read-uncommitted');
    },
    async envelope() {
      const consumer = await scan(() => new EnvelopeFinder());
      return consumer === undefined
        ? 'The check stopped before it could rule out that dequeues return messages in a wrapper. Raise --for'
        : consumer.doubt;
    },
    async unwrittenRead() {
      const consumer = await scan((initial) => new UnwrittenReadFinder(initial, model !== 'key-value'));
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
  return judgeInOrder<Judged>(
    path,
    options,
    { startedAt, limit: limit / 4 },
    {
      judge: (recorded) => {
        const pass = { ...recorded, open: () => rewrite(recorded.open()) };
        return choice.settle(async (model) => {
          if (isInvariant(model)) return checkInvariant(pass, plain, choice);
          // Read the whole file before rejecting the initial value, because a later operation may change the detected
          // model.
          if (options.model === undefined && initialProblem(model, options.initial ?? null) !== undefined)
            await readPass(pass, choice.watcher());
          validateInitial(model, options);
          return checkLinearizable(pass, { choice, options: { ...plain, initial: pass.initial, model }, limit, size });
        });
      },
      unread: (verdict, facts) => unreadAnalysis(verdict, facts, 0),
      isViolated: ({ verdict }) => verdict.valid === false,
      confirmed: (one, other, doubt) => ({ ...one, ...confirmAnalysis(one, other, doubt) }),
      withoutElementOrder: (one, why) =>
        choice.model === 'list-append' || choice.model === 'fifo-queue' ? downgradeViolations(one, why) : one,
    },
  );
}

function validateInitial(model: FileModel, { initial = null }: CheckFileOptions): void {
  const problem = initialProblem(model, initial);
  if (problem !== undefined) throw new HistoryError(`invalid --init for the model ${model}: ${problem}`);
}

/**
 * Checks an invariant while reading the file. If no model was specified, checks all detectable invariants at once,
 * because it may take until the last read to detect which invariant applies.
 */
async function checkInvariant(pass: Pass, options: CheckFileOptions, choice: ModelChoice): Promise<Judged> {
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
  const keep = (recorded: HistoryEvent): void => {
    const event = watch(recorded);
    seen.add(rename(event));
    for (const { check } of checks) check.add(event);
  };
  const { facts, stopped } = await readPass(pass, keep, heapLimit() * 0.7);
  if (stopped !== undefined) return unreadAnalysis(stopped, facts, 1);
  validateInitial(choice.model, options);
  const { check } = checks.find(({ name }) => name === choice.model) as (typeof checks)[number];
  return { ...check.judge(), ...facts, parts: 1, ...seen.summary() };
}

interface Task {
  readonly choice: ModelChoice;
  readonly options: FileOptions;
  /** The maximum number of bytes of the file to hold in memory. */
  readonly limit: number;
  /** The size of the file in bytes. */
  readonly size: number;
}

/** The approximate number of bytes that the two events of an operation take in a file. */
const bytesPerOperation = 200;

async function checkLinearizable(pass: Pass, task: Task): Promise<Judged> {
  const { options, limit, size } = task;
  // A file above the limit may still fit in memory, because operations on registers and lists are stored compactly in
  // columns instead of as objects.
  const mayFit = (): boolean =>
    options.bytesAtOnce === undefined && hasColumns(options.model) && columnsFitInMemory(size);
  const whole =
    size <= limit
      ? await checkWhole(pass, task, Infinity)
      : mayFit() && (await checkWhole(pass, task, limit / bytesPerOperation));
  return whole || checkPartitioned(pass, task);
}

/**
 * Checks the file as a whole, creating at most `maxSearched` `Operation` objects. Returns undefined if the history does
 * not fit in memory.
 */
async function checkWhole(pass: Pass, { choice, options }: Task, maxSearched: number): Promise<Judged | undefined> {
  const check = new StreamCheck(options);
  const seen = new ObservationTracker(options.model);
  const watch = choice.watcher();
  const keep = (recorded: HistoryEvent): void => {
    const event = watch(recorded);
    seen.add(event);
    check.add(event);
  };
  const { facts, stopped } = await readPass(pass, keep, maxSearched === Infinity ? Infinity : heapLimit() / 3);
  if (stopped !== undefined) return stopped.reason === 'memory' ? undefined : unreadAnalysis(stopped, facts, 1);
  const analysis = await check.judgeWithin(withTimeLeft(options, pass.pace), maxSearched);
  return analysis && { ...analysis, ...facts, parts: 1, ...seen.summary() };
}

async function checkPartitioned({ open, pace, startedAt }: Pass, task: Task): Promise<Judged> {
  const { choice, options, limit, size } = task;
  const reading = open();
  using sorted = await partitionByKey(reading, open, { watch: choice.watcher(), options, pace, limit, size });
  const { counts } = sorted;
  const facts = describeFile(reading, counts, startedAt);
  if (counts.stopped !== undefined) return unreadAnalysis(whyUnread(counts, counts.stopped), facts, 0);
  const keys = await checkParts(sorted, { options, pace, limit });
  return { ...buildAnalysis(keys, sorted.tied, 0), ...facts, parts: sorted.parts.length, ...sorted.seen.summary() };
}

function unreadAnalysis(stopped: Undecided, facts: FileFacts, parts: number): Judged {
  const summary = `undecided: ${stopped.detail}`;
  return { verdict: { ...stopped, detail: summary }, keys: [], summary, tied: 0, milliseconds: 0, ...facts, parts };
}

/**
 * Like `checkFile`, but reads a stream such as standard input. The stream is first copied to a temporary file, because
 * a check may have to read the history twice.
 */
export const checkStream = (
  input: AsyncIterable<string | Uint8Array>,
  options: CheckFileOptions,
): Promise<FileAnalysis> => withCopy(input, (path) => checkFile(path, options), options);
