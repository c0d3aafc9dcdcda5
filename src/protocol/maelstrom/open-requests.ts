/** Checks the replies of node programs against the requests that clients are waiting for. */
import type { RequestBody, ResponseBody } from '../wire.ts';
import type { ProgramApi } from '../system.ts';
import type { JsonObject } from './envelope.ts';

/** All nodes of a cluster share one instance, because any node may answer a request. */
export class OpenRequests {
  readonly #api: ProgramApi;
  /** The latest request of each client, or null once it has been answered. */
  readonly #requests = new Map<string, RequestBody | null>();
  readonly #latestIds = new Map<string, number>();
  #hasAnswer = false;

  constructor(api: ProgramApi) {
    this.#api = api;
  }

  /** Whether any request has been answered. */
  get hasAnswer(): boolean {
    return this.#hasAnswer;
  }

  /**
   * Records a request, unless a later request from the same client is already recorded. Requests can be reordered, for
   * example at a paused node.
   */
  open(client: string, request: RequestBody): void {
    const id = request['msg_id'] as number;
    if (id < (this.#latestIds.get(client) ?? 0)) return;
    this.#latestIds.set(client, id);
    this.#requests.set(client, request);
  }

  /**
   * Handles a message to a client. Returns whether it answers the client's request; other messages are ignored, as in
   * Maelstrom. For a malformed reply, returns an error text to put after the node's name.
   */
  answer(client: string, reply: JsonObject): boolean | string {
    const request = this.#requests.get(client);
    if (request === undefined)
      return `sent a message to the client ${client}, which does not exist; reply to the "src" of the request`;
    if (request === null) return false;
    const mistake = findReplyMistake(request, reply);
    if (mistake !== null) return mistake;
    if (reply['in_reply_to'] !== request['msg_id']) return false;
    this.#requests.set(client, null);
    this.#hasAnswer = true;
    const problem = reply['type'] === 'error' ? null : this.#api.checkReply(request, reply as ResponseBody);
    return problem === null ? true : `answered ${request.type} with a reply in which ${problem}`;
  }
}

/** Checks the type and the `in_reply_to` of a message to the sender of `request`. */
export function findReplyMistake(request: RequestBody, { type, in_reply_to: id }: JsonObject): string | null {
  const expected = `${request.type}_ok`;
  if (typeof id !== 'number' && type === expected)
    return `sent ${expected} without a number in "in_reply_to"; copy the request's "msg_id" into the body of the reply`;
  // A client numbers its requests from 1. A reply to an earlier id is no mistake: it may be a late reply to a request
  // that timed out.
  if (typeof id === 'number' && type === expected && (id < 1 || id > (request['msg_id'] as number)))
    return `answered ${request.type} with an "in_reply_to" that is not the request's "msg_id"`;
  if (id !== request['msg_id'] || type === expected || type === 'error') return null;
  const given = type === undefined ? 'no "type"' : `the type ${JSON.stringify(type)}`;
  return `answered ${request.type} with ${given} instead of "${expected}"`;
}
