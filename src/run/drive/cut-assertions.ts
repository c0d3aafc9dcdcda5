/**
 * Decides whether a truncated line in a node's assertion output is harmless, because the node was killed while writing
 * it.
 */
import type { Observation } from '../../core/observed/observations.ts';
import type { FaultKind } from '../../environments/faults.ts';
import { type MarkEvent, observationsIn } from '../history/marks.ts';

const faultsWithoutExit: readonly FaultKind[] = ['partition', 'packets', 'pause', 'clock'];

/**
 * Reports a node's assertions as unreadable if their output has a truncated line, although none of the node's processes
 * has ended during the run. No kill explains the line then. Two threads may have written at the same time, and the
 * damaged line may have been a failed assertion. `final` are the observations at the end of the run.
 */
export function reviewCutAssertions(
  final: readonly Observation[],
  marks: readonly MarkEvent[],
): readonly Observation[] {
  const hasEnded = (node: string): boolean =>
    [...observationsIn(marks), ...final].some((one) => one.kind === 'exit' && one.node === node) ||
    marks.some(
      ({ mark }) => mark.mark === 'begin' && mark.nodes.includes(node) && !faultsWithoutExit.includes(mark.fault.kind),
    );
  return final.map((one) =>
    one.kind === 'cut-assertion' && !hasEnded(one.node)
      ? { kind: 'unread-assertions', node: one.node, because: 'unfinished-line' }
      : one,
  );
}
