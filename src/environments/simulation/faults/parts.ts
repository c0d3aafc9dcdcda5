/** The parts of a simulated cluster that faults act on. */
import type { NodeId } from '../../../core/ids.ts';
import type { SimulatedClients } from '../runtime/clients.ts';
import type { SimulatedNetwork } from '../runtime/network.ts';
import type { SimulatedNode } from '../runtime/node.ts';
import type { Timeline } from '../runtime/timeline.ts';
import { combineResults, type Result, type Done, type Fault, type FaultId } from '../../faults.ts';
import type { InputWaiter } from '../input-waiter.ts';
import type { NodeDisks } from '../disk/server-disk.ts';
import type { Servers } from '../server/servers.ts';
import type { TriggerDetector } from '../triggers.ts';

export interface SimulatedParts {
  readonly timeline: Timeline;
  readonly network: SimulatedNetwork;
  readonly clients: SimulatedClients;
  readonly nodes: ReadonlyMap<NodeId, SimulatedNode>;
  /** Set if the nodes are the servers of a store. */
  readonly servers?: Servers | undefined;
  /** Set if the nodes keep real files. */
  readonly disks?: NodeDisks | undefined;
  readonly startFaults?: readonly Fault[] | undefined;
  readonly inputWaiter: InputWaiter;
  readonly triggers: TriggerDetector;
  /** Whether faults are confirmed with brief checks. By default a check waits for the longest possible frame delay. */
  readonly quickChecks?: boolean;
}

/** Injects and heals the faults of one kind. `heal` is called at most once, and only after `inject` has reported. */
export interface FaultHandler<F> {
  inject(id: FaultId, fault: F, done: Done<string>): void;
  heal(id: FaultId, fault: F, done: Done<string>): void;
}

export function getNode({ nodes }: SimulatedParts, id: NodeId): SimulatedNode {
  const node = nodes.get(id);
  if (node === undefined) throw new Error(`no node ${id} in this cluster`);
  return node;
}

/** Returns an error if the fault's effect was gone before the fault was healed. Returns null if the effect lasted. */
export const endedEarly = (lasted: Result<string>): Result<string> | null =>
  lasted.ok ? null : { ok: false, error: `the fault ended early: ${lasted.error}` };

/** Returns a callback that collects `count` results and then reports them combined (see `combineResults`). */
export function collectResults(count: number, done: Done<string>): Done<string> {
  const results: Result<string>[] = [];
  return (result) => {
    results.push(result);
    if (results.length === count) done(combineResults(results));
  };
}
