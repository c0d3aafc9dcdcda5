/**
 * Groups the messages that harness cannot parse (unread messages) into sites: kinds of message that a fault can target.
 * They are first grouped by cause and position, such as "the second message that a `write` call causes". Such a group
 * may still mix different requests, such as an insert and an update, so it is split at the widest gaps between the
 * message sizes. Each site stores its size ranges, so a saved script can find its message without the run that
 * discovered it.
 */
import { groupBy } from '../../../core/group-by.ts';
import type { SeenSite } from '../../../core/observed/messages.ts';
import {
  type MessageCause,
  type SizeName,
  type SizeRange,
  type UnreadSite,
  nameUnreadRequest,
  sizeNames,
} from '../../../core/observed/unread-sites.ts';
import { hashSite, hashUnreadSite } from '../../../environments/site-id.ts';

interface Occurrence {
  readonly site: SeenSite;
}

/**
 * A group of messages of similar size. Messages are grouped in steps, for example first by the size of the request, and
 * then by the size of the reply. `path` is then `[2, 0]` for the third range of requests and the first range of replies.
 */
interface Part<T> {
  readonly members: readonly [T, ...T[]];
  readonly sizes: UnreadSite['sizes'];
  readonly path: readonly number[];
}

/**
 * The maximum number of size ranges into which a group of messages is split. If the position of a request among its
 * neighbors is unknown, as for a background worker, only its size identifies it, so it gets more ranges. Replies get
 * two: the shortest kind, which is often empty, and all others.
 */
const maxRanges = { request: 4, requestWithoutPosition: 8, previous: 3, reply: 2 };

/** Whether two sizes differ enough to be different requests, and not just different data, such as a longer number. */
const isGap = (low: number, high: number): boolean => high - low > Math.max(3, 0.08 * low);

/**
 * Returns the same messages, with a site id and size ranges added to each one that harness cannot parse. `isRoutine`
 * returns whether a message was sent in normal operation, and not on first use or after a connection reset.
 */
export function assignUnreadSites<T extends Occurrence>(
  all: readonly T[],
  isRoutine: (one: T) => boolean,
): readonly T[] {
  const routine = new Set(all.filter(isRoutine).map(({ site }) => site.id));
  const byId = groupBy(all, ({ site }) => site.id);
  const named = all.map((one) => {
    const { id, unread } = one.site;
    if (unread?.isConnecting === true && !routine.has(id)) return { ...one, site: toHandshake(one.site, unread) };
    // If a timer sent this message during a client's call only once, assume that the call was unrelated, as it is for a
    // heartbeat.
    const isCoincidence = unread?.cause?.kind === 'timer' && byId.get(id)?.length === 1;
    return isCoincidence ? { ...one, site: withCause(one.site, unread, { kind: 'timer' }) } : one;
  });
  const groups = groupBy(
    named.filter(({ site }) => site.unread !== undefined),
    ({ site }) => site.id,
  );
  let parts = Array.from(groups.values(), (members): Part<T> => ({ members, sizes: {}, path: [] }));
  for (const name of sizeNames) parts = parts.flatMap((part) => divide(part, name));
  const assigned = new Map<T, T>();
  for (const { members, sizes, path } of parts) {
    const [{ site }] = members;
    // The id has the numbers of the ranges instead of their bounds, so that it rarely changes with the seed.
    const own = { id: hashSite(site.id, path), unread: { ...site.unread, sizes } };
    for (const one of members) assigned.set(one, { ...one, site: { ...one.site, ...own } });
  }
  return named.map((one) => assigned.get(one) ?? one);
}

/**
 * Marks an unparsed message as a handshake. This applies if it is sent only on new connections, and never in normal
 * operation. Its cause is dropped, because timing decides whether a call or a timer makes a service reconnect.
 */
const toHandshake = (site: SeenSite, unread: UnreadSite): SeenSite => ({
  ...withCause(site, unread),
  role: 'handshake',
});

function withCause(site: SeenSite, { cause: _cause, ...rest }: UnreadSite, cause?: MessageCause): SeenSite {
  const unread = { ...(cause && { cause }), ...rest };
  return { ...site, id: hashUnreadSite(site, unread), request: nameUnreadRequest(unread), unread };
}

function divide<T extends Occurrence>(part: Part<T>, name: SizeName): readonly Part<T>[] {
  const sizesOf = ({ site }: T): UnreadSite['sizes'] => site.unread?.sizes ?? {};
  const sizeOf = (one: T): number => sizesOf(one)[name]?.typical ?? 0;
  const { [name]: known, previous } = sizesOf(part.members[0]);
  if (known === undefined) return [part];
  const sorted = part.members.toSorted((one, other) => sizeOf(one) - sizeOf(other));
  const gaps = sorted.map(sizeOf).flatMap((high, index, sizes) => {
    const low = sizes[index - 1] ?? high;
    return isGap(low, high) ? { cut: Math.floor((low + high) / 2), width: (high + 1) / (low + 1) } : [];
  });
  const limit = maxRanges[name === 'request' && previous !== undefined ? 'requestWithoutPosition' : name];
  const cuts = (name === 'reply' ? gaps : gaps.toSorted((one, other) => other.width - one.width))
    .slice(0, limit - 1)
    .map(({ cut }) => cut)
    .toSorted((one, other) => one - other);
  // If the size of the preceding message does not split the group, leave it out. It would only lengthen the site's
  // name.
  if (name === 'previous' && cuts.length === 0) return [{ ...part, path: [...part.path, 0] }];
  const ranges = groupBy(sorted, (one) => cuts.filter((cut) => cut < sizeOf(one)).length);
  return Array.from(ranges, ([index, members]) => {
    const min = (cuts[index - 1] ?? -1) + 1;
    const max = cuts[index];
    const typical = sizeOf(members[Math.floor(members.length / 2)] as T);
    const range: SizeRange = { min, ...(max !== undefined && { max }), typical };
    return { members, sizes: { ...part.sizes, [name]: range }, path: [...part.path, index] };
  });
}
