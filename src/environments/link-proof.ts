/** Judges a partition by the results of probes, and describes the result. Shared by all environments. */
import { failure, success } from './answers.ts';
import type { NodeId } from '../core/ids.ts';
import type { Result, Link } from './faults.ts';

export interface LinkCounts {
  /** Number of links that the fault cuts. */
  readonly cut: number;
  /** Cut links that were observed to drop a probe. */
  readonly dropped: number;
  /** Cut links that still delivered a probe. */
  readonly through: number;
  /** Open links between healthy nodes. They show that probes work. */
  readonly open: number;
  readonly delivered: number;
}

export function linkProof({ cut, dropped, through, open, delivered }: LinkCounts): Result<string> {
  if (through > 0) return failure(`${through} of ${cut} cut links still delivered a probe`);
  if (dropped < cut) return failure(`only ${dropped} of ${cut} cut links were seen to drop a probe`);
  if (delivered < open) return failure(`${open - delivered} of ${open} open links lost every probe`);
  const control =
    open === 0 ? 'no link was left open to compare' : `${delivered} of ${open} open links delivered theirs`;
  return success(`${dropped} of ${cut} cut links dropped their probes; ${control}`);
}

/** What probes show about links that a partition no longer cuts. */
export interface HealedLinkCounts {
  readonly delivered: number;
  /** Links that should deliver and do not. */
  readonly silent: number;
  /** Links that are open, but one of their nodes is down or stopped. */
  readonly unwell?: number;
  /** Links that another fault cuts or disturbs. */
  readonly disturbed: number;
}

export function healedLinkProof({ delivered, silent, unwell = 0, disturbed }: HealedLinkCounts): Result<string> {
  const expected = delivered + silent;
  if (silent > 0) return failure(`only ${delivered} of ${expected} restored links deliver`);
  const parts = [
    ...(expected > 0 ? [`${delivered} of ${expected} links deliver again`] : []),
    ...(unwell > 0 ? [`${unwell} with an end that is down or stopped are open again`] : []),
    ...(disturbed > 0 ? [`${disturbed} are under another fault`] : []),
  ];
  return success(parts.join('; '));
}

export const linkName = ([from, to]: Link): string => `${from}>${to}`;

/** All ordered pairs of nodes whose link is not cut. */
export function openLinks(nodes: readonly NodeId[], isCut: (from: NodeId, to: NodeId) => boolean): readonly Link[] {
  return nodes.flatMap((from) => nodes.filter((to) => to !== from && !isCut(from, to)).map((to): Link => [from, to]));
}
