/** Combinators that limit, pace and compose generators, after those of jepsen.generator. */
import type { Random } from '../core/random.ts';
import { plus, type Duration, type Instant, instant, milliseconds } from '../core/time.ts';
import type { Generator, GeneratorContext, GeneratorEvent, GeneratorStep } from './generator.ts';

/** Limits a generator to `count` calls. */
export const limit = (count: number, inner: Generator): Generator => new Limit(count, inner);

class Limit implements Generator {
  readonly #count: number;
  readonly #inner: Generator;

  constructor(count: number, inner: Generator) {
    this.#count = count;
    this.#inner = inner;
  }

  next(context: GeneratorContext): GeneratorStep {
    if (this.#count <= 0) return { kind: 'done' };
    const step = this.#inner.next(context);
    if (step.kind === 'done') return step;
    return { ...step, rest: new Limit(step.kind === 'call' ? this.#count - 1 : this.#count, step.rest) };
  }

  update(event: GeneratorEvent): Generator {
    return forwardUpdate(event, this, this.#inner, (inner) => new Limit(this.#count, inner));
  }
}

/** Ends the generator once `duration` has passed since it was first polled. Operations in flight may still complete. */
export const timeLimit = (duration: Duration, inner: Generator): Generator => new TimeLimit(duration, null, inner);

class TimeLimit implements Generator {
  readonly #duration: Duration;
  readonly #deadline: Instant | null;
  readonly #inner: Generator;

  constructor(duration: Duration, deadline: Instant | null, inner: Generator) {
    this.#duration = duration;
    this.#deadline = deadline;
    this.#inner = inner;
  }

  next(context: GeneratorContext): GeneratorStep {
    const deadline = this.#deadline ?? plus(context.now, this.#duration);
    if (context.now >= deadline) return { kind: 'done' };
    const step = this.#inner.next(context);
    if (step.kind === 'done') return step;
    const rest = new TimeLimit(this.#duration, deadline, step.rest);
    if (step.kind === 'call') return { ...step, rest };
    const until = step.until === 'event' || step.until > deadline ? deadline : step.until;
    return { kind: 'wait', until, rest };
  }

  update(event: GeneratorEvent): Generator {
    return forwardUpdate(event, this, this.#inner, (inner) => new TimeLimit(this.#duration, this.#deadline, inner));
  }
}

/**
 * The distribution of the gaps between calls. `exponential` models independent clients, with bursts and quiet periods.
 * `uniform` draws gaps from 0 to twice the mean.
 */
export type Gaps = 'exponential' | 'uniform';

/** How far `rate` may fall behind its schedule and still catch up. */
export const slack: Duration = milliseconds(20);

/**
 * Spreads calls over time (jepsen.generator/stagger). Calls are due at random instants, on average `perSecond` per
 * second across all threads. A call that is late, because of a coarse timer or because no thread was free, does not
 * delay later calls, so the rate holds. Delays beyond `slack` are not caught up, so a stall is not followed by a burst.
 *
 * `perSecond` must be above 0. Infinity means no limit.
 */
export const rate = (perSecond: number, inner: Generator, gaps: Gaps = 'exponential'): Generator =>
  perSecond === Infinity ? inner : new Rate({ mean: 1e9 / perSecond, gaps }, null, inner);

interface Spacing {
  /** Mean time between two calls, in nanoseconds. */
  readonly mean: number;
  readonly gaps: Gaps;
}

class Rate implements Generator {
  readonly #spacing: Spacing;
  /** When the next call is due. Null before the first poll. */
  readonly #due: number | null;
  readonly #inner: Generator;

  constructor(spacing: Spacing, due: number | null, inner: Generator) {
    this.#spacing = spacing;
    this.#due = due;
    this.#inner = inner;
  }

  next(context: GeneratorContext): GeneratorStep {
    const { now, random, isUrgent } = context;
    if (isUrgent === true) {
      const step = this.#inner.next(context);
      return step.kind === 'done' ? step : { ...step, rest: this.#with(this.#due, step.rest) };
    }
    const due = this.#due ?? now + drawGap(this.#spacing, random);
    if (due > now) return { kind: 'wait', until: instant(Math.ceil(due)), rest: this.#with(due, this.#inner) };
    const step = this.#inner.next(context);
    if (step.kind === 'done') return step;
    if (step.kind === 'wait') return { ...step, rest: this.#with(due, step.rest) };
    const next = Math.max(due, now - slack) + drawGap(this.#spacing, random);
    return { ...step, rest: this.#with(next, step.rest) };
  }

  update(event: GeneratorEvent): Generator {
    return forwardUpdate(event, this, this.#inner, (inner) => this.#with(this.#due, inner));
  }

  #with(due: number | null, inner: Generator): Generator {
    return due === this.#due && inner === this.#inner ? this : new Rate(this.#spacing, due, inner);
  }
}

const drawGap = ({ mean, gaps }: Spacing, random: Random): number =>
  gaps === 'uniform' ? 2 * mean * random.unit() : -mean * Math.log(1 - random.unit());

/**
 * Runs generators one after another. Each starts when the previous one has no more calls, even if some of those calls
 * are still in flight.
 */
export const sequence = (...parts: readonly Generator[]): Generator => new Sequence(parts);

/** Like `sequence`, but each generator starts only when the previous one is done and all threads are free. */
export const phases = (...parts: readonly Generator[]): Generator => sequence(...parts.map(synchronize));

class Sequence implements Generator {
  readonly #parts: readonly Generator[];

  constructor(parts: readonly Generator[]) {
    this.#parts = parts;
  }

  next(context: GeneratorContext): GeneratorStep {
    for (let index = 0; index < this.#parts.length; index++) {
      const step = (this.#parts[index] as Generator).next(context);
      if (step.kind === 'done') continue;
      return { ...step, rest: this.#with(step.rest, index) };
    }
    return { kind: 'done' };
  }

  /**
   * Forwards the event to all generators of the sequence, so that later generators know the history from before their
   * start.
   */
  update(event: GeneratorEvent): Generator {
    const parts = this.#parts.map((part) => part.update?.(event) ?? part);
    return parts.every((part, index) => part === this.#parts[index]) ? this : new Sequence(parts);
  }

  #with(first: Generator, index: number): Generator {
    return index === 0 && first === this.#parts[0] ? this : new Sequence([first, ...this.#parts.slice(index + 1)]);
  }
}

/** Delays a generator until all threads are free. */
const synchronize = (inner: Generator): Generator => {
  const waiting: Generator = {
    next: (context) =>
      context.free.length < context.threads.length
        ? { kind: 'wait', until: 'event', rest: waiting }
        : inner.next(context),
    update: (event) => forwardUpdate(event, waiting, inner, synchronize),
  };
  return waiting;
};

/**
 * Takes each call from one of the generators, chosen at random by weight. If the chosen generator has no call ready,
 * another generator may supply the call. Weights must not be negative, and a generator with weight 0 is never polled.
 * The mix is done when all generators with a positive weight are done.
 */
export const mix = (entries: readonly (readonly [weight: number, generator: Generator])[]): Generator => {
  const weighted = entries.filter(([weight]) => weight > 0);
  return new Mix(
    weighted.map(([weight]) => weight),
    weighted.map(([, generator]) => generator),
  );
};

class Mix implements Generator {
  readonly #weights: readonly number[];
  readonly #children: Children;

  constructor(weights: readonly number[], children: Children) {
    this.#weights = weights;
    this.#children = children;
  }

  next(context: GeneratorContext): GeneratorStep {
    return firstReady(this.#children, this.#order(context), {
      contextOf: () => context,
      with: (children) => this.#with(children),
    });
  }

  update(event: GeneratorEvent): Generator {
    let children = this.#children;
    children.forEach((child, index) => {
      if (child?.update !== undefined) children = replaceChild(children, index, child.update(event));
    });
    return this.#with(children);
  }

  #with(children: Children): Generator {
    return children === this.#children ? this : new Mix(this.#weights, children);
  }

  /**
   * Returns the order in which to poll the generators. The first is drawn by weight, and the others follow in list
   * order, wrapping around.
   */
  #order({ random }: GeneratorContext): number[] {
    const weights = this.#weights.map((weight, index) => (this.#children[index] === null ? 0 : weight));
    let rest = random.unit() * weights.reduce((sum, weight) => sum + weight, 0);
    const drawn = weights.findIndex((weight) => (rest -= weight) < 0);
    const first = Math.max(drawn, 0);
    return weights.map((_, step) => (first + step) % weights.length);
  }
}

/**
 * Reserves threads 0 to `count` - 1 for the generator `reserved`. The remaining threads run `rest`. Each generator sees
 * only its own threads and their events. If both have a call ready, one is chosen at random, weighted by its number of
 * free threads.
 */
export const reserve = (count: number, reserved: Generator, rest: Generator): Generator =>
  new Reserve(count, [reserved, rest]);

class Reserve implements Generator {
  readonly #count: number;
  readonly #children: Children;

  constructor(count: number, children: Children) {
    this.#count = count;
    this.#children = children;
  }

  next(context: GeneratorContext): GeneratorStep {
    const sides = [this.#view(context, 0), this.#view(context, 1)] as const;
    const drawn = context.random.below(context.free.length) < sides[0].free.length ? [0, 1] : [1, 0];
    // A generator that has no threads can never continue, so it counts as done.
    const order = drawn.filter((side) => (side === 0 ? sides[0] : sides[1]).threads.length > 0);
    return firstReady(this.#children, order, {
      contextOf: (side) => {
        const view = side === 0 ? sides[0] : sides[1];
        return view.free.length === 0 ? null : view;
      },
      with: (children) => new Reserve(this.#count, children),
    });
  }

  update(event: GeneratorEvent): Generator {
    const side = event.thread < this.#count ? 0 : 1;
    const child = this.#children[side];
    if (child?.update === undefined) return this;
    const children = replaceChild(this.#children, side, child.update(event));
    return children === this.#children ? this : new Reserve(this.#count, children);
  }

  #view(context: GeneratorContext, side: number): GeneratorContext {
    const mine = ({ index }: { readonly index: number }): boolean => index < this.#count === (side === 0);
    return { ...context, free: context.free.filter(mine), threads: context.threads.filter(mine) };
  }
}

/**
 * Runs a separate copy of the generator on each thread. A copy sees only its own thread and that thread's events. Done
 * when all copies are done. Threads are polled in random order, so that none is favored.
 */
export const eachThread = (generator: Generator): Generator => new EachThread(generator, []);

class EachThread implements Generator {
  readonly #fresh: Generator;
  /** The copies by thread index. A missing entry is a copy that has not started. */
  readonly #copies: Children;

  constructor(fresh: Generator, copies: Children) {
    this.#fresh = fresh;
    this.#copies = copies;
  }

  next(context: GeneratorContext): GeneratorStep {
    const last = Math.max(...context.threads.map((thread) => thread.index));
    const copies = Array.from({ length: last + 1 }, (_, index) => this.#copy(index));
    const free = new Map(context.free.map((thread) => [thread.index, thread]));
    const order = context.random.shuffle(context.threads.map((thread) => thread.index));
    return firstReady(copies, order, {
      contextOf: (index) => {
        const thread = free.get(index);
        return thread === undefined ? null : { ...context, free: [thread], threads: [thread] };
      },
      with: (children) => new EachThread(this.#fresh, children),
    });
  }

  update(event: GeneratorEvent): Generator {
    const copy = this.#copy(event.thread);
    if (copy?.update === undefined || event.thread >= this.#copies.length) return this;
    const copies = replaceChild(this.#copies, event.thread, copy.update(event));
    return copies === this.#copies ? this : new EachThread(this.#fresh, copies);
  }

  #copy(index: number): Generator | null {
    const copy = this.#copies[index];
    return copy === undefined ? this.#fresh : copy;
  }
}

/** The child generators of a combinator. A null entry is a child that is done. */
type Children = readonly (Generator | null)[];

interface Parent {
  /** Returns the context for a child, or null if the child cannot be polled because none of its threads is free. */
  contextOf(child: number): GeneratorContext | null;
  /** Returns a copy of the parent generator with these children. */
  with(children: Children): Generator;
}

/**
 * Polls the children in the given order and returns the first call. If no child has a call, waits until the earliest
 * time that a child asked for. Used by `mix`, `reserve` and `eachThread` (jepsen.generator: any, soonest).
 */
function firstReady(children: Children, order: readonly number[], parent: Parent): GeneratorStep {
  let polled = children;
  let until: Instant | 'event' | null = null;
  for (const index of order) {
    const child = polled[index] ?? null;
    if (child === null) continue;
    const context = parent.contextOf(index);
    if (context === null) {
      until ??= 'event';
      continue;
    }
    const step = child.next(context);
    polled = replaceChild(polled, index, step.kind === 'done' ? null : step.rest);
    if (step.kind === 'call') return { ...step, rest: parent.with(polled) };
    if (step.kind === 'wait') until = earlier(until, step.until);
  }
  return until === null ? { kind: 'done' } : { kind: 'wait', until, rest: parent.with(polled) };
}

/** Returns the list with one child replaced, or the same list if the child has not changed. */
const replaceChild = (children: Children, index: number, child: Generator | null): Children =>
  children[index] === child ? children : children.with(index, child);

/**
 * Returns the earlier of two wake-up times. An instant takes precedence over `event`, because generators are polled at
 * every event anyway.
 */
const earlier = (one: Instant | 'event' | null, other: Instant | 'event'): Instant | 'event' => {
  if (one === null || one === 'event') return other;
  return other === 'event' || one < other ? one : other;
};

/** Forwards an event to the generator inside a wrapper. `rebuild` returns the wrapper for the updated generator. */
export function forwardUpdate(
  event: GeneratorEvent,
  wrapper: Generator,
  inner: Generator,
  rebuild: (inner: Generator) => Generator,
): Generator {
  const updated = inner.update?.(event) ?? inner;
  return updated === inner ? wrapper : rebuild(updated);
}
