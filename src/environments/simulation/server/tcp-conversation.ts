/**
 * Follows the requests and replies of one TCP connection, and gives each message its site. A site is a kind of message
 * that a fault can target, such as the `COMMIT` requests from the service `api` to the service `db`.
 */
import { createHash } from 'node:crypto';
import type { MessageRole, ReplyKind, SeenSite } from '../../../core/messages.ts';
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

const handshake = /^(?:login|auth|hello|ping|info|client|select \?$|select$|empty query)/i;
const read = /^(?:select (?!.*(?:\w\(|\bfor ))|(?:get|mget|hget|hgetall|lrange|smembers|exists) (?!\/))/i;

interface Request {
  readonly whole: string;
  readonly role: MessageRole;
}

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
  readonly #inFlight: (readonly Request[])[] = [];
  /**
   * The requests that the server is assumed to be answering. The list stays the same until new requests arrive, because
   * a reply may take several writes.
   */
  #asked: readonly Request[] = [];
  #isAnswered = false;
  #transaction: 'none' | 'unchanged' | 'changed' = 'none';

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
  request(bytes: Buffer): readonly SeenSite[] {
    if (this.#names === undefined || startsTls(bytes)) this.#names = recognize(bytes);
    const requests = this.#names.requests(bytes).map((name) => {
      const previous = `${this.#wasEmpty ? 'an empty ' : ''}${this.#previous}`;
      this.#previous = name;
      this.#wasEmpty = false;
      return {
        whole: commit.test(name) && previous !== '' ? `${name} after ${previous}` : name,
        role: this.#classify(name),
      };
    });
    this.#inFlight.push(requests);
    return requests.map((request) => toSite(this.#caller, this.#server, request));
  }

  /** Records that the caller's oldest write in flight has reached the server. Must be called for each write. */
  arrived(): void {
    const requests = this.#inFlight.shift() ?? [];
    if (requests.length === 0) return;
    const all = [...(this.#isAnswered ? [] : this.#asked), ...requests];
    this.#asked = [...new Map(all.map((one) => [one.whole, one])).values()];
    this.#isAnswered = false;
  }

  reply(bytes: Buffer): readonly SeenSite[] {
    if (switchesProtocol(bytes)) this.#names = opaque;
    const kind = this.#names?.reply(bytes) ?? null;
    if (kind === null) return [];
    this.#isAnswered = true;
    if (kind === 'empty' && this.#inFlight.length === 0 && this.#asked.length === 1) this.#wasEmpty = true;
    return this.#asked.map((request) => toSite(this.#server, this.#caller, request, kind));
  }

  #classify(name: string): MessageRole {
    const before = this.#transaction;
    if (handshake.test(name)) return 'handshake';
    if (/^(?:commit|end|rollback)$/i.test(name)) {
      this.#transaction = 'none';
      return before === 'unchanged' || /^rollback/i.test(name) ? 'read' : 'durable';
    }
    if (/^(?:begin|start transaction)[^;]*$/i.test(name)) this.#transaction = 'unchanged';
    else if (read.test(name)) return 'read';
    else if (before !== 'none') this.#transaction = 'changed';
    return this.#transaction === 'none' ? 'durable' : 'in-transaction';
  }
}

function toSite(from: string, to: string, { whole, role }: Request, reply?: ReplyKind): SeenSite {
  const hash = (...prefix: readonly number[]): string =>
    createHash('sha256')
      .update(JSON.stringify([...prefix, from, to, whole, reply]))
      .digest('hex')
      .slice(0, 6);
  // The prefix keeps current ids apart from former ones, which may stand for other messages of the same name.
  const [id, formerIds] = [hash(2), [hash()]];
  const name = redact(whole).replaceAll(/[^ -_a-~]/g, '');
  const request = name.length > maxNameLength ? `${name.slice(0, maxNameLength - 3)}...` : name;
  return {
    id,
    role,
    formerIds,
    from,
    to,
    request,
    ...(reply && { reply }),
    ...(whole === opaqueRequest && { isOpaque: true }),
  };
}
