/** Explains why a text is not valid JSON, recognizing syntax from other languages. */
import { excerpt } from './excerpt.ts';

const token = /\s*(?:"(?:[^"\\]|\\.)*"|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?|true|false|null|[[\]{},:])/y;

const foreignTokens: readonly (readonly [RegExp, string])[] = [
  [/^(?:None|True|False)\b|^'/, 'is Python syntax; write JSON with json.dumps'],
  [/^-?(?:NaN|nan|Infinity|inf)\b|^undefined\b/, 'is not JSON; write null or a string'],
  [/^(?:\/\/|\/\*|#)/, 'starts a comment; delete it, because JSON has no comments'],
];

/**
 * Describes invalid JSON for an error message. Returns the offending token and a fix if the mistake is a known one, and
 * otherwise an excerpt of the text.
 */
export function describeInvalidJson(text: string): string {
  let at = 0;
  for (token.lastIndex = 0; token.test(text);) at = token.lastIndex;
  const rest = text.slice(at, at + 20).trimStart();
  const remedy = foreignTokens.find(([pattern]) => pattern.test(rest))?.[1];
  return remedy === undefined ? excerpt(text) : `${/^-?\w+|^\W+/.exec(rest)?.[0]} in it, which ${remedy}`;
}
