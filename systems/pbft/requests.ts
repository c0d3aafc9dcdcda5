/** The queue of requests that a replica has received and not yet executed (4.1). */
import type { NodeId } from '../../src/core/ids.ts';
import type { RequestId } from '../../src/protocol/protocol.ts';
import type { RequestBody } from '../../src/protocol/wire.ts';
import { malformed } from '../shared/requests.ts';
import type { Request, Signed } from './messages.ts';
import type { Replica } from './replica.ts';
import { isAuthentic } from './signatures.ts';

/** Maximum number of waiting clients. The requests of further clients are dropped until they are retransmitted. */
const maxPending = 1024;

export const encodeRequest = ({ operation, ...header }: Signed<Request>): RequestBody => ({ ...operation, ...header });

/** Returns null unless the request has a valid signature. */
export function decodeRequest(body: RequestBody): Signed<Request> | null {
  const { client, timestamp, signature, msg_id: _attempt, ...operation } = body;
  if (typeof client !== 'number' || typeof timestamp !== 'number' || typeof signature !== 'number') return null;
  const request = { client, timestamp, operation, signature };
  return isAuthentic(request) ? request : null;
}

export function onRequest(replica: Replica, id: RequestId, body: RequestBody): void {
  const request = decodeRequest(body);
  if (request === null) replica.effects.reply(id, malformed(body.type, 'a client, a timestamp and a valid signature'));
  else enqueue(replica, request, id);
}

export function onForward(replica: Replica, from: NodeId, requests: readonly Signed<Request>[]): void {
  if (!requests.every(isAuthentic)) return replica.reject(from, 'forward');
  for (const request of requests) enqueue(replica, request, null);
}

function enqueue(replica: Replica, request: Signed<Request>, replyTo: RequestId | null): void {
  if (replica.service.hasExecuted(request)) return reply(replica, request, replyTo);
  const known = replica.pending.get(request.client);
  if (known === undefined) {
    if (replica.pending.size < maxPending) replica.pending.set(request.client, { request, replyTo, isOverdue: false });
  } else if (request.timestamp > known.request.timestamp) {
    // The client has abandoned its previous request for a newer one. Update the entry in place, so that the view timer
    // does not restart.
    known.request = request;
    known.replyTo = replyTo;
  } else if (request.timestamp === known.request.timestamp) known.replyTo = replyTo ?? known.replyTo;
}

/** Answers and dequeues the client's pending request if it has been executed. */
export function answerIfExecuted(replica: Replica, client: number): void {
  const pending = replica.pending.get(client);
  if (pending === undefined || !replica.service.hasExecuted(pending.request)) return;
  replica.pending.delete(client);
  reply(replica, pending.request, pending.replyTo);
}

function reply({ service, effects }: Replica, request: Request, replyTo: RequestId | null): void {
  const response = service.cachedReply(request);
  if (replyTo !== null && response !== null) effects.reply(replyTo, response);
}
