/**
 * Tells the first election and one operation of a run that passed. A message is attributed to them if a chain of steps
 * connects it to their start or to their end, which separates it from heartbeats and from concurrent operations.
 */
import { type Operation, effectsOf, phrase } from 'knossos-ts';
import { groupBy } from '../../../core/group-by.ts';
import { isLifecycleLine } from '../../../core/logs/log-lines.ts';
import { formatDuration } from '../../../core/time-format.ts';
import { clientId } from '../../../protocol/wire.ts';
import { type LogLine, type RoleChange, nameRole } from '../../../report/incident.ts';
import type { StorySentence, TracedMessage } from '../../../report/message-trace.ts';
import { joinNames } from '../../../core/format.ts';
import { findKeyIn } from './focus.ts';
import { toPredicate } from './line-prose.ts';
import { keysOf } from './state-pictures.ts';
import { logPrecision, shorten } from './story-event.ts';
import type { StoryStyle } from './story-style.ts';

const maxSteps = 8;
const maxElectionSteps = 2;
const maxCandidates = 30;
const maxNames = 5;

/** Returns the operations from which the example is chosen. They are early, so that little of the run is repeated. */
export function findCandidates(operations: readonly Operation[]): readonly Operation[] {
  const served = operations.filter(({ type }) => type === 'ok');
  return served.slice(0, Math.min(maxCandidates, Math.max(10, served.length / 10)));
}

export interface PassInput {
  readonly candidates: readonly Operation[];
  readonly messages: readonly TracedMessage[];
  readonly roles: readonly RoleChange[];
  /** The lines to quote. */
  readonly log: readonly LogLine[];
  readonly style: StoryStyle;
}

/** Returns no steps if the messages include no complete operation. */
export function tellPass(input: PassInput): readonly StorySentence[] {
  const causes = new Causes(input.style.hasSegments ? [] : input.messages);
  const example = input.candidates
    .flatMap((operation) => followOperation(operation, input, causes) ?? [])
    .toSorted((one, other) => one.score - other.score)
    .at(-1);
  if (example === undefined) return [];
  const { operation, request, reply, batches } = example;
  const election = tellElection(input, causes, request.sentAt);
  const start = request.receivedAt ?? request.sentAt;
  const end = stepOf(reply);
  const call = shorten(phrase({ ...operation, type: 'info', output: null }, 'keyed'), 120);
  const earlier = input.messages.find(
    ({ from, type, sentAt }) =>
      from === request.from && type !== request.type && sentAt >= operation.invokedAt && sentAt < request.sentAt,
  );
  const done = describeStep(reply, input.log);
  const took = formatDuration(reply.sentAt - start);
  const steps = [
    toStep(
      `Process ${operation.process} sent its ${call} to ${request.to}${earlier === undefined ? '' : `, after an earlier ${quoteType([earlier])} request`}.`,
      start,
      [request],
    ),
    ...tellBatches(
      batches,
      maxSteps - election.length - 2,
      end,
      input.log.filter(({ at }) => !isLoggedAt(at, end)),
    ),
    toStep(
      `${reply.from} ${done}replied${reply.sentAt === start ? ' at once' : ` ${took} after the request`}.`,
      operation.completedAt,
      [reply],
    ),
  ];
  const isEdge = (index: number): boolean => index === 0 || index === steps.length - 1;
  return [...election, ...steps.map((step, index) => (isEdge(index) ? { ...step, operations: [operation.id] } : step))];
}

interface Example {
  readonly operation: Operation;
  readonly request: TracedMessage;
  readonly reply: TracedMessage;
  readonly batches: readonly Batch[];
  /** The highest score makes the clearest example. */
  readonly score: number;
}

