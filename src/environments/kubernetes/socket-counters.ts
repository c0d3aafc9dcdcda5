/**
 * Finds a connection that still carries data between two pods. Behind source NAT or a proxy, neither end sees the
 * other's address, so the two ends are matched by their byte counts.
 */
import { type Pod, type Service, addressesOf } from './objects.ts';
import { serviceAddresses } from './partition-rules.ts';

export interface SocketCounters {
  /** The local and the remote address. */
  readonly id: string;
  readonly remote: string;
  readonly sent: number;
  readonly received: number;
}

/** Parses the output of `ss -Htin state established`, which has two lines per socket. */
export const parseCounters = (text: string): readonly SocketCounters[] =>
  [...text.matchAll(/^\d+ +\d+ +(\S+) +(\S+) *\n(.*)/gm)].map(([, local, remote = '', details = '']) => {
    const read = (name: string): number => Number(new RegExp(`\\b${name}:(\\d+)`).exec(details)?.[1] ?? 0);
    const host = remote
      .replace(/:\d+$/, '')
      .replaceAll(/[[\]]/g, '')
      .replace(/^::ffff:/i, '');
    return { id: `${local} ${remote}`, remote: host, sent: read('bytes_acked'), received: read('bytes_received') };
  });

/** The sockets of a pod at two times. */
export type Samples = readonly [before: readonly SocketCounters[], after: readonly SocketCounters[]];

type Range = readonly [number, number];

/**
 * Whether two ranges of byte counts overlap. One byte of slack allows for the SYN, which the connecting side counts.
 */
const overlap = ([from, to]: Range, [otherFrom, otherTo]: Range): boolean => from <= otherTo + 1 && otherFrom <= to + 1;

/**
 * Looks for a connection that carried data between two pods between their samples. Returns its remote address as the
 * first pod sees it, or null if there is no such connection. Sockets to the `unrelated` addresses are ignored.
 */
export function findLeak(one: Samples, other: Samples, unrelated: ReadonlySet<string>): string | null {
  const listActive = ([before, after]: Samples) =>
    after.flatMap(({ id, remote, sent, received }) => {
      const first = before.find((socket) => socket.id === id);
      if (first === undefined || unrelated.has(remote) || (sent === first.sent && received === first.received))
        return [];
      return { remote, sent: [first.sent, sent] as const, received: [first.received, received] as const };
    });
  const theirs = listActive(other);
  const leak = listActive(one).find(({ sent, received }) =>
    theirs.some((end) => overlap(sent, end.received) && overlap(received, end.sent)),
  );
  return leak?.remote ?? null;
}

/**
 * Returns the addresses of the `third` pods, and of the Services that lead to them but to neither pod of the `pair`. Both
 * pods may exchange the same heartbeats with a third one, so those connections would look like the two ends of a leak.
 */
export function listThirdAddresses(
  pair: readonly (Pod | undefined)[],
  third: readonly (Pod | undefined)[],
  servicesOf: (pod: Pod | undefined) => readonly Service[],
): readonly string[] {
  const ofPair = pair.flatMap(servicesOf).flatMap(serviceAddresses);
  const ofThird = third.flatMap(servicesOf).flatMap(serviceAddresses);
  return [...third.flatMap(addressesOf), ...ofThird.filter((address) => !ofPair.includes(address))];
}
