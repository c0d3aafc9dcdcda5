/** Computes the ids of the kinds of message. Saved scripts depend on them. */
import { createHash } from 'node:crypto';
import type { MessageSite } from '../core/observed/messages.ts';
import type { UnreadSite } from '../core/observed/unread-sites.ts';

export const hashSite = (...facts: readonly unknown[]): string =>
  createHash('sha256').update(JSON.stringify(facts)).digest('hex').slice(0, 6);

/** Returns the id that the unread messages with this cause and position share, whatever their sizes. */
export const hashUnreadSite = (
  { from, to, reply }: Pick<MessageSite, 'from' | 'to' | 'reply'>,
  { cause, position, isConnecting, replyNumber }: UnreadSite,
): string => hashSite(from, to, reply, cause?.kind, cause?.f, position, isConnecting, replyNumber);
