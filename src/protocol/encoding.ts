/**
 * Encodes messages and records. Both encoders take a snapshot of the value, and `decode` returns a new copy each time,
 * so nodes never share objects.
 */

/** An encoded value: either JSON text, or a deep copy whose `toString` returns that text. */
export type Encoded = string | JsonCopy;

export type Encoder = (value: object) => Encoded;

export const encodeAsText: Encoder = (value) => JSON.stringify(value);

/** Encodes a value as a deep copy. Faster than `encodeAsText` if the JSON text is never needed. */
export const encodeAsCopy: Encoder = (value) => new JsonCopy(copyJson(value));

export const decode = (encoded: Encoded): unknown =>
  typeof encoded === 'string' ? JSON.parse(encoded) : copyJson(encoded.value);

class JsonCopy {
  /** The copied value. It must not be changed or passed to a node. */
  readonly value: unknown;

  constructor(value: unknown) {
    this.value = value;
  }

  toString(): string {
    return JSON.stringify(this.value);
  }
}

/** Equivalent to `JSON.parse(JSON.stringify(value))`. Returns undefined for a value that JSON omits. */
function copyJson(value: unknown): unknown {
  if (typeof value === 'string' || typeof value === 'boolean' || value === null || value === undefined) return value;
  // Adding 0 turns -0 into 0.
  if (typeof value === 'number') return Number.isFinite(value) ? value + 0 : null;
  if (Array.isArray(value)) {
    const items: unknown[] = [];
    for (let index = 0; index < value.length; index++) items.push(copyJson(value[index]) ?? null);
    return items;
  }
  if (value.constructor !== Object) return roundTrip(value);
  const copy: Record<string, unknown> = {};
  for (const name in value) {
    if (name === '__proto__' || name === 'toJSON') return roundTrip(value);
    const field = copyJson((value as Record<string, unknown>)[name]);
    if (field !== undefined) copy[name] = field;
  }
  return copy;
}

function roundTrip(value: unknown): unknown {
  const text = JSON.stringify(value) as string | undefined;
  return text === undefined ? undefined : JSON.parse(text);
}