function followOperation(operation: Operation, { messages, roles, style }: PassInput, causes: Causes): Example | null {
  const client: string = clientId(operation.process);
  const during = messages.filter(({ sentAt }) => sentAt >= operation.invokedAt && sentAt <= operation.completedAt);
  const reply = during.findLast(({ to, receivedAt }) => to === client && receivedAt !== null);
  const request = during.findLast(
    ({ from, receivedAt }) => from === client && (receivedAt ?? Infinity) <= (reply?.sentAt ?? 0),
  );
  if (reply === undefined || request === undefined) return null;
  const chain = causes.chainTo(reply.from, stepOf(reply));
  const awaited = chain.filter((one) => !isOfClient(one) && stepOf(one) >= (request.receivedAt ?? 0));
  const related = causes.effectsOf([request, ...awaited]);
  const keys = style.hasSegments ? keysOf(operation) : [];
  const between = during.filter(
    (one) =>
      !isOfClient(one) &&
      one.sentAt >= request.sentAt &&
      stepOf(one) <= stepOf(reply) &&
      (related.has(one) || findKeyIn(one, { keys }) !== undefined),
  );
  const isUnbroken = awaited.length > 0 && chain.includes(request);
  // Leave out the batches that the reply is known not to have waited for, but keep a decision that is sent with it.
  const matters = (one: TracedMessage): boolean =>
    stepOf(one) === stepOf(reply)
      ? awaited.every(({ type }) => type !== one.type)
      : !isUnbroken || awaited.includes(one);
  const batches = causes.toBatches(between).filter((batch) => batch.some(matters));
  const { attempts, refused } = effectsOf(operation);
  const merits = [
    awaited.length > 0,
    attempts.length > 0 && !refused,
    isUnbroken,
    // Without a leader, the route of a request matters, so prefer one with several hops.
    !roles.some(({ leads }) => leads) && new Set(awaited.map(({ from }) => from)).size > 2,
    // The node started at once, without waiting for another operation.
    between.some((one) => stepOf(one) === request.receivedAt),
    attempts.length > 0 || Boolean(operation.output),
    during.filter(({ from }) => from === client).length === 1,
    !during.some((one) => isOfClient(one) && one.from !== client && one.to !== client),
  ];
  return { operation, request, reply, batches, score: merits.reduce((score, merit) => 2 * score + Number(merit), 0) };
}

const isOfClient = ({ from, to }: TracedMessage): boolean => /^c\d+$/.test(from) || /^c\d+$/.test(to);

function tellElection({ roles, messages, style }: PassInput, causes: Causes, before: number): readonly StorySentence[] {
  const won = roles.find(({ leads }) => leads);
  if (won === undefined || won.at > before) return [];
  const last = messages.find(({ to, receivedAt }) => to === won.node && isLoggedAt(won.at, receivedAt ?? -Infinity));
  const at = last?.receivedAt ?? won.at;
  const related = causes.effectsOf(causes.chainTo(won.node, at));
  const votes = messages.filter((one) => related.has(one) && stepOf(one) < at && !isOfClient(one));
  const text = `${won.node} ${style.pollsRoles ? 'was first seen as' : won.at === 0 ? 'started as' : 'became'} ${nameRole(won)}.`;
  return [
    ...tellBatches(causes.toBatches(votes), maxElectionSteps, at - 2 * logPrecision, []),
    { ...toStep(text, at, []), actors: [won.node] },
  ];
}

/** Messages of one type that are equally far from the start of their chain. */
type Batch = readonly TracedMessage[];

/** Spreads the batches over at most `limit` steps. A step ends when its messages have arrived, but by `end`. */
function tellBatches(
  batches: readonly Batch[],
  limit: number,
  end: number,
  log: readonly LogLine[],
): readonly StorySentence[] {
  const exchanges: Batch[][] = [];
  for (const [index, batch] of batches.entries()) {
    if (batches.length > limit && isAnswer(batch, batches[index - 1] ?? [])) exchanges.at(-1)?.push(batch);
    else exchanges.push([batch]);
  }
  const count = Math.min(limit, exchanges.length);
  const boundary = (index: number): number => Math.ceil((index * exchanges.length) / count);
  let at = 0;
  return Array.from({ length: count }, (_, index) => {
    const own = exchanges.slice(boundary(index), boundary(index + 1)).flat(2);
    const parts = [...groupBy(own, ({ type }) => type).values()];
    const clauses = parts.map((batch, position) => {
      const previous = parts[position - 1];
      if (previous === undefined) return describeBatch(batch, log);
      return isAnswer(batch, previous) ? `, which answered with ${quoteType(batch)}` : `. ${describeBatch(batch, log)}`;
    });
    at = Math.min(
      end,
      own.reduce((latest, one) => Math.max(latest, one.receivedAt ?? one.sentAt), at),
    );
    return toStep(`${clauses.join('')}.`, at, own);
  });
}

const quoteType = ([first]: Batch): string => `“${shorten(first?.type ?? '', 40)}”`;

/** Whether every recipient of a broadcast replied to its sender, in the step that handled it. */
const isAnswer = (batch: Batch, requests: Batch): boolean =>
  requests.length > 1 &&
  requests.every(
    ({ from, to, receivedAt }) =>
      from === requests[0]?.from &&
      batch.some((one) => one.from === to && one.to === from && stepOf(one) === receivedAt),
  );

