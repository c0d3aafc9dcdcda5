/** Describes the operations of a failure as story events. */
import { type Operation, type PhraseStyle, phrase, effectsOf } from 'knossos-ts';
import { formatElapsed } from '../../../core/time-format.ts';
import { noKey } from '../../../core/ids.ts';
import { clientId } from '../../../protocol/wire.ts';
import type { TracedMessage } from '../../../report/message-trace.ts';
import { joinNames } from '../incidents/circumstances.ts';
import { valueId } from '../../judge/value-id.ts';
import { type Focus, findKeyIn } from './focus.ts';
import { errorText } from './message-events.ts';
import { type StoryEvent, scores, shorten } from './story-event.ts';

/** The maximum number of operations in the evidence that score higher than every other event. */
const maxEvidence = 5;

/**
 * If there are more operations than this outside the evidence, none of them stands out, so the story omits them all.
 */
const maxOthers = 20;

/** The duration of an operation is stated if it exceeds this many nanoseconds. */
const slow = 5e7;

const laterOutcomes = { ok: '', fail: ' that later failed', info: ' whose outcome stayed unknown' } as const;

/** An error response that takes longer than this many nanoseconds is not an immediate refusal. */
const minErrorLatency = 1e6;

/** Returns events for the evidence and, in a shrunk run, for the other operations. */
export function operationEvents(
  { evidence, incident, isShrunk, isStore, window }: Focus,
  operations: readonly Operation[],
  messages: readonly TracedMessage[],
): readonly StoryEvent[] {
  // Skip the offending operation if the failure is on a single key. The counterexample's sentence already describes it.
  const described = incident.evidence.kind === 'key' ? incident.evidence.impossible : null;
  const ids = new Set(evidence.map(({ id }) => id));
  const all = isShrunk ? operations.filter(({ id, invokedAt }) => !ids.has(id) && invokedAt <= window.to) : [];
  const others = all.length > maxOthers ? [] : all;
  const included = [...evidence, ...others];
  const describe = (one: Operation, own: number): StoryEvent => toEvent(one, own, window.to, messages, included);
  const score = (index: number): number =>
    index >= evidence.length - maxEvidence ? scores.evidence : scores.furtherEvidence;
  return [
    ...evidence.flatMap((one, index) => (one.id === described ? [] : describe(one, score(index)))),
    // Skip the errors of a store's calls. They may come from the client library, so they do not show what the node did.
    ...(isStore === true ? [] : evidence.slice(-maxEvidence)).flatMap((one) => lateErrorEvents(one, messages)),
    ...others.map((one, index) => describe(one, scores.operation - index)),
  ];
}

/** Returns the requests and responses of an operation. */
export function messagesOf(operation: Operation, messages: readonly TracedMessage[]): readonly TracedMessage[] {
  const client = clientId(operation.process);
  return messages.filter(
    ({ from, to, sentAt }) =>
      (from === client || to === client) && sentAt >= operation.invokedAt && sentAt < operation.completedAt,
  );
}

function toEvent(
  operation: Operation,
  score: number,
  until: number,
  all: readonly TracedMessage[],
  included: readonly Operation[],
): StoryEvent {
  const { id, process, type, node, invokedAt, completedAt } = operation;
  const messages = messagesOf(operation, all);
  const isKnown = type !== 'info' && completedAt <= until;
  const where = node === undefined ? '' : ` at node ${node}`;
  const took = completedAt - invokedAt > slow ? ` after ${formatElapsed(completedAt - invokedAt)}` : '';
  const error = errorText(messages.findLast((one) => one.to === clientId(process)));
  const reason = error === null ? '' : ` with ${error}`;
  const named = operation.key === noKey ? { ...operation, key: null } : operation;
  const call = phrase({ ...named, type: 'info', output: null }, 'keyed', style);
  let action = `started its ${call}${laterOutcomes[type]}`;
  if (isKnown && type === 'fail') action = `had its ${call} rejected${where}${took}${reason}`;
  else if (isKnown) action = `${phrase(named, 'past', style)}${took}`;
  return {
    at: isKnown ? completedAt : invokedAt,
    from: invokedAt,
    score,
    subject: `Process ${process}`,
    action: isKnown ? `${action}${describeOverlap(operation, included)}` : action,
    actors: [clientId(process), ...(node === undefined ? [] : [node])],
    messages: messages.map((one) => one.id),
    operations: [id],
  };
}

/** With more concurrent processes than this, a sentence only counts them. */
const maxNamedProcesses = 3;

/**
 * Mentions concurrent operations. A story lists each operation at its completion, so overlapping ones would otherwise
 * seem serial.
 */
function describeOverlap({ process, invokedAt, completedAt }: Operation, included: readonly Operation[]): string {
  const overlapping = included.filter(
    (other) => other.process !== process && other.invokedAt < completedAt && invokedAt < other.completedAt,
  );
  const names = [...new Set(overlapping.map((other) => String(other.process)))];
  if (names.length === 0) return '';
  if (names.length > maxNamedProcesses) return `, concurrently with ${names.length} other processes`;
  return `, concurrently with ${names.length === 1 ? 'process' : 'processes'} ${joinNames(names)}`;
}

/**
 * Describes the slowest error response to a request for the key, because such a request may have had an effect. Skips
 * the final error of a failed operation, which the event of that operation already mentions.
 */
function lateErrorEvents(operation: Operation, all: readonly TracedMessage[]): readonly StoryEvent[] {
  const messages = messagesOf(operation, all);
  const keys = effectsOf(operation).keys.filter((key) => typeof key === 'string');
  const errors = messages.flatMap((response, index) => {
    const text = errorText(response);
    const request = messages.findLast(({ to }, before) => before < index && to === response.from);
    const latency = response.sentAt - (request?.receivedAt ?? Infinity);
    const isFinal = response.receivedAt === operation.completedAt && operation.type !== 'info';
    return text === null || request === undefined || latency < minErrorLatency || isFinal
      ? []
      : [{ request, response, text, latency }];
  });
  return errors
    .filter(({ request }) => findKeyIn(request, { keys }) !== undefined)
    .toSorted((one, other) => other.latency - one.latency)
    .slice(0, 1)
    .map(({ request, response, text, latency }) => ({
      at: response.sentAt,
      from: request.sentAt,
      score: scores.lateError,
      subject: response.from,
      action: `answered process ${operation.process}'s ${request.type} after ${formatElapsed(latency)} with ${text}`,
      actors: [response.from, response.to],
      messages: [request.id, response.id],
      operations: [operation.id],
    }));
}

const style: PhraseStyle = {
  value: (value) => shorten(valueId(value), 80),
  key: (key) => shorten(typeof key === 'string' ? key : valueId(key), 40),
};
