/**
 * Names a message of an unknown protocol by its first readable words, as earlier releases did. Used only to compute old
 * ids.
 */
import { redact } from '../../core/secrets.ts';
import { type Message, type Parsers, answer } from '../../environments/simulation/server/protocols/protocol.ts';
import { opaqueRequest } from './opaque-sites.ts';

const maxWords = 4;

/** Matches a readable word. The pattern is strict, so that random bytes rarely match. */
const word = /(?<![A-Za-z\d])(?:[a-z_]{4,}(?:[A-Z][a-z]+)*|[A-Z_]{3,}|[A-Z][a-z]{3,})(?![A-Za-z\d])/g;

/** Matches a message that looks like a login. It is then named `login`, because its words may include a password. */
const loginSign = /\b(?:pass(?:word)?|auth_?token|(?:AMQ)?PLAIN|SASL)\b/i;

export function nameByWords(bytes: Buffer): string {
  const text = redact(bytes.toString('latin1', 0, 65_536));
  if (loginSign.test(text)) return 'login';
  const found = new Set<string>();
  for (const [one] of text.matchAll(word)) if (found.add(one).size === maxWords) break;
  return [...found].join(' ') || opaqueRequest;
}

/** Whether a request starts a TLS handshake. */
export const startsTls = (bytes: Buffer): boolean => bytes[0] === 0x16 && bytes[1] === 3 && bytes[5] === 1;

export const startsHttp2 = (bytes: Buffer): boolean => bytes.toString('latin1', 0, 12) === 'PRI * HTTP/2';

export function openByWords(hasGivenUp: boolean): Parsers {
  /** The requests that the server is assumed to be answering. The first request after a reply clears them. */
  const asked = new Map<string, Message>();
  let isAnswered = false;
  let isOpaque = hasGivenUp;
  return {
    *requests() {
      for (;;) {
        const bytes = yield 'write';
        isOpaque ||= startsTls(bytes) || startsHttp2(bytes);
        // Redis also accepts its commands as plain lines, and the argument of `AUTH` is a password.
        const words = /^auth /i.test(bytes.toString('latin1', 0, 5)) ? 'login' : nameByWords(bytes);
        const request: Message = { name: isOpaque ? opaqueRequest : words, role: 'durable' };
        if (isAnswered) asked.clear();
        isAnswered = false;
        if (asked.size < 16) asked.set(request.name, request);
        yield request;
      }
    },
    *replies() {
      for (;;) {
        yield 'write';
        isAnswered = true;
        for (const request of asked.values()) yield answer(request, 'plain');
      }
    },
  };
}
