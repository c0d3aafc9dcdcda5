/**
 * Finds a small proof of a violation on a register, regardless of the length of the history and the number of distinct
 * values.
 *
 * The proof is built around a core: a few operations near the offending operation that have no legal order, whatever
 * the other operations did. core-verifier.ts checks the core independently. Finally, the writes that the core's
 * operations observed are added, so that the offending operation is the only impossible operation in the proof.
 */
import type { DataType } from '../data-types/data-type.ts';
import { expectedValue, observedValue, producedValue, seesAbsence } from '../data-types/register-values.ts';
import type { Operation, Value } from '../history/operation.ts';
import { valueKey, type ValueKey, sameValue } from '../history/value.ts';
import { findOrder, isSelfContained } from './orders.ts';
import { isRefuted, type Core } from './core-verifier.ts';

/**
 * Returns a small proof: a few operations that have no legal order, but become legal if the result of `offending` is
 * ignored. Returns undefined if there is no such proof. `known` is the history up to the return of `offending`, sorted
 * by invocation. For `order`, see `findOrder`.
 */
export function* coreProof(
  dataType: DataType<unknown>,
  known: readonly Operation[],
  offending: Operation,
  order?: readonly Operation[],
): Generator<void, readonly Operation[] | undefined> {
  const history = known.filter(({ type }) => type !== 'fail');
  yield;
  const core = findCore(history, offending, dataType.init as Value);
  yield;
  if (core === undefined || !isRefuted(dataType, core, history)) return undefined;
  return withSources(dataType, core.operations, history, offending, order);
}

/**
 * The candidate sets to try, smallest first. Each entry gives the number of operations to take from `earlier`,
 * `concurrent` and `writers` (see `Surroundings`).
 */
const candidateSizes = [
  [1, 0, 0],
  [2, 0, 0],
  [4, 1, 2],
  [8, 3, 3],
  [14, 5, 5],
] as const;

/**
 * Returns a core, or undefined if there is no small core. `history` must have no legal order and be sorted by
 * invocation.
 */
export function findCore(history: readonly Operation[], offending: Operation, initial: Value): Core | undefined {
  const around = new Surroundings(history, offending, initial);
  for (const [earlier, concurrent, writers] of candidateSizes) {
    const members = new Set([
      around.offending,
      ...around.earlier.slice(0, earlier),
      ...around.concurrent.slice(0, concurrent),
      ...around.writers.slice(-writers || around.writers.length),
    ]);
    if (hasOrder([...members], around)) continue;
    const operations = minimize([...members], around).map(({ operation }) => operation);
    return { operations, since: around.since };
  }
  return undefined;
}

function minimize(members: readonly Step[], around: Surroundings): readonly Step[] {
  let kept = members;
  for (const one of members.toReversed().toSorted((some, other) => removalRank(some) - removalRank(other))) {
    if (one === around.offending) continue;
    const rest = kept.filter((other) => other !== one);
    if (!hasOrder(rest, around)) kept = rest;
  }
  return kept;
}

/**
 * Returns the priority for removing an operation from the core; lower ranks are tried first. Plain writes are tried
 * last, because they are the cheapest to keep: they observe no value, so the proof needs no extra write to explain
 * them.
 */
const removalRank = ({ observed: met, written: left }: Step): number =>
  met === noValue ? 2 : left === noValue ? 1 : 0;

/** The value number that means "no value". */
const noValue = -1;

/** An operation whose values have been replaced by numbers. */
export interface Step {
  readonly operation: Operation;
  /** The value that the operation observed, or `noValue` if it observed none. */
  readonly observed: number;
  /** For an operation that shows only that the register did not hold some value: that value. Otherwise `noValue`. */
  readonly excluded: number;
  /** The value that the operation wrote, or `noValue` if it changed nothing. */
  readonly written: number;
}

/** Maximum number of core candidates of each kind. */
const maxCandidates = { earlier: 14, concurrent: 5, writers: 5 };

/** The operations near the offending operation. A core is chosen only from these. */
export class Surroundings {
  readonly offending: Step;
  /** Successful operations that returned before the offending operation was called, latest call first. */
  readonly earlier: readonly Step[];
  /** Successful operations that overlap the offending operation, latest call first. */
  readonly concurrent: readonly Step[];
  /** The latest possible writers of the value that the offending operation observed, sorted by invocation. */
  readonly writers: readonly Step[];
  /** The position of the earliest call among the offending operation, `earlier` and `concurrent`. */
  readonly since: number;
  /** All operations that may have changed the value after `since`, sorted by invocation. */
  readonly mutators: readonly Step[];
  /** The value at `since`, or `noValue` if it is unknown. */
  readonly initial: number;
  readonly #numbers = new Map<ValueKey, number>();

