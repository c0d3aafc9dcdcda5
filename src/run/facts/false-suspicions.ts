/** Reads the false suspicions of a run from its history, and describes them. */
import { formatElapsed } from '../../core/time-format.ts';
import type { Fault } from '../../environments/faults.ts';
import { type FalseSuspicion, type Interval, describePresumption } from '../../report/incident.ts';
import type { MarkEvent } from '../history/marks.ts';
import { describeFault } from './fault-clauses.ts';
import { type LoggedFault, isActiveIn } from './fault-log.ts';

/** Returns the false suspicions, sorted by time. */
export const findFalseSuspicions = (
  marks: readonly MarkEvent[],
  faults: readonly LoggedFault[],
): readonly FalseSuspicion[] =>
  marks
    .flatMap(({ mark }) => {
      if (mark.mark !== 'false-suspicion') return [];
      const { node, suspect, life, at, wasAlive } = mark;
      const fault = faults.find((one) => isActiveIn(one, { from: at, to: at }) && silences(one.begin.fault, mark));
      return [{ node, suspect, life, at, wasAlive, fault: fault?.begin.id ?? null }];
    })
    .toSorted((one, other) => one.at - other.at);

/** Whether the fault can block or delay messages from `suspect` to `node`. */
function silences(fault: Fault, { node, suspect }: Pick<FalseSuspicion, 'node' | 'suspect'>): boolean {
  if (fault.kind === 'partition' || fault.kind === 'packets')
    return (fault.kind === 'partition' ? fault.cut : fault.links).some(([from, to]) => from === suspect && to === node);
  const isDelay = fault.kind === 'pause' || (fault.kind === 'disk' && fault.trouble.type === 'slow');
  return isDelay && fault.nodes.some((one) => one === suspect);
}

/**
 * Returns the false suspicion to show with a failure. Searches the failure's window from its start. If the window has
 * no suspicions, searches backward from there instead. Either search prefers a suspicion raised by one of `nodes`.
 */
export function findSuspicionBefore(
  window: Interval,
  nodes: readonly string[],
  all: readonly FalseSuspicion[],
): FalseSuspicion | undefined {
  const earlier = all.filter(({ at }) => at <= window.to);
  const inWindow = earlier.filter(({ at }) => at >= window.from);
  const candidates = inWindow.length > 0 ? inWindow : earlier.toReversed();
  return candidates.find(({ node }) => nodes.includes(node)) ?? candidates[0];
}

/** Returns a clause such as `at 2.5 s, while n1 was paused, n2 presumed n1 dead, although n1 was alive`. */
export function describeSuspicion(suspicion: FalseSuspicion, faults: readonly LoggedFault[]): string {
  const { node, at } = suspicion;
  const fault = faults.find(({ begin }) => begin.id === suspicion.fault);
  const during = fault === undefined ? null : describeFault(fault, at);
  return `at ${formatElapsed(at)}, ${during === null ? '' : `${during}, `}${node} ${describePresumption(suspicion)}`;
}
