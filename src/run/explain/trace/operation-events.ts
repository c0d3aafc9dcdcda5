/** Describes the operations of a failure as story events. */
import { type Operation, type PhraseStyle, phrase, effectsOf } from 'knossos-ts';
import { formatElapsed } from '../../../core/time-format.ts';
import { formatCount } from '../../../core/format.ts';
import { noKey } from '../../../core/ids.ts';
import { clientId } from '../../../protocol/wire.ts';
import { capabilitiesOf } from '../../../protocol/system-capabilities.ts';
import type { TracedMessage } from '../../../report/message-trace.ts';
import { findOffending } from '../incidents/summary.ts';
import { affectsCall } from '../../facts/fault-log.ts';
import { valueId } from '../../facts/value-id.ts';
import { type Focus, findKeyIn, ignoresTime, listProof } from './focus.ts';
import { errorText } from './message-events.ts';
import { type StoryEvent, type StorySources, scores, shorten } from './story-event.ts';

/** The maximum number of operations in the evidence that get its full score. */
const maxEvidence = 2;

/**
 * If there are more operations than this outside the evidence, none of them stands out, so the story omits them all.
 */
const maxOthers = 20;

/** The duration of an operation is stated if it exceeds this many nanoseconds. */
const slow = 5e7;

const laterOutcomes = { ok: '', fail: ' that later failed', info: ' whose outcome stayed unknown' } as const;

/** An error response that takes longer than this many nanoseconds is not an immediate refusal. */
const minErrorLatency = 1e6;

const isTransaction = (one: Operation): boolean => effectsOf(one).target === 'transaction';

/** Returns events for the evidence and, in a shrunk run, for the other writes, unless they are already `described`. */
export function operationEvents(
  { focus, operations, messages }: StorySources,
  described: ReadonlySet<number>,
  isKeyLogged: boolean,
): readonly StoryEvent[] {
  const { evidence, incident, isShrunk, window } = focus;
  const offending = findOffending(incident.evidence);
  // The last sentence describes the offending operation, but not the parts of a transaction.
  const isNew = (one: Operation): boolean => !described.has(one.id) && (one.id !== offending?.id || isTransaction(one));
  const ids = new Set(evidence.map(({ id }) => id));
  const all = isShrunk
    ? operations.filter((one) => !ids.has(one.id) && one.invokedAt <= window.to && !effectsOf(one).readOnly)
    : [];
  const others = all.length > maxOthers || isKeyLogged ? [] : all;
  const seen = offending === undefined ? [] : effectsOf(offending).reads.map(({ value }) => value);
  const score = (one: Operation, later: number): number => {
    if (isTransaction(one)) return scores.missedWrite - 4 * later;
    const isSource = effectsOf(one).attempts.some(({ value }) => seen.includes(value));
    if (described.size === 0 && !(isKeyLogged && offending !== undefined))
      return later < maxEvidence || isSource ? scores.evidence - later : scores.furtherEvidence - later;
    return isSource && !isKeyLogged ? scores.evidence : scores.furtherEvidence - 6 * later;
  };
  const failed = findFailedAtFaults(focus, operations).filter((one) => isNew(one) && !ids.has(one.id));
  const answered = capabilitiesOf(focus).hasClientLibrary ? [] : evidence.slice(-maxEvidence);
  const describe = (one: Operation, own: number): StoryEvent =>
    toEvent(one, own, window.to, { messages, focus }, evidence);
  return [
    ...evidence
      .filter(isNew)
      .toReversed()
      .map((one, later) => describe(one, score(one, later))),
    ...answered.flatMap((one) => lateErrorEvents(one, messages, focus)),
    ...failed.map((one) => describe(one, scores.failedAtFault)),
    ...others
      .filter((one) => isNew(one) && !failed.includes(one))
      .toReversed()
      .map((one, later) => describe(one, scores.operation - later)),
  ];
}

/** The story describes at most this many further operations of a proof one by one. */
const maxProofEvents = 12;

/**
 * Returns events for the operations of the counterexample that the `chosen` events and the last sentence leave out. The
 * earliest operations of a long counterexample share one event.
 */
export function proofEvents(chosen: readonly StoryEvent[], sources: StorySources): readonly StoryEvent[] {
  const { incident, window, evidence } = sources.focus;
  const told = new Set(chosen.flatMap(({ operations = [] }) => operations));
  // The last sentence describes the offending operation, unless it is about a transaction or about conflicting orders.
  const offending = findOffending(incident.evidence);
  if (offending !== undefined && !isTransaction(offending) && !ignoresTime(incident)) told.add(offending.id);
  const missing = listProof(incident).filter(({ id }) => !told.has(id));
  const earliest = missing.length > maxProofEvents ? missing.slice(0, 1 - maxProofEvents) : [];
  const events = missing
    .slice(earliest.length)
    .map((one) => toEvent(one, scores.evidence, window.to, sources, evidence));
  const [first] = earliest;
  if (first === undefined) return events;
  const group: StoryEvent = {
    at: first.invokedAt,
    score: scores.evidence,
    subject: 'The clients',
    action: `started the first ${formatCount(earliest.length)} of the remaining operations of the proof, which the diagram shows`,
    actors: earliest.map(({ process }) => clientId(process)),
    operations: earliest.map(({ id }) => id),
  };
  return [group, ...events];
}

