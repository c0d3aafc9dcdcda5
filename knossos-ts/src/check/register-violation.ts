import type { DataType } from '../data-types/data-type.ts';
import type { Part } from '../data-types/parts.ts';
import type { Violation } from '../engines/judgement.ts';
import { explainFirst } from '../explain/explain.ts';
import { firstImpossible } from '../explain/first-impossible.ts';
import type { Operation, Value } from '../history/operation.ts';
import type { Counterexample } from '../verdict.ts';

export interface Contradiction {
  /** Operations that have no legal order. */
  readonly operations: readonly Operation[];
  /** The violation is complete once these operations have returned. */
  readonly until: readonly Operation[];
}

export class RegisterViolation implements Violation {
  readonly kind = 'violated';
  readonly flaw = 'order';
  readonly #dataType: DataType<unknown>;
  readonly #part: Part;
  readonly #contradiction: Contradiction;
  #found: Counterexample | undefined;

  constructor(dataType: DataType<unknown>, part: Part, contradiction: Contradiction) {
    this.#dataType = dataType;
    this.#part = part;
    this.#contradiction = contradiction;
  }

  *search(): Generator<void> {
    const { key, operations } = this.#part;
    const last = yield* firstImpossible(this.#dataType, operations, { to: lastOf(this.#contradiction.until) });
    if (last !== undefined) this.#found = yield* explainFirst(this.#dataType, key, operations, last);
  }

  explain(): Counterexample {
    return this.#found ?? unexplained(this.#part.key, this.#contradiction.operations);
  }
}

/** Returns a generic counterexample for operations that have no legal order. */
export function unexplained(key: Value, operations: readonly Operation[]): Counterexample {
  const { id, process } = lastOf(operations);
  return {
    key,
    sentence: `No order of these ${operations.length} transactions, the last of which is process ${process}'s transaction #${id}, explains their reads.`,
    operations,
    impossible: id,
    order: [],
    rejected: { operation: id, why: 'every version order contradicts a read' },
    forced: [],
    alternatives: [],
    verified: false,
  };
}

/** Returns the acknowledged operation that returned last. */
const lastOf = (operations: readonly Operation[]): Operation =>
  operations.filter(({ type }) => type === 'ok').reduce((last, one) => (one.returned > last.returned ? one : last));
