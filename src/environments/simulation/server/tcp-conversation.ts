/**
 * Follows the requests and replies of one TCP connection, and gives each message its site. A site is a kind of message
 * that a fault can target, such as the `COMMIT` requests from the service `api` to the service `db`.
 */
import { createHash } from 'node:crypto';
import type { MessageSite, ReplyKind } from '../../../core/messages.ts';
import { redact } from '../../../core/secrets.ts';
import { type MessageNames, opaque, opaqueRequest, recognize, startsTls, switchesProtocol } from './message-names.ts';

const maxNameLength = 70;

/**
 * Matches the requests that commit a transaction. Faults target messages by name, but all commits look alike. The name
 * of a commit therefore includes the previous request, and whether the reply to that request was empty.
 *
 * For example, a worker that polls a table for jobs commits after every poll, and most polls find nothing. The longer
 * name lets a fault target the rare commit that follows real work.
 */
const commit = /^(?:commit|end|exec)$/i;

export class TcpConversation {
  readonly #caller: string;
  readonly #server: string;
  #names: MessageNames | undefined;
  #previous = '';
  /** Whether the previous request has had an empty reply. */
  #wasEmpty = false;
  /**
   * The names of the requests that the caller has sent but the server has not received yet, with one entry per write.
   */
  readonly #inFlight: (readonly string[])[] = [];
  /**
   * The requests that the server is assumed to be answering. The list stays the same until new requests arrive, because
   * a reply may take several writes.
   */
  #asked: readonly string[] = [];
  #isAnswered = false;

  /**
   * `caller` is the name of the service that opened the connection, and `server` the name of the service that accepted
   * it.
   */
  constructor(caller: string, server: string) {
    this.#caller = caller;
    this.#server = server;
  }

  /**
   * Records a write of the caller, and returns the site of each request in it. Pipelined requests give several sites.
   */
  request(bytes: Buffer): readonly MessageSite[] {
    if (this.#names === undefined || startsTls(bytes)) this.#names = recognize(bytes);
    const requests = this.#names.requests(bytes).map((name) => {
      const previous = `${this.#wasEmpty ? 'an empty ' : ''}${this.#previous}`;
      this.#previous = name;
      this.#wasEmpty = false;
      return commit.test(name) && previous !== '' ? `${name} after ${previous}` : name;
    });
    this.#inFlight.push(requests);
    return requests.map((request) => toSite(this.#caller, this.#server, request));
  }

  /** Records that the caller's oldest write in flight has reached the server. Must be called for each write. */
  arrived(): void {
    const requests = this.#inFlight.shift() ?? [];
    if (requests.length === 0) return;
    this.#asked = [...new Set([...(this.#isAnswered ? [] : this.#asked), ...requests])];
    this.#isAnswered = false;
  }

  reply(bytes: Buffer): readonly MessageSite[] {
    if (switchesProtocol(bytes)) this.#names = opaque;
    const kind = this.#names?.reply(bytes) ?? null;
    if (kind === null) return [];
    this.#isAnswered = true;
    if (kind === 'empty' && this.#inFlight.length === 0 && this.#asked.length === 1) this.#wasEmpty = true;
    return this.#asked.map((request) => toSite(this.#server, this.#caller, request, kind));
  }
}

function toSite(from: string, to: string, whole: string, reply?: ReplyKind): MessageSite {
  const id = createHash('sha256')
    .update(JSON.stringify([from, to, whole, reply]))
    .digest('hex')
    .slice(0, 6);
  const name = redact(whole).replaceAll(/[^ -_a-~]/g, '');
  const request = name.length > maxNameLength ? `${name.slice(0, maxNameLength - 3)}...` : name;
  return { id, from, to, request, ...(reply && { reply }), ...(whole === opaqueRequest && { isOpaque: true }) };
}
