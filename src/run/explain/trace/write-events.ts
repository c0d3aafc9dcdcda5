/**
 * Works backward from the offending operation: which node answered it in which role, how the write that it missed was
 * acknowledged, and which messages carried the writes. This needs no log lines, so it also works for programs and stores.
 */
import { stoppedNodes } from '../../../environments/faults.ts';
import { type Operation, effectsOf, phrase } from 'knossos-ts';
import { groupBy } from '../../../core/group-by.ts';
import { clientId } from '../../../protocol/wire.ts';
import { type RoleChange, describeRole } from '../../../report/incident.ts';
import type { TracedMessage } from '../../../report/message-trace.ts';
import { valueId } from '../../facts/value-id.ts';
import { joinNames } from '../../../core/format.ts';
import { findMissed, findOffending, nameOperation } from '../incidents/summary.ts';
import { findResponse, followForwarding } from './forwarding.ts';
import { errorText } from './message-events.ts';
import { linksToOperation, messagesOf } from './operation-events.ts';
import { type StoryEvent, type StorySources, afterLines, logPrecision, roleAt, scores } from './story-event.ts';
import { styleOf } from './story-style.ts';

export function writeEvents(sources: StorySources, isKeyLogged: boolean): readonly StoryEvent[] {
  const { evidence } = sources.focus.incident;
  const offending = findOffending(evidence);
  const missed = findMissed(evidence);
  if (offending === undefined) return divergenceEvent(sources);
  return [
    ...(missed === undefined ? [] : acknowledgmentEvent(missed, sources, isKeyLogged)),
    ...answerEvent(offending, missed, sources, isKeyLogged),
    ...[...(missed === undefined ? [] : [missed]), offending].flatMap((one) => unappliedValueEvent(one, sources)),
    ...(isKeyLogged || styleOf(sources.focus).hasSegments ? [] : copyEvents(offending, missed, sources)),
  ];
}

interface Server {
  /** The operation, with `node` set to the node that answered it. For a forwarded request, that is the leader. */
  readonly served: Operation;
  /** A phrase that names the node which forwarded the request. Empty if the client's node answered itself. */
  readonly via: string;
  /** When the node responded. */
  readonly at: number;
  readonly role: RoleChange | undefined;
  /** A clause that says that the node had lost its leadership by then. Empty if it had not. */
  readonly although: string;
}

function findServer(operation: Operation, sources: StorySources): Server {
  const forwarding = followForwarding(operation, sources);
  const served = forwarding === null ? operation : { ...operation, node: forwarding.reply.from };
  const request =
    forwarding?.request ?? messagesOf(operation, sources.messages).findLast(({ to }) => to === served.node);
  const at = (forwarding?.reply ?? findResponse(operation, sources.messages))?.sentAt ?? operation.completedAt;
  const via = forwarding === null ? '' : `, forwarded by ${operation.node},`;
  return { served, via, at, ...findRole(served, request?.receivedAt ?? at, at, sources) };
}

/**
 * Returns the role in which the node of `operation` responded. If the node had lost its leadership by then, also
 * returns a clause that says so. The node received the request at time `receivedAt`, and responded at time `at`.
 */
function findRole(
  operation: Operation,
  receivedAt: number,
  at: number,
  { roles, focus }: StorySources,
): Pick<Server, 'role' | 'although'> {
  const { node = '', invokedAt } = operation;
  const role = roleAt(roles, node, at - logPrecision);
  const before = roleAt(roles, node, receivedAt - logPrecision);
  const after = roleAt(roles, node, at + logPrecision);
  if (
    !styleOf(focus).pollsRoles &&
    !effectsOf(operation).readOnly &&
    receivedAt < at &&
    before?.leads === true &&
    after?.leads === false
  )
    return { role: after, although: `, although it had received the request as ${describeRole(before)}` };
  if (role?.leads !== true) return { role, although: '' };
  const isNewer = (other: RoleChange): boolean =>
    role.term === null ? other.at > role.at : (other.term ?? 0) > role.term;
  const successor = roles.findLast(
    (one) => one.leads && one.node !== node && one.at <= invokedAt + logPrecision && isNewer(one),
  );
  return {
    role,
    although:
      successor === undefined ? '' : `, although ${successor.node} had already become ${describeRole(successor)}`,
  };
}

