/**
 * Spreads calls over time (jepsen.generator/stagger). Calls are due at random instants, `perSecond` of them a second on
 * average, over all threads. A late call (because of a coarse timer, or because no thread was free) does not delay the
 * next ones, so the rate is kept. Delays beyond `slack` are not caught up, so a stall is not followed by a burst.
 */
import { instant, milliseconds, type Duration } from '../core/time.ts';
import type { Random } from '../core/random.ts';
import type { Generator, GeneratorContext, GeneratorEvent, GeneratorStep } from './generator.ts';
import { forwardUpdate } from './wrapped.ts';

/** `exponential`: independent clients, with bursts and lulls. `uniform`: gaps between 0 and twice the mean. */
export type Gaps = 'exponential' | 'uniform';

export const slack: Duration = milliseconds(20);

/** `perSecond` must be above 0. Infinity means no limit. */
export const rate = (perSecond: number, inner: Generator, gaps: Gaps = 'exponential'): Generator =>
  perSecond === Infinity ? inner : new Rate({ mean: 1e9 / perSecond, gaps }, null, inner);

interface Pace {
  /** Mean time between two calls, in nanoseconds. */
  readonly mean: number;
  readonly gaps: Gaps;
}

class Rate implements Generator {
  readonly #pace: Pace;
  /** When the next call is due; null before the first. */
  readonly #due: number | null;
  readonly #inner: Generator;

  constructor(pace: Pace, due: number | null, inner: Generator) {
    this.#pace = pace;
    this.#due = due;
    this.#inner = inner;
  }

  next(context: GeneratorContext): GeneratorStep {
    const { now, random, isUrgent } = context;
    if (isUrgent === true) {
      const step = this.#inner.next(context);
      return step.kind === 'done' ? step : { ...step, rest: this.#with(this.#due, step.rest) };
    }
    const due = this.#due ?? now + gap(this.#pace, random);
    if (due > now) return { kind: 'wait', until: instant(Math.ceil(due)), rest: this.#with(due, this.#inner) };
    const step = this.#inner.next(context);
    if (step.kind === 'done') return step;
    if (step.kind === 'wait') return { ...step, rest: this.#with(due, step.rest) };
    const next = Math.max(due, now - slack) + gap(this.#pace, random);
    return { ...step, rest: this.#with(next, step.rest) };
  }

  update(event: GeneratorEvent): Generator {
    return forwardUpdate(event, this, this.#inner, (inner) => this.#with(this.#due, inner));
  }

  #with(due: number | null, inner: Generator): Generator {
    return due === this.#due && inner === this.#inner ? this : new Rate(this.#pace, due, inner);
  }
}

const gap = ({ mean, gaps }: Pace, random: Random): number =>
  gaps === 'uniform' ? 2 * mean * random.unit() : -mean * Math.log(1 - random.unit());
