/** Describes messages as story events: needed disturbances, messages about the key, and the traffic during a stall. */
import { formatElapsed } from '../../../core/time-format.ts';
import { groupBy } from '../../../core/group-by.ts';
import { type TracedMessage, isDisturbed } from '../../../report/message-trace.ts';
import { joinNames } from '../incidents/circumstances.ts';
import { type Focus, findKeyIn } from './focus.ts';
import { segmentEvents } from './segment-events.ts';
import { describeData } from './segments.ts';
import { type StoryEvent, scores, shorten } from './story-event.ts';

type Group = readonly [TracedMessage, ...TracedMessage[]];

/**
 * Returns the story events for messages. `nodes` are the node names. Delivered messages are described only if no log
 * line names the failure's key. The arrival of late and duplicated messages is left to `stepEvents`.
 */
export function messageEvents(
  focus: Focus,
  messages: readonly TracedMessage[],
  nodes: readonly string[],
  isKeyLogged: boolean,
): readonly StoryEvent[] {
  const lost = messages.filter((one) => one.fate === 'lost' && isNeeded(one, focus));
  const between = messages.filter(
    ({ from, to, segment }) => nodes.includes(from) && nodes.includes(to) && segment === undefined,
  );
  const keyed = between.filter((one) => findKeyIn(one, focus) !== undefined && !lost.includes(one));
  const { kind } = focus.incident.evidence;
  return [
    ...lost.map((one) => ({
      ...linksTo([one]),
      at: one.sentAt,
      score: disturbanceScore(focus),
      subject: 'The network',
      action: `lost ${describeMessage(one)} to ${one.to}`,
    })),
    ...keyedEvents(isKeyLogged ? keyed.filter(({ fate }) => fate !== 'delivered') : keyed, focus),
    ...segmentEvents(focus, messages),
    ...(kind === 'progress' ? errorEvents(messages, focus) : []),
    ...(kind === 'progress' || kind === 'replicas' ? ongoingEvents(between, focus) : []),
  ];
}

export const isNeeded = (message: TracedMessage, { disturbances }: Focus): boolean =>
  disturbances.some((one) => isDisturbed(message, one));

/**
 * Returns the score of a disturbance that the failure needs. If there are at most four, the score ensures that all are
 * included. More would fill the story, so they get a lower score and compete with other events.
 */
const disturbanceScore = ({ disturbances }: Focus): number =>
  disturbances.length <= 4 ? scores.disturbance : scores.oneOfManyDisturbances;

/**
 * The shortest delay worth mentioning, in nanoseconds. It is higher for unshrunk runs, which are full of harmless
 * delays.
 */
const minNotableDelay = { shrunk: 5e6, other: 1e8 };

export function isIrregular(message: TracedMessage | undefined, { isShrunk }: Focus): boolean {
  if (message?.fate !== 'late' && message?.fate !== 'duplicate') return false;
  return (message.receivedAt ?? 0) - message.sentAt > (isShrunk ? minNotableDelay.shrunk : minNotableDelay.other);
}

const maxUntestedArrivals = 5;

/**
 * Scores the messages whose arrival is worth mentioning even if the recipient logged nothing. These are the disturbed
 * messages that the failure needs, and any duplicate or old message that a node received while it served an operation
 * in the evidence.
 */
export function scoreArrivals(focus: Focus, messages: readonly TracedMessage[]): ReadonlyMap<TracedMessage, number> {
  const unusual = messages.filter(({ fate }) => fate === 'late' || fate === 'duplicate');
  const found = new Map(unusual.filter((one) => isNeeded(one, focus)).map((one) => [one, disturbanceScore(focus)]));
  // If shrinking was incomplete but left only a few late messages, they are likely to matter.
  const untested = focus.hasUntestedCauses === true ? unusual.filter((one) => isIrregular(one, focus)) : [];
  if (untested.length <= maxUntestedArrivals) for (const one of untested) found.set(one, scores.disturbance);
  const latest = focus.evidence
    .filter(({ type }) => type === 'ok')
    .slice(-3)
    .toReversed();
  for (const [index, { node, invokedAt, completedAt }] of latest.entries()) {
    const during = unusual.filter(
      ({ to, receivedAt }) => to === node && (receivedAt ?? 0) > invokedAt && (receivedAt ?? 0) < completedAt,
    );
    const stale = during.filter(
      (one) => (focus.isShrunk && one.fate === 'duplicate') || (one.sentAt < invokedAt && isIrregular(one, focus)),
    );
    for (const [rank, message] of stale.slice(-3).toReversed().entries())
      found.set(message, Math.max(found.get(message) ?? 0, scores.staleMessage - 8 * (index + rank)));
  }
  return found;
}

