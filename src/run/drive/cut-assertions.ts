/** Decides whether the end of a process can explain an unfinished line among a node's assertions. */
import type { Observation } from '../../core/observed/observations.ts';
import type { FaultKind } from '../../environments/faults.ts';
import { type MarkEvent, observationsIn } from '../history/marks.ts';

const faultsWithoutExit: readonly FaultKind[] = ['partition', 'packets', 'pause', 'clock'];

/**
 * In a run in which no process has ended, no fault has cut off a line. Two threads may have written at the same time, and
 * the line may have been a failure, so it counts as unread. `final` are the observations at the end of the run.
 */
export function reviewCutAssertions(
  final: readonly Observation[],
  marks: readonly MarkEvent[],
): readonly Observation[] {
  const hasExit =
    [...observationsIn(marks), ...final].some(({ kind }) => kind === 'exit') ||
    marks.some(({ mark }) => mark.mark === 'begin' && !faultsWithoutExit.includes(mark.fault.kind));
  return final.map((one) =>
    one.kind === 'cut-assertion' && !hasExit
      ? { kind: 'unread-assertions', node: one.node, because: 'unfinished-line' }
      : one,
  );
}