  /**
   * `history` is the history as of the offending operation's return, sorted by invocation, without failed operations.
   */
  constructor(history: readonly Operation[], offending: Operation, initial: Value) {
    this.offending = this.#step(offending);
    const earlier: Operation[] = [];
    const concurrent: Operation[] = [];
    for (let at = history.length - 1; at >= 0 && earlier.length < maxCandidates.earlier; at--) {
      const operation = history[at] as Operation;
      if (operation.type !== 'ok' || operation === offending) continue;
      if (operation.returned < offending.called) earlier.push(operation);
      else if (concurrent.length < maxCandidates.concurrent) concurrent.push(operation);
    }
    this.since = [offending, ...earlier, ...concurrent].reduce(
      (first, { called }) => Math.min(first, called),
      Infinity,
    );
    const mutators: Step[] = [];
    let isInitial = true;
    for (const operation of history) {
      if (operation.returned < this.since) isInitial &&= producedValue(operation) === undefined;
      else if (operation !== offending && producedValue(operation) !== undefined) mutators.push(this.#step(operation));
    }
    const steps = new Map(mutators.map((step) => [step.operation, step]));
    const stepOf = (operation: Operation): Step => steps.get(operation) ?? this.#step(operation);
    this.earlier = earlier.map(stepOf);
    this.concurrent = concurrent.map(stepOf);
    this.writers = mutators
      .filter(({ written: left }) => left === this.offending.observed)
      .slice(-maxCandidates.writers);
    this.mutators = mutators;
    this.initial = isInitial ? this.#numberOf(initial) : noValue;
  }

  get values(): number {
    return this.#numbers.size;
  }

  #step(operation: Operation): Step {
    return {
      operation,
      observed: this.#numberOf(observedValue(operation)),
      excluded: seesAbsence(operation) ? this.#numberOf(expectedValue(operation)) : noValue,
      written: this.#numberOf(producedValue(operation)),
    };
  }

  #numberOf(value: Value | undefined): number {
    if (value === undefined) return noValue;
    const key = valueKey(value);
    const number = this.#numbers.get(key) ?? this.#numbers.size;
    this.#numbers.set(key, number);
    return number;
  }
}

/** Limit on visited configurations. Beyond it, the search assumes that an order exists. */
const maxConfigurations = 5_000;

/**
 * Whether `members` have an order that is consistent with real time. Every other operation may take effect any number
 * of times between its call and its return. A legal history always has such an order, so a result of false proves a
 * violation. Accepts at most 30 members, because sets of members are stored as bit masks.
 */
function hasOrder(members: readonly Step[], around: Surroundings): boolean {
  return new CoreSearch(members, around).extend(0, around.initial);
}

class CoreSearch {
  readonly #members: readonly Step[];
  readonly #others: readonly Step[];
  readonly #values: number;
  readonly #failed = new Set<number>();
  /** Bit mask of the members that definitely took effect. */
  readonly #needed: number;

  constructor(members: readonly Step[], { mutators, values }: Surroundings) {
    this.#members = members;
    this.#values = values;
    this.#others = distinct(mutators.filter((step) => !members.includes(step)));
    this.#needed = members.reduce((bits, { operation }, at) => bits | (Number(operation.type === 'ok') << at), 0);
  }

