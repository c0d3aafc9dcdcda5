/**
 * The warnings that accompany a passing run. Most of them explain why the run was unlikely to expose a violation. They
 * never affect the verdict.
 */
import { formatCount, pluralize } from '../core/format.ts';

export type Caveat =
  /**
   * The leader was unavailable during `count` faults, and no operation succeeded during any of them, even though a new
   * leader took over. `successor` is the first new leader, and `fault` is the nemesis that caused this takeover.
   */
  | {
      readonly kind: 'unserved-failover';
      readonly count: number;
      readonly fault: string;
      /** The system's word for a leader. */
      readonly role: string;
      readonly successor: string;
    }
  /** `count` of the run's partitions had no effect, because they cut off only `nodes`, which were down at the time. */
  | {
      readonly kind: 'partitioned-while-down';
      readonly count: number;
      readonly partitions: number;
      readonly nodes: readonly string[];
    }
  /** A node crashed after a disk error. `evidence` is a clause that says how the affected nodes ended. */
  | { readonly kind: 'crash-after-disk-error'; readonly evidence: string }
  | { readonly kind: 'invisible-loss' }
  | { readonly kind: 'invisible-stale-read' }
  /**
   * For most increments, the checker would not have noticed if the increment had been applied twice. A duplicate is
   * noticed only if it pushes a later read above its largest allowed value. `visible` is the number of `acknowledged`
   * increments whose duplicate would have done so.
   */
  | {
      readonly kind: 'invisible-duplicate';
      readonly visible: number;
      readonly acknowledged: number;
      readonly indeterminate: number;
    };

export function describeCaveat(caveat: Caveat): string {
  if (caveat.kind === 'crash-after-disk-error') return `After a disk error, ${caveat.evidence}.`;
  if (caveat.kind === 'invisible-loss')
    return 'A lost write could hardly have shown: no write from the second before a fault was read afterward.';
  if (caveat.kind === 'invisible-stale-read')
    return 'A stale read could hardly have shown: no cut-off node was asked for a key that had been written since the cut.';
  if (caveat.kind === 'unserved-failover') {
    const { count, fault, role, successor } = caveat;
    const faults = count === 1 ? `the only ${fault} of` : `the ${formatCount(count)} faults that took out`;
    return `No operation succeeded during ${faults} the ${role}, although ${successor} took over.`;
  }
  if (caveat.kind === 'partitioned-while-down') {
    const { count, partitions, nodes } = caveat;
    const which = partitions === 1 ? 'The partition' : `${formatCount(count)} of ${formatCount(partitions)} partitions`;
    return `${which} cut off only ${nodes.length === 1 ? 'a node that was' : 'nodes that were'} down: ${nodes.join(', ')}.`;
  }
  const { visible, acknowledged, indeterminate } = caveat;
  const why =
    indeterminate === 0 ? '' : `${pluralize(indeterminate, 'increment was', 'increments were')} indeterminate, and `;
  const exposed = visible === 0 ? 'none' : `only about ${formatCount(visible)}`;
  return `Most increments that were applied twice would have been invisible: ${why}a later read would have exposed a duplicate of ${exposed} of the ${formatCount(acknowledged)} acknowledged ones.`;
}
