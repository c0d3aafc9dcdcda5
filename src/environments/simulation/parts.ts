/** The parts of a simulated cluster that faults act on. */
import type { NodeId } from '../../core/ids.ts';
import type { SimulatedClients } from '../../runtimes/simulated/clients.ts';
import type { SimulatedNetwork } from '../../runtimes/simulated/network.ts';
import type { SimulatedNode } from '../../runtimes/simulated/node.ts';
import type { Timeline } from '../../runtimes/simulated/timeline.ts';
import { combineResults } from '../answers.ts';
import type { TriggerDetector } from './triggers.ts';
import type { InputWaiter } from './moments.ts';
import type { Result, Done, FaultId } from '../faults.ts';

export interface SimulatedParts {
  readonly timeline: Timeline;
  readonly network: SimulatedNetwork;
  readonly clients: SimulatedClients;
  readonly nodes: ReadonlyMap<NodeId, SimulatedNode>;
  readonly inputWaiter: InputWaiter;
  readonly triggers: TriggerDetector;
  /** Whether faults are observed only for a moment, so that they can be short. Default: for as long as a frame may take. */
  readonly quickChecks?: boolean;
}

/** The faults of one kind. `end` is never called before `begin` has answered, and only once. */
export interface FaultHandler<F> {
  inject(id: FaultId, fault: F, done: Done<string>): void;
  heal(id: FaultId, fault: F, done: Done<string>): void;
}

export function nodeOf({ nodes }: SimulatedParts, id: NodeId): SimulatedNode {
  const node = nodes.get(id);
  if (node === undefined) throw new Error(`no node ${id} in this cluster`);
  return node;
}

/** Returns the error for a fault that was no longer in effect before it was ended. Null if it was. */
export const didNotLast = (lasted: Result<string>): Result<string> | null =>
  lasted.ok ? null : { ok: false, error: `it did not last: ${lasted.error}` };

/** Returns a callback that collects `count` answers and then passes them on as one (see `combineAnswers`). */
export function gather(count: number, done: Done<string>): Done<string> {
  const answers: Result<string>[] = [];
  return (answer) => {
    answers.push(answer);
    if (answers.length === count) done(combineResults(answers));
  };
}
