/** Sends commands whose arguments and replies are arbitrary bytes. Each character of a string stands for one byte. */
import type { Redis } from 'ioredis';
import type { Json } from '../../../../src/core/json.ts';
import { isDeclined } from '../connection.ts';

export function decode(reply: unknown): Json {
  if (Buffer.isBuffer(reply)) return reply.toString('latin1');
  if (reply instanceof Error) return { error: reply.message };
  return Array.isArray(reply) ? reply.map(decode) : (reply as Json);
}

export const encode = (words: readonly (string | number)[]): [string, ...Buffer[]] => [
  String(words[0]),
  ...words.slice(1).map((word) => Buffer.from(String(word), 'latin1')),
];

export type Ask = (...words: readonly (string | number)[]) => Promise<Json>;

/** Returns a function that sends a command. If the server declines the command, the result is `{ error }`. */
export const askerOf =
  (server: Redis): Ask =>
  (...words) => {
    // The commands of one turn of the event loop go out in one write, which saves the server most of its system calls.
    const { stream } = server;
    stream.cork();
    process.nextTick(() => stream.uncork());
    return server
      .callBuffer(...encode(words))
      .then(decode, (error: unknown) => (isDeclined(error) ? decode(error) : Promise.reject(error as Error)));
  };

/** Returns the items of a reply, or none if it is not a list. */
export const itemsOf = (reply: Json | undefined): readonly Json[] =>
  Array.isArray(reply) ? (reply as readonly Json[]) : [];

/** Reads a reply in which names and values alternate. */
export const pairsOf = (reply: Json | undefined): readonly (readonly [string, Json])[] =>
  itemsOf(reply).flatMap((name, at, all) => (at % 2 === 0 ? [[textOf(name), all[at + 1] ?? null] as const] : []));

export const fieldsOf = (reply: Json | undefined): Readonly<Record<string, Json | undefined>> =>
  Object.fromEntries(pairsOf(reply));

export const textOf = (reply: Json | undefined): string =>
  typeof reply === 'string' ? reply : JSON.stringify(reply ?? null);
