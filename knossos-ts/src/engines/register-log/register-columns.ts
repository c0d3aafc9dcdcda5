/**
 * Stores register operations in columns (one typed array per field). For each operation, the columns hold the value
 * that it observed and the value that it wrote. Operations of all keys are added one at a time, in invocation order.
 */
import { reportsNotFound, reportsNoEffect } from '../../history/results.ts';
import type { Operation, Value } from '../../history/operation.ts';
import { isList } from '../../history/value.ts';
import { ByteColumn, IntColumn } from '../../intake/columns.ts';
import { noValue, ValueCodes } from '../../intake/value-codes.ts';

/** How an operation constrains the order. */
export const Kind = {
  /** Took effect and wrote `produced`. If `observed` is set, the operation also observed that value first. */
  mutator: 0,
  /** Observed `observed` and changed nothing. For a failed cas, `produced` is the value that it tried to write. */
  observer: 1,
  /** Indeterminate. If it took effect, it behaves like a mutator. */
  info: 2,
  /** Imposes no constraint, because the operation failed or is a read with an unknown result. */
  dropped: 3,
  /** Shows only that the register did not hold the value `observed`. */
  absence: 4,
  /** A cas that failed, although the current value that it reported equals its expected value. */
  contradiction: 5,
  /** The operation is malformed, or this register type does not support it. The data type reports the reason. */
  foreign: 6,
} as const;

/**
 * The functions that a register supports in addition to read and write. A delete is treated as a write of null, and an
 * insert as a cas from null.
 */
export type RegisterFunctions = ReadonlySet<'delete' | 'cas' | 'insert'>;

/** The extra functions of each register data type. */
export const registerFunctions: { readonly [dataType: string]: RegisterFunctions } = {
  register: new Set(['delete']),
  'cas-register': new Set(['delete', 'cas']),
  'put-if-absent': new Set(['delete', 'insert']),
  'key-value': new Set(['delete', 'cas', 'insert']),
};

export class RegisterColumns {
  readonly codes: ValueCodes = new ValueCodes();
  /** The code of the value that each operation observed, or `noValue`. */
  readonly observed: IntColumn;
  /** The code of the value that each operation wrote or tried to write, or `noValue`. */
  readonly produced: IntColumn;
  readonly kind: ByteColumn;
  readonly #functions: RegisterFunctions;

  constructor(functions: RegisterFunctions, expected?: number) {
    this.#functions = functions;
    this.observed = new IntColumn(expected);
    this.produced = new IntColumn(expected);
    this.kind = new ByteColumn(expected);
  }

  /** Adds the next operation. Its outcome is unknown until it is completed. */
  invoked(f: string, input: Value): void {
    if (f === 'read') this.#add(noValue, noValue, Kind.dropped);
    else if (f === 'write') this.#add(noValue, this.codes.codeOf(input), Kind.info);
    else this.#invokedOther(f, input);
  }

  #invokedOther(f: string, input: Value): void {
    const has = (name: 'delete' | 'cas' | 'insert'): boolean => f === name && this.#functions.has(name);
    if (has('cas') && isList(input) && input.length === 2) {
      const from = this.codes.codeOf(input[0] as Value);
      const to = this.codes.codeOf(input[1] as Value);
      // A cas from a value to itself changes nothing, so it carries no information until it completes.
      this.#add(from, to, from === to ? Kind.dropped : Kind.info);
    } else if (has('insert') && input !== null) {
      this.#add(this.codes.codeOf(null), this.codes.codeOf(input), Kind.info);
    } else if (has('delete')) this.#add(noValue, this.codes.codeOf(null), Kind.info);
    else this.#add(noValue, noValue, Kind.foreign);
  }

  completed(operation: number, f: string, type: Operation['type'], output: Value): void {
    const kind = this.kind.cells;
    if (type === 'info') return;
    if (type === 'fail') kind[operation] = Kind.dropped;
    else if (kind[operation] === Kind.foreign) return;
    else if (f === 'read' && reportsNotFound(output)) kind[operation] = Kind.foreign;
    else if (f === 'read') {
      this.observed.cells[operation] = this.codes.codeOf(output);
      kind[operation] = Kind.observer;
    } else if (f === 'cas') kind[operation] = this.#conditionalKind(operation, 'swapped', output);
    else if (f === 'insert') kind[operation] = this.#conditionalKind(operation, 'inserted', output);
    else kind[operation] = output === null ? Kind.mutator : this.#blindKind(operation, f, output);
  }

  /**
   * Classifies a write or delete that returned a result. Usually the result is the previous value, and is ignored. A
   * result can also report that the operation had no effect.
   */
  #blindKind(operation: number, f: string, output: Value): number {
    const isRecord = typeof output === 'object' && output !== null && !isList(output);
    if (!isRecord || output[f === 'write' ? 'written' : 'deleted'] !== false) {
      return reportsNoEffect(output) ? Kind.foreign : Kind.mutator;
    }
    const { current } = output;
    if (current === undefined) return Kind.dropped;
    this.observed.cells[operation] = this.codes.codeOf(current);
    return Kind.observer;
  }

  #add(observed: number, produced: number, kind: number): void {
    this.observed.push(observed);
    this.produced.push(produced);
    this.kind.push(kind);
  }

  /** Classifies a cas or insert. `name` is the result field that shows whether it took effect. */
  #conditionalKind(operation: number, name: string, output: Value): number {
    const expected = this.observed.cells[operation] as number;
    // An insert without a result succeeded.
    if (output === null && name === 'inserted') return Kind.mutator;
    if (typeof output !== 'object' || output === null || isList(output)) return Kind.foreign;
    const took = output[name];
    // A cas from a value to itself changes nothing even if it succeeds.
    if (took === true) return expected === this.produced.cells[operation] ? Kind.observer : Kind.mutator;
    if (took !== false) return Kind.foreign;
    const { current } = output;
    if (current === undefined) return Kind.absence;
    const seen = this.codes.codeOf(current);
    if (seen === expected) return Kind.contradiction;
    this.observed.cells[operation] = seen;
    return Kind.observer;
  }
}
