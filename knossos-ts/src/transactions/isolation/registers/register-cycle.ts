/**
 * Finds the shortest cycle through a few transactions over registers that holds in every order of the writes. As in
 * Elle, a write is known to replace a value if that is the initial one, or if its writer came before.
 */
import type { Operation } from '../../../history/operation.ts';
import { showKey, showValue } from '../../../history/value.ts';
import type { TransactionEdge } from '../../anomalies.ts';
import { nameOf } from '../list-findings.ts';
import { reasonInTime } from '../list-steps.ts';
import type { Precedes } from './register-evidence.ts';
import { initialValue, type RegisterSources } from './register-sources.ts';

/** What a form of a level adds to the dependencies of data. */
export interface Form {
  readonly precedes: Precedes;
  /** One kind of `Dependency`. */
  readonly kind: number;
}

export class RegisterCycles {
  readonly #sources: RegisterSources;
  readonly #form: Form;
  readonly #operation: (transaction: number) => Operation;

  constructor(sources: RegisterSources, form: Form, operation: (transaction: number) => Operation) {
    this.#sources = sources;
    this.#form = form;
    this.#operation = operation;
  }

  /** The transactions of the cycle, in its order. Empty if there is none. Takes cubic time. */
  shortest(transactions: readonly number[]): readonly number[] {
    const after = new Map(
      transactions.map((one) => [one, transactions.filter((other) => this.edge(one, other) !== undefined)]),
    );
    const cycles = transactions.map((first) => {
      const paths = new Map<number, readonly number[]>([[first, [first]]]);
      for (const [last, path] of paths)
        for (const next of after.get(last) ?? []) {
          if (next === first) return path;
          if (!paths.has(next)) paths.set(next, [...path, next]);
        }
      return [];
    });
    return cycles.filter(({ length }) => length > 0).toSorted((one, other) => one.length - other.length)[0] ?? [];
  }

  /** Undefined if it is not certain that the one comes before the other. */
  edge(from: number, to: number): TransactionEdge | undefined {
    return from === to ? undefined : (this.#direct(from, to) ?? this.#missed(from, to));
  }

  #direct(from: number, to: number): TransactionEdge | undefined {
    const { owner } = this.#sources.registers.columns;
    const [first, second] = [this.#operation(from), this.#operation(to)];
    const read = this.#reads(to).find(({ source }) => source >= 0 && owner.cells[source] === from);
    if (read === undefined)
      return this.#form.precedes(first, second) ? reasonInTime(this.#form.kind, first, second) : undefined;
    const why = `the second read ${this.#seen(read.part)}, which the first had written`;
    return { from: first.id, to: second.id, rule: 'wr', why };
  }

  #missed(from: number, to: number): TransactionEdge | undefined {
    const { key, owner, value, values } = this.#sources.registers.columns;
    for (const { source, part } of this.#reads(from)) {
      const write = this.#sources.writesOf(to).find((one) => key.cells[one] === key.cells[part]);
      if (write === undefined || write === source) continue;
      const origin = source === initialValue ? 'its initial value' : this.#older(owner.cells[source]!, to);
      if (origin === undefined) continue;
      const written = showValue(values.valueOf(value.cells[write]!));
      const why = `the first read ${this.#seen(part)}, ${origin}, and missed ${written}, which the second wrote there`;
      return { from: this.#operation(from).id, to: this.#operation(to).id, rule: 'rw', why };
    }
    return undefined;
  }

  /** Why a value of this writer is older than what the other one wrote. Undefined if that is not certain. */
  #older(writer: number, other: number): string | undefined {
    const rule = writer === other ? undefined : this.#direct(writer, other)?.rule;
    if (rule === undefined) return undefined;
    const when = rule === 'wr' ? 'read from it' : rule === 'process' ? 'followed in the same process' : 'began';
    return `written by ${nameOf(this.#operation(writer))} before the second ${when}`;
  }

  #reads(transaction: number): readonly { readonly source: number; readonly part: number }[] {
    const reads: { source: number; part: number }[] = [];
    this.#sources.eachRead(transaction, (_key, source, part) => reads.push({ source, part }));
    return reads;
  }

  /** `3 from x` */
  #seen(read: number): string {
    const { key, keys, value, values } = this.#sources.registers.columns;
    return `${showValue(values.valueOf(value.cells[read]!))} from ${showKey(keys[key.cells[read]!]!)}`;
  }
}
