import type { NodeId } from '../../core/ids.ts';
import type { Duration, Instant } from '../../core/time.ts';
import { largestConnectedGroup } from '../../nemesis/bounds.ts';
import type { FaultRecord } from '../../nemesis/fault-record.ts';
import type { Mark } from '../results/marks.ts';

export interface MajorityWatchOptions {
  readonly nodes: readonly NodeId[];
  readonly operationTimeout: Duration;
  /** Returns the faults that have been injected and not yet healed. */
  readonly active: () => readonly FaultRecord[];
  readonly mark: (mark: Mark) => void;
}

/** One timeout for the operations that were in flight when the leader took over, and one for the next operations. */
const timeoutsToFindLeader = 2;

/**
 * Detects periods in which faults leave a connected majority with a leader. Clients should be served in such a period, so
 * the coverage check then requires that some operation succeeds during faults.
 */
export class MajorityWatch {
  readonly #options: MajorityWatchOptions;
  /**
   * For each node that leads a majority: the start of the period, and the faults that have been active throughout it.
   */
  readonly #periods = new Map<NodeId, { readonly since: Instant; readonly faults: readonly number[] }>();

  constructor(options: MajorityWatchOptions) {
    this.#options = options;
  }

  /** Must be called after every inspection. `leads` is false for a node that did not respond. */
  inspected(now: Instant, node: NodeId, leads: boolean): void {
    const inEffect = leads ? this.#faultsWhileInMajority(node) : [];
    const period = this.#periods.get(node);
    const faults = period?.faults.filter((id) => inEffect.includes(id)) ?? [];
    if (period === undefined || faults.length === 0) {
      this.#periods.set(node, { since: now, faults: inEffect });
    } else if (now - period.since < timeoutsToFindLeader * this.#options.operationTimeout) {
      this.#periods.set(node, { since: period.since, faults });
    } else {
      this.#options.mark({ mark: 'led-majority', node, since: period.since });
      this.#periods.set(node, { since: now, faults: inEffect });
    }
  }

  /** Returns the IDs of the active, confirmed faults, or none unless the node is in a connected majority. */
  #faultsWhileInMajority(node: NodeId): readonly number[] {
    const { nodes } = this.#options;
    const active = this.#options.active();
    const confirmed = active.filter(({ confirmation, endAt }) => confirmation?.ok === true && endAt === null);
    if (confirmed.length === 0) return [];
    const connected = largestConnectedGroup(
      active.map(({ fault }) => fault),
      nodes,
    );
    return connected.includes(node) && 2 * connected.length > nodes.length ? confirmed.map(({ id }) => id) : [];
  }
}
