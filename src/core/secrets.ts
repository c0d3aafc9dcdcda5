/**
 * Keeps credentials out of the output. The value of a secret option is replaced by the name of its environment variable
 * wherever options are formatted. Text from clients and servers passes through `redact`; for a store's client, that happens
 * in `StoreConnection`. Other text does not, because a password such as `postgres` may also be a name.
 */

import { ignoreErrors } from './errors.ts';

/** Whether the name of an option or a variable declares it a secret. `isCredentialName` accepts more names. */
export const isSecretName = (name: string): boolean =>
  /(?:pass(?:word|wd|phrase)|(?<![a-z])pass|secret|token|(?:secret|secret[-_]?access|api)[-_]?key)$/i.test(name);

/** Returns the variable of a secret option: `HARNESS_API_TOKEN` for `api-token` or `apiToken`. */
export const secretVariable = (option: string): string =>
  `HARNESS_${option.replaceAll(/(?<=[a-z])(?=[A-Z])|\W/g, '_').toUpperCase()}`;

/** Returns the text that stands for the value of a secret option in commands and stored files. */
export const secretReference = (option: string): string => `$${secretVariable(option)}`;

/** A shorter secret is redacted only as a whole word, so that `app` leaves `append` intact. */
export const minDistinctLength = 12;

/** The secrets that this thread has seen, in each of their encodings. */
const known = new Set<string>();
/** The same secrets, as they were added. */
const added = new Set<string>();
let pattern: RegExp | null = null;
/** Matches only the secrets that are too long to occur by chance. */
let distinctPattern: RegExp | null = null;

const toHex = (text: string, digits: number, prefix = ''): string =>
  text.replaceAll(/[^]/g, (unit) => prefix + unit.charCodeAt(0).toString(16).padStart(digits, '0'));

const encodeForUrl = (text: string): string => ignoreErrors(() => encodeURIComponent(text)) ?? text;

/** Returns the UTF-8 of a text, with one character for each byte. This layer has no `Buffer`. */
const toBytes = (text: string): string =>
  encodeForUrl(text).replaceAll(/%(..)/g, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));

const base64Digits = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';

/** Returns a value as it appears in JSON, in URLs and forms, in raw bytes, in hexadecimal and in Base64. */
export function listEncodings(value: string): readonly string[] {
  const bytes = toBytes(value);
  const inUrl = encodeForUrl(value);
  const bits = bytes.replaceAll(/[^]/g, (byte) => byte.charCodeAt(0).toString(2).padStart(8, '0'));
  // Inside a longer text, Base64 has three alignments. Keep the digits that do not depend on the neighboring bytes.
  const base64 = [0, 2, 4].map((skipped) =>
    (bits.slice(skipped).match(/.{6}/g) ?? []).map((digit) => base64Digits[Number.parseInt(digit, 2)]).join(''),
  );
  const urlSafe = base64.map((text) => text.replaceAll('+', '-').replaceAll('/', '_'));
  const hex = toHex(bytes, 2);
  const coded = [...base64, ...urlSafe, hex, hex.toUpperCase()].filter(({ length }) => length >= minDistinctLength);
  return [value, JSON.stringify(value).slice(1, -1), inUrl, inUrl.replaceAll('%20', '+'), bytes, ...coded];
}

/** Returns a pattern for the ways to escape a character, because encoders disagree on which characters need that. */
function matchSpellings(character: string): string {
  const bytes = toBytes(character);
  const inUrl = toHex(bytes, 2, '%');
  const inJson = toHex(character, 4, '\\u');
  const spellings = new Set([`\\${character}`, inUrl, inUrl.toUpperCase(), inJson, bytes, character]);
  return `(?:${Array.from(spellings, (text) => text.replaceAll(/[$()*+.?[\\\]^{|}]/g, String.raw`\$&`)).join('|')})`;
}

