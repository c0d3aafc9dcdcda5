/**
 * The connections of a network sweep that no parser could read. Different requests on such a connection may share a
 * site, and only one of them gets each fault. A pass therefore has to name these connections, and to meet one more
 * condition on them.
 */
import { groupBy } from '../../../core/group-by.ts';
import type { MessageSite } from '../../../core/observed/messages.ts';

/** Stands for all TCP connections that the service `from` opens to the service `to`. */
export interface UnreadConnection {
  readonly from: string;
  readonly to: string;
}

export interface UnreadConnections {
  readonly count: number;
  readonly connections: readonly UnreadConnection[];
}

/** What this module needs to know about a case that has run. */
export interface UnreadCase {
  readonly message: MessageSite;
  /** Whether the fault was injected, and the claims were then checked. */
  readonly isJudged: boolean;
  readonly isOfWrite?: true | undefined;
}

const connectionOf = ({ from, to, reply }: MessageSite): UnreadConnection =>
  reply === undefined ? { from, to } : { from: to, to: from };

export const nameConnection = ({ from, to }: UnreadConnection): string => `${from} to ${to}`;

export function listUnreadConnections(sites: readonly MessageSite[]): UnreadConnections {
  const all = sites.filter(({ unread }) => unread !== undefined).map(connectionOf);
  const connections = [...groupBy(all, nameConnection)]
    .toSorted(([one], [other]) => (one < other ? -1 : 1))
    .map(([, [first]]) => first);
  return { count: connections.length, connections };
}

/** Returns a sentence for each writing operation that uses an unread connection, but has had no judged fault on it. */
export function explainUntestedWrites(cases: readonly UnreadCase[]): readonly string[] {
  const uses = groupBy(
    cases.filter(({ isOfWrite }) => isOfWrite === true),
    ({ message }) => JSON.stringify([connectionOf(message), message.unread?.cause?.f]),
  );
  return [...uses.values()].flatMap((own) => {
    // A fault while a connection is being opened says little about the operation's own messages.
    const established = own.filter(({ message }) => message.unread?.isConnecting !== true);
    if ((established.length > 0 ? established : own).some(({ isJudged }) => isJudged)) return [];
    const [{ message }] = own;
    return `The connection from ${nameConnection(connectionOf(message))} is unread, and no fault at the messages of \`${message.unread?.cause?.f}\` on it had a verdict, so that operation was not tested there. See site ${(established[0] ?? own[0]).message.id} in the table.`;
  });
}
