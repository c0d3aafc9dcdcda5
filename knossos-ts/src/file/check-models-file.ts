/**
 * Checks which consistency models the history in a file satisfies. The file is read as a whole, because the keys are
 * not independent for these models.
 */
import { renamer, vocabularies } from '../data-types/usual-name.ts';
import { count } from '../explain/words.ts';
import type { ReadOptions } from '../formats/read-history.ts';
import type { HistoryEvent } from '../history/operation.ts';
import type { UnknownReason } from '../verdict.ts';
import { checkModels } from '../consistency/check-models.ts';
import { levelsWantedBy, wantedBy, type ModelsOptions } from '../consistency/options.ts';
import { TransactionStream } from '../consistency/transaction-stream.ts';
import type { ModelsAnalysis } from '../consistency/verdict.ts';
import { doesCompare, doesWrite, kindOf } from '../transactions/kind-of-history.ts';
import { confirmedModels, isBrokenDirectly } from './confirmed.ts';
import { confirmedLevels, doubtedLevels, isRuledOutByTime } from './doubted-levels.ts';
import { EvidenceSeen, type Evidence } from './evidence-seen.ts';
import type { ReadingFacts, FileAnalysis } from './file-options.ts';
import { InitialValueSeen, type InitialRead } from './initial-value-seen.ts';
import { judgeInOrder } from './judge-in-order.ts';
import { heapLimit } from './memory.ts';
import { nothingJudgedFor, whyNothing } from './nothing-judged.ts';
import type { Reading } from './ordered-file.ts';
import { take, type Pace, type Taken } from './paced-reading.ts';
import { withPlainFile } from './plain-file.ts';
import { withCopy } from './temporary-file.ts';

export interface ModelsFileOptions extends ModelsOptions, ReadOptions {}

export interface ModelsFileAnalysis
  extends
    ReadingFacts,
    ModelsAnalysis,
    Evidence,
    Pick<FileAnalysis, 'format' | 'independent' | 'operations' | 'torn' | 'readMilliseconds'> {
  /** A read that suggests another initial value than that of the options. */
  readonly initialRead?: InitialRead;
  /** The number of events that were read. */
  readonly events?: number;
}

/**
 * Accepts every path and format that `checkFile` accepts; see `ModelsFileOptions`. An explicit time budget counts from
 * the start; the default budget counts from when the file has been read.
 * @throws HistoryError with the line of what is malformed, and file system errors.
 */
export async function checkModelsFile(path: string, options: ModelsFileOptions): Promise<ModelsFileAnalysis> {
  const begun = performance.now();
  return withPlainFile(path, (file) => checkPlain(file, options, begun));
}

async function checkPlain(path: string, options: ModelsFileOptions, begun: number): Promise<ModelsFileAnalysis> {
  const deadline = begun + (options.budget?.milliseconds ?? Infinity);
  const pace: Pace = { deadline, signal: options.signal };
  const limit = heapLimit() / 32;
  const analysis = await judgeInOrder<ModelsFileAnalysis>(
    path,
    options,
    { pace, limit },
    {
      judge: (open, most = Infinity, initial = null) =>
        judged(
          open,
          { initial, ...options },
          { ...pace, deadline: Math.min(deadline, performance.now() + most) },
          begun,
        ),
      unread: (reading, taken, reason) => ({
        ...unread(options, taken, reason),
        ...described(reading, taken, performance.now() - begun),
      }),
      isViolated: (found) => isBrokenDirectly(found.verdicts.get('linearizable')) || isRuledOutByTime(found),
      confirmed: (found, other, doubt) => confirmedLevels(confirmedModels(found, other, doubt), other, doubt),
    },
  );
  const whole = { ...analysis, milliseconds: performance.now() - begun };
  const why = whyNothing(whole);
  if (why === undefined) return whole;
  return doubtedLevels(nothingJudgedFor(whole, why), why, (_level, valid) => valid);
}

/** `mayStream`: whether transactions are judged without keeping their events. If that fails, the file is read again. */
async function judged(
  open: () => Reading,
  options: ModelsFileOptions,
  pace: Pace,
  begun: number,
  mayStream = true,
): Promise<ModelsFileAnalysis> {
  const reading = open();
  const events: HistoryEvent[] = [];
  const seen = new EvidenceSeen();
  const initial = new InitialValueSeen(options.initial);
  const rename = renamer(vocabularies['key-value']);
  let stream: TransactionStream | undefined;
  let isBeforeWrites = mayStream;
  const taken = await take(reading, pace, (recorded) => {
    const event = recorded.process === 'nemesis' ? recorded : rename(recorded);
    seen.add(event);
    initial.add(event);
    if (stream !== undefined) return stream.add(event);
    events.push(event);
    if (!isBeforeWrites || !doesWrite(event)) return;
    isBeforeWrites = false;
    if (event.f !== 'txn' || doesCompare(event)) return;
    stream = new TransactionStream(kindOf(event), options);
    for (const earlier of events.splice(0)) stream.add(earlier);
  });
  const description = described(reading, taken, performance.now() - begun);
  if (taken.stopped !== undefined) return { ...unread(options, taken, taken.stopped), ...description };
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
  if (streamed === undefined) return judged(open, options, pace, begun, false);
  if (streamed.isFinal) return whole(streamed.analysis);
  const again = await judged(open, options, { ...pace, mostHeap: heapLimit() / 3 }, begun, false);
  const isBetter = again.transactions !== undefined && decidedIn(again) >= decidedIn(streamed.analysis);
  return isBetter ? again : whole(streamed.analysis);
}

const decidedIn = ({ verdicts, levels }: ModelsAnalysis): number =>
  [...verdicts.values(), ...(levels?.values() ?? [])].filter(({ valid }) => valid !== 'unknown').length;

type Description = Omit<ModelsFileAnalysis, keyof ModelsAnalysis>;

const described = (
  { format, independent, torn }: Reading,
  { events, operations }: Taken,
  readMilliseconds: number,
): Description => ({
  format,
  independent,
  events,
  operations,
  ...(torn === undefined ? {} : { torn }),
  readMilliseconds,
});

/** Does the same as `checkModelsFile`, after the stream has ended. */
export const checkModelsStream = (
  input: AsyncIterable<string | Uint8Array>,
  options: ModelsFileOptions,
): Promise<ModelsFileAnalysis> => withCopy(input, (path) => checkModelsFile(path, options));

function unread(options: ModelsOptions, { events }: Taken, reason: UnknownReason): ModelsAnalysis {
  const detail = `stopped while reading the file, after ${count(events)} events`;
  const verdict = { valid: 'unknown', reason, detail } as const;
  const verdicts = new Map([...wantedBy(options)].map((model) => [model, verdict] as const));
  const levels = new Map(levelsWantedBy(options).map((level) => [level, verdict] as const));
  return {
    verdicts,
    ...(levels.size === 0 ? {} : { levels }),
    holds: [],
    breaks: [],
    linearizability: undefined,
    milliseconds: 0,
  };
}
