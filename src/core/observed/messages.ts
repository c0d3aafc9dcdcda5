/**
 * Describes the messages between the services of a simulated store, and the faults that target a single message. A
 * message is the data of one TCP write.
 */
import { type UnreadSite, fitsSite, nameUnreadMessage } from './unread-sites.ts';

/**
 * A kind of message that a fault can target, such as the `COMMIT` requests from the service `api` to the service `db`.
 * All replicas of a service share the same sites.
 */
export interface MessageSite {
  /** A hash that identifies the site. It covers `from`, `to`, `reply`, and the unshortened form of `request`. */
  readonly id: string;
  /** The sender and the receiver. Each is the name of a Compose service or of a role, or else `testClients`. */
  readonly from: string;
  readonly to: string;
  /** The request without its data, such as `COMMIT` or `GET /orders/*`, or a phrase if the message is unread. */
  readonly request: string;
  /**
   * The kind of reply, if the message is a reply to `request`. Each kind is a separate site, because the receiver often
   * handles it with different code.
   */
  readonly reply?: ReplyKind | undefined;
  /** Set if no parser has read the message, for example because it uses TLS. */
  readonly unread?: UnreadSite | undefined;
}

/**
 * What a message does to the data. A reply has the role of its request.
 *
 * - `handshake`: a login, a ping, a heartbeat or a session setting.
 * - `read`: changes nothing and locks nothing. The end of a transaction that has only read is a read too.
 * - `in-transaction`: has no lasting effect unless a later message commits it.
 * - `durable`: may change lasting data. A message that cannot be classified has this role.
 */
export const messageRoles = ['handshake', 'read', 'in-transaction', 'durable'] as const;

export type MessageRole = (typeof messageRoles)[number];

/** One occurrence of a site. The same statement may run both inside and outside a transaction, so roles can differ. */
export interface SeenSite extends MessageSite {
  readonly role: MessageRole;
  /** Set if the write starts an HTTP/1 reply that reports no error. */
  readonly isHttpReply?: true | undefined;
  /**
   * The ids that earlier releases gave to this message; see `SiteAliases`. They may be hashes of payloads, so the field
   * is not enumerable, and nothing prints or saves it.
   */
  readonly aliases?: readonly string[];
}

/**
 * Whether an observed message is of the kind that a fault targets (`site`), such as a certain request from n1 to n2.
 */
export function isSite(seen: SeenSite, site: MessageSite): boolean {
  if (site.unread === undefined) return seen.id === site.id || seen.aliases?.includes(site.id) === true;
  const isSameWay = seen.from === site.from && seen.to === site.to && seen.reply === site.reply;
  return isSameWay && seen.unread !== undefined && fitsSite(seen.unread, site.unread);
}

/** Whether the fault can affect this message. */
export const isTarget = (seen: SeenSite, { site, effect }: Omit<MessageProblem, 'type'>): boolean =>
  isSite(seen, site) && (effect !== 'gateway' || seen.isHttpReply === true);

/** Returns the site without the facts of one occurrence, as plans and results store it. */
export const toStoredSite = ({ role: _role, isHttpReply: _isHttp, ...site }: SeenSite): MessageSite => site;

/** `push` is a message that a server sends without a request, such as a delivery. `request` then names the message. */
export const replyKinds = ['plain', 'empty', 'error', 'push'] as const;

export type ReplyKind = (typeof replyKinds)[number];

export const testClients = 'clients';

/** Stands for all established connections between services, which are reset at once. */
export const allConnections: MessageSite = { id: 'all', from: '', to: '', request: 'all connections' };

/**
 * `reset` drops the message and resets its connection. `hold` delays it, and all later ones on its connection, until
 * the fault is healed. `kill` kills its receiver before it arrives. `gateway` replaces an HTTP/1 reply by the status
 * 504, as a proxy does that has stopped waiting.
 */
export const messageEffects = ['reset', 'hold', 'kill', 'gateway'] as const;

export type MessageEffect = (typeof messageEffects)[number];

/** A fault that affects the next message that matches `site`. */
export interface MessageProblem {
  readonly type: 'message';
  readonly site: MessageSite;
  readonly effect: MessageEffect;
}

/** Returns a phrase such as ``reply to `COMMIT` ``. */
export function nameMessage({ from, request, reply, unread }: MessageSite): string {
  if (from === '') return request;
  if (unread !== undefined) return nameUnreadMessage(unread);
  if (reply === undefined) return `request \`${request}\``;
  if (reply === 'push') return `message \`${request}\``;
  return `${reply === 'plain' ? '' : `${reply} `}reply to \`${request}\``;
}

/** Returns the row of a site in a table, such as ``db to api: reply to `COMMIT` ``. */
export const describeSite = (site: MessageSite): string =>
  `${site.from && `${site.from} to ${site.to}: `}${nameMessage(site)}`;

/** Returns a clause such as ``db's reply to `COMMIT` was lost in a connection reset``. */
export function describeMessageProblem({ site, effect }: Omit<MessageProblem, 'type'>): string {
  if (site.id === allConnections.id) return 'all connections between the services were reset';
  const message = `${site.from}'s ${nameMessage(site)}`;
  if (effect === 'kill') return `${site.to} was killed before it got ${message}`;
  if (effect === 'gateway') return `${message} was replaced by a gateway's error 504`;
  return effect === 'hold' ? `${message} was delayed` : `${message} was lost in a connection reset`;
}
