/** Describes the TCP segments of a store that name the failure's key as story events. */
import { groupBy } from '../../../core/group-by.ts';
import type { Segment, TracedMessage } from '../../../report/message-trace.ts';
import { joinNames } from '../../../core/format.ts';
import { findMissed } from '../incidents/summary.ts';
import { type Focus, findKeyIn } from './focus.ts';
import { describeData } from './segments.ts';
import { type StoryEvent, scores } from './story-event.ts';

type SegmentMessage = TracedMessage & { readonly segment: Segment };

const outcomes: { readonly [fate in TracedMessage['fate']]?: string } = {
  delivered: '',
  stalled: ' (held up by the partition)',
  down: ' (not running)',
};

/** Data segments that a node sends to its peers within this many nanoseconds are described as one event. */
const broadcastWindow = 1e6;

/**
 * For each sender and fate, describes the first data segment that names the failure's key. Ignores segments from before
 * the missed write, or else before the evidence.
 */
export function segmentEvents(focus: Focus, messages: readonly TracedMessage[]): readonly StoryEvent[] {
  const segments = messages.filter((one): one is SegmentMessage => one.segment !== undefined);
  const since = (findMissed(focus.incident.evidence) ?? focus.evidence[0])?.invokedAt ?? focus.firstInvocation;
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
      score: (fate === 'delivered' ? scores.sentWithKey : scores.undeliveredData) - 8 * index,
      subject: from,
      action: `sent ${data} to ${joinNames(recipients)}${outcomes[fate]}`,
      actors: [from, ...recipients],
      messages: copies.map(({ id }) => id),
    };
  });
}
