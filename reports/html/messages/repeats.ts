/** Finds routine traffic, such as heartbeats and retransmissions, which the diagram hides by default. */
import type { Interval } from '../../../src/report/incident.ts';
import { type TracedMessage, segmentShape } from '../../../src/report/message-trace.ts';
import { parseBody } from './message-text.ts';

/**
 * Numeric fields that are ignored when messages are compared. They only pair a request with its reply, so they differ
 * even between identical heartbeats.
 */
const counters: ReadonlySet<string> = new Set(['round', 'number', 'msg_id', 'in_reply_to']);

/**
 * Returns the ids of repeats. A message is a repeat if it has the same content and fate as the previous message of its
 * type on its link. The first such message during each of the `operations` does not count, because it may serve that
 * operation. For example, a heartbeat may confirm leadership for a read.
 */
export function findRepeats(messages: readonly TracedMessage[], operations: readonly Interval[]): ReadonlySet<number> {
  const previous = new Map<string, { readonly content: string; readonly sentAt: number }>();
  const repeats = new Set<number>();
  for (const { id, from, to, type, body, fate, sentAt } of messages) {
    const stream = JSON.stringify([from, to, type, fate === 'duplicate']);
    const content = `${fate} ${withoutCounters(body)}`;
    const last = previous.get(stream);
    previous.set(stream, { content, sentAt });
    if (last?.content !== content) continue;
    const isFirst = operations.some(
      (during) => last.sentAt < during.from && during.from <= sentAt && sentAt <= during.to,
    );
    if (!isFirst) repeats.add(id);
  }
  return repeats;
}

/** A segment counts as a repeat only if a similar segment was sent within this many nanoseconds before it. */
const repeatWindow = 2e9;

/**
 * Returns the ids of repeated TCP segments. A segment is a repeat if it matches a recent segment on the same link in
 * type, port, fate and content. These never count as repeats: the first segments after a partition, segments that
 * contain the failure's key, and a `connect` whose response is not a repeat.
 */
export function findRepeatedSegments(messages: readonly TracedMessage[]): ReadonlySet<number> {
  const links = new Map<string, { readonly isCut: boolean; readonly sentAt: Map<string, number> }>();
  const openings = new Map<number, number>();
  const repeats = new Set<number>();
  for (const { id, from, to, type, fate, sentAt, segment } of messages) {
    if (segment === undefined) continue;
    const known = links.get(`${from} ${to}`);
    const isCut = fate === 'cut' || fate === 'stalled';
    const link = known?.isCut === isCut ? known : { isCut, sentAt: new Map<string, number>() };
    links.set(`${from} ${to}`, link);
    const kind = `${type} ${fate} ${segmentShape(segment)}`;
    if (type === 'connect') openings.set(segment.connection, id);
    const isKeyed = segment.key !== undefined;
    if (!isKeyed && sentAt - (link.sentAt.get(kind) ?? -Infinity) <= repeatWindow) repeats.add(id);
    else if (type === 'accept' || type === 'refuse') repeats.delete(openings.get(segment.connection) ?? id);
    link.sentAt.set(kind, sentAt);
  }
  return repeats;
}

function withoutCounters(body: string): string {
  const fields = parseBody(body);
  if (fields === null) return body;
  return JSON.stringify(
    Object.entries(fields).filter(([name, value]) => !counters.has(name) || typeof value !== 'number'),
  );
}
