/** Finds the related messages without which the story's messages would be hard to follow. */
import { groupBy } from '../../../src/core/group-by.ts';
import type { TracedMessage } from '../../../src/report/message-trace.ts';

/** If a node sends a message within this many nanoseconds after receiving one, the sent message is probably a reply. */
const maxReplyDelay = 10e6;

/**
 * Returns the ids of the `chosen` messages, the requests that they answer, and the other copies of their broadcasts.
 * Without these, a reply would appear unsolicited, and a broadcast would seem to go to a single node.
 */
export function withContext(chosen: readonly TracedMessage[], all: readonly TracedMessage[]): ReadonlySet<number> {
  const arrivals = groupBy(
    all
      .filter(({ receivedAt }) => receivedAt !== null)
      .toSorted((one, other) => (one.receivedAt ?? 0) - (other.receivedAt ?? 0)),
    ({ to }) => to,
  );
  const requests = chosen.flatMap(({ from, to, sentAt }) => {
    const last = arrivals.get(from)?.findLast(({ receivedAt }) => (receivedAt ?? 0) <= sentAt);
    return last?.from === to && sentAt - (last.receivedAt ?? 0) <= maxReplyDelay ? [last] : [];
  });
  const broadcasts = new Set([...chosen, ...requests].map(broadcastOf));
  return new Set(all.filter((message) => broadcasts.has(broadcastOf(message))).map(({ id }) => id));
}

const broadcastOf = ({ sentAt, from, body }: TracedMessage): string => `${sentAt} ${from} ${body}`;
