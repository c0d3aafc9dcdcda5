/** Describes the TCP segments of a store as story events: data that names the key, refusals and resets. */
import { groupBy } from '../../../core/group-by.ts';
import type { Segment, TracedMessage } from '../../../report/message-trace.ts';
import { joinNames } from '../incidents/circumstances.ts';
import { type Focus, findKeyIn } from './focus.ts';
import { describeData } from './segments.ts';
import { type StoryEvent, scores } from './story-event.ts';

type SegmentMessage = TracedMessage & { readonly segment: Segment };

export function segmentEvents(focus: Focus, messages: readonly TracedMessage[]): readonly StoryEvent[] {
  const segments = messages.filter((one): one is SegmentMessage => one.segment !== undefined);
  return [...dataEvents(focus, segments), ...connectionEvents(focus, segments)];
}

const outcomes: { readonly [fate in TracedMessage['fate']]?: string } = {
  delivered: '',
  stalled: ' (stalled by the partition)',
  down: ' (not running)',
};

/** Data segments that a node sends to its peers within this many nanoseconds are described as one event. */
const broadcastWindow = 1e6;

/**
 * For each sender and fate, describes the first data segment that names the failure's key. Ignores segments from before
 * the first operation in the evidence.
 */
function dataEvents(focus: Focus, segments: readonly SegmentMessage[]): readonly StoryEvent[] {
  const since = focus.evidence[0]?.invokedAt ?? focus.firstInvocation;
  const keyed = segments.filter(
    (one) => one.sentAt >= since && one.fate in outcomes && findKeyIn(one, focus) !== undefined,
  );
  return [...groupBy(keyed, ({ from, fate }) => `${from} ${fate}`).values()].map((group, index) => {
    const [{ from, fate, sentAt, segment }] = group;
    const data = describeData(segment);
    const copies = group.filter((one) => one.sentAt - sentAt <= broadcastWindow && describeData(one.segment) === data);
    const recipients = [...new Set(copies.map(({ to }) => to))].toSorted();
    return {
      at: sentAt,
      score: (fate === 'delivered' ? scores.sentWithKey : scores.undeliveredData) - 4 * index,
      subject: from,
      action: `sent ${data} to ${joinNames(recipients)}${outcomes[fate]}`,
      actors: [from, ...recipients],
      messages: copies.map(({ id }) => id),
    };
  });
}

/** Describes the first refusal and the first reset by each node. Refusals are normal until all nodes have started. */
function connectionEvents(focus: Focus, segments: readonly SegmentMessage[]): readonly StoryEvent[] {
  const since = Math.min(focus.firstInvocation, ...focus.faults.map(({ begunAt }) => begunAt));
  const failures = segments.filter(
    ({ type, sentAt, receivedAt }) => (type === 'refuse' || type === 'reset') && sentAt >= since && receivedAt !== null,
  );
  return [...groupBy(failures, ({ from, type }) => `${from} ${type}`).values()].map(
    ([{ id, from, to, type, sentAt, receivedAt, segment }], index) => ({
      at: receivedAt ?? sentAt,
      from: sentAt,
      score: scores.failedConnection - 4 * index,
      subject: to,
      action:
        type === 'refuse'
          ? `was refused a connection to port ${segment.port} of ${from}`
          : `had a connection with ${from} reset (port ${segment.port})`,
      actors: [from, to],
      messages: [id],
    }),
  );
}
