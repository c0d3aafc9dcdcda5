/** Any value that can be sent or stored as JSON: messages, records and the values of keys. */
export type Json = null | boolean | number | string | readonly Json[] | { readonly [name: string]: Json };

/** Whether two JSON values are deeply equal, ignoring the order of object keys. */
export function sameJson(one: Json, other: Json): boolean {
  if (one === other) return true;
  if (typeof one !== 'object' || typeof other !== 'object' || one === null || other === null) return false;
  if (isList(one) || isList(other))
    return (
      isList(one) &&
      isList(other) &&
      one.length === other.length &&
      one.every((item, index) => sameJson(item, other[index] as Json))
    );
  const names = Object.keys(one);
  return (
    names.length === Object.keys(other).length &&
    names.every((name) => Object.hasOwn(other, name) && sameJson(one[name] as Json, other[name] as Json))
  );
}

const exactPrefix = 'harness/number:';
const markedNumber = /"harness\/number:([\d.eE+-]+)"/g;

/**
 * Encodes a number as a string with a marker prefix. Used for numbers that JavaScript would alter, such as a 64-bit id
 * or `1.0`. Distinct ids thus stay distinct, and the recipient reads exactly the digits that the sender wrote.
 */
export const markNumber = (digits: string): string => `${exactPrefix}${digits}`;

/** Turns the strings that `markNumber` produced back into numbers, in JSON text. */
export const unmarkNumbers = (text: string): string =>
  text.includes(exactPrefix) ? text.replace(markedNumber, '$1') : text;

/** Formats a value as JSON for display, truncated to 40 characters. */
export function brief(value: Json): string {
  const text = unmarkNumbers(JSON.stringify(value));
  return text.length <= 40 ? text : `${text.slice(0, 39)}…`;
}

const isList = (value: Json): value is readonly Json[] => Array.isArray(value);

export const isObject = (value: unknown): value is { readonly [field: string]: Json } =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
