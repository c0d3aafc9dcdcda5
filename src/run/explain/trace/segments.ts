/** Makes the TCP segments of a simulated store readable, without knowing the store's protocol. */
import { pluralize } from '../../../core/format.ts';
import { hideCredentials } from '../../../core/hide-credentials.ts';
import { redactCut } from '../../../core/secrets.ts';
import type { Body } from '../../../protocol/wire.ts';
import type { Segment } from '../../../report/message-trace.ts';
import { shorten } from './story-event.ts';

/** The body of a segment's frame. `text` has the first bytes of the data, in Latin-1. */
interface SegmentBody extends Body {
  readonly port: number;
  readonly connection: number;
  readonly bytes?: number;
  readonly text?: string;
}

const maxTextLength = 200;

/** Matches readable strings of at least eight characters. Shorter strings occur in binary data by chance. */
const longString = /[\w/][\w ./:=-]{7,}/g;

/** The number of bytes after a key that are shown, because they often hold its value. */
const bytesAfterKey = 10;

/**
 * Converts a frame's body to a TCP segment, and searches its data for the `keys`. Returns null for the calls of clients
 * and their results.
 */
export function toSegment(body: Body, keys: readonly string[]): Segment | null {
  if (!('port' in body && 'connection' in body)) return null;
  const { port, connection, bytes = 0, text: raw = '' } = body as SegmentBody;
  const isTruncated = raw.length < bytes;
  const data = hideCredentials(isTruncated ? redactCut(raw) : raw);
  // Truncated data may end in the middle of a character. In streaming mode, the decoder ignores such an incomplete
  // character.
  const decoded = new TextDecoder().decode(Buffer.from(data, 'latin1'), { stream: isTruncated });
  const isBinary = /\uFFFD|[^\P{C}\t\r\n]/u.test(decoded);
  const found = findKey(isTruncated ? data.replace(/\w+$/, '') : data, keys);
  let text = `${decoded.replaceAll(/\s+/g, ' ').trim()}${isTruncated ? '…' : ''}`;
  if (isBinary) text = found?.excerpt ?? data.match(longString)?.join(' … ') ?? '';
  return { port, connection, bytes, isBinary, text: shorten(text, maxTextLength), ...(found && { key: found.key }) };
}

/** Finds a key as a whole word, optionally after the run's key prefix. The excerpt shows unprintable bytes as dots. */
function findKey(data: string, keys: readonly string[]): { readonly key: string; readonly excerpt: string } | null {
  for (const { 0: word, index } of data.matchAll(/[\w-]+/g)) {
    const key = keys.find((one) => word === one || word.endsWith(`-${one}`));
    if (key !== undefined)
      return { key, excerpt: data.slice(index, index + word.length + bytesAfterKey).replaceAll(/[^ -~]/g, '·') };
  }
  return null;
}

/** Describes a segment as `31 bytes, port 6379, connection 4: *1 $4 PING`. */
export function formatSegment({ port, connection, bytes, isBinary, text }: Segment): string {
  const route = connection === 0 ? `UDP port ${port}` : `port ${port}, connection ${connection}`;
  if (bytes === 0) return route;
  const content = text === '' ? '' : `${isBinary ? ', with' : ':'} ${text}`;
  return `${pluralize(bytes, isBinary ? 'binary byte' : 'byte')}, ${route}${content}`;
}

/** Returns a noun phrase for the data of a segment: a quotation, or the size of binary data and the key in it. */
export function describeData({ isBinary, text, bytes, key }: Segment): string {
  if (!isBinary) return `“${shorten(text, 80)}”`;
  return `${pluralize(bytes, 'byte')}${key === undefined ? '' : ` containing “${key}”`}`;
}
