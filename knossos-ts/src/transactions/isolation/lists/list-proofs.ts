/** Explains the anomalies of list-append transactions, and collects the transactions involved in each. */
import { findFirstIndex } from '../../../binary-search.ts';
import type { Operation } from '../../../history/operation.ts';
import { showKey, showValue } from '../../../history/value.ts';
import { type Anomaly, type TransactionEdge, classifyCycle, nameCycle } from '../../anomalies.ts';
import { formatTransaction, sentence, describeCycle, describeOrderEdge, the } from '../../graph/describe.ts';
import type { Step } from '../../graph/cycles.ts';
import { missing, Dependency } from '../../graph/dependency-graph.ts';
import { type IsolationFinding, describeListFinding } from '../findings.ts';
import { weakestRuledOut, type LevelCycle } from '../judge-levels.ts';
import type { KnownHistory } from '../known-history.ts';
import { type IsolationAnomaly, isSerializable, levelAt } from '../../levels.ts';
import type { ListTransactions } from './list-transactions.ts';
import type { ListVersions } from './list-versions.ts';

export interface Proof extends Omit<IsolationAnomaly, 'verified' | 'operations'> {
  /** The transactions involved. For a direct anomaly, the observer comes last. */
  readonly transactions: readonly number[];
  /** The indices of the keys involved. */
  readonly keys: readonly number[];
  /** The direct anomaly. Absent if the proof is a cycle. */
  readonly finding?: IsolationFinding;
}

export class ListProofs {
  readonly #lists: ListTransactions;
  readonly #known: KnownHistory;
  readonly #found: ListVersions;
  readonly #operation: (transaction: number) => Operation;

  constructor(
    lists: ListTransactions,
    known: KnownHistory,
    found: ListVersions,
    operation: (transaction: number) => Operation,
  ) {
    this.#lists = lists;
    this.#known = known;
    this.#found = found;
    this.#operation = operation;
  }

