/**
 * The offsets of a recorded log. The checker computes with numbers, so 64-bit integers and the ids of a Redis stream
 * are replaced by small numbers in the same order.
 */
import type { Json } from '../../src/core/json.ts';

/**
 * An offset in a log. A safe integer is a number. A larger integer or a Redis stream id is a string. A leading `(`
 * means the position after an id, as in `(5-0`.
 */
export type Offset = number | string;

export const isStreamId = (value: Json | undefined): value is string =>
  typeof value === 'string' && /^\(?\d{1,20}-\d{1,20}$/.test(value);

/**
 * Parses an offset in a history file. Returns undefined if the value is not an offset, and null if it stands for an
 * unknown offset. Kafka's clients write a negative number for an unknown offset, and Redis has `$` and `>` for
 * positions that the server chooses.
 */
export function readOffset(value: Json): Offset | null | undefined {
  if (typeof value === 'number') return !Number.isSafeInteger(value) ? undefined : value < 0 ? null : value;
  if (value === null || value === '$' || value === '>') return null;
  if (value === '-' || value === '0-0') return 0;
  if (isStreamId(value)) return value;
  const [, digits] = /^(?:harness\/number:)?(-?\d{1,20})$/.exec(typeof value === 'string' ? value : '') ?? [];
  if (digits === undefined || BigInt(digits) >= firstStreamId) return undefined;
  return Number(digits) <= Number.MAX_SAFE_INTEGER ? readOffset(Math.max(-1, Number(digits))) : digits;
}

/**
 * The lowest integer that stands for a stream id. `toInteger` combines the two 64-bit parts of a stream id into one
 * integer, which is greater than every 64-bit offset.
 */
const firstStreamId = 1n << 64n;

function toInteger(offset: Offset): bigint {
  if (!isStreamId(offset)) return BigInt(offset);
  const [time = '', sequence = ''] = offset.replace('(', '').split('-');
  return (BigInt(time) + 1n) * firstStreamId + BigInt(sequence) + (offset.startsWith('(') ? 1n : 0n);
}

/**
 * Maps the offsets of a history to small numbers in the same order. Zero maps to zero, and two numbers are adjacent
 * only if their offsets are. For example, 0, 2^60, 2^60 + 1 and 2^61 become 0, 2, 3 and 5.
 */
export class OffsetScale {
  readonly #numbers = new Map<bigint, number>();
  readonly #integers = new Map<number, bigint>();
  readonly #hasStreamIds: boolean;

  /** Whether all offsets are safe integers, which stand for themselves. */
  readonly isIdentity: boolean;

  /** `forEach` visits every offset of the history. */
  constructor(forEach: (visit: (offset: Offset | null) => void) => void) {
    const texts = new Set<string>();
    forEach((offset) => typeof offset === 'string' && texts.add(offset));
    this.#hasStreamIds = [...texts].some(isStreamId);
    this.isIdentity = texts.size === 0;
    if (this.isIdentity) return;
    const integers = new Set([0n, ...[...texts].map(toInteger)]);
    forEach((offset) => typeof offset === 'number' && integers.add(BigInt(offset)));
    let number = -2;
    for (const integer of [...integers].toSorted((one, other) => (one < other ? -1 : 1))) {
      number += this.#numbers.has(integer - 1n) ? 1 : 2;
      this.#numbers.set(integer, number);
      this.#integers.set(number, integer);
    }
  }

  toNumber(offset: Offset | null): number | null {
    if (offset === null || this.isIdentity) return offset as number | null;
    return this.#numbers.get(toInteger(offset)) as number;
  }

  toRecords(records: readonly (readonly [Offset | null, Json])[]): readonly (readonly [number | null, Json])[] {
    if (this.isIdentity) return records as readonly (readonly [number | null, Json])[];
    return records.map(([offset, message]) => [this.toNumber(offset), message]);
  }

  /**
   * Returns the number of the lowest offset that a poll from `from` must not skip, or null if that is unknown. `first`
   * is the first offset that the poll returned. In Redis, XRANGE includes its start id and XREAD excludes it. A history
   * does not say which command a poll used, so the start id counts as included only if the poll returned it.
   */
  toStart(from: Offset | null, first: Offset | null | undefined): number | null {
    const start = this.toNumber(from);
    if (!this.#hasStreamIds || start === null || start === 0) return start;
    if (!isStreamId(from)) return null;
    return from === first || from.startsWith('(') ? start : start + 1;
  }

  /** Formats the number of an offset, or of the position after one, as the history would write it. */
  readonly format = (number: number): string => {
    if (this.isIdentity) return `${number}`;
    const integer = this.#integers.get(number) ?? (this.#integers.get(number - 1) as bigint) + 1n;
    return integer < firstStreamId ? `${integer}` : `${integer / firstStreamId - 1n}-${integer % firstStreamId}`;
  };
}
