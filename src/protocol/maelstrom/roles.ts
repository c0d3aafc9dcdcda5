/**
 * Infers a node's role and term from its messages, because a program cannot be inspected. The result is used to target
 * faults and label diagrams; no verdict depends on it.
 */
import type { Inspection } from '../../core/inspection.ts';
import type { SystemOptions } from '../protocol.ts';
import type { JsonObject } from './envelope.ts';

const replicationType = /append.?entr|^append$|heartbeat|replicat/i;
const responseType = /(?:ok|res|resp|response|reply|result|ack)$/i;

export class RoleInference {
  /** The type of the messages that only a leader sends. If empty, such messages are recognized heuristically. */
  readonly #leaderType: string;
  readonly #termField: string;
  #role = 'follower';
  #term = 0;
  /** Many protocols have terms or heartbeats but no leader, so roles are reported only once a leader has been seen. */
  #hasSeenLeader = false;

  constructor({ values }: SystemOptions) {
    this.#leaderType = String(values['leader-message']);
    this.#termField = String(values['term-field']);
  }

  get inspection(): Pick<Inspection, 'role' | 'term'> {
    if (!this.#hasSeenLeader) return { role: 'up' };
    return this.#term === 0 ? { role: this.#role } : { role: this.#role, term: this.#term };
  }

  sent(body: JsonObject): void {
    const term = this.#termOf(body);
    if (this.#isFromLeader(body, term)) return this.#become('leader', term);
    if (term === null) return;
    if (isRequest(body) && /vote/i.test(body['type'] as string)) this.#become('candidate', term);
    else if (term > this.#term) this.#become('follower', term);
  }

  received(body: JsonObject): void {
    const term = this.#termOf(body);
    if (!this.#isFromLeader(body, term)) return;
    if (term === null || term > this.#term || (term === this.#term && this.#role !== 'leader'))
      this.#become('follower', term);
  }

  #become(role: string, term: number | null): void {
    this.#role = role;
    this.#term = term ?? this.#term;
  }

  #termOf(body: JsonObject): number | null {
    const term = body[this.#termField];
    return typeof term === 'number' ? term : null;
  }

  #isFromLeader(body: JsonObject, term: number | null): boolean {
    const isFromLeader =
      this.#leaderType === ''
        ? term !== null && isRequest(body) && replicationType.test(body['type'] as string)
        : body['type'] === this.#leaderType;
    this.#hasSeenLeader ||= isFromLeader;
    return isFromLeader;
  }
}

const isRequest = ({ type, in_reply_to: request }: JsonObject): boolean =>
  typeof type === 'string' && !request && !responseType.test(type);
