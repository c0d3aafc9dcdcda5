import type { Operation } from './operation.ts';
import { completed, knownAt } from './prefix.ts';
import { fieldOf } from './value.ts';

/**
 * Finds the shortest violated prefix of a history, that is, the shortest prefix without a legal order. Every extension
 * of a violated prefix is violated, so plain bisection would work. However, the violation that a check reports is often
 * already the first in the history. The search therefore usually probes the prefix that ends just before that
 * violation, and bisects only on every third step.
 */

/** Bounds on the shortest violated prefix. A prefix is identified by the index of its end. */
export interface Violated {
  /** Upper bound: the prefix that ends at this index has no legal order. */
  readonly to: number;
  /** Lower bound: all prefixes that end before this index are legal. Default: 0. */
  readonly from?: number;
  /** The prefix to probe next. Default: `to - 1`. */
  readonly next?: number;
}

/** Checks the prefix that ends at `end`. Returns undefined if it is legal or undecided. */
export type Probe = (end: number) => Generator<void, Violated | undefined>;

/** Returns the end of the shortest violated prefix. Yields after each bounded unit of work. */
export function* firstViolated(known: Violated, probe: Probe): Generator<void, number> {
  let { from: low = 0, to: high, next = high - 1 } = known;
  for (let turn = 1; low < high; turn++) {
    const end = turn % 3 === 0 ? Math.floor((low + high) / 2) : Math.min(Math.max(next, low), high - 1);
    const found = yield* probe(end);
    if (found === undefined) low = end + 1;
    else {
      high = Math.min(found.to, end);
      low = Math.max(low, found.from ?? low);
    }
    next = found?.next ?? high - 1;
  }
  return high;
}

/** A violation of some prefix. */
export interface Refuted<Counterexample> {
  /** The ids of the operations in the proof. Undefined if the proof may involve any operation of the prefix. */
  readonly involved: readonly (number | 'initial')[] | undefined;
  readonly explain: () => Counterexample;
}

interface Shown {
  readonly operations: readonly Operation[];
  readonly impossible?: number;
}

/**
 * Finds the shortest violated prefix for a consistency model that ignores real time. In such a model an operation may
 * observe a later write, so each prefix also includes all later calls, as indeterminate operations.
 *
 * `found` is the counterexample for the whole history. `refute` checks the prefix that ends with `last`, and returns
 * undefined if it is legal or undecided. Once `isLate` returns true, the search gives up and returns the earliest
 * violation found so far. Yields after each prefix.
 */
export function* firstRefuted<Counterexample extends Shown>(
  history: readonly Operation[],
  found: Counterexample,
  refute: (known: readonly Operation[], last: Operation) => Refuted<Counterexample> | undefined,
  isLate: () => boolean,
): Generator<void, Counterexample> {
  const ends = completed(history);
  const indices = new Map<number | 'initial', number>(ends.map(({ id }, index) => [id, index]));
  /** Returns the end of the shortest prefix that contains the violation, or the last end if `involved` is unknown. */
  const completionIndex = ({ involved }: Refuted<Counterexample>): number =>
    involved?.reduce<number>((last, id) => Math.max(last, indices.get(id) ?? 0), 0) ?? ends.length - 1;
  let first: Refuted<Counterexample> = { involved: found.operations.map(({ id }) => id), explain: () => found };
  const probe = function* (end: number): Generator<void, Violated | undefined> {
    const last = ends[end] as Operation;
    const refuted = isLate() ? undefined : refute(knownAt(last, history), last);
    yield;
    if (refuted === undefined) return undefined;
    first = refuted;
    const next = completionIndex(refuted);
    return next < end ? { to: end, next } : { to: end };
  };
  const end = yield* firstViolated({ to: ends.length - 1, next: completionIndex(first) }, probe);
  const impossible = ends[isLate() ? completionIndex(first) : end];
  return impossible === undefined ? found : markOffending(impossible, first.explain(), history);
}

/**
 * Restores the counterexample's operations from `history`, and marks `impossible` as the offending operation. A
 * cas that was refused only after the end of the prefix stays indeterminate, because the proof relies on its effect.
 */
function markOffending<Counterexample extends Shown>(
  impossible: Operation,
  found: Counterexample,
  history: readonly Operation[],
): Counterexample {
  const shown = new Map([...found.operations, impossible].map((operation) => [operation.id, operation]));
  const operations = history.flatMap((operation) => {
    const inPrefix = shown.get(operation.id);
    if (inPrefix === undefined) return [];
    return inPrefix.type === 'info' && fieldOf(operation.output, 'swapped') === false ? inPrefix : operation;
  });
  return { ...found, operations, impossible: impossible.id };
}
