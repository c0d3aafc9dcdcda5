/**
 * Judges the events of a file in the order in which they happened. That is the order of the lines until one of them
 * contradicts it; only then is the file read again and sorted. Indices are authoritative. Times may come from the
 * clocks of several clients, so a violation in the order of the times counts only if the order of the lines shows it as
 * well, or if no order at all explains the operations.
 */
import { filePieces } from '../formats/history-file.ts';
import { readHistory, type HistoryReading, type ReadOptions } from '../formats/read-history.ts';
import { BrokenRule } from '../formats/well-formed.ts';
import type { HistoryEvent, Value } from '../history/operation.ts';
import type { UnknownReason } from '../verdict.ts';
import type { ReadingFacts } from './file-options.ts';
import { orderFile, type OrderedFile, type Reading, type Room } from './ordered-file.ts';
import type { Taken } from './paced-reading.ts';
import { inLineOrder } from './in-line-order.ts';

/** The check to run on the ordered events, and how to combine its results. */
export interface HistoryCheck<Answer> {
  /**
   * `open`: reads the events from the beginning. `milliseconds`: time limit of this check. `initial`: the initial value
   * of every key, if the format defines one.
   */
  readonly judge: (open: () => Reading, milliseconds?: number, initial?: Value) => Promise<Answer>;
  /** The result when the file could not be read in time. */
  readonly unread: (reading: Reading, taken: Taken, reason: UnknownReason) => Answer;
  readonly isViolated: (answer: Answer) => boolean;
  /**
   * Makes a violation `unknown` if `other` does not confirm it. If `holds` is `doubted`, valid results become `unknown`
   * as well.
   */
  readonly confirmed: (answer: Answer, other: Answer, doubt: Doubt) => Answer;
}

export interface Doubt {
  readonly detail: string;
  readonly holds: 'believed' | 'doubted';
}

const factsOf = ({ hasRealTime, ignoredFields }: HistoryReading): ReadingFacts => ({
  ...(hasRealTime ? {} : { realTime: false }),
  ...(ignoredFields.length === 0 ? {} : { ignoredFields }),
});

export async function judgeInOrder<Answer extends object>(
  path: string,
  options: ReadOptions,
  room: Room,
  check: HistoryCheck<Answer>,
): Promise<Answer & ReadingFacts> {
  const lines = (): HistoryReading => readHistory(filePieces(path), options);
  let first = lines();
  const unread = [first];
  let broken: BrokenRule;
  try {
    const open = (): Reading => inLineOrder((first = unread.pop() ?? lines()));
    return { ...(await check.judge(open, Infinity, first.initial)), ...factsOf(first) };
  } catch (error) {
    if (!(error instanceof BrokenRule) || first.order === undefined) throw error;
    broken = error;
  }
  using file = await orderFile(path, options, room);
  const { taken, by, disorder } = file;
  if (taken.stopped !== undefined) return check.unread(file.open(), taken, taken.stopped);
  if (by === undefined) throw broken;
  if (by === 'index') return { ...(await check.judge(file.open)), ...factsOf(first) };
  // If the lines do not contradict the times, only events with equal times may have been out of order. If sorting does
  // not fix that, the first error is the right one to report.
  const answer = await judgeByTime(file, lines, check, disorder === undefined ? broken : undefined);
  return disorder === undefined ? answer : { ...answer, disorder };
}

async function judgeByTime<Answer>(
  file: OrderedFile,
  lines: () => Reading,
  check: HistoryCheck<Answer>,
  complaint: BrokenRule | undefined,
): Promise<Answer> {
  const byTime = await unlessBroken(() => check.judge(file.open));
  if (byTime instanceof BrokenRule) {
    if (complaint !== undefined) throw complaint;
    return judgeByLines(file, lines, check, byTime);
  }
  if (!check.isViolated(byTime) || file.disorder === undefined) return byTime;
  const byLines = file.isJoined ? undefined : await unlessBroken(() => check.judge(lines));
  const other =
    byLines === undefined || byLines instanceof BrokenRule ? await judgeUnordered(file.open, check) : byLines;
  return check.confirmed(byTime, other, { detail: onlyByTime, holds: 'believed' });
}

/**
 * Judges by the order of the lines, because the clock of some process went back during an operation and the times give
 * no order.
 */
async function judgeByLines<Answer>(
  { isJoined }: OrderedFile,
  lines: () => Reading,
  check: HistoryCheck<Answer>,
  broken: BrokenRule,
): Promise<Answer> {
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

async function unlessBroken<Answer>(judge: () => Promise<Answer>): Promise<Answer | BrokenRule> {
  try {
    return await judge();
  } catch (error) {
    if (error instanceof BrokenRule) return error;
    throw error;
  }
}

/** Time limit in milliseconds: without ordering constraints, a legal order may take long to find. */
const mostUnordered = 5_000;

const judgeUnordered = <Answer>(open: () => Reading, check: HistoryCheck<Answer>): Promise<Answer> =>
  check.judge(() => withoutOrder(open), mostUnordered);

/** Makes all operations concurrent, each in its own process. */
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
