/**
 * Tracks the unread connections of a network sweep: those whose protocol harness cannot parse. Different requests on
 * such a connection may look alike, and then only one of them gets each fault. A sweep that passes therefore names
 * these connections. It must also have tested a fault on each write operation that uses one.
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

/**
 * Returns a sentence for each write operation that uses a connection that harness cannot parse, if no fault at the
 * operation's messages on that connection got a verdict.
 */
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
