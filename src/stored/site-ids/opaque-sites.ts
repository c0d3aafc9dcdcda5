/**
 * Earlier releases treated all messages on an encrypted connection as one kind, so a network sweep skipped most of them.
 * The shards of such a sweep can still be merged, but the result is never a pass.
 */
import { isFields } from '../format.ts';

/** The name that earlier releases gave every encrypted message. */
export const opaqueRequest = 'unreadable data';

/**
 * Upgrades the cases in a sweep's shard of format 1. The first case that targets an encrypted connection gets an
 * `objection`, which asks the user to run the sweep again.
 */
export function objectToOpaqueSites<Case extends object>(cases: readonly Case[]): readonly Case[] {
  const sites = cases.map((one) => ('message' in one && isFields(one.message) ? one.message : {}));
  const first = sites.findIndex((site) => site['isOpaque'] === true);
  const { from, to } = sites[first] ?? {};
  const objection = `An earlier version of harness took all messages between ${String(from)} and ${String(to)} for ${opaqueRequest}, so most of them got no fault. Run the sweep again.`;
  return cases.map((one, index) => (index === first ? { ...one, objection } : one));
}
