/** Polls the roles of real nodes, so that a short fault can choose its target without waiting for an inspection. */
import type { NodeId } from '../../../core/ids.ts';
import type { Inspection } from '../../../core/inspection.ts';
import { type Duration, type Instant, instant, plus } from '../../../core/time.ts';
import type { Result } from '../../../environments/faults.ts';
import type { ScheduleEffects } from '../fault-record.ts';

/**
 * The request ID of the poller's inspections. It cannot collide with a schedule's request IDs, which start at 1.
 */
export const pollerRequestId = 0;

export class RolePoller {
  readonly #nodes: readonly NodeId[];
  readonly #interval: Duration;
  readonly #inFlight = new Set<NodeId>();
  readonly #inspections = new Map<NodeId, Inspection>();
  #until = instant(0);

  constructor(nodes: readonly NodeId[], interval: Duration) {
    this.#nodes = nodes;
    this.#interval = interval;
  }

  /** The time of the next poll. */
  get until(): Instant {
    return this.#until;
  }

  /** The last response of each node, unless its last inspection failed. */
  get inspections(): ReadonlyMap<NodeId, Inspection> {
    return this.#inspections;
  }

  /** If a poll is due, inspects every node that has no inspection in progress. */
  expire(now: Instant, effects: ScheduleEffects): void {
    if (now < this.#until) return;
    this.#until = plus(now, this.#interval);
    for (const node of this.#nodes.filter((one) => !this.#inFlight.has(one))) {
      this.#inFlight.add(node);
      effects.inspect(pollerRequestId, node);
    }
  }

  onInspection(node: NodeId, result: Result<Inspection>): void {
    this.#inFlight.delete(node);
    if (result.ok) this.#inspections.set(node, result.value);
    else this.#inspections.delete(node);
  }
}
