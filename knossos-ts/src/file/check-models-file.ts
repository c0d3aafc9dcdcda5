/**
 * Checks which consistency models the history in a file satisfies. The file is never partitioned by key, because these
 * models cannot be checked one key at a time.
 */
import { checkModels } from '../consistency/check-models.ts';
import { requestedLevels, requestedModels, type ModelsOptions } from '../consistency/options.ts';
import { TransactionStream } from '../consistency/transaction-stream.ts';
import { overallVerdict, type ModelsAnalysis } from '../consistency/verdict.ts';
import { renamer, vocabularies } from '../data-types/function-names.ts';
import { count } from '../text/format.ts';
import type { ReadOptions } from '../formats/read-history.ts';
import type { HistoryEvent } from '../history/operation.ts';
import { hasCompare, hasWrite, inferKindFromWrite } from '../transactions/history-kind.ts';
import type { UnknownReason } from '../verdict.ts';
import {
  confirmModels,
  hasRealTimeViolation,
  confirmLevels,
  downgradeLevels,
  isRuledOutByTime,
  markModelsUntested,
  whyUntested,
} from './downgrade.ts';
import { ObservationTracker, type Observations } from './observations.ts';
import type { ReadingFacts, FileAnalysis } from './file-options.ts';
import { InitialReadFinder, type InitialRead } from './initial-read.ts';
import { judgeInOrder } from './check-in-order.ts';
import type { Reading } from './ordered-file.ts';
import { heapLimit, readEvents, type ReadLimits, type ReadCounts } from './read-events.ts';
import { withPlainFile } from './plain-file.ts';
import { withCopy } from './temporary-file.ts';

export interface ModelsFileOptions extends ModelsOptions, ReadOptions {}

export interface ModelsFileAnalysis
  extends
    ReadingFacts,
    ModelsAnalysis,
    Observations,
    Pick<FileAnalysis, 'format' | 'independent' | 'operations' | 'torn' | 'readMilliseconds'> {
  /** A read that suggests a different initial value than the one in the options. */
  readonly initialRead?: InitialRead;
  /** The number of events that were read. */
  readonly events?: number;
}

/**
 * Checks consistency models for any path and format that `checkFile` accepts. An explicit time budget includes reading
 * the file; the default budget starts afterward.
 * @throws HistoryError with the line number if the history is malformed. File system errors are passed on.
 */
export async function checkModelsFile(path: string, options: ModelsFileOptions): Promise<ModelsFileAnalysis> {
  const startedAt = performance.now();
  return withPlainFile(path, (file) => checkPlain(file, options, startedAt));
}

async function checkPlain(path: string, options: ModelsFileOptions, startedAt: number): Promise<ModelsFileAnalysis> {
  const deadline = startedAt + (options.budget?.milliseconds ?? Infinity);
  const pace: ReadLimits = { deadline, signal: options.signal };
  const limit = heapLimit() / 32;
  const analysis = await judgeInOrder<ModelsFileAnalysis>(
    path,
    options,
    { pace, limit },
    {
      judge: (open, timeLimit = Infinity, initial = null) =>
        readAndCheck(
          open,
          { initial, ...options },
          { ...pace, deadline: Math.min(deadline, performance.now() + timeLimit) },
          startedAt,
        ),
      unread: (reading, counts, reason) => ({
        ...unreadAnalysis(options, counts, reason),
        ...describeFile(reading, counts, performance.now() - startedAt),
      }),
      isViolated: (found) => hasRealTimeViolation(found) || isRuledOutByTime(found),
      confirmed: (found, other, doubt) => confirmLevels(confirmModels(found, other, doubt), other, doubt),
    },
  );
  const whole = { ...analysis, milliseconds: performance.now() - startedAt };
  const why = whyUntested(whole);
  if (why === undefined) return whole;
  return downgradeLevels(markModelsUntested(whole, why), why, (_level, valid) => valid);
}

