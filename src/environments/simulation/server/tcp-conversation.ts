/** Follows the requests and replies of one TCP connection, and gives each message its site. */
import { createHash } from 'node:crypto';
import type { MessageSite, ReplyKind } from '../../../core/messages.ts';
import { redact } from '../../../core/secrets.ts';
import { type MessageNames, opaque, opaqueRequest, recognize, startsTls, switchesProtocol } from './message-names.ts';

const maxNameLength = 70;

/**
 * These requests end many different transactions, so they are told apart by the request before them, and by whether that
 * found a row. Otherwise, most faults at the commit of a polling worker would come when it has no job.
 */
const commit = /^(?:commit|end|exec)$/i;

export class TcpConversation {
  readonly #caller: string;
  readonly #server: string;
  #names: MessageNames | undefined;
  #previous = '';
  /** Whether the previous request has had an empty reply. */
  #wasEmpty = false;
  /** The requests of each write that has not arrived yet. */
  readonly #inFlight: (readonly string[])[] = [];
  /** The requests that the server's next write answers. Without new ones, it still answers the last. */
  #asked: readonly string[] = [];
  #isAnswered = false;

  /** `caller` has opened the connection. */
  constructor(caller: string, server: string) {
    this.#caller = caller;
    this.#server = server;
  }

  /** Returns several sites if the requests are pipelined. */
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

  /** Must be called when a write of the caller arrives. */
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