/**
 * Words a node's action with and without its role. `describe` receives a phrase such as ` as leader`, or an empty
 * string, and returns the action with that phrase inserted.
 */
function inRole(
  role: RoleChange | undefined,
  describe: (asRole: string) => string,
): Pick<StoryEvent, 'action' | 'role'> {
  if (role === undefined) return { action: describe('') };
  const name = describeRole(role);
  return { action: describe(` as ${name}`), role: { name, actionWithout: describe('') } };
}

/** Returns the nodes that were stopped, or cut off from the node of an operation, while it served the request. */
export function findUnreachable(operation: Operation, { faults, nodes, messages }: StorySources): readonly string[] {
  const { node, completedAt } = operation;
  const since = messagesOf(operation, messages).findLast(({ to }) => to === node)?.sentAt ?? operation.invokedAt;
  const active = faults.filter((one) => one.proof.held && one.active.from <= since && one.active.to >= completedAt);
  return nodes.filter(
    (other) =>
      other !== node &&
      active.some(({ begin: { fault, nodes: targets } }) =>
        fault.kind === 'partition'
          ? fault.cut.some(([from, to]) => from === node && to === other)
          : stoppedNodes(fault).length > 0 && targets.includes(other),
      ),
  );
}

/** Whether servers exchange data, but none that they sent during the operation arrived before it completed. */
function isLocal({ invokedAt, completedAt }: Operation, { messages }: StorySources): boolean {
  const data = messages.filter(({ from, to, segment }) => from !== to && (segment?.bytes ?? 0) > 0);
  return (
    data.length > 0 &&
    !data.some(({ sentAt, receivedAt }) => sentAt >= invokedAt && (receivedAt ?? Infinity) <= completedAt)
  );
}

/**
 * Appends `rest` to `start`. If `start` ends with an inserted phrase such as `, forwarded by n2,`, its final comma is
 * kept only if `rest` starts with a space.
 */
const withRest = (start: string, rest: string): string =>
  (rest.startsWith(' ') ? start : start.replace(/,$/, '')) + rest;

function acknowledgmentEvent(write: Operation, sources: StorySources, isKeyLogged: boolean): readonly StoryEvent[] {
  if (write.node === undefined || effectsOf(write).writes.length === 0 || effectsOf(write).target === 'transaction')
    return [];
  const { served, via, at, role, although } = findServer(write, sources);
  const unreachable = findUnreachable(served, sources);
  const lacksMajority = role?.leads === true && 2 * unreachable.length >= sources.nodes.length;
  const isolation = unreachable.length === 0 ? '' : ` while it could not reach ${joinNames(unreachable)}`;
  const isEarly = !lacksMajority && isLocal(write, sources);
  const context = `${isEarly ? ' before any other node had received it' : isolation}${although}`;
  const isSuspect = lacksMajority || isEarly || although !== '';
  return [
    {
      ...linksToOperation(served, sources.messages),
      at: afterLines(at),
      score: scores.missedWrite,
      evidence: isSuspect ? 'unsafe-response' : undefined,
      subject: served.node ?? write.node,
      ...inRole(role, (as) =>
        withRest(`acknowledged ${nameOperation(write)}${via}`, isKeyLogged && !isSuspect ? '' : as + context),
      ),
    },
  ];
}

/** Describes the first write of the evidence that could not reach a replica which ended with another value. */
function divergenceEvent(sources: StorySources): readonly StoryEvent[] {
  const { evidence, incident } = sources.focus;
  const write = evidence.find(
    (one) => one.type === 'ok' && findUnreachable(one, sources).some((node) => incident.nodes.includes(node)),
  );
  return write === undefined ? [] : acknowledgmentEvent(write, sources, false);
}

