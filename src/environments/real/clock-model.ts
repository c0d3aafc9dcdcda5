/**
 * Computes the expected offset of a node's wall clock from the faults that were requested. The model shares no logic
 * with the code that applies the offset, so it can catch bugs in that code.
 */
import type { ClockSkew, FaultId } from '../faults.ts';

/** An interval on the harness's monotonic clock, in milliseconds. */
export interface Span {
  readonly from: number;
  readonly to: number;
}

/** A reading of a node's clock, and when it was taken. */
export interface Sample extends Span {
  /** Milliseconds ahead of the machine's clock. */
  readonly ahead: number;
  /** The maximum error of `ahead`, in milliseconds, that the round trips of the reading can have caused. */
  readonly uncertainty: number;
}

/** A range of offsets from the machine's clock, in milliseconds. */
export type Range = readonly [min: number, max: number];

interface Active {
  readonly fault: FaultId;
  readonly skew: ClockSkew;
  readonly since: Span;
}

/** The tolerance for comparing clocks, in addition to the uncertainty of a sample. */
export const precisionMs = 12;
/** The maximum time by which a clock step can be late on a busy machine. */
const maxStepDelayMs = 100;

/**
 * An immutable model of one node's clock. The offsets of bumps, rewinds and strobes add up. The offset that a drift has
 * accumulated remains after it is healed.
 */
export class ClockModel {
  readonly #active: readonly Active[];
  /** The total offset that healed drifts have left on the clock. */
  readonly #gained: Range;

  constructor(active: readonly Active[] = [], gained: Range = [0, 0]) {
    this.#active = active;
    this.#gained = gained;
  }

  /** Returns when the fault was injected, or null if it is not active. */
  injectedAt(fault: FaultId): Span | null {
    return this.#active.find((each) => each.fault === fault)?.since ?? null;
  }

  withInjected(fault: FaultId, skew: ClockSkew, since: Span): ClockModel {
    return new ClockModel([...this.#active, { fault, skew, since }], this.#gained);
  }

  withHealed(fault: FaultId, when: Span): ClockModel {
    const own = this.#active.find((each) => each.fault === fault);
    if (own?.skew.type !== 'drift') return this.without(fault);
    return new ClockModel(this.without(fault).#active, plus(this.#gained, drifted(own.skew.rate, own.since, when)));
  }

  /** Returns the model as if this fault had never been injected. */
  without(fault: FaultId): ClockModel {
    return new ClockModel(
      this.#active.filter((each) => each.fault !== fault),
      this.#gained,
    );
  }

  /**
   * Narrows the range of the offset that healed drifts have left, using an observed offset. The range exists because
   * the start and end of a drift are not known exactly. Has no effect while a fault is moving the clock.
   */
  narrowed(sample: Sample): ClockModel {
    let steady = 0;
    for (const { skew } of this.#active)
      if (skew.type === 'bump') steady += skew.by / 1e6;
      else return this;
    const [low, high] = tolerated(sample);
    const min = Math.max(this.#gained[0], low - steady);
    const max = Math.min(this.#gained[1], high - steady);
    return min > max ? this : new ClockModel(this.#active, [min, max]);
  }

  /**
   * Returns the offsets that the clock may have shown during the interval `seen`. There are several if the clock was
   * being stepped.
   */
  possibleOffsets(seen: Span): readonly Range[] {
    let places: readonly Range[] = [this.#gained];
    for (const active of this.#active)
      places = places.flatMap((place) => effects(active, seen).map((effect) => plus(place, effect)));
    return places;
  }

  /** Reports whether an observed offset matches the model, within the tolerance. */
  allows(sample: Sample): boolean {
    const [low, high] = tolerated(sample);
    return this.possibleOffsets(sample).some(([min, max]) => min <= high && low <= max);
  }

  /** The rate at which the clock gains time, as a fraction. Negative if it loses time. */
  get rate(): number {
    return this.#active.reduce((sum, { skew }) => {
      if (skew.type === 'drift') return sum + skew.rate;
      return skew.type === 'rewind' ? sum - skew.by / skew.period : sum;
    }, 0);
  }
}

function effects({ skew, since }: Active, seen: Span): readonly Range[] {
  const late = { from: seen.from - maxStepDelayMs, to: seen.to };
  if (skew.type === 'drift') return [drifted(skew.rate, since, late)];
  const by = skew.by / 1e6;
  if (skew.type === 'bump') return [[by, by]];
  if (skew.type === 'strobe')
    return [
      [0, 0],
      [by, by],
    ];
  const [minSteps, max] = passed(since, late).map((time) => Math.floor(time / (skew.period / 1e6)) + 1) as [
    number,
    number,
  ];
  return Array.from({ length: max - minSteps + 1 }, (_, index): Range => {
    const offset = -(minSteps + index) * by;
    return [offset, offset];
  });
}

/**
 * Returns the range of true clock offsets that are consistent with a sample, given its uncertainty and the tolerance.
 */
const tolerated = ({ ahead, uncertainty }: Sample): Range => [
  ahead - uncertainty - precisionMs,
  ahead + uncertainty + precisionMs,
];

const plus = (one: Range, other: Range): Range => [one[0] + other[0], one[1] + other[1]];

const passed = (since: Span, until: Span): Range => [
  Math.max(0, until.from - since.to),
  Math.max(0, until.to - since.from),
];

function drifted(rate: number, since: Span, until: Span): Range {
  const [min, max] = passed(since, until);
  return rate < 0 ? [rate * max, rate * min] : [rate * min, rate * max];
}
