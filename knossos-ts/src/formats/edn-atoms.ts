/** Parses the atoms of EDN: numbers of every kind, keywords, symbols and characters. */
import { Keyword, Literal, type Edn } from './edn-forms.ts';

/** Parses a token, or returns undefined if it is not an atom. Integers of any size are exact. */
export function parseAtom(token: string): Edn | undefined {
  if (token === 'nil') return null;
  if (token === 'true' || token === 'false') return token === 'true';
  if (/^[+-]?\d/.test(token)) return parseNumber(token);
  if (token.startsWith(':')) return token.length > 1 ? new Keyword(token.slice(1)) : undefined;
  return new Literal('symbol', token);
}

function parseNumber(token: string): Edn | undefined {
  if (token.length <= 15 && /^(0|[1-9]\d*)$/.test(token)) return Number(token);
  if (/^[+-]?(0|[1-9]\d*)N?$/.test(token)) return narrowInteger(BigInt(token.replace(/^\+|N$/g, '')));
  if (/^[+-]?\d+\/\d+$/.test(token)) return parseRatio(token);
  if (!/^[+-]?\d+(\.\d*)?([eE][+-]?\d+)?M?$/.test(token) || /^[+-]?\d+M?$/.test(token)) return parseDecimalOrHex(token);
  if (token.endsWith('M')) return parseDecimal(token.slice(0, -1));
  return token.length > maxFloatLength ? new Literal('float', token) : Number(token);
}

/**
 * Maximum length of a float token that is converted to a number at once. Longer tokens keep their text, because a
 * double may not hold all their digits.
 */
const maxFloatLength = 18;

const narrowInteger = (value: bigint): number | bigint =>
  value >= Number.MIN_SAFE_INTEGER && value <= Number.MAX_SAFE_INTEGER ? Number(value) : value;

/**
 * Parses integers with an `M` suffix, and the hexadecimal addresses of Java objects. Numbers with a leading zero would
 * be octal in Clojure and are rejected.
 */
function parseDecimalOrHex(token: string): Edn | undefined {
  if (/^0[xX][\da-fA-F]+$/.test(token)) return narrowInteger(BigInt(token));
  return /^[+-]?(0|[1-9]\d*)M$/.test(token) ? parseDecimal(token.slice(0, -1)) : undefined;
}

/** Returns a number if the conversion is lossless, and otherwise a literal with the original digits. */
function parseDecimal(digits: string): Edn {
  const value = Number(digits);
  const significant = digits
    .replace(/[eE].*$/, '')
    .replace(/[^\d]/g, '')
    .replace(/^0+|0+$/g, '').length;
  return Number.isFinite(value) && significant <= 15 ? value : new Literal('decimal', digits);
}

function parseRatio(token: string): Edn | undefined {
  const [numerator, denominator] = token.split('/').map((part) => BigInt(part.replace(/^\+/, ''))) as [bigint, bigint];
  if (denominator === 0n) return undefined;
  const divisor = gcd(numerator < 0n ? -numerator : numerator, denominator);
  return denominator === divisor
    ? narrowInteger(numerator / denominator)
    : new Literal('ratio', `${numerator / divisor}/${denominator / divisor}`);
}

function gcd(one: bigint, other: bigint): bigint {
  let [a, b] = [one, other];
  while (b !== 0n) [a, b] = [b, a % b];
  return a;
}

/** Escape sequences in strings, by the character after the backslash. */
export const escapes: { readonly [char: string]: string } = {
  n: '\n',
  t: '\t',
  r: '\r',
  b: '\b',
  f: '\f',
  '"': '"',
  '\\': '\\',
};

export const namedCharacters: { readonly [name: string]: string } = {
  newline: '\n',
  space: ' ',
  tab: '\t',
  return: '\r',
  backspace: '\b',
  formfeed: '\f',
};

/** Parses the part of a character literal after the backslash. Returns undefined if there is no such character. */
export function parseCharacter(name: string): Literal | undefined {
  const named = namedCharacters[name];
  if (named !== undefined) return new Literal('char', named);
  if (/^u[0-9a-fA-F]{4}$/.test(name))
    return new Literal('char', String.fromCharCode(Number.parseInt(name.slice(1), 16)));
  return /^[^]$/u.test(name) ? new Literal('char', name) : undefined;
}