function answerEvent(
  offending: Operation,
  missed: Operation | undefined,
  sources: StorySources,
  isKeyLogged: boolean,
): readonly StoryEvent[] {
  const { served, via, at, role, although } = findServer(offending, sources);
  const { node } = served;
  if (node === undefined) return [];
  const event = {
    ...linksToOperation(served, sources.messages),
    at: afterLines(at),
    score: scores.answer,
    subject: node,
  };
  const name = effectsOf(offending).target === 'transaction' ? `transaction #${offending.id}` : offending.f;
  const how = isLocal(offending, sources) ? ' without waiting for another node' : '';
  const answered = (rest: string): ReturnType<typeof inRole> =>
    inRole(role, (as) => withRest(`answered process ${offending.process}'s ${name}${via}`, as + how + rest));
  if (although !== '') return [{ ...event, evidence: 'unsafe-response', ...answered(although) }];
  if (isKeyLogged || missed === undefined) return [];
  const acknowledged = findServer(missed, sources).served;
  if (role?.leads !== true && findUnreachable(acknowledged, sources).includes(node)) {
    const why = `, after being unreachable when ${acknowledged.node} completed the ${phrase(missed, 'noun')}`;
    return [{ ...event, evidence: isLocal(offending, sources) ? 'unsafe-response' : undefined, ...answered(why) }];
  }
  return role?.leads === false ? [{ ...event, ...answered('') }] : [];
}

/** Describes a read of a register that returned a value before any node had applied it. */
function unappliedValueEvent(read: Operation, sources: StorySources): readonly StoryEvent[] {
  const { changes, messages } = sources;
  const { f, process, output } = read;
  const {
    served: { node },
    at,
  } = findServer(read, sources);
  if (node === undefined || f !== 'read' || typeof output !== 'number' || changes.length === 0) return [];
  if (changes.some((one) => one.value === valueId(output) && one.at <= at)) return [];
  const action = `answered process ${process}'s read with ${output}, which no node had applied`;
  const links = linksToOperation(read, messages);
  return [{ ...links, at: afterLines(at), score: scores.answer, evidence: 'unsafe-response', subject: node, action }];
}

/** Returns the messages between nodes that contain an object with all the arguments of an operation's request. */
function findCopies(operation: Operation, { messages, nodes }: StorySources): readonly TracedMessage[] {
  const request = messagesOf(operation, messages).find(({ from }) => from === clientId(operation.process));
  const fields = scalarFields(request?.body ?? '').filter((field) => !/^"(?:type|msg_id)"/.test(field));
  if (fields.length < 2) return [];
  const isCopy = (object: string): boolean => fields.every((field) => scalarFields(object).includes(field));
  return messages.filter(
    ({ from, to, sentAt, body }) =>
      sentAt >= operation.invokedAt &&
      nodes.includes(from) &&
      nodes.includes(to) &&
      body.match(/\{[^{}]*\}/g)?.some(isCopy),
  );
}