function describeBatch(batch: Batch, log: readonly LogLine[]): string {
  const first = batch[0] as TracedMessage;
  const senders = batch.map(({ from }) => from);
  const recipients = batch.map(({ to }) => to);
  const what = first.segment === undefined ? quoteType(batch) : `data that contains ${first.segment.key}`;
  const isForwarded = batch.length > 1 && senders.slice(1).every((sender, index) => sender === recipients[index]);
  if (isForwarded)
    return `The ${first.segment === undefined ? 'message ' : ''}${what} went from ${[first.from, ...recipients].join(' to ')}`;
  const done = new Set(senders).size === 1 ? describeStep(first, log) : '';
  const isMutual = senders.length > 1 && senders.every((sender) => recipients.includes(sender));
  const others = recipients.filter((name) => !senders.includes(name));
  const to = isMutual
    ? `each other${others.length === 0 ? '' : ` and to ${listNames(others)}`}`
    : listNames(recipients);
  return `${listNames(senders)} ${done}sent ${what} to ${to}`;
}

function listNames(names: readonly string[]): string {
  const distinct = [...new Set(names)].toSorted((one, other) => one.length - other.length || (one < other ? -1 : 1));
  return distinct.length > maxNames ? `${distinct.length} nodes` : joinNames(distinct);
}

/** Returns a phrase such as `committed entry 3, and ` if the step that sent the message logged exactly one line. */
function describeStep(message: TracedMessage, log: readonly LogLine[]): string {
  const [line, other] = log.filter(
    ({ node, at, text }) => node === message.from && isLoggedAt(at, stepOf(message)) && !isLifecycleLine(text),
  );
  return line === undefined || other !== undefined ? '' : `${toPredicate(line.text, false)}, and `;
}

const isLoggedAt = (logged: number, exact: number): boolean => Math.abs(logged - exact) < logPrecision;

const toStep = (text: string, at: number, messages: readonly TracedMessage[]): StorySentence => ({
  text,
  at,
  during: { from: messages.reduce((earliest, { sentAt }) => Math.min(earliest, sentAt), at), to: at },
  actors: [...new Set(messages.flatMap(({ from, to }) => [from, to]))],
  messages: messages.map(({ id }) => id),
  operations: [],
  faults: [],
});

const stepOf = ({ stepAt, sentAt }: TracedMessage): number => stepAt ?? sentAt;

/** Links each message to the message that its sender was handling. A timer starts a new chain, and so does a client. */
class Causes {
  readonly #received: ReadonlyMap<string, TracedMessage>;
  readonly #sent: ReadonlyMap<string, readonly TracedMessage[]>;

  constructor(messages: readonly TracedMessage[]) {
    this.#received = new Map(messages.map((one) => [`${one.to} ${one.receivedAt}`, one]));
    this.#sent = groupBy(messages, (one) => `${one.from} ${stepOf(one)}`);
  }

  /** Returns the messages that led to a step of a node, latest first. */
  chainTo(node: string, at: number): readonly TracedMessage[] {
    const chain = new Set([this.#received.get(`${node} ${at}`) ?? []].flat());
    for (const one of chain) if (!isOfClient(one)) chain.add(this.#received.get(`${one.from} ${stepOf(one)}`) ?? one);
    return [...chain];
  }

  /** Returns the messages, the other copies of their broadcasts, and all messages between nodes that they led to. */
  effectsOf(messages: readonly TracedMessage[]): ReadonlySet<TracedMessage> {
    const all = new Set(
      messages.flatMap(
        (one) => this.#sent.get(`${one.from} ${stepOf(one)}`)?.filter(({ type }) => type === one.type) ?? [],
      ),
    );
    for (const one of all)
      for (const next of this.#sent.get(`${one.to} ${one.receivedAt}`) ?? []) if (!isOfClient(next)) all.add(next);
    return all;
  }

  toBatches(messages: readonly TracedMessage[]): readonly Batch[] {
    const identify = (one: TracedMessage): string => {
      const chain = this.chainTo(one.from, stepOf(one));
      const root = chain.at(-1) ?? one;
      return `${one.type} ${chain.length} ${root.from} ${one.segment === undefined ? stepOf(root) : ''}`;
    };
    return [...groupBy(messages, identify).values()];
  }
}