export function describeArrival(message: TracedMessage): string {
  const age = formatElapsed((message.receivedAt ?? message.sentAt) - message.sentAt);
  return `received ${message.fate === 'duplicate' ? 'another copy of ' : ''}${describeMessage(message)} ${age} after it was sent`;
}

/** Returns a noun phrase such as `n2's vote-reply {term: 1, granted: true}`. */
function describeMessage({ from, type, body, segment }: TracedMessage): string {
  if (segment === undefined) return `${from}'s ${type}${formatFields(body)}`;
  return `${from}'s ${type} segment (${segment.bytes === 0 ? '' : `${describeData(segment)}, `}port ${segment.port})`;
}

function formatFields(body: string): string {
  const fields = body
    .replace(/"type":"[^"]*",?/, '')
    .replaceAll(/,?"(?:msg_id|in_reply_to)":\d+/g, '')
    .replaceAll(/"(\w+)":/g, '$1: ')
    .replaceAll(/,(?=\w+: )/g, ', ');
  const shown = shorten(fields, 120);
  return fields === '{}' ? '' : ` ${shown}${shown.endsWith('…') ? '}' : ''}`;
}

/** Describes an error response as `error 11 (“No known leader”)`. Returns null for any other message. */
export function errorText(message: TracedMessage | undefined): string | null {
  if (message?.type !== 'error') return null;
  const code = /"code":(\d+)/.exec(message.body)?.[1];
  const text = /"text":"((?:[^"\\]|\\.)+)"/.exec(message.body)?.[1];
  return `${code === undefined ? 'an error' : `error ${code}`}${text === undefined ? '' : ` (“${shorten(text, 120)}”)`}`;
}

const linksTo = (group: readonly TracedMessage[]): Pick<StoryEvent, 'actors' | 'messages'> => ({
  actors: group.flatMap(({ from, to }) => [from, to]),
  messages: group.slice(0, 10).map(({ id }) => id),
});

const groups = (messages: readonly TracedMessage[], key: (message: TracedMessage) => string): readonly Group[] => [
  ...groupBy(messages, key).values(),
];

const dropReasons: { readonly [fate: string]: string } = {
  cut: 'dropped by the partition',
  lost: 'lost by the network',
  down: 'not running',
};

/**
 * Describes the messages that name the failure's key: the first for each combination of sender, type and fate. Dropped
 * messages score higher.
 */
function keyedEvents(keyed: readonly TracedMessage[], focus: Focus): readonly StoryEvent[] {
  const since = focus.isShrunk ? 0 : (focus.evidence[0]?.invokedAt ?? 0);
  const relevant = keyed.filter(({ fate, sentAt }) => sentAt >= since && (fate === 'delivered' || fate in dropReasons));
  return groups(relevant, ({ from, type, fate }) => `${from} ${type} ${fate}`).map((group, index) => {
    const [{ from, type, fate, sentAt }] = group;
    const first = group.filter((one) => one.sentAt === sentAt);
    const reason = dropReasons[fate];
    const recipients = joinNames([...new Set(first.map(({ to }) => to))]);
    return {
      ...linksTo(first),
      at: sentAt,
      score: (reason === undefined ? scores.sentWithKey : scores.droppedWithKey) - 2 * index,
      subject: from,
      action: `sent ${type} for ${findKeyIn(group[0], focus)} to ${recipients}${reason === undefined ? '' : ` (${reason})`}`,
    };
  });
}

/** Describes the two most frequent errors that clients received during a stall. */
function errorEvents(messages: readonly TracedMessage[], { incident, isStore }: Focus): readonly StoryEvent[] {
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
        // The error of a store's call may come from the client library instead of the node.
        subject: isStore === true ? `Calls to ${last.from}` : last.from,
        action: `${isStore === true ? 'ended' : 'answered clients'} repeatedly with ${errorText(last)}`,
      };
    });
}

/**
 * Describes messages that a node repeats unchanged until the end of a stall or a divergence, since they show the state
 * in which the protocol is stuck. Heartbeats with a counter differ each time, so they are not included.
 */
function ongoingEvents(between: readonly TracedMessage[], { incident }: Focus): readonly StoryEvent[] {
  const { from, to } = incident.window;
  const late = between.filter(
    ({ sentAt, receivedAt, body }) => receivedAt !== null && sentAt >= (from + to) / 2 && !body.endsWith('…'),
  );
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
      action: `kept sending ${last.to} the same ${last.type}${formatFields(last.body)}`,
    };
  });
}