const scalarFields = (json: string): readonly string[] => json.toLowerCase().match(/"\w+":(?:"[^"]*"|[\w.-]+)/g) ?? [];

/** The number of recent writes of the key whose copies are traced. */
const maxTracedWrites = 30;

function copyEvents(offending: Operation, missed: Operation | undefined, sources: StorySources): readonly StoryEvent[] {
  const { operations, focus } = sources;
  const recent = operations.filter(
    (one) => one.key === offending.key && one.invokedAt >= focus.firstInvocation && one.called < offending.returned,
  );
  const writes = [...recent, ...focus.evidence].filter((one) => !effectsOf(one).readOnly).slice(-maxTracedWrites);
  return [...new Map(writes.map((one) => [one.id, one])).values()].flatMap((write) => {
    const copies = findCopies(write, sources);
    const isReplication = ({ from, sentAt, body }: TracedMessage): boolean =>
      body.includes('[') && roleAt(sources.roles, from, sentAt + logPrecision)?.leads === true;
    const replicated = copies.filter((one) => isReplication(one) && one.sentAt < write.completedAt);
    const forwarded = copies.filter(
      ({ from, sentAt, body }) =>
        from === write.node && !body.includes('[') && roleAt(sources.roles, from, sentAt)?.leads !== true,
    );
    const isRelevant = focus.evidence.some(({ id }) => id === write.id);
    const isSource = effectsOf(write).attempts.some(({ value }) =>
      effectsOf(offending).reads.some((read) => read.value === value),
    );
    // A refusal does not reveal the value, so any write since the last known value may explain it.
    const mayExplain = effectsOf(offending).refused && write.called > (missed?.returned ?? Infinity);
    return [
      ...(write.id === missed?.id ? replicationEvent(write, replicated) : []),
      ...(write.type === 'fail'
        ? rejectionEvent(write, replicated, sources, isRelevant || isSource || mayExplain)
        : []),
      ...(write.id === offending.id || isSource || mayExplain ? repetitionEvent(write, forwarded) : []),
    ];
  });
}

const recipientsOf = (copies: readonly TracedMessage[]): readonly string[] =>
  [...new Set(copies.map(({ to }) => to))].toSorted();

/** Says which nodes a write had reached when it was acknowledged. */
function replicationEvent(write: Operation, copies: readonly TracedMessage[]): readonly StoryEvent[] {
  const arrived = copies.filter(({ receivedAt }) => (receivedAt ?? Infinity) < write.completedAt);
  const [first] = arrived;
  if (first === undefined) return [];
  const own = arrived.filter(({ from }) => from === first.from);
  return [
    {
      at: afterLines(first.sentAt),
      score: scores.copies,
      subject: first.from,
      action: `replicated the ${phrase(write, 'noun')} to ${joinNames(recipientsOf(own))}`,
      actors: [first.from, ...recipientsOf(own)],
      messages: own.slice(0, 4).map(({ id }) => id),
    },
  ];
}

/** Describes a write that was reported as a definite failure, although it could still take effect. */
function rejectionEvent(
  write: Operation,
  copies: readonly TracedMessage[],
  { messages, focus }: StorySources,
  isRelevant: boolean,
): readonly StoryEvent[] {
  const [first] = copies;
  const response = findResponse(write, messages);
  if (first === undefined || response?.type !== 'error') return [];
  return [
    {
      ...linksToOperation(write, messages),
      at: afterLines(response.sentAt),
      score: isRelevant ? scores.evidence : scores.furtherEvidence,
      evidence: isRelevant ? 'rejected-write' : undefined,
      subject: response.from,
      action: `rejected ${nameOperation(write)} with ${errorText(response, focus)}, a definite failure, after ${first.from} had sent it to ${joinNames(recipientsOf(copies))} in ${first.type}`,
    },
  ];
}

/** Describes a request that a follower forwarded more than once. */
function repetitionEvent(write: Operation, copies: readonly TracedMessage[]): readonly StoryEvent[] {
  const groups = groupBy(
    copies.filter(({ receivedAt }) => receivedAt !== null),
    ({ type }) => type,
  );
  const repeated = [...groups.values()].find((group) => group.some((one) => one.sentAt > group[0].sentAt));
  if (repeated === undefined) return [];
  const [{ from, type, sentAt }] = repeated;
  return [
    {
      at: Math.max(...repeated.map((one) => one.sentAt)),
      from: sentAt,
      score: scores.copies,
      evidence: 'duplicate',
      subject: from,
      action: `sent ${nameOperation(write)} more than once: ${joinNames(recipientsOf(repeated))} received it in ${repeated.length} ${type} messages`,
      actors: [from, ...recipientsOf(repeated)],
      messages: repeated.slice(0, 4).map(({ id }) => id),
    },
  ];
}
