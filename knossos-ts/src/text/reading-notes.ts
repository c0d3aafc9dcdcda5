/** Builds the notes and warnings that accompany the verdict on a history file. */
import { canonicalName } from '../data-types/function-names.ts';
import type { ModelsAnalysis } from '../consistency/verdict.ts';
import { describeFields } from '../formats/events/ignored-fields.ts';
import { pluralize, listed, count, duration } from '../wording.ts';
import type { ModelsFileAnalysis } from '../file/check-models-file.ts';
import type { Detection, FileAnalysis } from '../file/file-options.ts';
import { typeName } from '../explain/recording-mistakes.ts';
import type { Value } from '../history/operation.ts';
import { abridged, isRecord, showKey, showValue } from '../history/value.ts';
import type { TieRule } from '../intake/time-ties.ts';
import { invariants, isInvariant, vocabularyOf, type FileModel } from '../invariants/catalogue.ts';
import { minQuietPeriod } from '../invariants/final-phase.ts';
import { usesRealTime } from '../transactions/levels.ts';
import { initFlag } from './analysis-text.ts';

type FileFacts = Pick<
  FileAnalysis,
  'operations' | 'observed' | 'torn' | 'disorder' | 'detected' | 'suggested' | 'ignoredResults' | 'warnings'
> &
  Pick<ModelsFileAnalysis, 'initialRead' | 'typeMismatch'> &
  Requested &
  Partial<
    Pick<FileAnalysis, 'tied' | 'events' | 'realTime' | 'ignoredFields' | 'interpretations' | 'inferredFinalPhase'>
  >;

/**
 * Returns one line per note. `holds` tells whether the history satisfies any model. Only then are warnings included
 * that the history was too weak a test.
 */
export function readingNotes(analysis: FileFacts, holds: boolean, ties?: TieRule): readonly string[] {
  const { operations, observed, torn, disorder, tied = 0, events = 0 } = analysis;
  const { detected, suggested, ignoredResults, initialRead, typeMismatch } = analysis;
  return [
    detected === undefined || operations === 0 ? undefined : detectionNote(detected),
    suggested && `Note: the operations match --model ${suggested}. Omit --model to detect the model automatically.`,
    analysis.inferredFinalPhase === undefined ? undefined : finalPhaseNote(analysis.inferredFinalPhase),
    holds || typeMismatch === undefined ? initialRead && initialNote(initialRead) : typeNote(typeMismatch),
    // If the ignored result is a record, it needs no note: the warning about ignored fields below names its parts.
    holds && ignoredResults !== undefined && !isRecord(ignoredResults.first.result)
      ? ignoredNote(ignoredResults)
      : undefined,
    ...(holds ? (analysis.warnings ?? []) : []).map((warning) => `Warning: ${warning}`),
    torn === undefined ? undefined : tornWarning(torn),
    orderWarning(disorder === undefined ? {} : { disorder }),
    ...(analysis.interpretations ?? []).map((sentence) => `Note: ${sentence}`),
    analysis.realTime === false ? realTimeNote(analysis) : tieWarning({ tied, events }, ties),
    holds && observed === false
      ? `Note: ${pluralize(operations, 'operation')}; no read observed another process's write, so little was tested.`
      : undefined,
    analysis.ignoredFields && ignoredFieldsWarning(analysis.ignoredFields),
  ].filter((note) => note !== undefined);
}

function detectionNote({ model, functions, fit }: Detection): string {
  const names = functions.length > 10 ? abridged(functions, showKey) : listed(functions.map(showKey));
  if (fit === 'partial' && functions.every((f) => canonicalName(f, vocabularyOf(model)) !== undefined))
    return `No model matches the values of the operations (${names}); the closest is ${model}. Record each result in the form in which it was written, such as one column instead of the whole row. Or choose a model with --model.`;
  if (fit === 'partial')
    return `No model matches the operations (${names}); the closest is ${model}. Rename the operations: a register has read and write, a queue enqueue and dequeue, a lock acquire and release, and a log send and poll. Or choose a model with --model.`;
  const rule = isInvariant(model) ? `: ${invariants[model].rule}` : '';
  const other = functions.includes('txn')
    ? 'To require an isolation level, use --models LEVEL.'
    : stricterModels[model];
  return `Detected --model ${model} from the operations (${names})${rule}.${other === undefined ? '' : ` ${other}`}`;
}

