/** Compares the time for which a run waited for its replicas with the time that they may take to converge. */
import { seconds } from '../../../core/time.ts';
import { formatElapsed } from '../../../core/time-format.ts';
import { defaultSettleTimeout } from '../../../generators/settled-reads.ts';
import type { RunReport } from '../../../report/run-report.ts';
import type { MarkEvent } from '../../history/marks.ts';
import { agreementLimit, decidesEventual, finalReadsBound } from '../../plan/convergence-wait.ts';
import type { Test } from '../../plan/plan.ts';
import { isRealStore } from '../../plan/recovery.ts';

/**
 * The two phases in which a run waits for its replicas to converge. In `final`, the clients repeat their last reads. In
 * `converge`, harness reads each node's local values and compares them.
 */
type WaitingPhase = 'final' | 'converge';

/** Returns the length of the phase in nanoseconds, or undefined if the run did not finish it. */
function measurePhase(marks: readonly MarkEvent[], phase: WaitingPhase): number | undefined {
  const starts = marks.flatMap(({ at, mark }) => (mark.mark === 'phase' ? { at, phase: mark.phase } : []));
  const index = starts.findLastIndex((start) => start.phase === phase);
  const start = starts[index];
  const next = starts[index + 1];
  return start && next && next.at - start.at;
}

/**
 * A phase that ran until its deadline may seem this much shorter in the history, because a real clock keeps advancing
 * before the start of the phase is recorded.
 */
const clockTolerance = seconds(0.05);

/**
 * Returns an explanation if the run waited for less time than its replicas are allowed to take to converge. Replicas
 * that still differ then prove nothing. This happens when a saved run is checked with another `--claim`, or was
 * recorded by a version of harness with a shorter wait.
 */
export function excuseShortWait(test: Test, marks: readonly MarkEvent[], phase: WaitingPhase): string | undefined {
  const waited = measurePhase(marks, phase);
  if (waited === undefined || !(decidesEventual(test) || isRealStore(test))) return undefined;
  // If the final reads stopped before their default timeout, the wait was long enough: either they had seen every
  // update, or the system had to converge in less time than that default.
  if (phase === 'final' && waited < defaultSettleTimeout) return undefined;
  const keys = new Set(marks.flatMap(({ mark }) => (mark.mark === 'peek' ? Object.keys(mark.values) : [])));
  const bound = phase === 'final' ? (finalReadsBound(test) ?? 0) : agreementLimit(test, keys.size);
  if (waited + clockTolerance >= bound) return undefined;
  return `the run waited only ${formatElapsed(waited)} for the replicas, which may take ${formatElapsed(bound)} to converge; to wait that long, test again with --claim eventual`;
}

/**
 * Returns a remark for a run that failed because its replicas had not converged by the deadline. The remark says how
 * long harness waited, and how to wait longer.
 */
export function describeWait(
  test: Test,
  marks: readonly MarkEvent[],
  { models, findings }: Pick<RunReport, 'models' | 'findings'>,
  phase: WaitingPhase,
): readonly string[] {
  const isStore = test.system.kind === 'store';
  const hasFailed =
    models.some(({ model, judged, valid }) => model === 'eventual' && judged && valid === false) ||
    (isStore && findings.some(({ kind }) => kind === 'divergence'));
  const waited = hasFailed ? measurePhase(marks, phase) : undefined;
  if (waited === undefined) return [];
  const hasRunOut =
    phase === 'final'
      ? waited >= (finalReadsBound(test) ?? defaultSettleTimeout)
      : marks.some(({ mark }) => mark.mark === 'unconverged');
  // Do not advise a longer wait if a node had a half-open TCP connection. More time would hardly help that node, and
  // the report mentions the connection separately.
  if (!hasRunOut || marks.some(({ mark }) => mark.mark === 'observation' && mark.observation.kind === 'half-open'))
    return [];
  const field =
    isStore && test.plan.convergenceTime === undefined ? ", or set convergesWithin in the store's definition" : '';
  const flag = `--recovery-time ${Math.max(3, Math.round((3 * waited) / seconds(60)))}m`;
  return [`harness waited ${formatElapsed(waited)} for the replicas to converge. To allow more, use ${flag}${field}.`];
}
