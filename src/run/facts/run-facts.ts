/** Establishes what happened in a run. The judge and the explanations both start from these facts. */
import { type Operation, operationsIn } from 'knossos-ts';
import type { NodeId } from '../../core/ids.ts';
import type { FalseSuspicion } from '../../report/incident.ts';
import type { ClockErrorReport } from '../../report/run-report.ts';
import { type MarkEvent, type MarkOf, marksOf, findFinalPhase } from '../history/marks.ts';
import type { ReadLogs } from '../history/node-logs.ts';
import { readClocks } from './clock-error.ts';
import { findFalseSuspicions } from './false-suspicions.ts';
import { type LoggedFault, faultLog } from './fault-log.ts';
import { type Recording, findMemoryStop } from './recording.ts';
import { type RunTimeline, buildTimeline } from './timeline.ts';

/** The facts about a run that are compared with a claim's assumptions. */
export interface RunConditions {
  readonly nodes: readonly NodeId[];
  readonly faults: readonly LoggedFault[];
  readonly falseSuspicions: readonly FalseSuspicion[];
  readonly clockError?: ClockErrorReport | undefined;
}

/** The facts that need no logs. They can be read while the run is in progress. */
export interface HistoryFacts extends RunConditions {
  readonly operations: readonly Operation[];
  readonly marks: readonly MarkEvent[];
  readonly clocks: ReturnType<typeof readClocks>;
}

export interface RunFacts extends HistoryFacts {
  readonly timeline: RunTimeline;
  /** The last mark of the run. Undefined if the history was cut short. */
  readonly end: MarkOf<'phase'> | undefined;
  /** Whether the run reached its end without being interrupted or running out of memory. */
  readonly isComplete: boolean;
  /** The history index at which the final phase starts, or Infinity. */
  readonly finalFrom: number;
}

/** @throws HistoryError if the history is malformed. */
export function readHistoryFacts({ test, events }: Pick<Recording, 'test' | 'events'>): HistoryFacts {
  const operations = operationsIn(events);
  const marks = marksOf(events);
  const faults = faultLog(marks);
  const clocks = readClocks(test, faults, events.at(-1)?.time ?? 0);
  return {
    nodes: test.plan.nodes,
    operations,
    marks,
    faults,
    clocks,
    clockError: clocks?.error,
    falseSuspicions: findFalseSuspicions(marks, faults),
  };
}

/** @throws HistoryError if the history is malformed. */
export async function establishFacts(recording: Recording, readLogs: ReadLogs): Promise<RunFacts> {
  const facts = readHistoryFacts(recording);
  const { operations, marks, faults } = facts;
  const end = marks.findLast(({ mark }) => isEnd(mark))?.mark as MarkOf<'phase'> | undefined;
  return {
    ...facts,
    timeline: await buildTimeline({ ...recording.test.plan, operations, marks, faults, readLogs }),
    end,
    isComplete: end !== undefined && end.interrupted !== true && findMemoryStop(marks) === undefined,
    finalFrom: findFinalPhase(marks)?.index ?? Infinity,
  };
}

const isEnd = (mark: MarkEvent['mark']): boolean => mark.mark === 'phase' && mark.phase === 'end';
