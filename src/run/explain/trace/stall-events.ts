/** Describes a stall or a deadlock as story events: nodes that fell silent, and messages and errors that repeat. */
import { formatElapsed } from '../../../core/time-format.ts';
import { describeRole } from '../../../report/incident.ts';
import type { TracedMessage } from '../../../report/message-trace.ts';
import type { Focus } from './focus.ts';
import { describeArrival, errorText, formatFields, groups, isDeadlock, linksTo } from './message-events.ts';
import { type StoryEvent, type StorySources, roleAt, scores } from './story-event.ts';
import { capabilitiesOf } from '../../../protocol/system-capabilities.ts';

const minRepetitions = 3;
const maxOngoing = 3;

export function stallEvents(sources: StorySources): readonly StoryEvent[] {
  const { focus, nodes, messages } = sources;
  const { incident } = focus;
  const arrived = messages.filter(
    ({ from, to, segment, receivedAt }) =>
      nodes.includes(from) && nodes.includes(to) && segment === undefined && receivedAt !== null,
  );
  if (isDeadlock(incident)) return incident.nodes.flatMap((node) => silenceEvent(node, arrived, sources));
  if (incident.evidence.kind !== 'progress') return [];
  const middle = (incident.window.from + incident.window.to) / 2;
  const late = arrived.filter(({ sentAt }) => sentAt >= middle);
  const isSilent = (node: string): boolean =>
    late.filter(({ to }) => to === node).length >= minRepetitions &&
    !messages.some(({ from, sentAt }) => from === node && sentAt >= middle);
  return [
    ...nodes.filter(isSilent).flatMap((node) => silenceEvent(node, arrived, sources)),
    ...nodes.flatMap((node) => idleCandidateEvent(node, middle, sources)),
    ...errorEvents(messages, focus),
    ...ongoingEvents(late),
  ];
}

/** Describes the first message that a node received after it had sent its last one. */
function silenceEvent(
  node: string,
  arrived: readonly TracedMessage[],
  { messages, roles, focus }: StorySources,
): readonly StoryEvent[] {
  const since = messages.findLast(({ from }) => from === node)?.sentAt ?? Infinity;
  // Several messages can arrive at that instant, for example after a pause. Assume that they were answered in order.
  const answered = arrived
    .filter(({ to, receivedAt }) => to === node && receivedAt === since)
    .slice(0, messages.filter(({ from, sentAt }) => from === node && sentAt === since).length);
  const [first] = arrived
    .filter((one) => one.to === node && (one.receivedAt ?? 0) >= since && !answered.includes(one))
    .toSorted((one, other) => (one.receivedAt ?? 0) - (other.receivedAt ?? 0));
  if (first === undefined) return [];
  const at = first.receivedAt ?? first.sentAt;
  const role = roleAt(roles, node, at);
  return [
    {
      ...linksTo([first]),
      at,
      from: first.sentAt,
      score: scores.silence,
      evidence: 'no-progress',
      subject: role === undefined ? node : `${node} (${describeRole(role)})`,
      action: describeArrival(first, messages),
      result: `sent nothing for the remaining ${formatElapsed(focus.window.to - at)}`,
    },
  ];
}

/** Describes a candidate that still answered clients after `middle`, but no longer asked for votes. */
function idleCandidateEvent(
  node: string,
  middle: number,
  { focus, nodes, messages, roles }: StorySources,
): readonly StoryEvent[] {
  const role = roleAt(roles, node, focus.window.to);
  if (role?.role !== 'candidate') return [];
  const sent = messages.filter(({ from }) => from === node);
  const at = Math.max(role.at, focus.window.from, sent.findLast(({ to }) => nodes.includes(to))?.sentAt ?? 0);
  if (at >= middle || !sent.some(({ sentAt }) => sentAt >= middle)) return [];
  const action = `stayed ${describeRole(role)} and sent nothing to other nodes for the remaining ${formatElapsed(focus.window.to - at)}`;
  return [{ at, score: scores.stuckTraffic, evidence: 'no-progress', subject: node, action, actors: [node] }];
}

/** Whether an error is an ordinary result: a missing or existing key, or a cas that did not swap. */
const isResult = ({ body }: TracedMessage): boolean => /"code":2[012]\b/.test(body);

/** Describes the two most frequent errors that clients received during a stall. */
function errorEvents(messages: readonly TracedMessage[], { incident, kind }: Focus): readonly StoryEvent[] {
  const { hasClientLibrary } = capabilitiesOf({ kind });
  const errors = messages.filter(
    (one) => one.sentAt >= incident.window.from && errorText(one, { kind }) !== null && !isResult(one),
  );
  return groups(errors, (one) => `${one.from} ${errorText(one, { kind })}`)
    .filter((group) => group.length >= minRepetitions)
    .toSorted((one, other) => other.length - one.length)
    .slice(0, 2)
    .map((group, index) => {
      const last = group.at(-1) ?? group[0];
      return {
        ...linksTo(group.slice(-3)),
        at: last.sentAt,
        from: group[0].sentAt,
        score: scores.repeatedError - 25 * index,
        subject: hasClientLibrary ? `Calls to ${last.from}` : last.from,
        action: `${hasClientLibrary ? 'ended' : 'answered clients'} repeatedly with ${errorText(last, { kind })}`,
      };
    });
}

const refusal = /"(?:\w*granted|success|accepted|ok)":false|"reject(?:ed)?":true/i;

/**
 * Describes the messages that nodes repeat until the end of a stall, since they show the state in which the protocol is
 * stuck. Refusals and unanswered messages come first, then messages whose fields no longer change.
 */
function ongoingEvents(late: readonly TracedMessage[]): readonly StoryEvent[] {
  const repeated = groups(late, ({ from, to, type }) => `${from} ${to} ${type}`).filter(
    (group) => group.length >= minRepetitions,
  );
  const refused = repeated.filter((group) => group.every(({ body }) => refusal.test(body)));
  const events = repeated.map((group): StoryEvent => {
    const { from, to, type, body, sentAt } = group.at(-1) ?? group[0];
    const fields = formatFields(body);
    const isUnchanged = group.every((one) => formatFields(one.body) === fields);
    const isReverse = (one: TracedMessage): boolean => one.from === to && one.to === from;
    // Peers may send each other gossip or heartbeats that need no reply, but a request for votes needs one.
    const isUnanswered =
      !/heartbeat|gossip/i.test(type) &&
      !late.some((one) => isReverse(one) && (one.type !== type || !/vote/i.test(type)));
    const isStuck = isUnanswered || refused.includes(group);
    const isRefused = refused.some(([one]) => isReverse(one));
    return {
      ...linksTo(group.slice(-minRepetitions)),
      at: sentAt,
      from: group[0].sentAt,
      score:
        isStuck || isRefused
          ? scores.stuckTraffic + Number(isUnanswered)
          : isUnchanged
            ? scores.ongoingTraffic
            : scores.changingTraffic,
      // It is often right to refuse a vote.
      evidence: isUnanswered || (isStuck && !/vote/i.test(type)) ? 'no-progress' : undefined,
      subject: from,
      action: `kept sending ${type}${isUnchanged ? fields : ''} to ${to}${isUnchanged ? '' : `, last with${fields}`}${isUnanswered ? ', without a reply' : ''}`,
    };
  });
  return events.toSorted((one, other) => other.score - one.score).slice(0, maxOngoing);
}
