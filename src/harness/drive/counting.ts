import type { NodeId } from '../../core/ids.ts';
import type { Inspection } from '../../core/inspection.ts';

export type Counters = { readonly [name: string]: number };

/**
 * Sums the counters that nodes report in their inspections. Counters reset to zero on restart, so increments between the
 * last inspection and a restart are lost.
 */
export class CounterTotals {
  readonly #last = new Map<NodeId, Counters>();
  readonly #sums: { [name: string]: number } = {};

  observe(node: NodeId, { counters }: Inspection): void {
    if (counters === undefined) return;
    const last = this.#last.get(node) ?? {};
    this.#last.set(node, counters);
    // A counter that has decreased means that the node has restarted.
    const isSameIncarnation = Object.entries(last).every(([name, count]) => (counters[name] ?? 0) >= count);
    for (const [name, count] of Object.entries(counters))
      this.#sums[name] = (this.#sums[name] ?? 0) + count - (isSameIncarnation ? (last[name] ?? 0) : 0);
  }

  /** The totals over all nodes. Null if no node reports counters. */
  get sums(): Counters | null {
    return Object.keys(this.#sums).length === 0 ? null : { ...this.#sums };
  }
}
