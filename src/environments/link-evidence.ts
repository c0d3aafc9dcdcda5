/** Confirms partitions and their healing from probe counts, and formats the evidence. Shared by all environments. */
import { pluralize } from '../core/format.ts';
import type { NodeId } from '../core/ids.ts';
import { failure, success, type Result, type Link } from './faults.ts';

export interface LinkCounts {
  /** Number of links that the fault cuts. */
  readonly cut: number;
  /** Number of cut links that were observed to drop a probe. */
  readonly dropped: number;
  /** Number of cut links that still delivered a probe. */
  readonly through: number;
  /**
   * Number of open links between healthy nodes. They serve as a control group: probes that arrive on them show that
   * probing works.
   */
  readonly open: number;
  readonly delivered: number;
}

export function confirmCut({ cut, dropped, through, open, delivered }: LinkCounts): Result<string> {
  if (through > 0) return failure(`${through} of ${cut} cut links still delivered a probe`);
  if (dropped < cut) return failure(`only ${dropped} of ${cut} cut links dropped a probe`);
  if (delivered < open) return failure(`${open - delivered} of ${open} open links lost every probe`);
  const control =
    open === 0 ? 'no link was left open to compare' : `${delivered} of ${open} open links delivered theirs`;
  return success(`${dropped} of ${cut} cut links dropped their probes; ${control}`);
}

/** Probe results for the links of a healed partition. */
export interface HealedLinkCounts {
  readonly delivered: number;
  /** Number of links that should deliver probes but do not. */
  readonly silent: number;
  /** Number of open links whose sender or receiver is down or paused. */
  readonly unhealthy?: number;
  /** Number of links that another fault still affects. */
  readonly disturbed: number;
}

export function confirmHealed({
  delivered,
  silent,
  unhealthy: unwell = 0,
  disturbed,
}: HealedLinkCounts): Result<string> {
  const expected = delivered + silent;
  if (silent > 0) return failure(`only ${delivered} of ${expected} restored links deliver`);
  const parts = [
    ...(expected > 0 ? [`${delivered} of ${expected} links deliver again`] : []),
    ...(unwell > 0 ? [`${pluralize(unwell, 'link')} reopened to or from a node that is down or paused`] : []),
    ...(disturbed > 0 ? [`${pluralize(disturbed, 'link')} still affected by another fault`] : []),
  ];
  return success(parts.join('; '));
}

export const linkName = ([from, to]: Link): string => `${from}>${to}`;

/** Returns all links between the nodes that are not cut. */
export function openLinks(nodes: readonly NodeId[], isCut: (from: NodeId, to: NodeId) => boolean): readonly Link[] {
  return nodes.flatMap((from) => nodes.filter((to) => to !== from && !isCut(from, to)).map((to): Link => [from, to]));
}
