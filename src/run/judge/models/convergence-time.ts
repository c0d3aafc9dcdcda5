/** Compares the time for which a run waited for its replicas with the time that they may take to converge. */
import { seconds } from '../../../core/time.ts';
import { formatElapsed } from '../../../core/time-format.ts';
import { defaultSettleTimeout } from '../../../generators/settled-reads.ts';
import type { RunReport } from '../../../report/run-report.ts';
import type { MarkEvent } from '../../history/marks.ts';
import { agreementLimit, decidesEventual, finalReadsBound } from '../../plan/convergence-wait.ts';
import type { Test } from '../../plan/plan.ts';
import { isRealStore } from '../../plan/recovery.ts';

/** A run waits for convergence while it repeats its final reads, or while it compares the replicas with `peek`. */
type WaitingPhase = 'final' | 'converge';

/** Returns the length of the phase in nanoseconds, or undefined if the run did not finish it. */
function measurePhase(marks: readonly MarkEvent[], phase: WaitingPhase): number | undefined {
  const starts = marks.flatMap(({ at, mark }) => (mark.mark === 'phase' ? { at, phase: mark.phase } : []));
  const index = starts.findLastIndex((start) => start.phase === phase);
  const start = starts[index];
  const next = starts[index + 1];
  return start && next && next.at - start.at;
}

/** A phase may seem this much shorter than its deadline, because a real clock advances before the mark is written. */
const clockTolerance = seconds(0.05);

/**
 * Explains why replicas that differ prove nothing, if the run waited for less than they may take. That happens when a
 * saved run is checked against another claim, or was recorded by a version of harness with a shorter wait.
 */
export function excuseShortWait(test: Test, marks: readonly MarkEvent[], phase: WaitingPhase): string | undefined {
  const waited = measurePhase(marks, phase);
  if (waited === undefined || !(decidesEventual(test) || isRealStore(test))) return undefined;
  // Final reads that end before their default timeout have shown every update, or had a shorter bound.
  if (phase === 'final' && waited < defaultSettleTimeout) return undefined;
  const keys = new Set(marks.flatMap(({ mark }) => (mark.mark === 'peek' ? Object.keys(mark.values) : [])));
  const bound = phase === 'final' ? (finalReadsBound(test) ?? 0) : agreementLimit(test, keys.size);
  if (waited + clockTolerance >= bound) return undefined;
  return `the run waited only ${formatElapsed(waited)} for the replicas, which may take ${formatElapsed(bound)} to converge; to wait that long, test again with --claim eventual`;
}

/** Says how long the run waited and how to allow more, if it failed after its wait for convergence had run out. */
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
  // More time would hardly help a node that waits on a half-open connection, which has a note of its own.
  if (!hasRunOut || marks.some(({ mark }) => mark.mark === 'observation' && mark.observation.kind === 'half-open'))
    return [];
  const field =
    isStore && test.plan.convergenceTime === undefined ? ", or set convergesWithin in the store's definition" : '';
  const flag = `--recovery-time ${Math.max(3, Math.round((3 * waited) / seconds(60)))}m`;
  return [`harness waited ${formatElapsed(waited)} for the replicas to converge. To allow more, use ${flag}${field}.`];
}
