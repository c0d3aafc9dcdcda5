/**
 * Checks the events of a file in the order in which they happened. The lines are first assumed to be in that order. If
 * a line turns out to be out of order, the file is read again and sorted.
 *
 * If the events have indices, the indices define the order. Timestamps are less reliable, because they may come from
 * different client clocks. A violation in timestamp order is therefore reported only if it also occurs in line order,
 * or if no order at all explains the operations.
 *
 * If the events have neither, another field may turn out to be a clock that contradicts the lines (see `FieldClocks`).
 * The file is then checked again with that field as its time.
 */
import type { Budget } from '../check/options.ts';
import { isNamedAsTime } from '../formats/events/field-clocks.ts';
import type { ReaderOptions } from '../formats/format.ts';
import { filePieces } from '../formats/history-file.ts';
import { Interpretations, type OrderGuess } from '../formats/interpretations.ts';
import { readHistory, type HistoryReading, type ReadOptions } from '../formats/read-history.ts';
import { BrokenRule } from '../formats/events/well-formed.ts';
import type { HistoryEvent, Value } from '../history/operation.ts';
import { showValue } from '../history/value.ts';
import type { ReadingFacts } from './file-options.ts';
import { describeFile, whyUnread, type FileFacts, type Pass, type Undecided } from './file-pass.ts';
import { withoutInitialKeywords } from './initial-keywords.ts';
import { orderFile, type OrderedFile, type Reading, inLineOrder } from './ordered-file.ts';
import { heapLimit } from './read-events.ts';

/** The check to run on the ordered events, and how to combine its results. */
export interface HistoryCheck<Result> {
  readonly judge: (pass: Pass) => Promise<Result>;
  /** Returns the result for a file that could not be read completely. */
  readonly unread: (verdict: Undecided, facts: FileFacts) => Result;
  readonly isViolated: (result: Result) => boolean;
  /**
   * Downgrades a violation in `result` to `unknown` unless `other`, the result for a different event order, confirms
   * it. If `doubt.holds` is `doubted`, valid results become `unknown` as well.
   */
  readonly confirmed: (result: Result, other: Result, doubt: Doubt) => Result;
  /** Downgrades the violations to `unknown` if the model depends on the order of the elements in a result. */
  readonly withoutElementOrder?: (result: Result, why: string) => Result;
  /** Adds the reader's guesses of each client's order to the result, if the model depends on that order. */
  readonly withOrderGuesses?: (result: Result, guesses: readonly OrderGuess[]) => Result;
}

/** Describes how to downgrade verdicts when the order of the events is uncertain. */
export interface Doubt {
  /** The explanation to put in each downgraded verdict. */
  readonly detail: string;
  /** Whether valid verdicts are kept (`believed`) or downgraded to `unknown` (`doubted`). */
  readonly holds: 'believed' | 'doubted';
}

const readingFacts = ({ hasRealTime }: HistoryReading): ReadingFacts => (hasRealTime ? {} : { realTime: false });

export interface SourceOptions extends ReadOptions, Pick<ReaderOptions, 'timeField' | 'reversedGuess'> {
  readonly initial?: Value;
  readonly budget?: Partial<Budget>;
  readonly signal?: AbortSignal;
  readonly temporaryFolder?: string;
}

/**
 * A check that can be run on different orders of the same events. `judge` takes the events in one order, and optionally
 * an additional time limit in milliseconds.
 */
interface OrderCheck<Result> extends Pick<HistoryCheck<Result>, 'isViolated' | 'confirmed'> {
  readonly judge: (open: () => Reading, milliseconds?: number) => Promise<Result>;
}

/**
 * Runs the check on the events of a file, sorting them first if necessary. The time budget counts from `startedAt`.
 * `limit` is the maximum number of characters to sort in memory.
 */
export async function judgeInOrder<Result extends object>(
  path: string,
  options: SourceOptions,
  limits: Limits,
  check: HistoryCheck<Result>,
): Promise<Result & ReadingFacts> {
  const found = new Interpretations();
  let last: HistoryReading | undefined;
  const reading = { ...options, onInterpretation: found.add };
  const judged = await judgeSorted(path, reading, limits, check, () => (last = readHistory(filePieces(path), reading)));
  const { rival: timeField, unclear = [] } = last?.clocks ?? {};
  const interpretations = found.sentences();
  const ignoredFields = [...new Set([...found.fields, ...unclear])];
  const { setLine, orderGuesses } = found;
  const guessed = { ...judged, ...check.withOrderGuesses?.(judged, orderGuesses) };
  const result = {
    ...guessed,
    ...(setLine !== undefined && check.withoutElementOrder?.(guessed, describeSets(setLine))),
    ...(interpretations.length > 0 && { interpretations }),
    ...(ignoredFields.length > 0 && { ignoredFields }),
  };
  if (timeField === undefined || options.timeField !== undefined) return result;
  const byField = await judgeInOrder(path, { ...options, timeField }, limits, check);
  if (isNamedAsTime(timeField) || !check.isViolated(result)) return byField;
  // The field may be a version. Sorting by a version would move a stale read to where it is legal.
  const detail = `violated in line order, but the field ${showValue(timeField)} behaves like a clock and gives another order; rename it to "time" if it is one, and otherwise name it in --ignore-fields`;
  return { ...result, ...check.confirmed(result, byField, { detail, holds: 'believed' }) };
}

const describeSets = (line: number): string =>
  `The check needs the order of the elements, but line ${line} has a set, which has no order. Record the elements as a vector, in the order in which the store returned them; a store of sets has the operations add and read`;

interface Limits {
  readonly startedAt: number;
  readonly limit?: number;
}

