/** Describes the messages that no parser can read, such as those with TLS, by their cause, position and size. */
import { formatCount, formatOrdinal } from '../format.ts';

/** What has led to a message, through any chain of services. */
export type MessageCause =
  /** `f` is the client function that was called. */
  | { readonly kind: 'call'; readonly f: string }
  /** `f` is set if a call of that function had reached the timer's host, and had not returned yet. */
  | { readonly kind: 'timer'; readonly f?: string | undefined }
  | { readonly kind: 'health-check'; readonly f?: undefined };

export interface UnreadSite {
  /** Missing for the site of a handshake, which is the same whatever has opened the connection. */
  readonly cause?: MessageCause | undefined;
  /**
   * The message's number, from 1, among those that the same call or timer has led to from this sender to this receiver. A
   * reply has the position of its request. Missing far into a chain, and for a timer's messages on an older connection.
   */
  readonly position?: number | undefined;
  /** Set if the same call or timer has opened the connection. */
  readonly isConnecting?: true | undefined;
  /** For a reply: its number among the replies to the same message, from 1. */
  readonly replyNumber?: number | undefined;
  /**
   * `request` is the size of the message, or of the message that it answers. `previous` is the size of the message
   * before that one, or 0, and stands in for a missing position. A missing size matches every message.
   */
  readonly sizes: { readonly [Name in SizeName]?: SizeRange | undefined };
}

export const sizeNames = ['request', 'previous', 'reply'] as const;

export type SizeName = (typeof sizeNames)[number];

/** A range of sizes in bytes. Without `max`, it is open. For a single message, all three numbers are its size. */
export interface SizeRange {
  readonly min: number;
  readonly max?: number | undefined;
  readonly typical: number;
}

export const toExactSize = (size: number): SizeRange => ({ min: size, max: size, typical: size });

/** Whether a single message belongs to the site. */
export function fitsSite(seen: UnreadSite, site: UnreadSite): boolean {
  const fitsSize = (name: SizeName): boolean => {
    const range = site.sizes[name];
    const size = seen.sizes[name]?.typical ?? 0;
    return range === undefined || (range.min <= size && size <= (range.max ?? Infinity));
  };
  const { cause = seen.cause } = site;
  return (
    seen.position === site.position &&
    seen.isConnecting === site.isConnecting &&
    seen.replyNumber === site.replyNumber &&
    seen.cause?.kind === cause?.kind &&
    (cause?.f === undefined || seen.cause?.f === cause.f) &&
    sizeNames.every(fitsSize)
  );
}

export function nameCause({ kind, f }: MessageCause): string {
  if (kind === 'health-check') return 'a health check';
  return kind === 'call' ? `\`${f}\`` : `a timer${f === undefined ? '' : ` during \`${f}\``}`;
}

/** Returns a phrase without sizes, such as ``2nd message of `buy` ``. A reply gets the phrase of its request. */
export function nameUnreadRequest({ cause, position, isConnecting }: UnreadSite): string {
  const isUncounted = cause?.kind === 'timer' && isConnecting !== true;
  const words = [
    position === undefined ? !isUncounted && 'later' : formatOrdinal(position),
    'message',
    cause && `of ${nameCause(cause)}`,
    isConnecting && 'on a new connection',
  ];
  return words.filter(Boolean).join(' ');
}

const formatSize = ({ min, max, typical }: SizeRange): string =>
  min === max ? formatCount(typical) : `about ${formatCount(Number(typical.toPrecision(2)))}`;

/** Returns a phrase such as ``reply to 2nd message of `buy` (about 120 bytes, answered with about 30)``. */
export function nameUnreadMessage(site: UnreadSite): string {
  const { replyNumber = 0, sizes } = site;
  const { request, previous, reply } = sizes;
  const isFirst = previous?.typical === 0;
  const details = [
    request && `${formatSize(request)} ${request.typical === 1 ? 'byte' : 'bytes'}`,
    // The previous size only tells sites apart. In a list of single messages, that message has a line of its own.
    previous && !isFirst && previous.min !== previous.max && `after one of ${formatSize(previous)}`,
    reply && `answered with ${formatSize(reply)}`,
  ];
  const answering = replyNumber === 0 ? '' : `${replyNumber > 1 ? `${formatOrdinal(replyNumber)} ` : ''}reply to `;
  const name = nameUnreadRequest(isFirst ? { ...site, position: 1 } : site);
  return `${answering}${name} (${details.filter(Boolean).join(', ')})`;
}
