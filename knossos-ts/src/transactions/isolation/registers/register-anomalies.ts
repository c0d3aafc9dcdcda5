/** Explains the anomalies of register transactions, and passes each anomaly to the independent verifier. */
import { describeTransaction } from '../../../data-types/cells.ts';
import type { Operation, Value } from '../../../history/operation.ts';
import { showKey, showValue } from '../../../history/value.ts';
import { isCycle, nameCycle, type TransactionEdge, type TransactionEdgeRule, classifyCycle } from '../../anomalies.ts';
import {
  formatTransaction,
  sentence,
  describeCycle,
  describeSteps,
  describeOrderEdge,
  the,
} from '../../graph/describe.ts';
import { Dependency } from '../../graph/dependency-graph.ts';
import { describeRegisterFinding } from '../findings.ts';
import { formDependencies, weakestRuledOut } from '../judge-levels.ts';
import type { KnownHistory } from '../known-history.ts';
import {
  type IsolationAnomaly,
  impliesLevel,
  levelAt,
  rankOf,
  isSerializable,
  type IsolationLevel,
} from '../../levels.ts';
import type { RegisterProof } from './judge-registers.ts';
import { hasNoOrder, isDependency, isShown, parseParts, type Precedes } from './verify-registers.ts';
import { type RegisterSources, initialValue } from './register-sources.ts';
import { findOverwrittenRead } from './write-cycles.ts';

const processOrder: Precedence = {
  kind: Dependency.process,
  precedes: (one, other) => one.process === other.process && one.type === 'ok' && one.called < other.called,
};
const realTimeOrder: Precedence = { kind: Dependency.realtime, precedes: (one, other) => one.returned < other.called };

/** The maximum number of transactions to search for a cycle. */
const maxCycleCandidates = 50;

/**
 * For each form of a level (plain, strong-session and strong), the additional order that it must respect, and a phrase
 * for that order.
 */
const forms = [
  { premises: [], why: '' },
  { premises: ['process'], why: ' while respecting process order' },
  { premises: ['realtime'], why: ' while respecting real time' },
] as const;

export class RegisterAnomalies {
  readonly #sources: RegisterSources;
  readonly #known: KnownHistory;
  readonly #initial: Value;
  readonly #operation: (transaction: number) => Operation;

  constructor(
    sources: RegisterSources,
    known: KnownHistory,
    initial: Value,
    operation: (transaction: number) => Operation,
  ) {
    this.#sources = sources;
    this.#known = known;
    this.#initial = initial;
    this.#operation = operation;
  }