async function judgeSorted<Result extends object>(
  path: string,
  options: SourceOptions,
  { startedAt, limit = heapLimit() / 32 }: Limits,
  { judge, unread, ...combination }: HistoryCheck<Result>,
  lines: () => HistoryReading,
): Promise<Result & ReadingFacts> {
  const pace = { deadline: startedAt + (options.budget?.milliseconds ?? Infinity), signal: options.signal };
  let first = lines();
  const unused = [first];
  const { initial = first.initial ?? null } = options;
  const check: OrderCheck<Result> = {
    ...combination,
    judge(open, milliseconds = Infinity) {
      const deadline = Math.min(pace.deadline, performance.now() + milliseconds);
      return judge(withoutInitialKeywords({ open, pace: { ...pace, deadline }, initial, startedAt }));
    },
  };
  let broken: BrokenRule;
  try {
    const open = (): Reading => inLineOrder((first = unused.pop() ?? lines()));
    return { ...(await check.judge(open)), ...readingFacts(first) };
  } catch (error) {
    if (!(error instanceof BrokenRule) || first.order === undefined) throw error;
    broken = error;
  }
  using file = await orderFile(path, options, { pace, limit, temporaryFolder: options.temporaryFolder });
  const { counts, by, disorder } = file;
  if (counts.stopped !== undefined)
    return unread(whyUnread(counts, counts.stopped), describeFile(file.open(), counts, startedAt));
  if (by === undefined) throw broken;
  if (by === 'index') return { ...(await check.judge(file.open)), ...readingFacts(first) };
  // If the lines are already in timestamp order, the error `broken` can only come from the order of events with equal
  // timestamps. Pass it along, so that it is reported if reordering those events does not help.
  const result = await judgeByTime(file, lines, check, disorder === undefined ? broken : undefined);
  return disorder === undefined ? result : { ...result, disorder };
}

/**
 * Passes the ordered events to `read` without checking them, and returns its result. Returns undefined if sorting the
 * file stopped early.
 */
export async function scanInOrder<Result>(
  path: string,
  options: SourceOptions,
  read: (pass: Pass) => Promise<Result>,
): Promise<Result | undefined> {
  const { result } = await judgeInOrder<{ readonly result?: Result }>(
    path,
    options,
    { startedAt: performance.now() },
    {
      judge: async (pass) => ({ result: await read(pass) }),
      unread: () => ({}),
      isViolated: () => false,
      confirmed: (found) => found,
    },
  );
  return result;
}

async function judgeByTime<Result>(
  file: OrderedFile,
  lines: () => Reading,
  check: OrderCheck<Result>,
  firstError: BrokenRule | undefined,
): Promise<Result> {
  const byTime = await unlessBroken(() => check.judge(file.open));
  if (byTime instanceof BrokenRule) {
    if (firstError !== undefined) throw firstError;
    return judgeByLines(file, lines, check, byTime);
  }
  if (!check.isViolated(byTime) || file.disorder === undefined) return byTime;
  const byLines = file.isConcatenated ? undefined : await unlessBroken(() => check.judge(lines));
  const other =
    byLines === undefined || byLines instanceof BrokenRule ? await judgeUnordered(file.open, check) : byLines;
  return check.confirmed(byTime, other, { detail: onlyByTime, holds: 'believed' });
}

/**
 * Checks in line order. This is the fallback if a process's clock went backward during an operation, so that the
 * timestamps define no order.
 */
async function judgeByLines<Result>(
  { isConcatenated: isJoined }: OrderedFile,
  lines: () => Reading,
  check: OrderCheck<Result>,
  broken: BrokenRule,
): Promise<Result> {
  const byLines = await unlessBroken(() => check.judge(lines));
  if (byLines instanceof BrokenRule) throw broken;
  if (!isJoined && !check.isViolated(byLines)) return byLines;
  const other = await judgeUnordered(lines, check);
  return check.confirmed(byLines, other, { detail: onlyByLines, holds: isJoined ? 'doubted' : 'believed' });
}

const onlyByTime =
  'violated in timestamp order but not in line order, and client clocks may differ; if all timestamps come from one clock, sort the lines by time or add an index';
const onlyByLines =
  'the timestamps of a process go backward, so the order of the events is unknown; add an index to each event';

async function unlessBroken<Result>(judge: () => Promise<Result>): Promise<Result | BrokenRule> {
  try {
    return await judge();
  } catch (error) {
    if (error instanceof BrokenRule) return error;
    throw error;
  }
}

/**
 * The time limit in milliseconds for a check that treats all operations as concurrent. Such a search can be very slow.
 */
const unorderedTimeLimit = 5_000;

const judgeUnordered = <Result>(open: () => Reading, check: OrderCheck<Result>): Promise<Result> =>
  check.judge(() => withoutOrder(open), unorderedTimeLimit);

/** Returns the history with all operations made concurrent. Each operation gets its own process. */
const withoutOrder = (open: () => Reading): Reading => {
  const first = open();
  const { format, independent, torn } = first;
  return {
    format,
    independent,
    torn,
    *[Symbol.iterator](): Generator<HistoryEvent> {
      let index = 0;
      for (const event of first) {
        if (event.type !== 'invoke' || event.process === 'nemesis') continue;
        yield { ...event, index, time: index, process: index };
        index++;
      }
      let invoked = 0;
      const numbers = new Map<number, number>();
      for (const event of open()) {
        const { process, type } = event;
        if (process === 'nemesis') continue;
        if (type === 'invoke') numbers.set(process, invoked++);
        else yield { ...event, index, time: index++, process: numbers.get(process) ?? 0 };
      }
    },
  };
};
