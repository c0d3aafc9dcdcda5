/**
 * Decides read atomic, which is read committed without internal anomalies and fractured reads. In a fractured read, a
 * transaction reads one write of another transaction, and a version older than a second one (Bailis et al., "Scalable
 * Atomic Visibility with RAMP Transactions", SIGMOD 2014). A list shows what it lacks. For registers, each such pair of
 * reads constrains the version order, and a cycle of these constraints is a violation (Biswas & Enea, "On the
 * Complexity of Checking Transactional Consistency", OOPSLA 2019).
 *
 * The search takes time linear in the history, and quadratic in the length of a transaction.
 */
import { effectsOf, elementsOf, type KeyedValue } from '../../../data-types/effects.ts';
import type { Operation, Value } from '../../../history/operation.ts';
import { sameValue, showKey, showValue, valueKey, type ValueKey } from '../../../history/value.ts';
import type { TransactionEdge } from '../../anomalies.ts';
import { findShortestCycle, findSuspects, type Step } from '../../graph/cycles.ts';
import { describeSteps, formatTransaction, sentence } from '../../graph/describe.ts';
import { Dependency, missing } from '../../graph/dependency-graph.ts';
import { EdgeListGraph } from '../../graph/edge-list-graph.ts';
import {
  impliesLevel,
  withLevels,
  type IsolationAnalysis,
  type IsolationAnomaly,
  type LevelVerdict,
} from '../../levels.ts';
import { isFracturedRead } from './verify-read-atomic.ts';

export interface AtomicityInput {
  readonly isOfLists: boolean;
  /** The initial value of every register. */
  readonly initial: Value;
  /** The number of transactions. */
  readonly size: number;
  readonly operation: (transaction: number) => Operation;
  readonly isLate: () => boolean;
}

/** Adds the verdict on read atomic to an analysis of the other levels. */
export function withReadAtomic(analysis: IsolationAnalysis, input: AtomicityInput): IsolationAnalysis {
  const level = 'read-atomic';
  const anomalies = analysis.anomalies.map((one): IsolationAnomaly =>
    one.anomaly === 'internal' ? { ...one, level } : one,
  );
  const decide = (): LevelVerdict => {
    if (anomalies.some((one) => one.level === level)) return false;
    // Search for fractured reads only if read committed holds. The search needs unique values, and read committed is
    // confirmed only if they are unique.
    const committed = analysis.levels.get('read-committed') ?? 'unknown';
    if (committed !== true || analysis.levels.get('snapshot-isolation') === true) return committed;
    const found = new FracturedReadSearch(input).run();
    if (typeof found !== 'object') return found;
    anomalies.unshift(found);
    return false;
  };
  const verdict = decide();
  const levels = new Map(analysis.levels).set(level, verdict);
  if (verdict === false) for (const other of levels.keys()) if (impliesLevel(other, level)) levels.set(other, false);
  return withLevels(levels, anomalies);
}

/**
 * A read of another transaction's write. For a list, `value` is the last element that the reader did not append itself.
 */
interface Read extends KeyedValue {
  readonly reader: number;
  /** The transaction whose write was read, or `missing` for the initial version. */
  readonly writer: number;
}

/**
 * The reads that justify an edge. A read dependency needs only `seen`. An edge that orders two writers needs both
 * `seen` and `later`.
 */
interface Cause {
  readonly seen: Read;
  readonly later?: Read;
}

class FracturedReadSearch {
  readonly #input: AtomicityInput;
  /** For each key, the transaction that wrote each value. */
  readonly #writers = new Map<ValueKey, Map<ValueKey, number>>();
  readonly #writes: (readonly KeyedValue[])[] = [];
  readonly #graph: EdgeListGraph<Cause>;

  constructor(input: AtomicityInput) {
    this.#input = input;
    this.#graph = new EdgeListGraph(new Uint8Array(input.size).fill(1));
  }

