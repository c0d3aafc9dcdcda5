/**
 * Measures from a run's history how available the cluster was during faults, and how quickly it recovered.
 *
 * In a simulation, clients can reach every node, and a client that gets no response from its home node tries the next
 * node. In a real partition, a client is stuck on one side. An operation therefore counts as served only if the
 * responding node was on the same side as the client's home node. Operations still in flight when the fault ended are
 * ignored, because they might not have completed without the healing.
 */
import { type HistoryEvent, pairOperations, type Operation } from 'knossos-ts';
import { processId } from '../../core/ids.ts';
import type { NodeId } from '../../core/ids.ts';
import { type Duration, nanoseconds } from '../../core/time.ts';
import type { Fault } from '../../environments/faults.ts';
import { homeOf } from '../../generators/interpreter.ts';
import { marksOf } from '../history/marks.ts';

/** The number of operations that were tried and served. */
export interface ServedCount {
  readonly tried: number;
  readonly served: number;
}

export type ServedCounts = { readonly [f: string]: ServedCount };

export interface Availability {
  /** Counts per function during faults, for clients on the majority side. */
  readonly majority: ServedCounts;
  /** Counts per function during faults, for clients on a side without a majority. */
  readonly minority: ServedCounts;
  /**
   * The recovery time of each fault, measured from its confirmed healing. Recovery is complete once each node's clients
   * have called every function successfully. Only operations invoked after the healing count. An entry is null if the
   * next fault or the end of the main phase came first.
   */
  readonly recoveries: readonly (Duration | null)[];
}

interface Window {
  readonly fault: Fault;
  /** When the fault was confirmed (`from`) and when its healing was requested (`until`), in nanoseconds. */
  readonly from: number;
  readonly until: number;
  /** When the healing was confirmed (`healed`) and when the next fault started (`next`), in nanoseconds. */
  readonly healed: number;
  readonly next: number;
}

/** Operations that are invoked within `grace` after a fault was confirmed do not count as tried. */
export function measureAvailability(
  events: readonly HistoryEvent[],
  nodes: readonly NodeId[],
  grace: Duration = nanoseconds(0),
): Availability {
  const operations = pairOperations(events);
  const windows = findFaultWindows(events);
  const tallies = { majority: new Map<string, ServedCount>(), minority: new Map<string, ServedCount>() };
  for (const window of windows) {
    const reach = reachableNodes(window.fault, nodes);
    for (const operation of operations) {
      if (operation.invokedAt < window.from + grace || operation.completedAt > window.until) continue;
      const side = reach(homeOf(processId(operation.process), nodes));
      const tally = 2 * side.length > nodes.length ? tallies.majority : tallies.minority;
      const { tried, served } = tally.get(operation.f) ?? { tried: 0, served: 0 };
      tally.set(operation.f, { tried: tried + 1, served: served + (isServed(operation, side) ? 1 : 0) });
    }
  }
  const functions = [...new Set(operations.map(({ f }) => f))];
  return {
    majority: Object.fromEntries(tallies.majority),
    minority: Object.fromEntries(tallies.minority),
    recoveries: windows.map((window) => measureRecovery(window, operations, nodes, functions)),
  };
}

const isServed = ({ type, node }: Operation, side: readonly string[]): boolean =>
  type === 'ok' && node !== undefined && side.includes(node);

/** Returns the faults that were confirmed, and healed before the main phase ended. */
function findFaultWindows(events: readonly HistoryEvent[]): readonly Window[] {
  const marks = marksOf(events);
  const mainPhaseEnd = marks.find(({ mark }) => mark.mark === 'phase' && mark.phase === 'heal')?.at ?? Infinity;
  return marks.flatMap(({ mark }, index) => {
    if (mark.mark !== 'begin') return [];
    const later = marks.slice(index + 1);
    const [begun, end, ended] = (['begun', 'end', 'ended'] as const).map((name) =>
      later.find((one) => one.mark.mark === name && one.mark.id === mark.id),
    );
    if (begun?.mark.mark !== 'begun' || !begun.mark.held || end === undefined || ended === undefined) return [];
    if (ended.at >= mainPhaseEnd) return [];
    const next = later.find((one) => one.mark.mark === 'begin')?.at ?? mainPhaseEnd;
    return [{ fault: mark.fault, from: begun.at, until: end.at, healed: ended.at, next }];
  });
}

/**
 * Returns a function that lists the nodes on the same side as a home node. Clients of a node that is down may use any
 * node that is up.
 */
function reachableNodes(fault: Fault, nodes: readonly NodeId[]): (home: NodeId) => readonly NodeId[] {
  if (fault.kind === 'partition') {
    const cut = new Set(fault.cut.map(([from, to]) => `${from} ${to}`));
    return (home) => nodes.filter((node) => !cut.has(`${home} ${node}`) && !cut.has(`${node} ${home}`));
  }
  const away = fault.kind === 'kill' || fault.kind === 'pause' ? fault.nodes : [];
  return () => nodes.filter((node) => !away.includes(node));
}

function measureRecovery(
  { healed, next }: Window,
  operations: readonly Operation[],
  nodes: readonly NodeId[],
  functions: readonly string[],
): Duration | null {
  const first = new Map<string, number>();
  for (const { process, f, type, invokedAt, completedAt } of operations) {
    if (type !== 'ok' || invokedAt < healed || completedAt > next) continue;
    const slot = `${homeOf(processId(process), nodes)} ${f}`;
    first.set(slot, Math.min(first.get(slot) ?? Infinity, completedAt));
  }
  if (first.size < nodes.length * functions.length) return null;
  return nanoseconds(Math.max(...first.values()) - healed);
}
