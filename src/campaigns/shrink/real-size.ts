/** Measures a run on real nodes for shrinking: its size, and the time of its failure. */
import type { HistoryEvent } from 'knossos-ts';
import { inSeconds, nanoseconds } from '../../core/time.ts';
import { mainPhaseStart, marksOf } from '../../run/history/marks.ts';
import type { RunReport } from '../../report/run-report.ts';
import type { RunSize } from '../../report/shrinkage.ts';
import { findEventTime } from '../trials/failure.ts';
import type { FailureId } from '../../report/failure-id.ts';

export interface CheckedRun {
  readonly report: RunReport;
  readonly history: readonly HistoryEvent[];
}

/** Returns when the failure first showed, in nanoseconds since the start of the main phase. Infinity if unknown. */
export function findFailureTime({ report, history }: CheckedRun, failure: FailureId): number {
  const times =
    failure.kind === 'violation'
      ? report.incidents.filter(({ models }) => models.includes(failure.claim)).map(({ window }) => window.to)
      : [findEventTime(report, failure)];
  return Math.min(...times) - (mainPhaseStart(marksOf(history)) ?? 0);
}

export function measureRealRun({ report, history }: CheckedRun): RunSize {
  const phases = marksOf(history).flatMap(({ index, at, mark }) =>
    mark.mark === 'phase' ? [{ index, at, phase: mark.phase }] : [],
  );
  const finalFrom = phases.find(({ phase }) => phase === 'final')?.index ?? Infinity;
  const mainEnd = phases.find(({ phase }) => phase !== 'main')?.at ?? history.at(-1)?.time ?? 0;
  return {
    faults: report.faults.length,
    disturbances: 0,
    operations: history.filter(({ type, index }) => type === 'invoke' && index < finalFrom).length,
    clients: report.plan.concurrency,
    nodes: report.plan.nodes.length,
    seconds: inSeconds(nanoseconds(mainEnd)),
  };
}
