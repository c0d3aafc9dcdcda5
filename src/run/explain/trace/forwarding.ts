/** Follows a request from the node that a client called to the node that answered it. */
import { type Operation, effectsOf } from 'knossos-ts';
import { clientId } from '../../../protocol/wire.ts';
import type { TracedMessage } from '../../../report/message-trace.ts';
import { findKeyIn } from './focus.ts';
import { messagesOf } from './operation-events.ts';
import { type StorySources, logPrecision, roleAt } from './story-event.ts';

export const findResponse = (operation: Operation, messages: readonly TracedMessage[]): TracedMessage | undefined =>
  messagesOf(operation, messages).findLast(({ to }) => to === clientId(operation.process));

/**
 * How long after its invocation a call may still be forwarded, in nanoseconds. The limit is needed because an
 * indeterminate call never completes.
 */
const maxCallTime = 5e9;

/**
 * Returns the forwarded request and the leader's reply, or null if the client's node answered by itself. A request
 * counts as forwarded if the node is not the leader, sends the operation's key to the leader, and gets a message from
 * the leader before responding to the client.
 */
export function followForwarding(
  operation: Operation,
  { messages, roles, operations }: Pick<StorySources, 'messages' | 'roles' | 'operations'>,
): { readonly request: TracedMessage; readonly reply: TracedMessage } | null {
  const { node = '', invokedAt, completedAt } = operation;
  const leads = (one: string, at: number): boolean => roleAt(roles, one, at - logPrecision)?.leads === true;
  const respondedAt = findResponse(operation, messages)?.sentAt ?? completedAt;
  const keys = effectsOf(operation).keys.filter((key) => typeof key === 'string');
  const own = messages.filter(
    ({ sentAt, receivedAt }) => sentAt >= invokedAt && (receivedAt ?? Infinity) <= respondedAt,
  );
  const request = own.findLast(
    (one) =>
      one.from === node &&
      !leads(node, one.sentAt) &&
      leads(one.to, one.receivedAt ?? 0) &&
      findKeyIn(one, { keys }) !== undefined,
  );
  if (request === undefined || leads(node, respondedAt)) return null;
  // Give up if the node had another call on the same key pending, because the message may belong to that call.
  const hasRival = operations.some(
    (one) =>
      one.id !== operation.id &&
      one.node === node &&
      one.key === operation.key &&
      one.invokedAt <= request.sentAt &&
      one.completedAt >= request.sentAt &&
      one.invokedAt >= invokedAt - maxCallTime,
  );
  if (hasRival) return null;
  const reply = own.findLast(
    ({ from, to, sentAt }) => from === request.to && to === node && sentAt >= (request.receivedAt ?? 0),
  );
  return reply === undefined ? null : { request, reply };
}
