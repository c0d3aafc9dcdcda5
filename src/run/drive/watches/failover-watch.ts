/**
 * Measures a failover: the time from a fault that cuts off a leader until one of the remaining nodes leads. The `test`
 * command measures the first failover of a run. The `explore` command measures one in its calibration run.
 */
import type { NodeId } from '../../../core/ids.ts';
import { type GroupStatus, type Inspection, hasLeadership, isLeading } from '../../../core/inspection.ts';
import type { Instant } from '../../../core/time.ts';

/** A node's claim to lead a group. A system without groups counts as a single group whose name is empty. */
type Leadership = Pick<GroupStatus, 'name'> & { readonly term?: number | undefined };

export interface Failover {
  readonly since: Instant;
  /** The nodes that the fault has left connected. */
  readonly nodes: readonly NodeId[];
  /** The leaderships that were cut off. Empty for a system that reports no leaders. */
  readonly lost: readonly Leadership[];
}

export class FailoverWatch {
  /** The leaderships of each node at its last inspection. */
  readonly #led = new Map<NodeId, readonly Leadership[]>();
  /** The nodes whose last response had a role, such as leader or follower. */
  readonly #withRoles = new Set<NodeId>();

  /** Must be called after every inspection, with null if the node did not respond. */
  inspected(node: NodeId, seen: Inspection | null): void {
    const groups = seen?.groups?.filter(({ leads }) => leads);
    this.#led.set(node, groups ?? (seen !== null && isLeading(seen) ? [{ name: '', term: seen.term }] : []));
    if (seen !== null) this.#withRoles[hasLeadership(seen) ? 'add' : 'delete'](node);
  }

  /**
   * Returns the failover to expect after a fault that leaves only `nodes` connected. Returns null if no failover is
   * needed, because `nodes` include all leaders.
   */
  expect(since: Instant, nodes: readonly NodeId[]): Failover | null {
    const lost = [...this.#led.values()].flat().filter((one) => !this.#isLedWithin(nodes, one));
    return this.#withRoles.size > 0 && lost.length === 0 ? null : { since, nodes, lost };
  }

  /** Whether all lost leaders have been replaced. Never true for a system that reports no leaders. */
  isOver({ nodes, lost }: Failover): boolean {
    return lost.length > 0 && lost.every((one) => this.#isLedWithin(nodes, one));
  }

  /** Whether one of `nodes` leads the group. A deposed leader that still claims an earlier term does not count. */
  #isLedWithin(nodes: readonly NodeId[], { name, term = -Infinity }: Leadership): boolean {
    return nodes.some((node) => this.#led.get(node)?.some((one) => one.name === name && (one.term ?? term) >= term));
  }
}
