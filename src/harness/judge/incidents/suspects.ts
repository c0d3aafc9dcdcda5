/** The faults that may have caused a failure: those that were active at that time or had just ended. */
import type { Stretch } from '../../../report/incident.ts';
import { affectedNodes } from '../../../environments/faults.ts';
import type { LoggedFault } from '../fault-log.ts';
import { overlap } from './sighting.ts';

/**
 * For this long after its end a fault may still be the cause, in nanoseconds: elections and copies take a moment, and some
 * stores replace a primary, or demote the old one, only seconds later.
 */
const lingering = [0, 2e9, 10e9];

const spanOf = ({ begunAt, endedAt }: LoggedFault): Stretch => ({ from: begunAt, to: endedAt ?? Infinity });

export const isActiveIn = (fault: LoggedFault, window: Stretch): boolean => overlap(spanOf(fault), window);

/** Extends a window to the beginning of the faults that were active when it begins. */
export function withActiveFaults(window: Stretch, faults: readonly LoggedFault[]): Stretch {
  const since = faults.filter((fault) => isActiveIn(fault, { from: window.from, to: window.from }));
  return { from: Math.min(window.from, ...since.map(({ begunAt }) => begunAt)), to: window.to };
}

/**
 * The active faults, or else those that had just ended. The most likely cause is at the beginning: a fault of a node that
 * failed, and among those the latest.
 */
export function suspectsOf(
  window: Stretch,
  nodes: readonly string[],
  faults: readonly LoggedFault[],
): readonly LoggedFault[] {
  const near =
    lingering
      .map((after) => faults.filter((fault) => isActiveIn(fault, { from: window.from - after, to: window.to })))
      .find((found) => found.length > 0) ?? [];
  const rank = (fault: LoggedFault): number => Number(isOn(nodes, fault));
  return near.toSorted((one, other) => rank(other) - rank(one) || other.begunAt - one.begunAt);
}

/** Whether the fault affects one of these nodes. */
export const isOn = (nodes: readonly string[], { begin }: LoggedFault): boolean =>
  affectedNodes(begin.fault).some((node) => nodes.includes(node));