/**
 * Reads and checks the events. If `mayStream` is true, transactions are checked without keeping their events in memory.
 * If that check is inconclusive, the file is read again and the events are kept.
 */
async function readAndCheck(
  open: () => Reading,
  options: ModelsFileOptions,
  pace: ReadLimits,
  startedAt: number,
  mayStream = true,
): Promise<ModelsFileAnalysis> {
  const reading = open();
  const events: HistoryEvent[] = [];
  const seen = new ObservationTracker();
  const initial = new InitialReadFinder(options.initial);
  const rename = renamer(vocabularies['key-value']);
  let stream: TransactionStream | undefined;
  let isBeforeWrites = mayStream;
  const counts = await readEvents(reading, pace, (recorded) => {
    const event = recorded.process === 'nemesis' ? recorded : rename(recorded);
    seen.add(event);
    initial.add(event);
    if (stream !== undefined) return stream.add(event);
    events.push(event);
    if (!isBeforeWrites || !hasWrite(event)) return;
    isBeforeWrites = false;
    if (event.f !== 'txn' || hasCompare(event)) return;
    stream = new TransactionStream(inferKindFromWrite(event), options);
    for (const earlier of events.splice(0)) stream.add(earlier);
  });
  const description = describeFile(reading, counts, performance.now() - startedAt);
  if (counts.stopped !== undefined) return { ...unreadAnalysis(options, counts, counts.stopped), ...description };
  const left = pace.deadline - performance.now();
  const limited =
    left === Infinity ? options : { ...options, budget: { ...options.budget, milliseconds: Math.max(left, 0) } };
  const whole = (analysis: ModelsAnalysis): ModelsFileAnalysis => ({
    ...analysis,
    ...description,
    ...seen.summary(),
    ...initial.summary(),
  });
  if (stream === undefined) return whole(await checkModels(events, limited));
  const streamed = stream.judge(limited);
  if (streamed === undefined) return readAndCheck(open, options, pace, startedAt, false);
  if (streamed.isFinal) return whole(streamed.analysis);
  const again = await readAndCheck(open, options, { ...pace, maxHeap: heapLimit() / 3 }, startedAt, false);
  const losesViolation = overallVerdict(streamed.analysis) === false && overallVerdict(again) !== false;
  const isBetter =
    again.transactions !== undefined && !losesViolation && countDecided(again) >= countDecided(streamed.analysis);
  return isBetter ? again : whole(streamed.analysis);
}

const countDecided = ({ verdicts, levels }: ModelsAnalysis): number =>
  [...verdicts.values(), ...(levels?.values() ?? [])].filter(({ valid }) => valid !== 'unknown').length;

type Description = Omit<ModelsFileAnalysis, keyof ModelsAnalysis>;

const describeFile = (
  { format, independent, torn }: Reading,
  { events, operations }: ReadCounts,
  readMilliseconds: number,
): Description => ({
  format,
  independent,
  events,
  operations,
  ...(torn === undefined ? {} : { torn }),
  readMilliseconds,
});

/** Like `checkModelsFile`, but reads a stream. The check starts when the stream has ended. */
export const checkModelsStream = (
  input: AsyncIterable<string | Uint8Array>,
  options: ModelsFileOptions,
): Promise<ModelsFileAnalysis> => withCopy(input, (path) => checkModelsFile(path, options));

function unreadAnalysis(options: ModelsOptions, { events }: ReadCounts, reason: UnknownReason): ModelsAnalysis {
  const detail = `stopped while reading the file, after ${count(events)} events`;
  const verdict = { valid: 'unknown', reason, detail } as const;
  const verdicts = new Map([...requestedModels(options)].map((model) => [model, verdict] as const));
  const levels = new Map(requestedLevels(options).map((level) => [level, verdict] as const));
  return {
    verdicts,
    ...(levels.size === 0 ? {} : { levels }),
    holds: [],
    breaks: [],
    linearizability: undefined,
    milliseconds: 0,
  };
}