/** The maximum age of a pending call, in nanoseconds, for a fault to be blamed for the call's failure. */
const maxPendingTime = 1e9;

/**
 * Returns, for each fault, the last unsuccessful write that was in progress when the fault took effect. Only writes to
 * the keys involved in the failure count. The exception is a fault that hit a single disk call, because it may damage
 * any key.
 */
function findFailedAtFaults({ faults, keys }: Focus, operations: readonly Operation[]): readonly Operation[] {
  const found = faults.flatMap((fault) => {
    const at = affectsCall(fault) ? fault.active.from : fault.begunAt;
    const isPending = ({ type, invokedAt, completedAt }: Operation): boolean =>
      type !== 'ok' && invokedAt <= at && invokedAt >= at - maxPendingTime && completedAt >= at;
    const isRelevant = (one: Operation): boolean =>
      effectsOf(one).attempts.some(({ key }) => affectsCall(fault) || keys.some((own) => own === key));
    return operations.findLast((one) => isPending(one) && isRelevant(one)) ?? [];
  });
  return [...new Set(found)];
}

export const linksToOperation = (
  operation: Operation,
  messages: readonly TracedMessage[],
): Pick<StoryEvent, 'from' | 'actors' | 'messages' | 'operations'> => ({
  from: operation.invokedAt,
  actors: [clientId(operation.process), ...(operation.node === undefined ? [] : [operation.node])],
  messages: messagesOf(operation, messages).map(({ id }) => id),
  operations: [operation.id],
});

/** Returns the requests and responses of an operation. */
export function messagesOf(operation: Operation, messages: readonly TracedMessage[]): readonly TracedMessage[] {
  const client = clientId(operation.process);
  const { invokedAt, completedAt } = operation;
  // A message may take no time, and the next operation may start at the instant at which this one completes.
  return messages.filter(({ from, to, sentAt }) =>
    from === client
      ? sentAt >= invokedAt && (sentAt < completedAt || sentAt === invokedAt)
      : to === client && sentAt <= completedAt && (sentAt > invokedAt || sentAt === completedAt),
  );
}

function toEvent(
  operation: Operation,
  score: number,
  until: number,
  { messages: all, focus }: Pick<StorySources, 'messages' | 'focus'>,
  included: readonly Operation[],
): StoryEvent {
  const { process, type, node, invokedAt, completedAt } = operation;
  const messages = messagesOf(operation, all);
  const isKnown = type !== 'info' && completedAt <= until;
  const where = node === undefined ? '' : ` at node ${node}`;
  const took = completedAt - invokedAt > slow ? ` after ${formatElapsed(completedAt - invokedAt)}` : '';
  const error = errorText(
    messages.findLast((one) => one.to === clientId(process)),
    focus,
  );
  const reason = error === null ? '' : ` with ${error}`;
  const named = operation.key === noKey ? { ...operation, key: null } : operation;
  const withId = { ...style, showsId: true };
  const call = `${operation.f === 'txn' ? '' : 'its '}${phrase({ ...named, type: 'info', output: null }, 'keyed', withId)}`;
  let action = `started ${call}${laterOutcomes[type]}`;
  if (isKnown && type === 'fail') action = `had ${call} rejected${where}${took}${reason}`;
  else if (isKnown) action = `${phrase(named, 'past', withId)}${took}`;
  return {
    at: isKnown ? completedAt : invokedAt,
    ...linksToOperation(operation, all),
    score,
    subject: `Process ${process}`,
    action: isKnown ? `${action}${describeOverlap(operation, included)}` : action,
  };
}

/**
 * Mentions concurrent operations. A story lists each operation at its completion, so overlapping ones would otherwise
 * seem serial.
 */
function describeOverlap({ process, invokedAt, completedAt }: Operation, included: readonly Operation[]): string {
  const overlapping = included.filter(
    (other) => other.process !== process && other.invokedAt < completedAt && invokedAt < other.completedAt,
  );
  const [only] = overlapping;
  if (only === undefined) return '';
  return `, concurrently with ${overlapping.length === 1 ? `process ${only.process}` : `${overlapping.length} other operations`}`;
}

/**
 * Describes the slowest error response to a request for the key, because such a request may have had an effect. Skips
 * the final error of a failed operation, which the event of that operation already mentions.
 */
function lateErrorEvents(operation: Operation, all: readonly TracedMessage[], focus: Focus): readonly StoryEvent[] {
  const messages = messagesOf(operation, all);
  const keys = effectsOf(operation).keys.filter((key) => typeof key === 'string');
  const errors = messages.flatMap((response, index) => {
    const text = errorText(response, focus);
    const request = messages.findLast(({ to }, before) => before < index && to === response.from);
    const latency = response.sentAt - (request?.receivedAt ?? Infinity);
    const isFinal = response.receivedAt === operation.completedAt && operation.type !== 'info';
    return text === null || request === undefined || latency < minErrorLatency || isFinal
      ? []
      : [{ request, response, text, latency }];
  });
  return errors
    .filter(({ request }) => !effectsOf(operation).readOnly && findKeyIn(request, { keys }) !== undefined)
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
