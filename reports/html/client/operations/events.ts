/** Cluster events shown between operations: the start and end of faults, and leader changes. */
import type { RunOperations } from '../../../operations/run-operations.ts';

export interface ClusterEvent {
  /** Seconds since the start of the run. */
  readonly at: number;
  readonly text: string;
  /** The kind of fault, or null for a leader change. */
  readonly fault: string | null;
  /** The event is relevant to operations invoked between `from` and `to`. */
  readonly from: number;
  readonly to: number;
}

export function clusterEvents({ faults, leaders }: Pick<RunOperations, 'faults' | 'leaders'>): readonly ClusterEvent[] {
  const events: ClusterEvent[] = [];
  for (const { from, to, kind, name } of faults) {
    const about = { fault: kind, from, to: to ?? Infinity };
    events.push({ ...about, at: from, text: `${name} starts` });
    if (to !== null) events.push({ ...about, at: to, text: `${name} ends` });
  }
  for (const [index, { from, node, role, term }] of leaders.entries()) {
    const text = `${node} becomes ${role}${term === null ? '' : ` in term ${term}`}`;
    events.push({ at: from, text, fault: null, from, to: leaders[index + 1]?.from ?? Infinity });
  }
  return events.toSorted((one, other) => one.at - other.at);
}
