/** Makes the TCP segments of a simulated store readable, without knowing the store's protocol. */
import { pluralize } from '../../core/format.ts';
import type { Body } from '../../protocol/wire.ts';
import type { Segment } from '../../report/message-trace.ts';
import { wordsOf } from '../judge/incidents/line-topics.ts';
import { shorten } from './story-event.ts';

/** The body of a segment's frame. `text` has the first bytes of the data, in Latin-1. */
interface SegmentBody extends Body {
  readonly port: number;
  readonly connection: number;
  readonly bytes?: number;
  readonly text?: string;
}

const maxTextLength = 200;

/** Returns null for the requests of clients and their replies. Binary data is searched for the `keys`. */
export function toSegment(body: Body, keys: readonly string[]): Segment | null {
  if (!('port' in body && 'connection' in body)) return null;
  const { port, connection, bytes = 0, text = '' } = body as SegmentBody;
  const isTruncated = text.length < bytes;
  // Streaming ignores an incomplete character at the end.
  const decoded = new TextDecoder().decode(Buffer.from(text, 'latin1'), { stream: isTruncated });
  const isBinary = /\uFFFD|[^\P{C}\t\r\n]/u.test(decoded);
  const readable = isBinary
    ? findStrings(isTruncated ? text.replace(/[\w-]{1,8}$/, '') : text, keys)
    : `${decoded.replaceAll(/\s+/g, ' ').trim()}${isTruncated ? '…' : ''}`;
  return { port, connection, bytes, isBinary, text: shorten(readable, maxTextLength) };
}

/** Shorter runs of letters occur in binary data by chance. */
const longString = /[\w/][\w ./:=-]{7,}/g;

/** The number of bytes after a key that are shown, because they often hold its value. */
const bytesAfterKey = 10;

/** Returns the first of the keys with the bytes after it, or else the long strings. A dot stands for any other byte. */
function findStrings(data: string, keys: readonly string[]): string {
  const key = [...data.matchAll(/[\w-]+/g)].find(([word]) => keys.includes(word));
  if (key === undefined) return data.match(longString)?.join(' … ') ?? '';
  return data.slice(key.index, key.index + key[0].length + bytesAfterKey).replaceAll(/[^ -~]/g, '·');
}

/** Describes a segment as `31 bytes, port 6379, connection 4: *1 $4 PING`. */
export function formatSegment({ port, connection, bytes, isBinary, text }: Segment): string {
  const route = `port ${port}, connection ${connection}`;
  if (bytes === 0) return route;
  const content = text === '' ? '' : `${isBinary ? ', with' : ':'} ${text}`;
  return `${pluralize(bytes, isBinary ? 'binary byte' : 'byte')}, ${route}${content}`;
}

/** Returns the first of the keys that is a word of the segment's text. A word that was cut short does not count. */
export function findKeyInSegment({ text }: Segment, keys: readonly string[]): string | undefined {
  const words = wordsOf(text.replace(/[\w-]+…$/, ''));
  return keys.find((key) => words.includes(key));
}

/** Returns a noun phrase for the data of a segment: a quotation, or the size of binary data and the key in it. */
export function describeData(segment: Segment, keys: readonly string[]): string {
  if (!segment.isBinary) return `“${shorten(segment.text, 80)}”`;
  const key = findKeyInSegment(segment, keys);
  return `${pluralize(segment.bytes, 'byte')}${key === undefined ? '' : ` containing “${key}”`}`;
}
