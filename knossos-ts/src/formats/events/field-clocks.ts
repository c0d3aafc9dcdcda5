/**
 * Finds the timestamps of events that have neither `time` nor `index`. A name such as `t_ns` or `elapsed_ms` fits both a
 * timestamp and a duration, so the values decide.
 */
import type { EventType } from '../../history/operation.ts';
import type { FormatOptions } from '../format.ts';
import { hasTimeUnit, isDeclaredIrrelevant } from './ignored-fields.ts';
import type { Unused } from '../operation-fields.ts';
import { parseNanoseconds } from './operation-records.ts';

/** The maximum number of fields to follow. It bounds the memory for files whose field names contain data. */
const maxFields = 20;

/** A clock may be set back now and then. A duration shrinks about as often as it grows. */
const minRisesPerFall = 4;

/** The statistics of one field's values. A rise or a fall is a change between two events of the same process. */
class Series {
  readonly #lastByProcess = new Map<number, number>();
  #first: number | undefined;
  #last = -Infinity;
  #rises = 0;
  #falls = 0;
  #risesDuringCall = false;
  #startsDiffer = false;
  events = 0;
  isConstant = true;
  contradictsLines = false;

  add(process: number, type: EventType, value: number): void {
    const previous = this.#lastByProcess.get(process);
    this.#first ??= value;
    if (previous === undefined) this.#startsDiffer ||= value !== this.#first;
    else if (value < previous) this.#falls++;
    else if (value > previous) {
      this.#rises++;
      this.#risesDuringCall ||= type !== 'invoke';
    }
    this.events++;
    this.isConstant &&= value === this.#first;
    this.contradictsLines ||= value < this.#last;
    this.#lastByProcess.set(process, (this.#last = value));
  }

  get fluctuates(): boolean {
    return this.#falls > 0 && this.#falls * minRisesPerFall > this.#rises;
  }

  /** This excludes counters: a count of operations does not rise during a call, and counts of events all start alike. */
  get behavesLikeClock(): boolean {
    return !this.fluctuates && this.#risesDuringCall && this.#startsDiffer;
  }
}

export class FieldClocks {
  readonly #options: FormatOptions;
  readonly #series = new Map<string, Series>();
  #events = 0;
  #hasInvocations = false;

  constructor(options: FormatOptions) {
    this.#options = options;
  }

  /** Adds the unknown fields of a client's event that has neither a time nor an index. */
  add(process: number, type: EventType, fields: Unused = []): void {
    this.#events++;
    this.#hasInvocations ||= type === 'invoke';
    for (const [name, value = null] of fields) {
      const time = parseNanoseconds(value, 0);
      if (time === undefined) continue;
      if (!this.#series.has(name) && this.#series.size < maxFields) this.#series.set(name, new Series());
      this.#series.get(name)?.add(process, type, Number(time));
    }
  }

  /** The field that behaves like a clock on all events, and orders them differently than the lines do. */
  get rival(): string | undefined {
    const clocks = this.#candidates().filter(
      ([, one]) => one.events === this.#events && one.behavesLikeClock && one.contradictsLines,
    );
    return (clocks.find(([name]) => isNamedAsTime(name)) ?? clocks[0])?.[0];
  }

  /**
   * The fields that may hold the true order of the events: the rival, and each field with a unit of time that is not
   * evidently a duration, a setting, or a timestamp that agrees with the lines.
   */
  get unclear(): readonly string[] {
    const { rival } = this;
    const isHarmless = (one: Series): boolean =>
      one.isConstant || one.fluctuates || (one.events === this.#events && !one.contradictsLines);
    return this.#candidates()
      .filter(([name, one]) => name === rival || (hasTimeUnit(name) && !isHarmless(one)))
      .map(([name]) => name);
  }

  #candidates(): readonly (readonly [string, Series])[] {
    // A history of completions alone has no real-time order, whatever its timestamps are.
    return [...this.#series].filter(([name]) => this.#hasInvocations && !isDeclaredIrrelevant(name, this.#options));
  }
}

/** Whether the name confirms that a field which behaves like a clock is one. A version may behave in the same way. */
export const isNamedAsTime = (name: string): boolean => hasTimeUnit(name) || /time|^ts?$|^@?date$/i.test(name);