  /** Returns the proofs of all direct anomalies, followed by those of the cycles. */
  all(cycles: readonly LevelCycle[]): readonly Proof[] {
    const direct = this.#found.findings.map((finding): Proof => {
      const { anomaly, transactions } = finding;
      const level = levelAt({ form: 0, base: weakestRuledOut[anomaly] });
      const text = sentence(describeListFinding(finding, this.#lists.columns, this.#operation));
      return { anomaly, level, sentence: text, transactions, keys: [finding.key], cycle: [], finding };
    });
    return [...direct, ...cycles.map((cycle) => this.#explain(cycle))];
  }

  #explain(found: LevelCycle): Proof {
    const { level, steps, conflictingWriters } = found;
    const describer = new ListSteps(this.#lists, this.#found, this.#operation);
    const reasons = steps.map((step) => describer.reasonOf(step));
    const cycle = reasons.map(({ edge }) => edge);
    const keys = reasons.map(({ key }) => key);
    const witnesses = [...reasons.map(({ witness }) => witness), ...steps.map(({ from }) => this.#witnessOf(from))];
    const shown = new Set([...steps.map(({ from }) => from), ...witnesses.filter((one) => one >= 0)]);
    return {
      anomaly: this.#anomalyOf(found, cycle, keys),
      level,
      ...describeCycle(cycle, steps, this.#operation, this.#describeConflict(conflictingWriters)),
      transactions: [...shown],
      keys: [...new Set(keys.filter((key) => key >= 0))],
      cycle,
    };
  }

  /** Names a cycle. `keys` holds the key of each step. */
  #anomalyOf(
    { steps, level, conflictingWriters }: LevelCycle,
    cycle: readonly TransactionEdge[],
    keys: readonly number[],
  ): Anomaly {
    const rules = cycle.map(({ rule }) => rule);
    // Count a ww edge from an unobserved append as rw when naming the cycle. Such an edge is known only because the
    // appending transaction read the list and missed the next append, which is an anti-dependency.
    const { isUnread } = this.#found.versions;
    const observed = rules.map((rule, index) => (rule === 'ww' && isUnread[steps[index]!.version] === 1 ? 'rw' : rule));
    const isOnOneKey = steps.length === 2 && keys[0] === keys[1];
    if (isOnOneKey && observed.includes('rw') && rules.includes('ww')) return 'lost-update';
    if (classifyCycle(observed) !== 'G2-item' || isSerializable(level)) return nameCycle(observed);
    // The cycle looks like write skew, which snapshot isolation allows. It is a violation only because two of its
    // transactions wrote the same key.
    return conflictingWriters === undefined ? nameCycle(rules) : 'no-order';
  }

  #describeConflict(conflictingWriters: LevelCycle['conflictingWriters']): string {
    if (conflictingWriters === undefined) return '';
    const [one, other] = conflictingWriters.map((writer) => formatTransaction(this.#operation(writer)));
    return `; ${one} and ${other} wrote the same key, so one of them must precede the other`;
  }

  /** Returns a transaction whose read proves that the given indeterminate transaction committed, or `missing`. */
  #witnessOf(transaction: number): number {
    const { columns } = this.#lists;
    if (this.#known.isOk[transaction] === 1) return missing;
    for (let part = columns.firstPart.cells[transaction]!; part < columns.endOf(transaction); part++)
      if (this.#found.order.position[part]! > 0) return this.#found.order.reader[columns.key.cells[part]!]!;
    return missing;
  }
}

export interface Reason {
  readonly edge: TransactionEdge;
  /** Another transaction whose read is the evidence for the edge, or `missing`. */
  readonly witness: number;
  /** The index of the key that causes the edge, or `missing`. */
  readonly key: number;
}

/** Describes dependency edges in terms of reads and appends that can be looked up in the history. */
class ListSteps {
  readonly #lists: ListTransactions;
  readonly #found: ListVersions;
  readonly #operation: (transaction: number) => Operation;

  constructor(lists: ListTransactions, found: ListVersions, operation: (transaction: number) => Operation) {
    this.#lists = lists;
    this.#found = found;
    this.#operation = operation;
  }

  reasonOf(step: Step): Reason {
    const first = this.#operation(step.from);
    const second = this.#operation(step.to);
    const edge = describeOrderEdge(step.kind, first, second);
    if (edge !== undefined) return { edge, witness: missing, key: missing };
    const ends = { from: first.id, to: second.id };
    const key = this.#keyOf(step.version);
    const name = showKey(this.#lists.columns.keys[key]!);
    const createdBy = this.#found.createdBy[step.version]!;
    const earlier = createdBy < 0 ? undefined : this.#elementOf(createdBy);
    if (step.kind === Dependency.wr) {
      const why = `${the.second} read ${earlier} in ${name}, which ${the.first} appended`;
      return { edge: { ...ends, rule: 'wr', why }, witness: missing, key };
    }
    const later = this.#elementOf(this.#appendAfter(step, key));
    if (step.kind === Dependency.rw) {
      const extent = earlier === undefined ? `${name} as empty` : `${name} up to ${earlier}`;
      const why = `${the.first} read ${extent} and missed ${later}, which ${the.second} appended`;
      return { edge: { ...ends, rule: 'rw', why }, witness: missing, key };
    }
    const why = this.#order(step.version, `${earlier}`, later, name);
    return { edge: { ...ends, rule: 'ww', why }, witness: this.#found.order.reader[key]!, key };
  }

  #order(version: number, earlier: string, later: string, name: string): string {
    const { isUnread } = this.#found.versions;
    if (isUnread[version] === 1)
      return `${the.first} appended ${earlier} to the longest observed version of ${name}, which lacks ${the.second}'s append of ${later}`;
    return isUnread[version + 1] === 1
      ? `a read of ${name} contains ${the.first}'s append of ${earlier}, but not ${the.second}'s append of ${later}`
      : `a read of ${name} contains ${the.first}'s append of ${earlier} before ${the.second}'s append of ${later}`;
  }

  /** Returns the append by transaction `step.to` that overwrote `step.version`. */
  #appendAfter({ to, version }: Step, key: number): number {
    const { columns } = this.#lists;
    const next = this.#found.createdBy[version + 1]!;
    if (next >= 0 && columns.owner.cells[next] === to) return next;
    for (let part = columns.firstPart.cells[to]!; part < columns.endOf(to); part++)
      if (
        columns.isWrite.cells[part] === 1 &&
        columns.key.cells[part] === key &&
        this.#found.order.position[part] === 0
      )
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
    return findFirstIndex(base.length - 1, (key) => base[key + 1]! > version);
  }
}