  /** Returns the anomalies, most severe first. A proof is omitted if another anomaly already rules out its level. */
  all(proofs: readonly RegisterProof[]): readonly IsolationAnomaly[] {
    const found = this.#findings();
    const isCovered = ({ level }: RegisterProof, index: number): boolean =>
      found.some((one) => impliesLevel(level, one.level)) ||
      proofs.some(
        (one, other) => other !== index && impliesLevel(level, one.level) && (one.level !== level || other < index),
      );
    return [...found, ...proofs.filter((one, index) => !isCovered(one, index)).map((one) => this.#explain(one))];
  }

  #findings(): readonly IsolationAnomaly[] {
    const { columns } = this.#sources.registers;
    return this.#sources.findings.all.map((finding) => {
      const { anomaly, key, transactions } = finding;
      const operations = transactions.map((one) => this.#operation(one));
      return {
        anomaly,
        level: levelAt({ form: 0, base: weakestRuledOut[anomaly] }),
        sentence: sentence(describeRegisterFinding(finding, columns, this.#operation)),
        operations: operations.toSorted((one, other) => one.called - other.called),
        cycle: [],
        verified: isShown(finding, columns.keys[key]!, operations, this.#everything()),
      };
    });
  }

  *#everything(): Generator<Operation> {
    for (let one = 0; one < this.#sources.registers.columns.size; one++) yield this.#operation(one);
  }

  #explain({ level, transactions, steps }: RegisterProof): IsolationAnomaly {
    const sorted = transactions.toSorted((one, other) => one - other);
    const operations = sorted.map((one) => this.#operation(one));
    const { form, base } = rankOf.get(level)!;
    const { premises, why } = forms[form]!;
    const orders = [realTimeOrder, processOrder].filter(
      ({ kind }) => (formDependencies(this.#known)[form]! & kind) !== 0,
    );
    const precedes: Precedes = (one, other) => orders.some((order) => order.precedes(one, other));
    // If the transactions alone do not confirm the anomaly, retry with the writers that they read from. Those writers
    // must have committed, and where they fall in the serial order decides whether each read is legal.
    const related = this.#sources.withWriters(transactions).map((one) => this.#operation(one));
    const verified = [operations, related].some((some) => hasNoOrder(this.#initial, some, precedes));
    const cycles = new RegisterCycles(this.#sources, orders, this.#operation);
    const candidates = sorted.length > maxCycleCandidates ? [] : sorted;
    const certain =
      steps === undefined
        ? cycles.shortest(candidates, level)
        : base === 0
          ? cycles.ofWrites(transactions)
          : cycles.through(transactions);
    const cases = certain === undefined ? cycles.byFirstWriter(candidates, level) : [certain];
    const [first, second] = cases;
    if (first === undefined) {
      const text = `no order of these ${operations.length} transactions explains their reads${why}: ${operations.map(describeParts).join('; ')}`;
      return { anomaly: 'no-order', level, sentence: sentence(text), operations, cycle: [], verified };
    }
    const isConfirmed = ({ edges, assumed }: RegisterCycle): boolean => {
      const isAssumed: Precedes = (one, other) => one.id === assumed?.first.id && other.id === assumed.second.id;
      const isBefore: Precedes = (one, other) => isAssumed(one, other) || precedes(one, other);
      return isCycle(edges) && edges.every((edge) => isDependency(edge, this.#initial, related, isBefore));
    };
    return {
      anomaly: nameCycle(cycleRules(first), premises),
      level,
      ...describeCycle(first.edges, first.steps, this.#operation, this.#describeOtherwise(second)),
      operations,
      cycle: first.edges,
      ...(second === undefined ? {} : { otherwise: second.edges }),
      verified: verified && cases.every(isConfirmed),
    };
  }

  #describeOtherwise(cycle: RegisterCycle | undefined): string {
    if (cycle === undefined) return '';
    return `; if the two writers are ordered the other way, ${describeSteps(cycle.edges, cycle.steps, this.#operation)}`;
  }
}

/** Formats a transaction as `process 3's transaction #12 read 3 from x and wrote 4 to y`. */
function describeParts(operation: Operation): string {
  const [part] = parseParts(operation);
  if (operation.f === 'txn') return `${formatTransaction(operation)} ${describeTransaction(operation)}`;
  return `${formatTransaction(operation)} ${part?.f === 'r' ? 'read' : 'wrote'} ${showValue(part?.value ?? null)} (${showKey(operation.key)})`;
}

/** An order (process order or real time) that a level enforces in addition to the data dependencies. */
export interface Precedence {
  readonly precedes: Precedes;
  /** The kind of edge that this order adds, as a single `Dependency` bit. */
  readonly kind: number;
}

/** The assumption that `first` wrote a key before `second`. */
interface Assumption {
  readonly first: Operation;
  readonly second: Operation;
  /** The formatted key. */
  readonly key: string;
}

export interface RegisterCycle {
  /** The numbers of the transactions at the ends of each edge. */
  readonly steps: readonly { readonly from: number; readonly to: number }[];
  readonly edges: readonly TransactionEdge[];
  readonly assumed: Assumption | undefined;
}

const cycleRules = ({ edges }: RegisterCycle): readonly TransactionEdgeRule[] => edges.map(({ rule }) => rule);

/** The maximum number of transactions for which `byFirstWriter` tries both orders of each pair of writers. */
const maxForCases = 12;

/** The kinds of cycle, most severe first. */
const severities = ['G0', 'G1c', 'G-single', 'G-nonadjacent', 'G2-item'] as const;
const mildness = (cycle: RegisterCycle): number => severities.indexOf(classifyCycle(cycleRules(cycle)));

/**
 * Searches a small set of register transactions for the shortest cycle that exists in every version order. As in Elle,
 * a write is known to follow a value if the value is the initial value, or if the value's writer precedes the write.
 *
 * Sometimes no single cycle exists in every version order, but each of the two orders of a pair of writers leads to a
 * different cycle. Read skew is an example.
 */
class RegisterCycles {
  readonly #sources: RegisterSources;
  readonly #orders: readonly Precedence[];
  readonly #operation: (transaction: number) => Operation;

  constructor(sources: RegisterSources, orders: readonly Precedence[], operation: (transaction: number) => Operation) {
    this.#sources = sources;
    this.#orders = orders;
    this.#operation = operation;
  }

  /** Returns a short cycle that the level forbids, if there is one. Takes cubic time. */
  shortest(transactions: readonly number[], level: IsolationLevel, assumed?: Assumption): RegisterCycle | undefined {
    const after = new Map(
      transactions.map((one) => [one, transactions.filter((other) => this.#edge(one, other, assumed) !== undefined)]),
    );
    const cycles = transactions.flatMap((first) => {
      const paths = new Map<number, readonly number[]>([[first, [first]]]);
      for (const [last, path] of paths)
        for (const next of after.get(last) ?? []) {
          if (next === first) return [this.through(path, assumed)];
          if (!paths.has(next)) paths.set(next, [...path, next]);
        }
      return [];
    });
    return cycles
      .filter((cycle) => isSerializable(level) || classifyCycle(cycleRules(cycle)) !== 'G2-item')
      .toSorted((one, other) => one.edges.length - other.edges.length)[0];
  }

  /**
   * Looks for two writers of one key that lead to a cycle whichever of them wrote first. Returns the two cycles, or an
   * empty list if there is no such pair. The less severe cycle comes first, because the history proves only the less
   * severe anomaly. If both are equally severe, the first cycle assumes that the writers wrote in invocation order.
   */
  byFirstWriter(transactions: readonly number[], level: IsolationLevel): readonly RegisterCycle[] {
    if (transactions.length > maxForCases) return [];
    const { key, keys } = this.#sources.registers.columns;
    const written = (one: number): readonly number[] => this.#sources.writesOf(one).map((write) => key.cells[write]!);
    for (const [index, one] of transactions.entries())
      for (const other of transactions.slice(index + 1)) {
        const shared = written(one).find((number) => written(other).includes(number));
        if (shared === undefined) continue;
        const first = this.#operation(one);
        const second = this.#operation(other);
        const name = showKey(keys[shared]!);
        const forward = this.shortest(transactions, level, { first, second, key: name });
        const backward = forward && this.shortest(transactions, level, { first: second, second: first, key: name });
        if (forward !== undefined && backward !== undefined)
          return mildness(backward) > mildness(forward) ? [backward, forward] : [forward, backward];
      }
    return [];
  }

  /** Returns the cycle through these transactions, in the given order. */
  through(members: readonly number[], assumed?: Assumption): RegisterCycle {
    const steps = members.map((from, index) => ({ from, to: members[(index + 1) % members.length]! }));
    return { steps, edges: steps.flatMap(({ from, to }) => this.#edge(from, to, assumed) ?? []), assumed };
  }

  /** Like `through`, for a cycle without read dependencies. */
  ofWrites(members: readonly number[]): RegisterCycle {
    const { steps } = this.through(members);
    const edges = steps.flatMap(({ from, to }): readonly TransactionEdge[] => {
      const first = this.#operation(from);
      const second = this.#operation(to);
      const read = findOverwrittenRead(this.#sources, from, to);
      if (read !== undefined) {
        const why = `${the.second} read ${this.#seen(read)}, which ${the.first} wrote, and then overwrote it`;
        return [{ from: first.id, to: second.id, rule: 'ww', why }];
      }
      const order = this.#orders.find(({ precedes }) => precedes(first, second));
      const edge = order && describeOrderEdge(order.kind, first, second);
      return edge === undefined ? [] : [edge];
    });
    return { steps, edges, assumed: undefined };
  }

  /** Returns an edge between two transactions, or undefined if their order is not certain. */
  #edge(from: number, to: number, assumed: Assumption | undefined): TransactionEdge | undefined {
    return from === to ? undefined : (this.#direct(from, to, assumed) ?? this.#missed(from, to, assumed));
  }

  #direct(from: number, to: number, assumed: Assumption | undefined): TransactionEdge | undefined {
    const { owner } = this.#sources.registers.columns;
    const first = this.#operation(from);
    const second = this.#operation(to);
    const ends = { from: first.id, to: second.id };
    const read = this.#reads(to).find(({ source }) => source >= 0 && owner.cells[source] === from);
    if (read !== undefined)
      return { ...ends, rule: 'wr', why: `${the.second} read ${this.#seen(read.part)}, which ${the.first} wrote` };
    const order = this.#orders.find(({ precedes }) => precedes(first, second));
    if (order !== undefined) return describeOrderEdge(order.kind, first, second);
    if (assumed?.first.id !== first.id || assumed.second.id !== second.id) return undefined;
    return {
      ...ends,
      rule: 'ww',
      why: `both wrote ${assumed.key}, assuming that #${first.id} wrote before #${second.id}`,
    };
  }

  #missed(from: number, to: number, assumed: Assumption | undefined): TransactionEdge | undefined {
    const { key, owner, value, values } = this.#sources.registers.columns;
    for (const { source, part } of this.#reads(from)) {
      const write = this.#sources.writesOf(to).find((one) => key.cells[one] === key.cells[part]);
      if (write === undefined || write === source) continue;
      const origin = source === initialValue ? 'its initial value' : this.#older(owner.cells[source]!, to, assumed);
      if (origin === undefined) continue;
      const written = showValue(values.valueOf(value.cells[write]!));
      const why = `${the.first} read ${this.#seen(part)}, ${origin}, and missed ${the.second}'s write of ${written}`;
      return { from: this.#operation(from).id, to: this.#operation(to).id, rule: 'rw', why };
    }
    return undefined;
  }

  /** Explains why `writer` wrote its version before `other` did. Returns undefined if that order is not certain. */
  #older(writer: number, other: number, assumed: Assumption | undefined): string | undefined {
    const edge = writer === other ? undefined : this.#direct(writer, other, assumed);
    if (edge === undefined) return undefined;
    const { rule, from, to } = edge;
    const name = formatTransaction(this.#operation(writer));
    if (rule === 'ww') return `written by ${name} (assuming that #${from} wrote before #${to})`;
    const when = rule === 'wr' ? 'read from it' : rule === 'process' ? 'followed in the same process' : 'started';
    return `written by ${name} before ${the.second} ${when}`;
  }

  #reads(transaction: number): readonly { readonly source: number; readonly part: number }[] {
    const reads: { source: number; part: number }[] = [];
    this.#sources.eachRead(transaction, (_key, source, part) => reads.push({ source, part }));
    return reads;
  }

  /** Formats a read as `3 from x`. */
  #seen(read: number): string {
    const { key, keys, value, values } = this.#sources.registers.columns;
    return `${showValue(values.valueOf(value.cells[read]!))} from ${showKey(keys[key.cells[read]!]!)}`;
  }
}
