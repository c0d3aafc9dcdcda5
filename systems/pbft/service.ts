/** The replicated service: a key-value map, and the last reply to each client, which deduplicates requests (4.1). */
import type { Json } from '../../src/core/json.ts';
import type { RequestBody, ResponseBody } from '../../src/protocol/wire.ts';
import { type SnapshotItem, executeOperation } from '../shared/key-value-machine.ts';
import { readResponse } from '../shared/register.ts';
import { checkSupported, isError, parseRegisterRequest, parseTransaction } from '../shared/requests.ts';
import { SessionTable } from '../shared/sessions.ts';
import type { Request } from './messages.ts';

export const operations: readonly string[] = ['read', 'write', 'cas', 'txn'];

export class Service {
  readonly #values = new Map<string, Json>();
  /**
   * The last reply to each client. Entries are never evicted, because a Byzantine primary could then replay the evicted
   * client's requests.
   */
  readonly #replies = new SessionTable(Infinity);

  peek(key: string): Json {
    return this.#values.get(key) ?? null;
  }

  /** Whether this request, or a later one of its client, has been executed. */
  hasExecuted({ client, timestamp }: Request): boolean {
    return timestamp <= (this.#replies.get(client)?.sequence ?? 0);
  }

  /** Returns the cached reply if this is the client's most recently executed request, and otherwise null. */
  cachedReply({ client, timestamp }: Request): ResponseBody | null {
    const last = this.#replies.get(client);
    return last?.sequence === timestamp ? last.response : null;
  }

  executeOnce(request: Request): void {
    if (this.hasExecuted(request)) return;
    this.#replies.use(request.client, { sequence: request.timestamp, response: this.#respond(request.operation) });
  }

  items(): readonly SnapshotItem[] {
    const values = Array.from(this.#values, ([key, value]): SnapshotItem => ({ kind: 'value', key, value }));
    return [...values, ...this.#replies.items()];
  }

  restore(items: readonly SnapshotItem[]): void {
    this.#values.clear();
    for (const item of items) if (item.kind === 'value') this.#values.set(item.key, item.value);
    this.#replies.restore(items);
  }

  #respond(body: RequestBody): ResponseBody {
    const parse = body.type === 'txn' ? parseTransaction : parseRegisterRequest;
    const operation = checkSupported('pbft', body, operations) ?? parse(body);
    if (isError(operation)) return operation;
    if (operation.type === 'read') return readResponse(operation.key, this.#values.get(operation.key));
    const { changed, answer } = executeOperation(operation, this.#values);
    for (const [key, value] of changed) this.#values.set(key, value);
    return answer;
  }
}