/** Makes `redact` remove these values from now on. */
export function addSecrets(values: readonly (string | undefined)[]): void {
  const { size } = known;
  for (const value of values) {
    if (value === undefined || value.trim() === '') continue;
    added.add(value);
    for (const text of listEncodings(value)) known.add(text);
  }
  if (known.size === size) return;
  pattern = matchAny([...known]);
  distinctPattern = matchAny([...known].filter(({ length }) => length >= minDistinctLength));
}

export const listKnownSecrets = (): readonly string[] => [...added];

/** Returns a pattern for one encoding of a secret. */
export function matchSecret(text: string): string {
  const escaped = text.replaceAll(/[^a-zA-Z0-9]/gu, matchSpellings);
  return text.length < minDistinctLength ? `(?<![a-zA-Z0-9])${escaped}(?![a-zA-Z0-9])` : escaped;
}

function matchAny(secrets: readonly string[]): RegExp | null {
  const alternatives = secrets.toSorted((one, other) => other.length - one.length).map(matchSecret);
  return secrets.length === 0 ? null : new RegExp(alternatives.join('|'), 'g');
}

export const redact = (text: string): string => (pattern === null ? text : text.replaceAll(pattern, '[redacted]'));

/**
 * Like `redact`, but does not redact short secrets. Use it for data that a checker reads. If the password is `admin`,
 * redacting a user who is also named `admin` would cause a false positive.
 */
export const redactDistinct = (text: string): string =>
  distinctPattern === null ? text : text.replaceAll(distinctPattern, '[redacted]');

const isShortNumber = (text: string): boolean => /^\d{1,11}$/.test(text);

/**
 * Like `redact`, but does not redact a secret that is a short number, such as `1234`, which also occurs in log
 * timestamps.
 */
export const redactLog = (text: string): string =>
  pattern === null ? text : text.replaceAll(pattern, (found) => (isShortNumber(found) ? found : '[redacted]'));

/**
 * Returns the positions of the secrets in a chunk of a file. In text, it finds the same secrets as `redactLog`. In binary
 * data, it finds only long secrets, because a short password such as `postgres` also occurs in the database's catalogs.
 */
export function locateSecrets(content: string, isText: boolean): readonly { start: number; length: number }[] {
  const wanted = isText ? pattern : distinctPattern;
  const found = wanted === null ? [] : [...content.matchAll(wanted)].filter(([text]) => !isShortNumber(text));
  return found.map(({ 0: { length }, index: start }) => ({ start, length }));
}

export const hasSecrets = (): boolean => pattern !== null;

/** The depth at which `redactValue` stops. A deeper value is taken to be circular, and its receiver rejects it. */
const maxDepth = 200;

/** Applies `redactText` to the strings and the keys of a JSON value. Returns the value itself if it has no secret. */
export function redactValue<T>(value: T, redactText: typeof redact): T {
  const visited = new Map<object, unknown>();
  function visit(item: unknown, depth: number): unknown {
    if (typeof item === 'string') return redactText(item);
    if (typeof item !== 'object' || item === null || depth > maxDepth) return item;
    const isPlain = Array.isArray(item) || [Object.prototype, null].includes(Object.getPrototypeOf(item) as null);
    if (!isPlain || visited.has(item)) return visited.get(item) ?? item;
    visited.set(item, item);
    const entries = Object.entries(item);
    const clean = entries.map(([key, inner]) => [redactText(key), visit(inner, depth + 1)] as const);
    if (clean.some(([key, inner], at) => key !== entries[at]![0] || !Object.is(inner, entries[at]![1])))
      visited.set(item, Array.isArray(item) ? clean.map(([, inner]) => inner) : Object.fromEntries(clean));
    return visited.get(item);
  }
  return known.size === 0 ? value : (visit(value, 0) as T);
}

/** A shorter part of a secret reveals little, and occurs by chance. */
const minCutLength = 4;

/** Removes the start of a secret from the end of a text that was truncated. */
export function redactCut(text: string): string {
  for (let start = 0; known.size > 0 && start <= text.length - minCutLength; start++)
    for (const secret of known) if (secret.startsWith(text.slice(start))) return `${text.slice(0, start)}[redacted]`;
  return text;
}
