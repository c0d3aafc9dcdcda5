/**
 * Describes the writes that no parser can read by their cause, their position among the writes of that cause, and their
 * size. It never sees their bytes, so no name can contain a payload or a password.
 */
import { testClients } from '../../../core/observed/messages.ts';
import { type UnreadSite, toExactSize } from '../../../core/observed/unread-sites.ts';
import type { Chain } from './causes.ts';
import type { Side } from './protocols/protocol.ts';

/** Later messages of a chain have no position, so that a loop gets a limited number of sites. */
const maxPosition = 30;

/** All later replies to one message share this number. */
const maxReplyNumber = 3;

/** For each chain, the number of its messages from one service to another, and the size of the last one. */
const progress = new WeakMap<Chain, Map<string, { readonly count: number; readonly size: number }>>();

/** The unread messages of one connection. */
export class UnreadMessages {
  readonly #names: Readonly<Record<Side, string>>;
  readonly #opener: Chain | undefined;
  /** The caller's last message of each chain, and the number of replies that it has had. */
  readonly #asked = new WeakMap<Chain, { readonly request: UnreadSite; replies: number }>();

  constructor(names: Readonly<Record<Side, string>>, opener: Chain | undefined) {
    this.#names = names;
    this.#opener = opener;
  }

  /**
   * A write of the server is a reply if the caller has written in the same chain. Returns null for the greeting to a
   * health check, which may only be probing the port.
   */
  describe(side: Side, chain: Chain, size: number): UnreadSite | null {
    const asked = side === 'server' ? this.#asked.get(chain) : undefined;
    if (asked !== undefined) {
      const sizes = { ...asked.request.sizes, reply: toExactSize(size) };
      return { ...asked.request, replyNumber: Math.min(++asked.replies, maxReplyNumber), sizes };
    }
    if (side === 'server' && this.#names.caller === testClients && chain === this.#opener) return null;
    const request = this.#describeNext(side, chain, size);
    if (side === 'caller') this.#asked.set(chain, { request, replies: 0 });
    return request;
  }

  #describeNext(side: Side, chain: Chain, size: number): UnreadSite {
    const { cause } = chain;
    const isConnecting = chain === this.#opener;
    const link = JSON.stringify([this.#names, side, isConnecting]);
    const links = progress.get(chain) ?? new Map();
    const { count = 0, size: previous = 0 } = links.get(link) ?? {};
    progress.set(chain, links.set(link, { count: count + 1, size }));
    const common = { cause, ...(isConnecting && { isConnecting }) };
    const request = toExactSize(size);
    // A worker that drains a queue sends the same request at many positions. The size of its previous message says
    // more: it tells the commit after a job from the commit after an empty poll.
    return count < maxPosition && (cause.kind !== 'timer' || isConnecting)
      ? { ...common, position: count + 1, sizes: { request } }
      : { ...common, sizes: { request, previous: toExactSize(previous) } };
  }
}
