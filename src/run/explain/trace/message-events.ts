/** Describes messages as story events: needed disturbances, and messages about the key. */
import { formatElapsed } from '../../../core/time-format.ts';
import { groupBy } from '../../../core/group-by.ts';
import type { RoleChange } from '../../../report/incident.ts';
import { type TracedMessage, isDisturbed, nameActor } from '../../../report/message-trace.ts';
import { joinNames } from '../../../core/format.ts';
import { type Focus, findKeyIn, hasOneCause } from './focus.ts';
import { segmentEvents } from './segment-events.ts';
import { describeData } from './segments.ts';
import { type StoryEvent, afterLines, logPrecision, roleAt, scores, shorten } from './story-event.ts';
import { styleOf } from './story-style.ts';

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
  return [
    ...groups(lost, ({ from, body }) => `${from} ${body}`).map((group) => ({
      ...linksTo(group),
      at: afterLines(group[0].sentAt),
      score: disturbanceScore(focus),
      evidence: hasOneCause(focus) ? ('only-fault' as const) : undefined,
      subject: 'The network',
      action: `lost ${describeMessage(group[0])} to ${joinNames([...new Set(group.map(({ to }) => nameActor(to)))])}`,
    })),
    ...keyedEvents(isKeyLogged ? keyed.filter(({ fate }) => fate !== 'delivered') : keyed, focus),
    ...segmentEvents(focus, messages),
  ];
}

export const isNeeded = (message: TracedMessage, { disturbances }: Focus): boolean =>
  disturbances.some((one) => isDisturbed(message, one));

/**
 * Returns the score of a disturbance that the failure needs. If there are at most two, they are usually
 * included. More would fill the story, so they get a lower score and compete with other events.
 */
const disturbanceScore = ({ disturbances }: Focus): number =>
  disturbances.length <= 2 ? scores.disturbance : scores.oneOfManyDisturbances;

/**
 * The shortest delay worth mentioning, in nanoseconds. It is higher for unshrunk runs, which are full of harmless
 * delays.
 */
const minNotableDelay = { shrunk: 5e6, other: 1e8 };

export function isIrregular(message: TracedMessage | undefined, { isShrunk }: Focus): boolean {
  if (message?.fate !== 'late' && message?.fate !== 'duplicate') return false;
  return (message.receivedAt ?? 0) - message.sentAt > (isShrunk ? minNotableDelay.shrunk : minNotableDelay.other);
}

const maxUntestedArrivals = 3;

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
  if (untested.length <= maxUntestedArrivals) for (const one of untested) found.set(one, scores.oneOfManyDisturbances);
  const latest = focus.evidence
    .filter(({ type }) => type === 'ok')
    .slice(-3)
    .toReversed();
  for (const [index, { node, invokedAt, completedAt }] of latest.entries()) {
    const during = unusual.filter(
      ({ to, receivedAt, segment }) =>
        segment === undefined && to === node && (receivedAt ?? 0) > invokedAt && (receivedAt ?? 0) < completedAt,
    );
    const stale = during.filter(
      (one) => (focus.isShrunk && one.fate === 'duplicate') || (one.sentAt < invokedAt && isIrregular(one, focus)),
    );
    for (const [rank, message] of stale.slice(0, 2).entries())
      found.set(message, Math.max(found.get(message) ?? 0, scores.staleMessage - 16 * (index + rank)));
  }
  const last = findLastMessage(focus, messages);
  return last === undefined ? found : found.set(last, scores.staleMessage);
}

/** A message that arrived at most this many nanoseconds before a crash may have triggered it. */
const maxCrashDelay = 2e6;

/** A runtime reports a deadlock only once every thread is blocked, which may be long after its cause. */
export const isDeadlock = ({ evidence, sentence }: Focus['incident']): boolean =>
  evidence.kind === 'crash' && /\bdeadlock\b/i.test(sentence);

/** Returns the message that a node received just before it crashed. */
export function findLastMessage({ incident }: Focus, messages: readonly TracedMessage[]): TracedMessage | undefined {
  const { evidence, nodes, window } = incident;
  if (evidence.kind !== 'crash' || isDeadlock(incident)) return undefined;
  return messages
    .filter(
      ({ to, receivedAt, segment }) =>
        to === nodes[0] && segment === undefined && receivedAt !== null && receivedAt >= window.to - maxCrashDelay,
    )
    .toSorted((one, other) => (one.receivedAt ?? 0) - (other.receivedAt ?? 0))
    .at(-1);
}

