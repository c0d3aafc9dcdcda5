/**
 * Evaluates a run on real nodes for shrinking: its size, the time of its failure, and whether it counts as a
 * recurrence, a pass or neither.
 */
import type { HistoryEvent } from 'knossos-ts';
import { inSeconds, nanoseconds } from '../../core/time.ts';
import { mainPhaseStart, marksOf } from '../../run/history/marks.ts';
import type { RunReport } from '../../report/run-report.ts';
import type { RunSize } from '../../report/shrinkage.ts';
import { type Failure, showsFailure } from '../trials/failure.ts';
import type { Trial } from './schedule-search.ts';

export interface CheckedRun {
  readonly report: RunReport;
  readonly history: readonly HistoryEvent[];
}

/**
 * Classifies a run as recurred, passed or inconclusive. A run counts as passed only if it could have shown the failure.
 * Coverage goals about the mix of operations are ignored, because short runs often miss them.
 */
export function judgeTrial<Run extends CheckedRun>(run: Run, failure: Failure): Trial<Run> {
  const { report } = run;
  if (showsFailure(report, failure)) return { kind: 'recurred', failedAt: findFailureTime(run, failure), run };
  const isChecked =
    failure.kind !== 'violation' ||
    report.models.some(({ model, judged, valid }) => model === failure.model && judged && valid === true);
  const isWhole = report.coverage.every(({ name, met }) => met || !requiredCoverage.includes(name));
  return { kind: report.outcome.exitCode !== 1 && isChecked && isWhole ? 'passed' : 'inconclusive' };
}

const requiredCoverage = ['every phase', 'whole run', 'schedule followed', 'faults proven', 'served after healing'];

/** Returns when the failure first showed, in nanoseconds since the start of the main phase. Infinity if unknown. */
export function findFailureTime({ report, history }: CheckedRun, failure: Failure): number {
  const times =
    failure.kind === 'violation'
      ? report.incidents.filter(({ models }) => models.includes(failure.model)).map(({ window }) => window.to)
      : report.findings.filter((one) => showsFailure({ models: [], findings: [one] }, failure)).map(({ at }) => at);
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
