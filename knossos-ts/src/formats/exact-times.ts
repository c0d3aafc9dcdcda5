/**
 * Keeps times exact. Nanoseconds since 1970 have more digits than a double holds, and rounding them to 256 ns would
 * hide which of two events came first. If the first time in a file is that large, all times are made relative to it.
 * Each event also keeps its time as written, in a private field that only writers read.
 */
import type { HistoryEvent } from '../history/operation.ts';

/** A time as written in the file. Decimals with more digits than a double holds are kept as strings. */
export type WrittenTime = number | bigint | string;

/**
 * The offset in nanoseconds (52 days) that separates the two kinds of time that a file may mix: times since 1970, and
 * times since a clock's own start.
 */
const originOffset = 2 ** 52;

/** The number `digits` / 10^`places`. */
interface Decimal {
  readonly digits: bigint;
  readonly places: number;
}

/** Whether an event has no time. jepsen.history writes -1 for that. */
export const isNoTime = (written: unknown): boolean => written === undefined || written === -1 || written === '-1';

export class ExactTimes {
  /** The time of the previous event; NaN until an event has one. */
  #last = Number.NaN;
  #origin: Decimal | undefined;
  /**
   * Whether some time has already been returned unchanged, without subtracting an origin. Nearby times must then be
   * returned unchanged too, so that they stay comparable with it.
   */
  #isPlain = false;

  /**
   * Whether the file may have fractional times, judging by its first time. If so, a time that parsed as an integer may
   * have lost its decimal places to rounding.
   */
  get hasFractions(): boolean {
    return this.#origin === undefined ? !this.#isPlain : this.#origin.places > 0;
  }

  /**
   * Like `convert`, but allows the time to be missing. An event without a time gets a time just after the previous
   * event's, so that the two do not tie. If no earlier event had a time, the event's index is used.
   */
  at(written: unknown, index: number): number | undefined {
    if (!isNoTime(written)) {
      const time = this.convert(written);
      if (time !== undefined) this.#last = time;
      return time;
    }
    if (Number.isNaN(this.#last)) return index;
    return (this.#last += Math.max(2 ** -10, Math.abs(this.#last) * Number.EPSILON));
  }

  /**
   * Converts a written time to nanoseconds. If the file's first time is too large for a double to hold exactly, the
   * result is relative to that first time. Returns undefined if `written` is not a time.
   */
  convert(written: unknown): number | undefined {
    if (typeof written === 'number' && this.#origin === undefined && Math.abs(written) <= Number.MAX_SAFE_INTEGER) {
      this.#isPlain = true;
      return written;
    }
    const exact = parseDecimal(written);
    if (exact === undefined) return undefined;
    const rounded = Number(written);
    const isFar = Math.abs(rounded) > Number.MAX_SAFE_INTEGER;
    if (this.#origin === undefined) {
      this.#isPlain ||= !isFar && isSame(exact, rounded);
      if (!isFar && this.#isPlain) return rounded;
      this.#origin = exact;
    }
    const since = difference(exact, this.#origin);
    // A file may mix times since 1970 with times since a clock's own start. The latter are treated as earlier than all
    // times since 1970.
    if (this.#isPlain) return isFar ? since + originOffset : rounded;
    return isFar || Math.abs(since) <= Number.MAX_SAFE_INTEGER ? since : rounded - originOffset;
  }
}

const decimal = /^([+-]?\d{1,40})(?:\.(\d{0,40}))?(?:[eE]([+-]?\d{1,2}))?$/;

function parseDecimal(written: unknown): Decimal | undefined {
  if (typeof written === 'bigint') return { digits: written, places: 0 };
  if (typeof written !== 'string' && typeof written !== 'number') return undefined;
  const [, whole, fraction = '', exponent = '0'] = decimal.exec(String(written)) ?? [];
  if (whole === undefined) return undefined;
  const places = fraction.length - Number(exponent);
  const digits = BigInt((whole + fraction).replace(/^\+/, ''));
  return places < 0 ? { digits: digits * 10n ** BigInt(-places), places: 0 } : { digits, places };
}

function difference(one: Decimal, other: Decimal): number {
  const places = Math.max(one.places, other.places);
  const scaled = ({ digits, places: own }: Decimal): bigint => digits * 10n ** BigInt(places - own);
  return Number(scaled(one) - scaled(other)) / 10 ** places;
}

/** Whether `rounded` equals the decimal `exact`, with no digits lost. */
const isSame = (exact: Decimal, rounded: number): boolean => {
  const again = parseDecimal(rounded);
  return again !== undefined && difference(exact, again) === 0;
};

/**
 * A base class whose constructor returns the event that it is given. A subclass therefore installs its private fields
 * on that existing event instead of on a new object.
 */
const Itself = function (event: HistoryEvent): HistoryEvent {
  return event;
} as unknown as new (event: HistoryEvent) => object;

/**
 * Adds a private field to an event. The field is invisible to comparison, copying and printing. A WeakMap would also
 * work, but takes 4 µs per event instead of 0.1.
 */
class WithWrittenTime extends Itself {
  readonly #time: WrittenTime;

  constructor(event: HistoryEvent, time: WrittenTime) {
    super(event);
    this.#time = time;
  }

  static timeOf(event: object): WrittenTime | undefined {
    return #time in event ? event.#time : undefined;
  }
}

/** Attaches the time as written to the event if it differs from `event.time`, and returns the same event. */
export const withWrittenTime = (event: HistoryEvent, written: unknown): HistoryEvent =>
  written === event.time || written === undefined
    ? event
    : (new WithWrittenTime(event, written as WrittenTime) as unknown as HistoryEvent);

/** Returns the time of an event as it was written in the file, with all its digits. */
export const writtenTime = (event: HistoryEvent): WrittenTime => WithWrittenTime.timeOf(event) ?? event.time;
