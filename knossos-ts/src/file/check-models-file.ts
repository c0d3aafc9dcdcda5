/**
 * Checks which consistency models the history in a file satisfies. The file is never partitioned by key, because these
 * models cannot be checked one key at a time.
 */
import { requestedLevels, requestedModels, wantsEventual, type ModelsOptions } from '../consistency/options.ts';
import { TransactionStream } from '../consistency/transaction-stream.ts';
import { overallVerdict, type ModelsAnalysis } from '../consistency/verdict.ts';
import { type DataTypeName, renamer, vocabularies } from '../data-types/function-names.ts';
import type { ReaderOptions } from '../formats/format.ts';
import type { OrderGuess } from '../formats/interpretations.ts';
import type { ReadOptions } from '../formats/read-history.ts';
import type { HistoryEvent } from '../history/operation.ts';
import { hasCompare, hasWrite, inferKindFromWrite } from '../transactions/history-kind.ts';
import {
  confirmModels,
  hasRealTimeViolation,
  confirmLevels,
  downgradeLevels,
  downgradeViolatedModels,
  isRuledOutByTime,
  markModelsUntested,
  whyUntested,
} from './downgrade.ts';
import { ObservationTracker, type Observations } from './observations.ts';
import type { ReadingFacts, FileAnalysis } from './file-options.ts';
import { InitialReadFinder, type InitialRead } from './initial-read.ts';
import { checkDetectedType } from './check-detected-type.ts';
import { confirmGuess, mayDependOn, usesSessions } from './client-order.ts';
import { judgeInOrder } from './check-in-order.ts';
import { readPass, recheckDeadline, withTimeLeft, type Pass, type Undecided } from './file-pass.ts';
import { heapLimit } from './read-events.ts';
import { withPlainFile } from './plain-file.ts';
import { findFileDoubt, type RecheckVerdict } from './reread-file.ts';
import { withCopy } from './temporary-file.ts';
import { type Rewrite, rewriteReading } from './variants.ts';

export interface ModelsFileOptions extends ModelsOptions, ReadOptions {}

export interface ModelsFileAnalysis
  extends
    ReadingFacts,
    ModelsAnalysis,
    Observations,
    Pick<FileAnalysis, 'format' | 'independent' | 'operations' | 'torn' | 'readMilliseconds'> {
  /** A read that suggests that the initial value in the options is wrong. */
  readonly initialRead?: InitialRead;
  /** The number of events that were read. */
  readonly events?: number;
  /** The data type that the models were checked for, if it was detected and is neither a register nor a list. */
  readonly detectedType?: DataTypeName;
  /** What was taken for a client's order where the file leaves it open. Absent if no requested model depends on it. */
  readonly orderGuesses?: readonly OrderGuess[];
}

/**
 * Checks consistency models for any path and format that `checkFile` accepts. An explicit time budget includes reading
 * the file; the default budget starts afterward.
 * @throws HistoryError with the line number if the history is malformed. File system errors are passed on.
 */
export async function checkModelsFile(path: string, options: ModelsFileOptions): Promise<ModelsFileAnalysis> {
  const startedAt = performance.now();
  return withPlainFile(path, (file) =>
    checkPlainModels(file, options, startedAt, recheckDeadline(startedAt, options.budget)),
  );
}

/** Checks an uncompressed file. The budget counts from `startedAt`, and the rechecks end at `deadline`. */
export async function checkPlainModels(
  path: string,
  options: ModelsFileOptions,
  startedAt: number,
  deadline: number,
): Promise<ModelsFileAnalysis> {
  const analysis = await checkWithGuesses(path, options, startedAt, deadline);
  if (overallVerdict(analysis) !== false) return analysis;
  const doubt = await findFileDoubt(path, analysis, deadline, async (createRewrite, milliseconds) => {
    const limited = { ...options, budget: { ...options.budget, milliseconds } };
    const { verdicts, levels, eventual } = await checkRewritten(path, limited, performance.now(), createRewrite);
    const again = [
      ...recheckedViolations(analysis.verdicts, verdicts),
      ...recheckedViolations(analysis.levels, levels),
      ...(analysis.eventual?.valid === false && eventual !== undefined ? [eventual] : []),
    ];
    return again.find(({ valid }) => valid === false) ?? again.find(({ valid }) => valid !== true) ?? { valid: true };
  });
  return doubt === undefined ? analysis : downgradeViolatedModels(analysis, doubt);
}

/** Checks the file, and then again for each guess of a client's order that may have decided a verdict. */
async function checkWithGuesses(
  path: string,
  options: ModelsFileOptions,
  startedAt: number,
  deadline: number,
): Promise<ModelsFileAnalysis> {
  let analysis = await checkRewritten(path, options, startedAt);
  for (const guess of analysis.orderGuesses ?? []) {
    if (!mayDependOn(analysis, guess)) continue;
    const limited = { ...withTimeLeft(options, { deadline }), reversedGuess: guess.kind };
    analysis = confirmGuess(analysis, await checkRewritten(path, limited, performance.now()), guess);
  }
  return { ...analysis, milliseconds: performance.now() - startedAt };
}

type Verdicts<Name> = ReadonlyMap<Name, RecheckVerdict> | undefined;

/** Returns the verdicts in `second` of the models or isolation levels that are violated in `first`. */
const recheckedViolations = <Name>(first: Verdicts<Name>, second: Verdicts<Name>): readonly RecheckVerdict[] =>
  [...(first ?? [])].flatMap(([name, { valid }]) =>
    valid === false ? [second?.get(name) ?? { valid: 'unknown' }] : [],
  );

