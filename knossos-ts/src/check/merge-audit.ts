/**
 * Guards against false violations from a custom data type whose `key` merges different states. The searches report each
 * pair of states that they merge. If every pair had equal contents, merging cannot have pruned a valid linearization.
 * Otherwise, a violation is confirmed by a second search that compares states by their contents.
 */
import type { DataType } from '../data-types/data-type.ts';
import type { Operation } from '../history/operation.ts';
import type { AuditedDataType } from '../search/states.ts';
import type { Verdict } from '../verdict.ts';
import { keyAdvice } from './data-type-mistakes.ts';
import { before } from './interpret-operations.ts';
import { KeyTask, unknown, type Limits } from './key-task.ts';

type Custom = DataType<unknown>;

export class MergeAudit {
  /** The data type that the searches must use. */
  readonly dataType: AuditedDataType;
  readonly #original: Custom;
  #isExact = true;

  constructor(dataType: Custom) {
    this.#original = dataType;
    this.dataType = {
      ...bindMembers(dataType),
      onMerge: (kept, dropped) => void (this.#isExact &&= hasSameContents(kept, dropped)),
    };
  }

  /** Returns the violation, or a weaker verdict if it may result from merged states. `work` is that of its search. */
  confirm(
    operations: readonly Operation[],
    verdict: Extract<Verdict, { readonly valid: false }>,
    limits: Limits & { readonly work: number },
  ): Verdict {
    return this.#isExact ? verdict : confirmWithoutKey(this.#original, operations, verdict, limits);
  }
}

/** The members of a data type, other than `init`. */
const members: Readonly<Record<Exclude<keyof Custom, 'init'>, true>> = {
  name: true,
  step: true,
  key: true,
  reader: true,
  unfolded: true,
  readOnly: true,
  overwrites: true,
  isRegister: true,
  leaves: true,
  effect: true,
  total: true,
  blind: true,
  relevant: true,
  outlook: true,
  guess: true,
  accepts: true,
  partsOf: true,
  narrowed: true,
  describe: true,
  words: true,
};

/** Returns the data type as a plain object. The original may be an instance of a class with private fields. */
function bindMembers(dataType: Custom): Custom {
  const bound = { init: dataType.init };
  for (const name of Object.keys(members)) {
    const member: unknown = Reflect.get(dataType, name);
    if (member !== undefined) Reflect.set(bound, name, typeof member === 'function' ? member.bind(dataType) : member);
  }
  return bound as Custom;
}

/** The limits of one comparison, which a cyclic state would exceed: levels of nesting, and nested objects. */
const maxDepth = 100;
const maxObjects = 10_000;

/**
 * Whether two states are equal plain data, in the same order. Other objects must be identical, since they may have
 * private fields. Returns false if the states exceed the limits.
 */
export function hasSameContents(one: unknown, other: unknown): boolean {
  return compare(one, other, maxDepth, maxObjects) >= 0;
}

/** Returns how many of the `budget` objects may still be compared, or -1 if the values may differ. */
function compare(one: unknown, other: unknown, depth: number, budget: number): number {
  if (Object.is(one, other)) return budget;
  if (typeof one !== 'object' || typeof other !== 'object' || one === null || other === null) return -1;
  if (depth === 0 || Object.getPrototypeOf(one) !== Object.getPrototypeOf(other)) return -1;
  const mine = contentsOf(one);
  const theirs = contentsOf(other);
  if (mine === undefined || mine.length !== theirs?.length) return -1;
  let left = budget - 1;
  for (let at = 0; at < mine.length && left >= 0; at++)
    if (mine[at] !== theirs[at]) left = compare(mine[at], theirs[at], depth - 1, left);
  return left;
}

/** Returns the elements of a list or set, or the keys and values of a record or map. Otherwise returns undefined. */
function contentsOf(state: object): readonly unknown[] | undefined {
  const prototype: unknown = Object.getPrototypeOf(state);
  if (prototype === Array.prototype) return state as readonly unknown[];
  if (prototype === Object.prototype) return [...Object.keys(state), ...Object.values(state)];
  if (prototype === Set.prototype) return [...(state as Set<unknown>)];
  if (prototype !== Map.prototype) return undefined;
  const map = state as Map<unknown, unknown>;
  return [...map.keys(), ...map.values()];
}

/**
 * Returns a `key` that never merges different states. Plain data are compared by content, and other objects by
 * identity, since they may have private fields.
 */
function createExactKey(): (state: unknown) => number {
  const byContent = new Map<string, number>();
  const byIdentity = new Map<unknown, number>();
  const keyOf = (state: unknown): number => {
    let key = byIdentity.get(state);
    if (key !== undefined) return key;
    byIdentity.set(state, (key = byIdentity.size));
    const contents = typeof state === 'object' && state !== null ? contentsOf(state) : undefined;
    if (contents === undefined) return key;
    const content = `${Object.prototype.toString.call(state)} ${Array.from(contents, keyOf).join(' ')}`;
    if (!byContent.has(content)) byContent.set(content, key);
    byIdentity.set(state, (key = byContent.get(content) as number));
    return key;
  };
  return keyOf;
}

/**
 * The work limit of `confirmWithoutKey`: `atLeast` plus `factor` times the work of the search that found the violation,
 * but no more than `atMost`.
 */
const confirmation = { atLeast: 50_000, factor: 2, atMost: 4_000_000 };

/**
 * Confirms a violation by repeating the search up to the offending operation, comparing states by their contents
 * instead of by the data type's `key` function. If the violation disappears, `key` has merged different states, and the
 * verdict becomes `unknown`.
 *
 * The second search may be far harder than the first, because a correct `key` may merge equivalent states. If it does
 * not finish, the violation is returned as unverified.
 */
function confirmWithoutKey(
  dataType: Custom,
  operations: readonly Operation[],
  verdict: Extract<Verdict, { readonly valid: false }>,
  { clock, deadline, bytes, work }: Limits & { readonly work: number },
): Verdict {
  const { counterexample } = verdict;
  const end = operations.find(({ id }) => id === Math.floor(counterexample.impossible))?.returned ?? Infinity;
  const next = operations.find(({ called }) => called > end);
  const exact = { ...bindMembers(dataType), key: createExactKey() };
  const task = new KeyTask(exact, counterexample.key, next ? before(next, operations) : operations, { isCustom: true });
  const maxWork = Math.min(confirmation.atLeast + confirmation.factor * work, confirmation.atMost);
  let found: Verdict | undefined;
  while (!found && !task.needsExplanation && task.work < maxWork && task.bytes < bytes && clock() < deadline)
    found = task.advance(-Infinity, clock);
  if (found?.valid === true)
    return unknown('error', `the violation disappears if states are compared by their contents, so ${keyAdvice}`);
  const isConfirmed = task.needsExplanation || found?.valid === false;
  return isConfirmed ? verdict : { valid: false, counterexample: { ...counterexample, verified: false } };
}
