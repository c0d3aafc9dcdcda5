/**
 * Excuses a late recovery or late convergence that a clock fault has caused. When a wall clock is set back, a timer
 * that reads it waits that much longer, and a store may accept that by design.
 *
 * To find the cause, run.ts repeats the run without its clock faults. This is the control run. The delay fails the
 * original run only if the control run is late too, or if the user has passed `--fail-on clock`.
 */
import type { HistoryEvent } from 'knossos-ts';
import { traitsOf } from '../../../core/environment-traits.ts';
import { joinNames, withPeriod } from '../../../core/format.ts';
import { describeObservation } from '../../../core/observed/observation-text.ts';
import { type ControlOutcome, type ObservationOf, ofKind } from '../../../core/observed/observations.ts';
import { formatElapsed, formatTime } from '../../../core/time-format.ts';
import { capabilitiesOf } from '../../../protocol/system-capabilities.ts';
import type { NoticeFacts } from '../../../report/notices.ts';
import type { RunReport } from '../../../report/run-report.ts';
import { type LoggedFault, faultLog } from '../../facts/fault-log.ts';
import { firstLine } from '../../facts/findings.ts';
import { type MarkEvent, marksOf, observationsIn } from '../../history/marks.ts';
import { decidesEventual } from '../../plan/convergence-wait.ts';
import type { Test } from '../../plan/plan.ts';

type Failures = Pick<RunReport, 'models' | 'findings'>;

/**
 * Whether a failure only means that a deadline passed: the cluster did not serve again, or its replicas did not agree,
 * in time.
 */
export const isMissedDeadline = ({ kind }: { readonly kind: string }): boolean =>
  kind === 'liveness' || kind === 'divergence';

const isViolated = ({ judged, valid }: Failures['models'][number]): boolean => judged && valid === false;

const isUnconverged = (marks: readonly MarkEvent[]): boolean => marks.some(({ mark }) => mark.mark === 'unconverged');

const hasMissedDeadline = (test: Test, marks: readonly MarkEvent[]): boolean =>
  marks.some(({ mark }) => mark.mark === 'finding' && isMissedDeadline(mark)) ||
  (decidesEventual(test) && isUnconverged(marks));

/**
 * Whether the run must be repeated without its clock faults, to see whether they caused a missed deadline. Only
 * simulated stores and node programs are repeated. A protocol, such as the built-in Raft, declares the clock error that
 * it tolerates instead, and a run on real nodes cannot be repeated exactly.
 */
export const needsClockControl = (test: Test, marks: readonly MarkEvent[]): boolean =>
  capabilitiesOf(test.system).isSupervised &&
  traitsOf(test.plan.environment).hasVirtualTime &&
  test.plan.failOn?.includes('clock') !== true &&
  hasMissedDeadline(test, marks) &&
  faultLog(marks).some(({ begin }) => begin.fault.kind === 'clock');

/** Returns the violation of eventual consistency, if it consists of replicas that still differed at the deadline. */
const findDiverged = ({ models }: Failures, marks: readonly MarkEvent[]): Failures['models'][number] | undefined =>
  models.find((one) => one.model === 'eventual' && isViolated(one) && isUnconverged(marks));

export function observeControl(control: {
  report: RunReport;
  history: readonly HistoryEvent[];
}): ObservationOf<'clock-control'> {
  const { report, history } = control;
  const isLateToo = report.findings.some(isMissedDeadline) || findDiverged(report, marksOf(history)) !== undefined;
  const { exitCode, headline } = report.outcome;
  const outcome = isLateToo ? 'late' : exitCode === 0 ? 'passed' : exitCode === 1 ? 'failed' : 'other';
  // The control run is not saved, so keep its counterexample.
  const evidence = report.models.find(isViolated)?.refutation?.sentence;
  return { kind: 'clock-control', outcome, headline: evidence === undefined ? headline : `${headline} ${evidence}` };
}

/**
 * Describes the largest backward jump of a clock. A clock also jumps back when harness undoes a forward jump, which the
 * report's list of faults does not show.
 */
function describeStepBack(faults: readonly LoggedFault[]): readonly string[] {
  const steps = faults.flatMap(({ begin: { fault }, begunAt, endedAt }) => {
    if (fault.kind !== 'clock' || fault.skew.type !== 'bump') return [];
    const at = fault.skew.by < 0 ? begunAt : endedAt;
    return at === null ? [] : { at, nodes: fault.nodes, size: Math.abs(fault.skew.by) };
  });
  return steps
    .toSorted((one, other) => one.size - other.size || one.at - other.at)
    .slice(-1)
    .map(
      ({ at, nodes, size }) =>
        `At ${formatTime(at)}, ${nodes.length === 1 ? `the clock of ${nodes[0]} was` : `the clocks of ${joinNames(nodes)} were`} set back by ${formatElapsed(size)}.`,
    );
}

export interface ClockDelays extends Failures {
  /** The outcome of the second run, without clock faults. Set only if that run has excused a failure. */
  readonly control?: ControlOutcome;
  /**
   * The stalls and divergences that were blamed on a clock fault. The report shows them as notices instead of failures.
   */
  readonly evidence?: Pick<NoticeFacts, 'clockDelays' | 'hasJudgedReplicas'>;
  /**
   * Sentences on the largest backward jump of a clock and on the run without clock faults. Empty if the missed deadline
   * was excused.
   */
  readonly notes: readonly string[];
}

export function excuseClockDelays(test: Test, marks: readonly MarkEvent[], failures: Failures): ClockDelays {
  const { models, findings } = failures;
  const diverged = findDiverged(failures, marks);
  const late = findings.find(isMissedDeadline);
  const miss = late?.text ?? diverged?.refutation?.sentence;
  if (miss === undefined || !capabilitiesOf(test.system).isSupervised) return { ...failures, notes: [] };
  const [control] = ofKind(observationsIn(marks), 'clock-control');
  const notes = [...describeStepBack(faultLog(marks)), ...(control ? [describeObservation(control)] : [])];
  if (control === undefined || control.outcome === 'late') return { ...failures, notes };
  const hasJudgedReplicas = diverged !== undefined || findings.some(({ kind }) => kind === 'divergence');
  const also = hasJudgedReplicas && late?.kind === 'liveness' ? ['The replicas also differed at the end.'] : [];
  const exceeded = 'a clock fault delayed the replicas';
  return {
    models: models.map((one) => (one === diverged ? { ...one, judged: false, exceeded } : one)),
    findings: findings.filter((one) => !isMissedDeadline(one)),
    control: control.outcome,
    evidence: {
      clockDelays: [{ text: [withPeriod(firstLine(miss)), ...also, ...notes].join(' ') }],
      hasJudgedReplicas,
    },
    notes: [],
  };
}