async function checkRewritten(
  path: string,
  options: ModelsFileOptions & Pick<ReaderOptions, 'reversedGuess'>,
  startedAt: number,
  createRewrite?: () => Rewrite,
): Promise<ModelsFileAnalysis> {
  const history = { hasAppends: false };
  const rewritten = (pass: Pass): Pass =>
    createRewrite === undefined
      ? pass
      : {
          ...pass,
          open: () =>
            rewriteReading(pass.open(), renamer(vocabularies[options.dataType ?? 'key-value']), createRewrite()),
        };
  const analysis = await judgeInOrder<ModelsFileAnalysis>(
    path,
    options,
    { startedAt },
    {
      judge: (pass) => readAndCheck(rewritten(pass), { ...options, initial: pass.initial }, history),
      unread: (verdict, facts) => ({ ...unreadAnalysis(options, verdict), ...facts }),
      isViolated: (found) => hasRealTimeViolation(found) || isRuledOutByTime(found),
      confirmed: (found, other, doubt) => confirmLevels(confirmModels(found, other, doubt), other, doubt),
      withoutElementOrder: (found, why) => (history.hasAppends ? downgradeViolatedModels(found, why) : found),
      withOrderGuesses(found, guesses) {
        const orderGuesses = guesses.filter(({ kind }) => kind !== 'tied-calls' || options.ties !== 'ordered');
        return orderGuesses.length > 0 && usesSessions(found) ? { ...found, orderGuesses } : found;
      },
    },
  );
  const whole = { ...analysis, milliseconds: performance.now() - startedAt };
  const why = whyUntested(whole);
  if (why === undefined) return whole;
  // Without a successful read, the operations do not show the data type.
  const { detectedType: _, ...untyped } = whole;
  return downgradeLevels(markModelsUntested(untyped, why), why, (_level, valid) => valid);
}

/**
 * Reads and checks the events. If `mayStream` is true, transactions are checked without keeping their events in memory.
 * If that check is inconclusive, the file is read again and the events are kept. Sets `history.hasAppends` if the
 * first write is an append.
 */
async function readAndCheck(
  pass: Pass,
  options: ModelsFileOptions,
  history: { hasAppends: boolean },
  mayStream = !wantsEventual(options),
): Promise<ModelsFileAnalysis> {
  const events: HistoryEvent[] = [];
  const seen = new ObservationTracker();
  const initial = new InitialReadFinder((options.initial ?? null) !== null);
  const rename = renamer(vocabularies[options.dataType ?? 'key-value']);
  let stream: TransactionStream | undefined;
  let isBeforeWrites = true;
  const { facts, stopped } = await readPass(pass, (recorded) => {
    const event = recorded.process === 'nemesis' ? recorded : rename(recorded);
    seen.add(event);
    initial.add(event);
    if (stream !== undefined) return stream.add(event);
    // Keep the recorded name, because an alias such as `put` or `remove` depends on the data type.
    events.push(recorded);
    if (!isBeforeWrites || !hasWrite(event)) return;
    isBeforeWrites = false;
    history.hasAppends = inferKindFromWrite(event) === 'lists';
    if (!mayStream || event.f !== 'txn' || hasCompare(event)) return;
    stream = new TransactionStream(inferKindFromWrite(event), options);
    for (const earlier of events.splice(0)) stream.add(earlier.process === 'nemesis' ? earlier : rename(earlier));
  });
  if (stopped !== undefined) return { ...unreadAnalysis(options, stopped), ...facts };
  const limited = withTimeLeft(options, pass.pace);
  const whole = (analysis: ModelsAnalysis): ModelsFileAnalysis => ({
    ...analysis,
    ...facts,
    ...seen.summary(),
    ...initial.summary(),
  });
  if (stream === undefined) return whole(await checkDetectedType(events, limited));
  const streamed = stream.judge(limited);
  if (streamed === undefined) return readAndCheck(pass, options, history, false);
  if (streamed.isFinal) return whole(streamed.analysis);
  const again = await readAndCheck(
    { ...pass, pace: { ...pass.pace, maxHeap: heapLimit() / 3 } },
    options,
    history,
    false,
  );
  const losesViolation = overallVerdict(streamed.analysis) === false && overallVerdict(again) !== false;
  const isBetter =
    again.transactions !== undefined && !losesViolation && countDecided(again) >= countDecided(streamed.analysis);
  return isBetter ? again : whole(streamed.analysis);
}

const countDecided = ({ verdicts, levels }: ModelsAnalysis): number =>
  [...verdicts.values(), ...(levels?.values() ?? [])].filter(({ valid }) => valid !== 'unknown').length;

/** Like `checkModelsFile`, but reads a stream. The check starts when the stream has ended. */
export const checkModelsStream = (
  input: AsyncIterable<string | Uint8Array>,
  options: ModelsFileOptions,
): Promise<ModelsFileAnalysis> => withCopy(input, (path) => checkModelsFile(path, options));

function unreadAnalysis(options: ModelsOptions, verdict: Undecided): ModelsAnalysis {
  const verdicts = new Map([...requestedModels(options)].map((model) => [model, verdict] as const));
  const levels = new Map(requestedLevels(options).map((level) => [level, verdict] as const));
  return {
    verdicts,
    ...(levels.size === 0 ? {} : { levels }),
    ...(wantsEventual(options) && { eventual: verdict }),
    holds: [],
    breaks: [],
    linearizability: undefined,
    milliseconds: 0,
  };
}
