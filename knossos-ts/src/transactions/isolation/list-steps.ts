import type { Operation } from '../../history/operation.ts';
import { showKey, showValue } from '../../history/value.ts';
import type { TransactionEdge } from '../anomalies.ts';
import { reasonInTime } from './cycle-sentence.ts';
import type { Step } from './closest-cycle.ts';
import type { ListTransactions } from './list-transactions.ts';
import type { ListVersions } from './list-versions.ts';
import { missing } from './dependency-graph.ts';
import { Dependency } from './dependency-graph.ts';

export interface Reason {
  readonly edge: TransactionEdge;
  /** Another transaction whose read is the evidence for the edge, or `missing`. */
  readonly witness: number;
  /** The index of the key behind the edge, or `missing`. */
  readonly key: number;
}

/** Describes dependency edges in terms of reads and appends that can be looked up in the history. */
export class ListSteps {
  readonly #lists: ListTransactions;
  readonly #found: ListVersions;
  readonly #operation: (transaction: number) => Operation;

  constructor(lists: ListTransactions, found: ListVersions, operation: (transaction: number) => Operation) {
    this.#lists = lists;
    this.#found = found;
    this.#operation = operation;
  }

  reasonOf(step: Step): Reason {
    const [first, second] = [this.#operation(step.from), this.#operation(step.to)];
    const edge = reasonInTime(step.kind, first, second);
    if (edge !== undefined) return { edge, witness: missing, key: missing };
    const ends = { from: first.id, to: second.id };
    const key = this.#keyOf(step.version);
    const name = showKey(this.#lists.columns.keys[key]!);
    const made = this.#found.made[step.version]!;
    const earlier = made < 0 ? undefined : this.#elementOf(made);
    if (step.kind === Dependency.wr) {
      const why = `the second read ${earlier} in ${name}, which the first appended`;
      return { edge: { ...ends, rule: 'wr', why }, witness: missing, key };
    }
    const later = this.#elementOf(this.#appendAfter(step, key));
    if (step.kind === Dependency.rw) {
      const extent = earlier === undefined ? `${name} as empty` : `${name} up to ${earlier}`;
      const why = `the first read ${extent} and missed ${later}, which the second appended`;
      return { edge: { ...ends, rule: 'rw', why }, witness: missing, key };
    }
    const why = this.#order(step.version, `${earlier}`, later, name);
    return { edge: { ...ends, rule: 'ww', why }, witness: this.#found.order.reader[key]!, key };
  }

  #order(version: number, earlier: string, later: string, name: string): string {
    const { isUnread } = this.#found.versions;
    if (isUnread[version] === 1)
      return `the first appended ${earlier} to the longest observed version of ${name}, which lacks the second's append of ${later}`;
    return isUnread[version + 1] === 1
      ? `a read of ${name} contains the first's append of ${earlier}, but not the second's append of ${later}`
      : `a read of ${name} contains the first's append of ${earlier} before the second's append of ${later}`;
  }

  /** Returns the append with which the second transaction of the step overwrote the version. */
  #appendAfter({ to, version }: Step, key: number): number {
    const { columns } = this.#lists;
    const next = this.#found.made[version + 1]!;
    if (next >= 0 && columns.owner.cells[next] === to) return next;
    for (let part = columns.begin.cells[to]!; part < columns.endOf(to); part++)
      if (columns.isWrite.cells[part] === 1 && columns.key.cells[part] === key && this.#found.order.place[part] === 0)
        return part;
    return missing;
  }

  #elementOf(append: number): string {
    const { values, value } = this.#lists.columns;
    return showValue(values.valueOf(value.cells[append]!));
  }

  /** Returns the key of a version. */
  #keyOf(version: number): number {
    const { base } = this.#found;
    let [low, high] = [0, base.length];
    while (high - low > 1) {
      const middle = (low + high) >> 1;
      if (base[middle]! <= version) low = middle;
      else high = middle;
    }
    return low;
  }
}
