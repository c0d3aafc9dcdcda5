/** Asks nodes for their state, and collects the responses. Each poll replaces the previous one. */
import type { NodeId } from '../../core/ids.ts';
import type { Inspection } from '../../core/inspection.ts';
import type { Result } from '../../environments/faults.ts';
import type { ScheduleEffects } from './fault-record.ts';
import type { SchedulerContext } from './scheduler-context.ts';

export class InspectionPoll {
  readonly #context: SchedulerContext;
  /** Null unless a poll is open. */
  #requestId: number | null = null;
  #pending = new Set<NodeId>();
  #inspections = new Map<NodeId, Inspection>();

  constructor(context: SchedulerContext) {
    this.#context = context;
  }

  /** Whether every node that was asked has responded or failed. */
  get isComplete(): boolean {
    return this.#pending.size === 0;
  }

  open(effects: ScheduleEffects, nodes: readonly NodeId[] = this.#context.nodes): void {
    const requestId = this.#context.nextRequestId();
    this.#requestId = requestId;
    this.#pending = new Set(nodes);
    for (const node of nodes) effects.inspect(requestId, node);
  }

  /** Returns false for a response that is late or belongs to another scheduler. */
  record(requestId: number, node: NodeId, result: Result<Inspection>): boolean {
    if (requestId !== this.#requestId) return false;
    this.#pending.delete(node);
    if (result.ok) this.#inspections.set(node, result.value);
    return true;
  }

  /** Ends the poll, and returns the inspections that have arrived. */
  close(): ReadonlyMap<NodeId, Inspection> {
    const inspections = this.#inspections;
    this.#requestId = null;
    this.#inspections = new Map();
    return inspections;
  }
}
