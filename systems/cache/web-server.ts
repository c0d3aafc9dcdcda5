/**
 * The web server, which runs the look-aside logic (section 2). A read asks the cache, and on a miss asks the database
 * and fills the cache. A write goes to the database. Every node is the web server for its own clients, so that this
 * traffic flows between nodes and is exposed to faults.
 */
import type { NodeId } from '../../src/core/ids.ts';
import type { Json } from '../../src/core/json.ts';
import { type Instant, plus } from '../../src/core/time.ts';
import { codes } from '../../src/protocol/outcomes.ts';
import type { NodeContext, RequestId } from '../../src/protocol/protocol.ts';
import { type RequestBody, type ResponseBody, errorBody } from '../../src/protocol/wire.ts';
import { readResponse } from '../shared/register.ts';
import { checkSupported, isError, parseRegisterRequest } from '../shared/requests.ts';
import { type Step, type ToWebServer, cacheOf, databaseOf } from './messages.ts';
import type { Settings } from './settings.ts';

export const operations: readonly string[] = ['read', 'write'];

/** The stage of a request, named after the message that awaits a reply. */
type Stage =
  | { readonly type: 'get' }
  | { readonly type: 'select'; readonly token: string | null }
  | { readonly type: 'update'; readonly value: Json };

interface OpenRequest {
  readonly id: RequestId;
  readonly key: string;
  readonly deadline: Instant;
  stage: Stage;
}

export class WebServer {
  readonly #nodes: readonly NodeId[];
  readonly #incarnation: number;
  readonly #settings: Settings;
  /** The open requests, oldest first. */
  readonly #open = new Map<RequestId, OpenRequest>();

  constructor({ nodes, life }: NodeContext, settings: Settings) {
    this.#nodes = nodes;
    this.#incarnation = life;
    this.#settings = settings;
  }

  onRequest(id: RequestId, body: RequestBody, step: Step): void {
    const parsed = checkSupported('cache', body, operations) ?? parseRegisterRequest(body);
    if (isError(parsed)) return step.effects.reply(id, parsed);
    const stage: Stage = parsed.type === 'write' ? { type: 'update', value: parsed.value } : { type: 'get' };
    const request = { id, key: parsed.key, deadline: plus(step.now.monotonic, this.#settings.timeout), stage };
    this.#open.set(id, request);
    this.#ask(request, stage, step);
  }

  onReply(reply: ToWebServer, step: Step): void {
    const request = reply.ticket.incarnation === this.#incarnation ? this.#open.get(reply.ticket.id) : undefined;
    if (request === undefined) return;
    const { key, stage } = request;
    switch (reply.type) {
      case 'hit':
        return this.#finish(request, readResponse(key, reply.content.value), step);
      case 'miss':
        // Ignore a lease token that arrives after the database was queried. A lease covers only a value that was
        // selected after the lease was granted.
        if (stage.type === 'get') this.#ask(request, { type: 'select', token: reply.token }, step);
        return;
      case 'selected':
        if (stage.type === 'select' && stage.token !== null)
          step.send(cacheOf(key, this.#nodes), { type: 'set', key, content: reply.content, token: stage.token });
        return this.#finish(request, readResponse(key, reply.content.value), step);
      case 'updated':
        return this.#finish(request, { type: 'write_ok' }, step);
    }
  }

  onTimer(id: RequestId, step: Step): void {
    const request = this.#open.get(id);
    if (request === undefined) return;
    const { key, stage, deadline } = request;
    if (step.now.monotonic >= deadline) {
      // A write times out with an indefinite error, because the database may have committed it. A read fails
      // definitely.
      const error =
        stage.type === 'update'
          ? errorBody(codes.timeout, 'The database did not acknowledge the write')
          : errorBody(codes.temporarilyUnavailable, 'The database did not answer the read');
      return this.#finish(request, error, step);
    }
    if (stage.type !== 'get') return this.#ask(request, stage, step);
    step.effects.log?.(`reads ${key} from the database, because the cache ${cacheOf(key, this.#nodes)} did not reply`);
    this.#ask(request, { type: 'select', token: null }, step);
  }

  #ask(request: OpenRequest, stage: Stage, step: Step): void {
    const { id, key } = request;
    const ticket = { incarnation: this.#incarnation, id };
    request.stage = stage;
    step.effects.setTimer(`request ${id}`, this.#settings.resend);
    if (stage.type === 'get') return step.send(cacheOf(key, this.#nodes), { type: 'get', ticket, key });
    const database = databaseOf(this.#nodes);
    if (stage.type === 'select') return step.send(database, { type: 'select', ticket, key });
    const [oldest = id] = this.#open.keys();
    step.send(database, { type: 'update', ticket, key, value: stage.value, oldest });
  }

  #finish({ id }: OpenRequest, response: ResponseBody, { effects }: Step): void {
    this.#open.delete(id);
    effects.clearTimer(`request ${id}`);
    effects.reply(id, response);
  }
}
