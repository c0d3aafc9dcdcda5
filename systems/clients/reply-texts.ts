import { redactCut } from '../../src/core/secrets.ts';

/** The history keeps only the start of a long reply, so there is no need to decode more of a value. */
const maxBytes = 1_000;

/** Turns the buffers and errors in a driver's reply into strings, so that the history can show it as JSON. */
export function withTexts(reply: unknown): unknown {
  if (Buffer.isBuffer(reply))
    return reply.length > maxBytes ? redactCut(reply.toString('utf8', 0, maxBytes)) : reply.toString();
  if (reply instanceof Error) return reply.message;
  if (Array.isArray(reply)) return reply.map(withTexts);
  if (typeof reply !== 'object' || reply === null) return reply;
  return Object.fromEntries(Object.entries(reply).map(([name, value]) => [name, withTexts(value)]));
}
