/** Warnings about a history file that the reader of a verdict should know. */
import { counted, listed } from '../explain/words.ts';
import type { ModelsFileAnalysis } from '../file/check-models-file.ts';
import type { Detection, FileAnalysis } from '../file/file-options.ts';
import { abridged, showKey, showValue } from '../history/value.ts';
import type { TieRule } from '../intake/time-ties.ts';
import { invariants, isInvariant, type FileModel } from '../invariants/catalogue.ts';
import { initFlag } from './analysis-text.ts';
import { ignoredFieldsWarning, orderWarning, realTimeNote, type Requested } from './file-warnings.ts';
import { tieWarning } from './tie-warning.ts';

type Known = Pick<
  FileAnalysis,
  'operations' | 'observed' | 'torn' | 'disorder' | 'detected' | 'suggested' | 'ignoredResults'
> &
  Pick<ModelsFileAnalysis, 'initialRead'> &
  Requested &
  Partial<Pick<FileAnalysis, 'tied' | 'events' | 'realTime' | 'ignoredFields'>>;

/**
 * Returns one line per warning. `holds`: whether something was found to hold, which means little if little was tested.
 */
export function readingNotes(analysis: Known, holds: boolean, ties?: TieRule): readonly string[] {
  const { operations, observed, torn, disorder, tied = 0, events = 0 } = analysis;
  const { detected, suggested, ignoredResults, initialRead } = analysis;
  return [
    detected === undefined || operations === 0 ? undefined : detectionNote(detected),
    suggested && `Note: the operations match --model ${suggested}. Omit --model to detect the model automatically.`,
    initialRead && initialNote(initialRead),
    holds && ignoredResults !== undefined ? ignoredNote(ignoredResults) : undefined,
    torn === undefined ? undefined : tornWarning(torn),
    orderWarning(disorder === undefined ? {} : { disorder }),
    analysis.ignoredFields && ignoredFieldsWarning(analysis.ignoredFields),
    analysis.realTime === false ? realTimeNote(analysis) : tieWarning({ tied, events }, ties),
    holds && observed === false
      ? `Note: ${counted(operations, 'operation')}; no read observed another process's write, so little was tested.`
      : undefined,
  ].filter((note) => note !== undefined);
}

function detectionNote({ model, functions, fit }: Detection): string {
  const names = functions.length > 10 ? abridged(functions, showKey) : listed(functions.map(showKey));
  if (fit === 'partial')
    return `No model matches the operations (${names}); the closest is ${model}. Choose one with --model.`;
  const rule = isInvariant(model) ? `: ${invariants[model].rule}` : '';
  const other = functions.includes('txn') ? 'To require an isolation level, use --models LEVEL.' : otherChoices[model];
  return `Detected --model ${model} from the operations (${names})${rule}.${other === undefined ? '' : ` ${other}`}`;
}

/** How to ask for more than detection assumes. */
const otherChoices: { readonly [model in FileModel]?: string } = {
  'unordered-queue': 'To check the order as well, use --model fifo-queue.',
  'eventual-set': 'To check linearizability, use --model set.',
  'eventual-counter': 'To check linearizability, use --model counter.',
  bank: 'To rule out negative balances as well, use --model bank.',
};

function initialNote({ process, key, value }: NonNullable<Known['initialRead']>): string {
  const [from, what] = key === null ? ['', 'the object'] : [` from key ${showKey(key)}`, 'every key'];
  return `Note: process ${process} read ${showValue(value)}${from} before anything wrote it. If ${what} started with that value, specify it with ${initFlag(value)}.`;
}

function ignoredNote({ count, first: { operation, f, result } }: NonNullable<Known['ignoredResults']>): string {
  const advice = f === 'write' ? ' If a write returns the previous value, record it as a cas from that value.' : '';
  return `Warning: ${counted(count, 'update result')} ${count === 1 ? 'was' : 'were'} not checked; for example, operation ${operation} (${f}) returned ${showValue(result)}.${advice}`;
}

export const tornWarning = (torn: string): string => `Warning: the last event is truncated and was ignored. ${torn}.`;
