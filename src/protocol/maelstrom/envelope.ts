/** Reads the lines that a node program writes, and formats the lines that it reads. */
import { isObject, type Json, markNumber, unmarkNumbers } from '../../core/json.ts';
import type { RequestBody } from '../wire.ts';

export type JsonObject = { readonly [field: string]: Json };

export interface Envelope {
  readonly src: string;
  readonly dest: string;
  readonly body: JsonObject;
}

const mayBeInexact = /\d{16}|\d\.\d{6}|\d\.\d*0\b|\d[eE][-+\d]/;
const stringOrNumber = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

const markInexact = (token: string): string =>
  token.startsWith('"') || String(Number(token)) === token ? token : `"${markNumber(token)}"`;

/** Formats a value from a message as the program wrote it. */
export const formatJson = (value: unknown): string => unmarkNumbers(JSON.stringify(value));

/**
 * Parses a line of a program's output. If the line is not a valid message, returns an error text to put after the
 * node's name, such as `sent a message whose "body" is missing or not an object`.
 */
export function parseLine(line: string): Envelope | string {
  let parsed: unknown;
  try {
    parsed = JSON.parse(line);
  } catch {
    return `wrote a line to standard output that is not JSON; ${adviseOnSyntax(line.trim())}`;
  }
  if (!isObject(parsed) || !('src' in parsed || 'dest' in parsed || 'body' in parsed))
    return `wrote a line to standard output that has no "src", "dest" and "body"; ${adviseOnFields(parsed)}`;
  for (const field of ['src', 'dest'])
    if (typeof parsed[field] !== 'string') return `sent a message whose "${field}" is missing or not a string`;
  if (!isObject(parsed['body'])) return 'sent a message whose "body" is missing or not an object';
  return (mayBeInexact.test(line) ? JSON.parse(line.replace(stringOrNumber, markInexact)) : parsed) as Envelope;
}

function adviseOnSyntax(line: string): string {
  if (/^\{\s*'/.test(line)) return 'encode messages with a JSON library, such as json.dumps in Python';
  if (/^\{.*\}\{/.test(line)) return 'end each message with a newline, and let only one thread write at a time';
  if (/^\{\s*(?:"|$)/.test(line))
    return 'write each message whole and on one line, and let only one thread write at a time';
  return 'print debugging output to standard error instead';
}

function adviseOnFields(parsed: unknown): string {
  if (isObject(parsed) && Object.keys(parsed).some((field) => field.toLowerCase() === 'dest'))
    return 'these names must be in lower case';
  if (isObject(parsed) && 'type' in parsed) return 'wrap the body in a message with these fields';
  return 'print debugging output to standard error instead';
}

export const formatLine = (id: number, { src, dest, body }: Envelope): string =>
  `${formatJson({ id, src, dest, body })}\n`;

/**
 * Converts a message from `sender` to a network body, with `type` as the first field, as the network expects. The
 * network always uses the real sender, so a `src` that differs from it is stored in the body. That happens when a
 * program forwards a request under the client's name.
 */
export function toNetwork({ src, body }: Envelope, sender: string): RequestBody {
  const { type } = body;
  const typed = typeof type === 'string' ? { type, ...body } : { type: 'untyped', 'harness/body': body };
  return src === sender ? typed : { ...typed, 'harness/src': src };
}

/** The inverse of `toNetwork`. */
export function fromNetwork(sender: string, dest: string, message: JsonObject): Envelope {
  if (!('harness/src' in message || 'harness/body' in message)) return { src: sender, dest, body: message };
  const { 'harness/src': src = sender, 'harness/body': untyped, ...body } = message;
  return { src: src as string, dest, body: (untyped as JsonObject | undefined) ?? body };
}

export const isClient = (name: string): boolean => /^c\d+$/.test(name);
