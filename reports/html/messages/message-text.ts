/** Describes messages in words, for the diagram and for the listing below it. */
import { ignoreErrors } from '../../../src/core/errors.ts';
import { isObject } from '../../../src/core/json.ts';
import { formatDuration } from '../../../src/core/time-format.ts';
import type { DiagramMessage } from './diagram.ts';
import { fates } from './fates.ts';

/** Returns the fields of a message body, or null if the body is truncated or is not an object. */
export function parseBody(body: string): { readonly [field: string]: unknown } | null {
  const parsed: unknown = ignoreErrors(() => JSON.parse(body));
  return isObject(parsed) ? parsed : null;
}

/** Fields that the route and the arrow already show. */
const envelope: ReadonlySet<string> = new Set(['type', 'msg_id', 'in_reply_to']);

/** Formats a body without its type and its JSON punctuation: `term=2 entries=[{key=k1 value=7}]`. */
export function summarizeBody(body: string): string {
  const fields = parseBody(body);
  return fields === null ? body : formatFields(Object.entries(fields).filter(([name]) => !envelope.has(name)));
}

const formatFields = (fields: readonly (readonly [string, unknown])[]): string =>
  fields.map(([name, value]) => `${name}=${formatField(value)}`).join(' ');

function formatField(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(formatField).join(' ')}]`;
  if (isObject(value)) return `{${formatFields(Object.entries(value))}}`;
  // A string keeps its quotes if it could be mistaken for another type.
  const isWord = typeof value === 'string' && /^(?!(?:true|false|null)$)[a-z][\w.:/-]*$/i.test(value);
  return isWord ? value : JSON.stringify(value);
}

/** Describes what became of a message: `delivered after 1.20 ms`, `late, arrived after 340 ms`, `lost`. */
export function describeFate({ fate, sentAt, receivedAt, call }: DiagramMessage): string {
  if (call !== undefined) return 'as the client saw it';
  const { name } = fates[fate];
  if (receivedAt === null) return name;
  return `${name}${fate === 'delivered' ? '' : ', arrived'} after ${formatDuration(receivedAt - sentAt)}`;
}
