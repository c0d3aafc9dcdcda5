/**
 * The wire format is Maelstrom's (doc/protocol.md): one JSON object per line, `{"src","dest","body"}`. A request body
 * carries `msg_id` and its reply `in_reply_to`. Errors are `{"type":"error","code","text"}`.
 */
import type { Brand, NodeId } from '../core/ids.ts';
import type { Json } from '../core/json.ts';
import { type Encoded, decode } from './encoding.ts';

/** `c0`, `c1`, ...: the address of a client process. */
export type ClientId = Brand<string, 'ClientId'>;

export interface Body {
  readonly type: string;
}

export interface RequestBody extends Body {
  readonly [field: string]: Json;
}

export interface ResponseBody extends Body {
  readonly [field: string]: Json;
}

export interface ErrorBody extends ResponseBody {
  readonly type: 'error';
  readonly code: number;
  readonly text: string;
}

/** A message for a child machine (scopes.ts). */
export interface ScopedMessage extends Body {
  readonly type: 'harness/scoped';
  readonly scope: string;
  readonly message: Body;
}

export interface Frame<B extends Body = Body> {
  readonly src: string;
  readonly dest: string;
  readonly body: B;
}

// The type parameter lets a literal carry more fields than `type`.
// oxlint-disable-next-line typescript/no-unnecessary-type-parameters
export const encodeFrame = <B extends Body>(src: string, dest: string, body: B): string =>
  JSON.stringify({ src, dest, body });

/** Returns a copy of the body with one more field. */
export const withField = (body: Body, field: { readonly msg_id: number } | { readonly in_reply_to: number }): Body => ({
  ...body,
  ...field,
});

/** Throws a SyntaxError on text that is not a frame. */
export function decodeFrame(encoded: Encoded): Frame {
  const frame = decode(encoded) as Partial<Frame> | null;
  if (typeof frame?.src !== 'string' || typeof frame.dest !== 'string' || typeof frame.body?.type !== 'string')
    throw new SyntaxError(
      `Invalid frame: expected src, dest and a body with a type, got ${encoded.toString().slice(0, 200)}`,
    );
  return frame as Frame;
}

const typePrefix = '"type":"';

/** Returns the type of an encoded frame, without decoding it. The search starts at the index `start`. */
export function frameType(frame: Encoded, start = 0): string {
  if (typeof frame !== 'string') return (frame.value as Frame).body.type;
  const from = frame.indexOf(typePrefix, start) + typePrefix.length;
  return frame.slice(from, frame.indexOf('"', from));
}

/** Like `frameType`, but returns the type of the inner message if the frame is addressed to a child machine. */
export function messageType(frame: Encoded): string {
  const type = frameType(frame);
  if (type !== 'harness/scoped') return type;
  if (typeof frame === 'string') return frameType(frame, frame.indexOf(type));
  return (frame.value as Frame<ScopedMessage>).body.message.type;
}

export const clientId = (process: number): ClientId => `c${process}` as ClientId;

/** Builds an error reply in Maelstrom's format. outcomes.ts defines the meaning of the codes. */
export const errorBody = (
  code: number,
  text: string,
  more: { readonly leader?: NodeId; readonly current?: Json } = {},
): ErrorBody => ({
  type: 'error',
  code,
  text,
  ...more,
});

/**
 * Counts of sent messages. Messages to and from Maelstrom services count as server messages, and setup requests count
 * as client messages.
 */
export interface MessageCounters {
  serverMessages: number;
  clientMessages: number;
}
