/**
 * Verifies a proof that is too long for brute force, independently of the engine that found it. There is one rule per
 * kind of violation. The rules assume that no operation outside the proof writes the proof's values;
 * `hasNoOtherWriters` checks this assumption.
 */
import type { Operation, Value } from '../../history/operation.ts';
import { valueKey, type ValueKey } from '../../history/value.ts';
import { observedValue, producedValue } from '../../data-types/register-values.ts';
import type { RegisterViolation } from './chain-zone.ts';

export interface Proof {
  readonly kind: RegisterViolation['kind'];
  /**
   * The operations of the proof. A cas at which the chain was cut off (see `Certificate.cut`) appears here as a write.
   */
  readonly operations: readonly Operation[];
  /** See `Certificate.pivots`. Undefined stands for the initial write. */
  readonly pivots: readonly (Operation | undefined)[];
  readonly initial: Value;
}

/** Whether the operations demonstrate a violation of the given kind. Returns false if they write any value twice. */
export function verifyProof({ kind, operations, pivots, initial }: Proof): boolean {
  const blocks = new Blocks(operations, initial);
  if (blocks.hasDuplicates) return false;
  const [one, other, third, fourth] = pivots;
  switch (kind) {
    case 'contradiction':
      return false;
    case 'thin-air':
      return one !== undefined && blocks.isEffective(one) && blocks.observesUnwrittenValue(one);
    case 'lost-update':
      return isLostUpdate(blocks, one, other);
    case 'cas-cycle':
      return isCycle(blocks, pivots);
    case 'order':
      if (one === undefined || other === undefined || !blocks.isEffective(one)) return false;
      return other.returned < one.called && blocks.isBelow(one, other);
    case 'two-forward':
    case 'backward-in-forward':
    default:
      return isOverlap(blocks, [one, other], [third, fourth]);
  }
}

function isLostUpdate(blocks: Blocks, one: Operation | undefined, other: Operation | undefined): boolean {
  if (one === undefined || other === undefined || one === other) return false;
  const seen = observedValue(one);
  const same = observedValue(other);
  if (seen === undefined || same === undefined || valueKey(seen) !== valueKey(same)) return false;
  if (producedValue(one) === undefined || producedValue(other) === undefined) return false;
  return blocks.isEffective(one) && blocks.isEffective(other);
}

function isCycle(blocks: Blocks, cycle: readonly (Operation | undefined)[]): boolean {
  return (
    cycle.length > 0 &&
    cycle.every((operation, index) => {
      if (operation === undefined || !blocks.isEffective(operation)) return false;
      return blocks.sourceOf(operation) === cycle[(index + 1) % cycle.length];
    })
  );
}

type Ends = readonly [early: Operation | undefined, late: Operation | undefined];

/**
 * Whether each block has an operation that returned before an operation of the other block was called. The initial
 * write precedes all operations.
 */
function isOverlap(blocks: Blocks, a: Ends, b: Ends): boolean {
  const roots = [a, b].map(([early, late]) => {
    if (late === undefined || !blocks.isEffective(late)) return undefined;
    const root = blocks.rootOf(late);
    const same = early === undefined ? blocks.initialRoot : blocks.rootOf(early);
    return root === same ? root : undefined;
  });
  if (roots[0] === undefined || roots[1] === undefined || roots[0] === roots[1]) return false;
  const comesFirst = ([early]: Ends, [, late]: Ends): boolean =>
    late !== undefined && (early === undefined || (early.type === 'ok' && early.returned < late.called));
  return comesFirst(a, b) && comesFirst(b, a);
}

/** The reads-from relation among the operations of a proof. */
class Blocks {
  readonly hasDuplicates: boolean;
  readonly initialRoot: ValueKey;
  readonly #writers = new Map<ValueKey, Operation>();
  readonly #effective = new Set<Operation>();
  readonly #members: ReadonlySet<Operation>;

  constructor(operations: readonly Operation[], initial: Value) {
    this.initialRoot = valueKey(initial);
    this.#members = new Set(operations);
    let hasDuplicates = false;
    for (const operation of operations) {
      const made = producedValue(operation);
      if (made === undefined) continue;
      const key = valueKey(made);
      if (this.#writers.has(key) || key === this.initialRoot) hasDuplicates = true;
      this.#writers.set(key, operation);
    }
    this.hasDuplicates = hasDuplicates;
    for (const operation of operations.filter(({ type }) => type === 'ok')) {
      let at: Operation | undefined = operation;
      for (; at !== undefined && !this.#effective.has(at); at = this.sourceOf(at)) this.#effective.add(at);
    }
  }

  /** Whether the operation completed, or a completed operation depends on its value. */
  isEffective(operation: Operation): boolean {
    return this.#effective.has(operation) && this.#members.has(operation);
  }

  /** Returns the operation that wrote the value that `operation` observed. */
  sourceOf(operation: Operation): Operation | undefined {
    const seen = observedValue(operation);
    return seen === undefined ? undefined : this.#writers.get(valueKey(seen));
  }

  observesUnwrittenValue(operation: Operation): boolean {
    const seen = observedValue(operation);
    return seen !== undefined && valueKey(seen) !== this.initialRoot && this.sourceOf(operation) === undefined;
  }

  /**
   * Yields the operation, then the writer of the value that it observed, and so on back to the start of the cas chain.
   */
  *#downFrom(operation: Operation): Generator<Operation> {
    const seen = new Set<Operation>();
    let at: Operation | undefined = operation;
    for (; at !== undefined && !seen.has(at); at = this.sourceOf(at)) {
      seen.add(at);
      yield at;
    }
  }

  /** The first value of the operation's block. */
  rootOf(operation: Operation): ValueKey | undefined {
    let last: Operation = operation;
    for (const at of this.#downFrom(operation)) last = at;
    const seen = observedValue(last);
    if (seen !== undefined) return valueKey(seen) === this.initialRoot ? this.initialRoot : undefined;
    const made = producedValue(last);
    return made === undefined ? undefined : valueKey(made);
  }

  /** Whether `one` must precede `other` because it comes earlier in the same cas chain. */
  isBelow(one: Operation, other: Operation): boolean {
    const [level, isRead] = levelOf(one);
    let steps = 0;
    for (const at of this.#downFrom(other)) {
      if (at === one) return steps > 0;
      // A read of a value precedes the cas that replaces it.
      const seen = observedValue(at);
      if (isRead && seen !== undefined && producedValue(at) !== undefined && valueKey(seen) === level) return true;
      steps++;
    }
    return false;
  }
}

function levelOf(operation: Operation): readonly [ValueKey | undefined, isRead: boolean] {
  const made = producedValue(operation);
  const level = made ?? observedValue(operation);
  return [level === undefined ? undefined : valueKey(level), made === undefined];
}