/** Returns the role of the recipient if it was in a later term than the message. */
export function findLaterRole(message: TracedMessage, roles: readonly RoleChange[]): RoleChange | undefined {
  const role = roleAt(roles, message.to, (message.receivedAt ?? 0) - logPrecision);
  const term = /\b(?:term|view|epoch|ballot): (\d+)/i.exec(formatFields(message.body))?.[1];
  return Number(term) < (role?.term ?? 0) ? role : undefined;
}

function findRequest(reply: TracedMessage, messages: readonly TracedMessage[]): TracedMessage | undefined {
  const id = /"in_reply_to":(\d+)/.exec(reply.body)?.[1];
  if (id === undefined) return undefined;
  const hasId = new RegExp(`"msg_id":${id}\\b`);
  return messages.findLast(
    ({ from, to, sentAt, body }) =>
      from === reply.to && to === reply.from && sentAt <= reply.sentAt && hasId.test(body),
  );
}

/** A reply is described with its request, which shows the term or the index that the reply refers to. */
export function describeArrival(message: TracedMessage, messages: readonly TracedMessage[]): string {
  const { fate, sentAt, receivedAt } = message;
  const request = findRequest(message, messages);
  const age = fate === 'delivered' ? '' : ` ${formatElapsed((receivedAt ?? sentAt) - sentAt)} after it was sent`;
  const origin = request === undefined ? '' : `, in reply to its ${request.type}${formatFields(request.body)}`;
  return `received ${fate === 'duplicate' ? 'another copy of ' : ''}${describeMessage(message)}${age}${origin}`;
}

/** Returns a noun phrase such as `n2's vote-reply {term: 1, granted: true}`. */
function describeMessage({ from, type, body, segment }: TracedMessage): string {
  if (segment === undefined) return `${nameActor(from)}'s ${type}${formatFields(body)}`;
  return `${from}'s ${type} segment (${segment.bytes === 0 ? '' : `${describeData(segment)}, `}port ${segment.port})`;
}

const maxFields = 6;

/** Formats the first numbers, flags and short strings of a body, which may be truncated. Omits nested data, digests and an empty key. */
export function formatFields(body: string): string {
  const fields: string[] = [];
  let depth = 0;
  for (const [token, name, value] of body.matchAll(
    /"(\w+)":("[^"\\]{0,11}"|[\w.-]+|\[\])(?=[,}])|"(?:[^"\\]|\\.)*"|[[\]{}]/g,
  )) {
    if (token === '{' || token === '[') depth++;
    else if (token === '}' || token === ']') depth--;
    else if (
      depth === 1 &&
      name !== undefined &&
      value !== 'null' &&
      token !== '"key":""' &&
      !/^(?:type|msg_id|in_reply_to|client|(?:leader|candidate)_?id)$|digest|hash|signature/i.test(name)
    )
      fields.push(`${name}: ${value}`);
  }
  return fields.length === 0 ? '' : ` {${fields.slice(0, maxFields).join(', ')}}`;
}

/**
 * Describes an error response as `error 11 (“No known leader”)`. Returns null for any other message. The code of a store's
 * error is left out, because harness has assigned it.
 */
export function errorText(message: TracedMessage | undefined, system: Pick<Focus, 'kind'>): string | null {
  if (message?.type !== 'error') return null;
  const code = styleOf(system).hasSegments ? undefined : /"code":(\d+)/.exec(message.body)?.[1];
  const text = /"text":"((?:[^"\\]|\\.)+)"/.exec(message.body)?.[1];
  return `${code === undefined ? 'an error' : `error ${code}`}${text === undefined ? '' : ` (“${shorten(text, 120)}”)`}`;
}

export const linksTo = (group: readonly TracedMessage[]): Pick<StoryEvent, 'actors' | 'messages'> => ({
  actors: group.flatMap(({ from, to }) => [from, to]),
  messages: group.slice(0, 10).map(({ id }) => id),
});

export const groups = (
  messages: readonly TracedMessage[],
  key: (message: TracedMessage) => string,
): readonly Group[] => [...groupBy(messages, key).values()];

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