  /** Returns a fractured read, true if there is none, or `unknown` after a timeout. */
  run(): IsolationAnomaly | true | 'unknown' {
    const { size, isLate } = this.#input;
    for (let writer = 0; writer < size; writer++) {
      if (isLate()) return 'unknown';
      this.#addWrites(writer);
    }
    for (let reader = 0; reader < size; reader++) {
      if (isLate()) return 'unknown';
      const found = this.#addReads(reader);
      if (found !== undefined) return found;
    }
    const kinds = Dependency.wr | Dependency.ww;
    const suspects = findSuspects(this.#graph, kinds);
    if (suspects.vertices.length === 0) return true;
    const steps = findShortestCycle(this.#graph, { kinds, isSnapshot: false }, suspects, { isLate });
    return steps === undefined ? 'unknown' : this.#reportCycle(steps);
  }

  #addWrites(writer: number): void {
    const { writes } = effectsOf(this.#input.operation(writer));
    this.#writes.push(writes);
    for (const { key, value } of writes) {
      const ofKey = this.#writers.get(valueKey(key)) ?? new Map<ValueKey, number>();
      this.#writers.set(valueKey(key), ofKey.set(valueKey(value), writer));
    }
  }

  #writerOf(key: Value, value: Value | undefined): number {
    return value === undefined ? missing : (this.#writers.get(valueKey(key))?.get(valueKey(value)) ?? missing);
  }

  /**
   * Adds the edges that the reads of a transaction imply. Returns a fractured read if those reads reveal one directly,
   * without a cycle search.
   */
  #addReads(reader: number): IsolationAnomaly | undefined {
    const { isOfLists, operation } = this.#input;
    const effects = effectsOf(operation(reader));
    const results = effects.refused ? [] : effects.reads;
    const reads = results.map(({ key, value: result }): Read => {
      const value = isOfLists ? elementsOf(result).findLast((one) => this.#writerOf(key, one) !== reader) : result;
      return { key, value: value ?? null, reader, writer: this.#writerOf(key, value) };
    });
    for (const seen of reads) {
      const { writer } = seen;
      if (writer === missing || writer === reader) continue;
      if (!isOfLists) this.#graph.add(writer, reader, Dependency.wr, { seen });
      for (const [index, later] of reads.entries()) {
        const write = this.#writes[writer]!.findLast(({ key }) => sameValue(key, later.key));
        if (write === undefined || later.writer === writer || later.writer === reader) continue;
        const isMissed = isOfLists
          ? !elementsOf(results[index]!.value).some((element) => sameValue(element, write.value))
          : later.writer === missing;
        if (isMissed) return this.#reportMissed(seen, write);
        if (!isOfLists) this.#graph.add(writer, later.writer, Dependency.ww, { seen, later });
      }
    }
    return undefined;
  }

  #reportMissed(seen: Read, { key, value }: KeyedValue): IsolationAnomaly {
    const writer = this.#input.operation(seen.writer);
    const reader = this.#input.operation(seen.reader);
    const write = `${this.#input.isOfLists ? 'append' : 'write'} of ${showValue(value)} to ${showKey(key)}`;
    return this.#report(
      `${formatTransaction(reader)} read ${formatRead(seen)}, which ${formatTransaction(writer)} wrote, but missed its ${write}`,
      [seen.writer, seen.reader],
      [
        { from: writer.id, to: reader.id, rule: 'wr', why: this.#describe({ seen }) },
        { from: reader.id, to: writer.id, rule: 'rw', why: `#${reader.id} missed #${writer.id}'s ${write}` },
      ],
    );
  }

  #reportCycle(steps: readonly Step[]): IsolationAnomaly {
    const { operation } = this.#input;
    const causes = steps.map(({ version }) => this.#graph.causes[version]!);
    const cycle = steps.map(({ from, to, kind }, index): TransactionEdge => ({
      from: operation(from).id,
      to: operation(to).id,
      rule: kind === Dependency.wr ? 'wr' : 'ww',
      why: this.#describe(causes[index]!),
    }));
    return this.#report(
      `no order of the writes explains these reads: ${describeSteps(cycle, steps, operation)}`,
      causes.flatMap(({ seen }) => [seen.writer, seen.reader]),
      cycle,
    );
  }

  #describe({ seen, later }: Cause): string {
    const name = (transaction: number): string => `#${this.#input.operation(transaction).id}`;
    const start = `${name(seen.reader)} read ${formatRead(seen)}, which ${name(seen.writer)} wrote`;
    if (later === undefined) return start;
    return `${start}, but ${formatRead(later)}, so ${name(later.writer)} overwrote ${name(seen.writer)}'s write to ${showKey(later.key)}`;
  }

  #report(clause: string, transactions: readonly number[], cycle: readonly TransactionEdge[]): IsolationAnomaly {
    const operations = [...new Set(transactions)].toSorted((one, other) => one - other).map(this.#input.operation);
    const verified = isFracturedRead(cycle, operations, this.#input);
    return { anomaly: 'fractured-read', level: 'read-atomic', sentence: sentence(clause), operations, cycle, verified };
  }
}

const formatRead = ({ key, value }: KeyedValue): string => `${showValue(value)} from ${showKey(key)}`;
