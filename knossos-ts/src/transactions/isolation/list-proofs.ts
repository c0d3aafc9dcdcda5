/** Explains the anomalies of list-append transactions, and collects the transactions involved in each. */
import type { Operation } from '../../history/operation.ts';
import type { Anomaly, TransactionEdge } from '../anomalies.ts';
import { kindOfCycle, nameOfCycle } from '../cycle-name.ts';
import type { Finding } from './findings.ts';
import type { IsolationAnomaly } from './isolation-analysis.ts';
import { weakestRuledOut, type LevelCycle } from './judge-levels.ts';
import type { KnownHistory } from './known-history.ts';
import { isSerializable, levelAt } from './levels.ts';
import { sentenceOf } from './list-findings.ts';
import { formatTransaction, sentence, stepsSentence } from './cycle-sentence.ts';
import { ListSteps } from './list-steps.ts';
import type { ListTransactions } from './list-transactions.ts';
import type { ListVersions } from './list-versions.ts';
import { missing } from './dependency-graph.ts';

export interface Proof extends Omit<IsolationAnomaly, 'verified' | 'operations'> {
  /** The transactions involved. For a direct anomaly, the observer comes last. */
  readonly transactions: readonly number[];
  /** The indices of the keys involved. */
  readonly keys: readonly number[];
  /** Absent for a cycle. */
  readonly finding?: Finding;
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
      const text = sentence(sentenceOf(finding, this.#lists.columns, this.#operation));
      return { anomaly, level, sentence: text, transactions, keys: [finding.key], cycle: [], finding };
    });
    return [...direct, ...cycles.map((cycle) => this.#explain(cycle))];
  }

  #explain(found: LevelCycle): Proof {
    const { level, steps, rivals } = found;
    const words = new ListSteps(this.#lists, this.#found, this.#operation);
    const reasons = steps.map((step) => words.reasonOf(step));
    const cycle = reasons.map(({ edge }) => edge);
    const keys = reasons.map(({ key }) => key);
    const witnesses = [...reasons.map(({ witness }) => witness), ...steps.map(({ from }) => this.#witnessOf(from))];
    const shown = new Set([...steps.map(({ from }) => from), ...witnesses.filter((one) => one >= 0)]);
    return {
      anomaly: this.#anomalyOf(found, cycle, keys),
      level,
      sentence: sentence(`dependency cycle: ${stepsSentence(cycle, steps, this.#operation)}${this.#contest(rivals)}`),
      transactions: [...shown],
      keys: [...new Set(keys.filter((key) => key >= 0))],
      cycle,
    };
  }

  /** Names a cycle. `keys` holds the key of each step. */
  #anomalyOf(
    { steps, level, rivals }: LevelCycle,
    cycle: readonly TransactionEdge[],
    keys: readonly number[],
  ): Anomaly {
    const rules = cycle.map(({ rule }) => rule);
    // A ww edge from an unread append is known only because the first transaction missed the next append, so it counts
    // as rw.
    const { isUnread } = this.#found.versions;
    const observed = rules.map((rule, index) => (rule === 'ww' && isUnread[steps[index]!.version] === 1 ? 'rw' : rule));
    const isOnOneKey = steps.length === 2 && keys[0] === keys[1];
    if (isOnOneKey && observed.includes('rw') && rules.includes('ww')) return 'lost-update';
    if (kindOfCycle(observed) !== 'G2-item' || isSerializable(level)) return nameOfCycle(observed);
    // Snapshot isolation allows write skew, so it is ruled out only because two transactions wrote the same key.
    return rivals === undefined ? nameOfCycle(rules) : 'no-order';
  }

  #contest(rivals: LevelCycle['rivals']): string {
    if (rivals === undefined) return '';
    const [one, other] = rivals.map((rival) => formatTransaction(this.#operation(rival)));
    return `; ${one} and ${other} wrote the same key, so one of them must precede the other`;
  }

  /** Returns a reader that shows that an indeterminate transaction committed, or `missing`. */
  #witnessOf(transaction: number): number {
    const { columns } = this.#lists;
    if (this.#known.isOk[transaction] === 1) return missing;
    for (let part = columns.begin.cells[transaction]!; part < columns.endOf(transaction); part++)
      if (this.#found.order.place[part]! > 0) return this.#found.order.reader[columns.key.cells[part]!]!;
    return missing;
  }
}