/** Advice on checking a stricter model than the detected one. */
const stricterModels: { readonly [model in FileModel]?: string } = {
  'unordered-queue': 'To check the order as well, use --model fifo-queue; to allow redelivery, --model total-queue.',
  'eventual-set': 'To check linearizability, use --model set.',
  'eventual-counter': 'To check linearizability, use --model counter.',
  bank: 'To rule out negative balances as well, use --model bank.',
};

const finalPhaseNote = (start: number): string =>
  `Note: no read is marked as final, so the final reads were inferred: those from operation ${start} on, which follow a pause of at least ${duration(minQuietPeriod)}. If the store may need longer to converge, they may be stale. Mark final reads with :final? true.`;

function initialNote({ process, key, value }: NonNullable<FileFacts['initialRead']>): string {
  const [from, what] = key === null ? ['', 'the object'] : [` from key ${showKey(key)}`, 'every key'];
  return `Note: process ${process} read ${showValue(value)}${from} before anything wrote it. If ${what} started with that value, specify it with ${initFlag(value)}.`;
}

const showTyped = (value: Value): string => `the ${typeName(value)} ${showValue(value)}`;

function typeNote({ returned, written }: NonNullable<FileFacts['typeMismatch']>): string {
  return written === undefined
    ? `Note: an operation returned ${showTyped(returned)}. Text is never read as a number, so record numbers without quotes.`
    : `Note: ${showTyped(written)} was written, but came back as ${showTyped(returned)}, which is a different value. Record both with the same type.`;
}

function ignoredNote({
  count: total,
  first: { operation, f, result },
}: NonNullable<FileFacts['ignoredResults']>): string {
  const advice = f === 'write' ? ' If a write returns the previous value, record it as a cas from that value.' : '';
  return `Warning: ${pluralize(total, 'update result')} ${total === 1 ? 'was' : 'were'} not checked; for example, operation ${operation} (${f}) returned ${showValue(result)}.${advice}`;
}

export const tornWarning = (torn: string): string => `Warning: the last event is truncated and was ignored. ${torn}.`;

/**
 * Warns about the first line that is out of timestamp order. Returns undefined if there is none, or if the events have
 * indices.
 */
const orderWarning = ({ disorder }: Pick<FileAnalysis, 'disorder'>): string | undefined =>
  disorder === undefined
    ? undefined
    : `Warning: the lines are not sorted by timestamp. ${disorder}. The events have no index, so they were checked in timestamp order. A violation that appears only in that order is reported as unknown, because client clocks may differ.`;

export const ignoredFieldsWarning = (names: readonly string[]): string =>
  `Warning: the check ignored ${describeFields(names)}, which could change the verdict. A key belongs in "key", an outcome in "type" or "status", and a result in "result". Use --ignore-fields to declare a field irrelevant.`;

/** The requested models and levels. Both are absent after a check of linearizability alone. */
export type Requested = Partial<Pick<ModelsAnalysis, 'verdicts' | 'levels'>>;

/**
 * Notes that the history has no real-time order. Suggests another level only if all of the requested models and levels
 * depend on real time.
 */
function realTimeNote({ verdicts, levels }: Requested): string {
  const needsAdvice =
    levels === undefined ? (verdicts?.has('linearizable') ?? true) : [...levels.keys()].every(usesRealTime);
  const advice = needsAdvice
    ? ' Choose a level that does not need it, such as --models strong-session-serializable.'
    : '';
  return `Note: this history has no real-time order, so linearizability and strict serializability cannot be proven.${advice} Transaction #2 is the first in the file, #4 the second, and so on.`;
}

/** The fraction of events that may share a timestamp without a warning. So few ties are treated as coincidences. */
const maxTieFraction = 0.01;

/**
 * Warns if many events share a timestamp. Tied events are concurrent, so they leave little order to check. Returns
 * undefined if there are few ties, or if ties are ordered.
 */
export function tieWarning(
  { tied, events }: Pick<FileAnalysis, 'tied' | 'events'>,
  ties: TieRule = 'concurrent',
): string | undefined {
  if (ties === 'ordered' || tied <= events * maxTieFraction) return undefined;
  return `Warning: ${count(tied)} of ${count(events)} events share a timestamp with another event and are treated as concurrent, so some violations may be missed. If the events are listed in the order in which they happened, use --ties ordered; otherwise record more precise timestamps.`;
}
