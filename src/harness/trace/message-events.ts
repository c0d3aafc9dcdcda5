/** Describes messages as story events: needed disturbances, messages about the key, and the traffic during a stall. */
import { groupBy } from '../../core/group-by.ts';
import { formatElapsed } from '../../environments/faults.ts';
import { type TracedMessage, isDisturbed } from '../../report/message-trace.ts';
import { joinNames } from '../judge/incidents/circumstances.ts';
import { type Focus, findKeyIn } from './focus.ts';
import { type StoryEvent, scores, shorten } from './story-event.ts';

type Group = readonly [TracedMessage, ...TracedMessage[]];

/** `nodes` are the names of the nodes. The arrival of late and duplicated messages is described by `stepEvents`. */
export function messageEvents(
  focus: Focus,
  messages: readonly TracedMessage[],
  nodes: readonly string[],
): readonly StoryEvent[] {
  const isNeeded = (one: TracedMessage): boolean => focus.disturbances.some((needed) => isDisturbed(one, needed));
  const lost = messages.filter((one) => one.fate === 'lost' && isNeeded(one));
  const between = messages.filter(({ from, to }) => nodes.includes(from) && nodes.includes(to));
  const keyed = between.filter((one) => findKeyIn(one.body, focus) !== undefined && !lost.includes(one));
  const { kind } = focus.incident.evidence;
  return [
    ...lost.map((one) => ({
      ...linksTo([one]),
      at: one.sentAt,
      score: scores.disturbance,
      subject: 'The network',
      action: `loses ${describeMessage(one)} to ${one.to}`,
    })),
    ...keyedEvents(keyed, focus),
    ...(kind === 'progress' ? errorEvents(messages, focus) : []),
    ...(kind === 'progress' || kind === 'replicas' ? ongoingEvents(between, focus) : []),
  ];
}

/** Returns a noun phrase such as `n2's vote-reply {term: 1, granted: true}`. */
export const describeMessage = ({ from, type, body }: TracedMessage): string =>
  `${from}'s ${type}${formatFields(body)}`;

function formatFields(body: string): string {
  const fields = body
    .replace(/"type":"[^"]*",?/, '')
    .replaceAll(/,?"(?:msg_id|in_reply_to)":\d+/g, '')
    .replaceAll(/"(\w+)":/g, '$1: ')
    .replaceAll(/,(?=\w+: )/g, ', ');
  return fields === '{}' ? '' : ` ${shorten(fields, 120)}`;
}

/** Returns the text of an error response, or null for any other message. */
export const errorText = (message: TracedMessage | undefined): string | null =>
  message?.type === 'error' ? (/"text":"((?:[^"\\]|\\.){1,200})"/.exec(message.body)?.[1] ?? null) : null;

const linksTo = (group: readonly TracedMessage[]): Pick<StoryEvent, 'actors' | 'messages'> => ({
  actors: group.flatMap(({ from, to }) => [from, to]),
  messages: group.slice(0, 10).map(({ id }) => id),
});

const groups = (messages: readonly TracedMessage[], key: (message: TracedMessage) => string): readonly Group[] => [
  ...groupBy(messages, key).values(),
];

const dropReasons: { readonly [fate: string]: string } = {
  cut: 'the partition drops it',
  lost: 'the network loses it',
  down: 'it finds no running node',
};

/** Describes the first message of each sender, type and fate that names the key. Dropped messages rank higher. */
function keyedEvents(keyed: readonly TracedMessage[], focus: Focus): readonly StoryEvent[] {
  const since = focus.isShrunk ? 0 : (focus.evidence[0]?.invokedAt ?? 0);
  const relevant = keyed.filter(({ fate, sentAt }) => sentAt >= since && (fate === 'delivered' || fate in dropReasons));
  return groups(relevant, ({ from, type, fate }) => `${from} ${type} ${fate}`).map((group, index) => {
    const [{ from, type, fate, body, sentAt }] = group;
    const first = group.filter((one) => one.sentAt === sentAt);
    const reason = dropReasons[fate];
    const recipients = joinNames([...new Set(first.map(({ to }) => to))]);
    return {
      ...linksTo(first),
      at: sentAt,
      score: (reason === undefined ? scores.sentWithKey : scores.droppedWithKey) - 2 * index,
      subject: from,
      action: `sends ${type} for ${findKeyIn(body, focus)} to ${recipients}${reason === undefined ? '' : ` (${reason})`}`,
    };
  });
}

/** Describes the two most frequent errors that clients received during a stall. */
function errorEvents(messages: readonly TracedMessage[], { incident }: Focus): readonly StoryEvent[] {
  const errors = messages.filter((one) => one.sentAt >= incident.window.from && errorText(one) !== null);
  return groups(errors, (one) => `${one.from} ${errorText(one)}`)
    .filter((group) => group.length > 2)
    .toSorted((one, other) => other.length - one.length)
    .slice(0, 2)
    .map((group, index) => {
      const last = group.at(-1) ?? group[0];
      return {
        ...linksTo(group.slice(-3)),
        at: last.sentAt,
        from: group[0].sentAt,
        score: scores.repeatedError - 25 * index,
        subject: last.from,
        action: `answers clients repeatedly with “${errorText(last)}” for ${formatElapsed(last.sentAt - group[0].sentAt)}`,
      };
    });
}

/**
 * Describes messages that a node repeats unchanged until the end of a stall or a divergence, since they show the state
 * in which the protocol is stuck. Heartbeats with a counter differ each time, so they are not included.
 */
function ongoingEvents(between: readonly TracedMessage[], { incident }: Focus): readonly StoryEvent[] {
  const { from, to } = incident.window;
  const late = between.filter(({ sentAt, receivedAt }) => receivedAt !== null && sentAt >= (from + to) / 2);
  const repeated = groups(late, (one) => `${one.from} ${one.to} ${one.body}`).filter((group) => group.length > 2);
  return repeated.slice(0, 6).map((group, index) => {
    const last = group.at(-1) ?? group[0];
    const involved = incident.nodes.includes(last.from) || incident.nodes.includes(last.to);
    return {
      ...linksTo(group.slice(-3)),
      at: last.sentAt,
      from: group[0].sentAt,
      score: scores.ongoingTraffic - 3 * index - (involved ? 0 : 6),
      subject: last.from,
      action: `keeps sending ${last.to} the same ${last.type}${formatFields(last.body)}`,
    };
  });
}
