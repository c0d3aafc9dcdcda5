/** Loads the history of a file that has been checked, so that a program can display it next to the verdict. */
import type { DataTypeName } from '../data-types/catalogue.ts';
import type { HistoryEvent, Operation, Value } from '../history/operation.ts';
import { pairWithTies } from '../intake/pair-operations.ts';
import type { TieRule } from '../intake/time-ties.ts';
import { isInvariant } from '../invariants/catalogue.ts';
import { scanInOrder } from './check-in-order.ts';
import type { ModelsFileAnalysis } from './check-models-file.ts';
import type { CheckFileOptions, FileAnalysis } from './file-options.ts';
import { ModelDetector } from './model-choice.ts';

export interface CheckedHistory {
  readonly analysis: FileAnalysis | ModelsFileAnalysis;
  /** The first events of the file, in the order in which they were checked. */
  readonly events: readonly HistoryEvent[];
  /** The operations of `events`, with `ties` applied. */
  readonly operations: readonly Operation[];
  readonly ties: TieRule;
  /** The data type of the operations. Null if the history was checked against an invariant. */
  readonly dataType: DataTypeName | null;
  readonly initial: Value;
}

/** Reads the plain file at `path` again, as far as the check read it, and keeps the first `maxEvents` events. */
export async function loadCheckedHistory(
  path: string,
  options: Omit<CheckFileOptions, 'model'>,
  analysis: CheckedHistory['analysis'],
  maxEvents: number,
): Promise<CheckedHistory> {
  const { ties = 'concurrent' } = options;
  const loaded = await scanInOrder(path, options, async ({ open, initial }) => ({
    events: firstEvents(open(), analysis.events ?? 0, maxEvents),
    initial,
  }));
  const { events, initial } = loaded ?? { events: [], initial: null };
  const model = 'model' in analysis ? analysis.model : detectModel(events);
  const { operations } = pairWithTies(events, ties);
  return { analysis, events, operations, ties, dataType: isInvariant(model) ? null : model, initial };
}

/**
 * Returns the first events of the file. It reads all `count` events even if it keeps fewer, because a later line may
 * show that the file needs sorting.
 */
function firstEvents(reading: Iterable<HistoryEvent>, count: number, maxEvents: number): readonly HistoryEvent[] {
  const events: HistoryEvent[] = [];
  let read = 0;
  for (const event of reading) {
    if (events.length < maxEvents) events.push(event);
    if (++read >= count) break;
  }
  return events;
}

function detectModel(events: readonly HistoryEvent[]): FileAnalysis['model'] {
  const detector = new ModelDetector();
  for (const event of events) if (event.process !== 'nemesis') detector.add(event);
  return detector.detection.model;
}