  /**
   * Whether the order built so far can be completed. `placed` is the bit mask of the members that are already in the
   * order, and `value` is the register's value after them, or `noValue` if it is unknown.
   */
  extend(placed: number, value: number): boolean {
    if ((placed & this.#needed) === this.#needed) return true;
    const configuration = placed * (this.#values + 1) + value + 1;
    if (this.#failed.has(configuration)) return false;
    if (this.#failed.size >= maxConfigurations) return true;
    this.#failed.add(configuration);
    const { since, until } = this.#gapAfter(placed);
    const possible = value === noValue ? undefined : this.#reachable(value, since, until);
    for (const [at, { operation, observed: met, excluded: missed, written: left }] of this.#members.entries()) {
      if ((placed & (1 << at)) !== 0 || operation.called > until) continue;
      const next = placed | (1 << at);
      if (met !== noValue && possible?.has(met) === false) continue;
      if (left !== noValue || met !== noValue) {
        if (this.extend(next, left === noValue ? met : left)) return true;
      } else {
        for (const one of possible ?? [noValue]) if (one !== missed && this.extend(next, one)) return true;
      }
    }
    return false;
  }

  /**
   * Returns the interval between the members in `placed` and the remaining members. An operation can take effect in
   * this interval only if it returned after `since` and was called before `until`.
   */
  #gapAfter(placed: number): { readonly since: number; readonly until: number } {
    let since = -Infinity;
    let until = Infinity;
    for (const [at, { operation }] of this.#members.entries()) {
      if ((placed & (1 << at)) !== 0) since = Math.max(since, operation.called);
      else until = Math.min(until, operation.returned);
    }
    return { since, until };
  }

  /**
   * Returns the values that the register can hold if it starts with `value` and operations outside the core take effect
   * between `since` and `until`.
   */
  #reachable(value: number, since: number, until: number): ReadonlySet<number> {
    const reached = new Set([value]);
    for (let size = 0; size < reached.size;) {
      size = reached.size;
      for (const { operation, observed: met, written: left } of this.#others) {
        if (operation.called > until || operation.returned < since) continue;
        if (met === noValue || reached.has(met)) reached.add(left);
      }
    }
    return reached;
  }
}

/**
 * Of several pending operations with the same effect, keeps only the earliest. The later operations are redundant,
 * because the earliest can take effect whenever they can.
 */
function distinct(mutators: readonly Step[]): readonly Step[] {
  const known = new Set<string>();
  return mutators.filter(({ operation, observed: met, written: left }) => {
    if (operation.returned !== Infinity) return true;
    const effect = `${met} ${left}`;
    return !known.has(effect) && known.add(effect);
  });
}

/**
 * Adds the writes whose values the core's operations observed. Without those writes, the observing operations would
 * look impossible too. The result has a legal order if the result of `offending` is ignored. `history` must be sorted
 * by invocation.
 */
function withSources(
  dataType: DataType<unknown>,
  core: readonly Operation[],
  history: readonly Operation[],
  offending: Operation,
  order: readonly Operation[] | undefined,
): readonly Operation[] {
  // An operation almost always observed the latest write of its value, so try that write first. If the resulting proof
  // is invalid, find a legal order and take the observed writes from it.
  for (const mustPrecede of [true, false]) {
    const whole = closeUnderSources(core, (member) => latestSource(history, member, mustPrecede));
    if (isSelfContained(dataType, whole, offending)) return whole;
  }
  const sources = findSources(findOrder(dataType, history, offending, order), offending);
  return closeUnderSources(core, (member) => sources.get(member));
}

function closeUnderSources(
  core: readonly Operation[],
  sourceOf: (member: Operation) => Operation | undefined,
): readonly Operation[] {
  const whole = new Set(core);
  // Iterating over a Set also visits the members added during the loop.
  for (const member of whole) {
    const source = sourceOf(member);
    if (source !== undefined) whole.add(source);
  }
  return [...whole];
}

/**
 * Returns the latest possible writer of the value that `operation` observed. If `mustPrecede` is set, considers only
 * writers that returned before `operation` was called.
 */
function latestSource(
  history: readonly Operation[],
  operation: Operation,
  mustPrecede: boolean,
): Operation | undefined {
  const met = observedValue(operation);
  if (met === undefined) return undefined;
  return history.findLast((other) => {
    if (other === operation || (mustPrecede ? other.returned >= operation.called : other.called > operation.returned)) {
      return false;
    }
    const left = producedValue(other);
    return left !== undefined && sameValue(left, met);
  });
}

function findSources(order: readonly Operation[], offending: Operation): ReadonlyMap<Operation, Operation> {
  const sources = new Map<Operation, Operation>();
  const seen = observedValue(offending);
  let last: Operation | undefined;
  for (const operation of order) {
    if (last !== undefined && (seesAbsence(operation) || observedValue(operation) !== undefined)) {
      sources.set(operation, last);
    }
    const left = producedValue(operation);
    if (left === undefined) continue;
    last = operation;
    if (seen !== undefined && sameValue(left, seen)) sources.set(offending, operation);
  }
  return sources;
}
