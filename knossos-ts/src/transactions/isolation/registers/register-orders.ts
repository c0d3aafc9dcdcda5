/**
 * Searches for a version order that makes the dependency graph acyclic. The search guesses an order and tests the guess
 * with one topological pass. Each region of the history that contains a cycle is then repaired by an exact search.
 * Overlapping regions are merged, since their repairs could undo each other. If the guess is too inaccurate, as happens
 * without real time, the exact search runs on the whole history.
 */
import { Ties } from '../../../data-types/parts.ts';
import { findSuspects, isAcyclic, type Rules } from '../../graph/cycles.ts';
import { Dependency } from '../../graph/dependency-graph.ts';
import { processSuccessors, type KnownHistory } from '../known-history.ts';
import type { LevelVerdict } from '../../levels.ts';
import { type TransactionColumns, Outcome } from '../transaction-columns.ts';
import { RegisterBlocks } from './register-blocks.ts';
import { RegisterGraph } from './register-graph.ts';
import { guessOrder, narrow, type Windows } from './register-guess.ts';
import { applyRepair, repair, type Repair, type Search } from './register-repair.ts';
import type { RegisterSources } from './register-sources.ts';
import type { RegisterHistory } from './register-transactions.ts';

const maxRounds = 40;
/** The maximum number of transactions in one local repair. */
const maxRepairSize = 1_500;
/** The work limit for a search without a deadline. This much work takes about a second. */
const maxWork = 50_000_000;
/**
 * After a repair has moved a transaction, the search for new cycles covers this many transactions before it and after
 * it.
 */
const nearby = 50;

export class RegisterOrders {
  readonly sources: RegisterSources;
  readonly blocks: RegisterBlocks;
  readonly known: KnownHistory;
  /** Whether the time limit of the check has been reached. Every search then gives up. */
  readonly isLate: () => boolean;
  readonly #deadline: number;
  /** Cached results for the whole history, keyed by rules. */
  readonly #whole = new Map<string, Repair>();
  readonly #next: Int32Array;
  readonly #session: Int32Array;
  /** The real-time interval of each transaction. */
  readonly #times: Windows;
  #windows: Windows;
  #graph: RegisterGraph;
  /** A set of transactions with no legal order. Valid after `hasOrder` returned false. */
  contradiction: readonly number[] = [];

  /**
   * `deadline` is the `performance.now()` time until which the search of the whole history may run. Without a deadline,
   * that search has a work limit, so results are deterministic unless `isLate` returns true.
   */
  constructor(sources: RegisterSources, known: KnownHistory, isLate: () => boolean, deadline: number = Infinity) {
    this.isLate = isLate;
    this.#deadline = deadline;
    const { columns } = sources.registers;
    this.sources = sources;
    this.known = known;
    this.#times = { from: Int32Array.from(known.until.keys()), to: known.until };
    this.#next = processSuccessors(columns, known, sources.happened);
    this.#session = findSessions(columns);
    this.blocks = new RegisterBlocks(sources);
    [this.#windows, this.#graph] = this.#guess(new Set());
  }

  /** Guesses the version order again, ignoring the timestamps of the transactions in `free`. */
  guessWithout(free: ReadonlySet<number>): void {
    [this.#windows, this.#graph] = this.#guess(free);
  }

  #guess(free: ReadonlySet<number>): [Windows, RegisterGraph] {
    const { until } = this.known;
    const { windows, times } = narrow(this.sources, this.blocks, until, free, this.isLate);
    const order = guessOrder(this.sources, this.blocks, windows, times, this.isLate);
    return [windows, new RegisterGraph(order, this.sources, { until, next: this.#next })];
  }

  /** The dependency graph under the current version order. */
  get graph(): RegisterGraph {
    return this.#graph;
  }

  /** Whether the dependency graph is acyclic under the current version order. */
  isAcyclic(rules: Rules): boolean {
    return isAcyclic(this.#graph, rules);
  }

  /** Whether some version order makes the graph acyclic. If so, that order becomes the current order. */
  hasOrder(rules: Rules): LevelVerdict {
    const verdict = this.#repairGuess(rules);
    if (verdict !== 'unknown' || this.isLate()) return verdict;
    const found = this.#solveWhole(rules);
    if (found.kind === 'unknown') return 'unknown';
    if (found.kind === 'impossible') {
      this.contradiction = this.sources.withWriters(found.core());
      return false;
    }
    applyRepair(found.writes, this.#graph, this.sources);
    return this.isAcyclic(rules) || 'unknown';
  }

  /**
   * Searches for a version order of the whole history at once. The first attempt enforces process order even if the
   * rules do not, because process order prunes most choices. If that attempt fails, it still gives the second attempt
   * an estimate of when each transaction committed.
   */
  #solveWhole(rules: Rules): Repair {
    const name = `${rules.kinds} ${rules.isSnapshot}`;
    const known = this.#whole.get(name);
    if (known !== undefined) return known;
    const isPlain = (rules.kinds & (Dependency.process | Dependency.realtime)) === 0;
    const stronger = isPlain ? this.#solveWhole({ ...rules, kinds: rules.kinds | Dependency.process }) : undefined;
    if (stronger !== undefined && (stronger.kind === 'solved' || (stronger.kind === 'unknown' && this.isLate())))
      return stronger;
    // Use at most half of the remaining time, saving the rest for the other isolation levels.
    const until = (performance.now() + this.#deadline) / 2;
    const isExhausted = (work: number): boolean =>
      until === Infinity ? work > maxWork || this.isLate() : performance.now() > until;
    const { happened } = this.sources;
    const all = [...happened.keys()].filter((one) => happened[one] === 1);
    const found = this.#repair(all, rules, this.#times, { isExhausted, estimate: stronger?.estimate });
    this.#whole.set(name, found);
    return found;
  }

  #repairGuess(rules: Rules): LevelVerdict {
    // The narrowed windows assume strict serializability, so they cannot be used for snapshot isolation.
    const windows = rules.isSnapshot ? this.#times : this.#windows;
    const ties = new Ties();
    const repaired = new Set<number>();
    const join = (one: number, other: number): void => {
      repaired.add(one).add(other);
      ties.tie([one, other]);
    };
    // The vertices to search for cycles, or undefined for all vertices. A round that searches only some vertices may
    // miss a cycle, but a later round over all vertices will find it.
    let among: Int32Array | undefined;
    for (let round = 0; round < maxRounds; round++) {
      if (among === undefined && this.isAcyclic(rules)) return true;
      if (this.isLate()) return 'unknown';
      const roots = this.#joinSuspects(rules, join, among).map((one) => ties.rootOf(one));
      const groups = new Map(roots.map((root) => [root, [] as number[]]));
      for (const one of repaired) groups.get(ties.rootOf(one))?.push(one);
      const allMoved: number[] = [];
      for (const group of groups.values()) {
        if (group.length > maxRepairSize || this.isLate()) return 'unknown';
        const found = this.#repair(this.sources.withWriters(group), rules, windows, this.#localSearch(windows));
        if (found.kind === 'impossible') this.contradiction = group;
        if (found.kind !== 'solved') return found.kind === 'unknown' && 'unknown';
        for (const one of applyRepair(found.writes, this.#graph, this.sources)) {
          join(one, group[0]!);
          allMoved.push(one);
        }
      }
      if (allMoved.length === 0 && among === undefined) return 'unknown';
      among = allMoved.length === 0 ? undefined : this.#near(allMoved);
    }
    return 'unknown';
  }

  /**
   * Returns these transactions and their neighbors, in ascending order. Returns undefined if the result would cover at
   * least half of the history.
   */
  #near(transactions: readonly number[]): Int32Array | undefined {
    const { size } = this.#graph;
    const near: number[] = [];
    for (const one of [...new Set(transactions)].toSorted((some, other) => some - other)) {
      const from = Math.max(one - nearby, (near.at(-1) ?? -1) + 1);
      for (let other = from; other <= Math.min(one + nearby, size - 1); other++) near.push(other);
    }
    return 2 * near.length < size ? Int32Array.from(near) : undefined;
  }

  /** Merges connected suspects (transactions that may lie on a cycle) into one region, and returns all suspects. */
  #joinSuspects(
    { kinds }: Rules,
    join: (one: number, other: number) => void,
    among: Int32Array | undefined,
  ): readonly number[] {
    const graph = this.#graph;
    const { vertices, isInside } = findSuspects(graph, kinds, among);
    for (const one of vertices) {
      join(one, one);
      const count = graph.edgesFrom(one, kinds);
      for (let edge = 0; edge < count; edge++) if (isInside[graph.to[edge]!] === 1) join(one, graph.to[edge]!);
    }
    return vertices;
  }

  /** Searches for a version order of these transactions alone, using their real-time intervals. */
  solve(transactions: readonly number[], rules: Rules): Repair {
    return this.#repair(transactions, rules, this.#times, this.#localSearch(this.#times));
  }

  #localSearch({ from }: Windows): Search {
    return {
      isExhausted: (work) => work > maxWork || this.isLate(),
      estimate: (one) => from[one]!,
      position: this.#graph.position,
    };
  }

  #repair(transactions: readonly number[], rules: Rules, windows: Windows, search: Search): Repair {
    const problem = { rules, windows, session: this.#session, isOk: this.known.isOk };
    return repair(
      this.sources,
      problem,
      transactions.toSorted((one, other) => one - other),
      search,
    );
  }
}

/** Returns, for each transaction, the first transaction of the same process. */
function findSessions({ size, previous }: TransactionColumns): Int32Array {
  const session = new Int32Array(size);
  for (let one = 0; one < size; one++) session[one] = previous.cells[one]! < 0 ? one : session[previous.cells[one]!]!;
  return session;
}

const maxTransactions = 1_200;
/**
 * If a set without a legal order has more transactions than this, it is first reduced to the solver's unsatisfiable
 * core. That speeds up minimization, but may miss a smaller set without a legal order.
 */
const maxWithoutCore = 100;

/**
 * Returns a small set of transactions that has no legal order, or undefined if the set would exceed `maxTransactions`.
 * Uses the transactions' real-time intervals, not the narrowed windows.
 *
 * Neighboring transactions are added until the set is contradictory on its own. Then the set is minimized by delta
 * debugging, once from each end.
 */
export function smallestContradiction(
  orders: RegisterOrders,
  found: readonly number[],
  rules: Rules,
): readonly number[] | undefined {
  const { sources } = orders;
  let all = found;
  let result = orders.solve(sources.withWriters(all), rules);
  for (let near = 16; result.kind !== 'impossible'; near *= 2) {
    const wider = new Set(found);
    for (const one of found)
      for (let other = Math.max(0, one - near); other < Math.min(sources.happened.length, one + near); other++)
        if (sources.happened[other] === 1) wider.add(other);
    if (wider.size > maxTransactions || wider.size === all.length || orders.isLate()) return undefined;
    all = [...wider];
    result = orders.solve(sources.withWriters(all), rules);
  }
  const whole = sources.withWriters(all.length > maxWithoutCore ? result.core() : all);
  if (whole.length > maxTransactions) return undefined;
  const sorted = whole.toSorted((one, other) => one - other);
  const one = minimize(sorted, orders, rules);
  const other = minimize(sorted.toReversed(), orders, rules);
  return (one.length <= other.length ? one : other).toSorted((some, next) => some - next);
}

function minimize(all: readonly number[], orders: RegisterOrders, rules: Rules): readonly number[] {
  let left = all;
  for (let size = left.length >> 1 || 1; ; size = size >> 1 || 1) {
    let isSmaller = false;
    for (let index = 0; index < left.length;) {
      if (orders.isLate()) return left;
      const less = [...left.slice(0, index), ...left.slice(index + size)];
      if (less.length > 0 && orders.solve(less, rules).kind === 'impossible') {
        left = less;
        isSmaller = true;
      } else index += size;
    }
    if (size === 1 && !isSmaller) return left;
  }
}

/**
 * Validates a serial order by replaying the transactions, independently of the search that found the order. The order
 * must contain every acknowledged transaction, respect real time and reproduce every read.
 */
export function isLegalOrder(
  { registers: { columns, initial }, positions: { called, returned } }: RegisterHistory,
  { isOk }: Pick<KnownHistory, 'isOk'>,
  order: readonly number[],
): boolean {
  const { size, outcome, firstPart, isWrite, key, value, keys } = columns;
  const isPlaced = new Uint8Array(size);
  const state = new Int32Array(keys.length).fill(initial);
  let latestCall = -1;
  for (const one of order) {
    if (isPlaced[one] === 1 || outcome.cells[one] === Outcome.failed) return false;
    if (isOk[one] === 1 && returned[one]! < latestCall) return false;
    isPlaced[one] = 1;
    latestCall = Math.max(latestCall, called[one]!);
    const end = columns.endOf(one);
    for (let part = firstPart.cells[one]!; part < end; part++) {
      const of = key.cells[part]!;
      if (isWrite.cells[part] === 1) state[of] = value.cells[part]!;
      else if (isOk[one] === 1 && state[of] !== value.cells[part]) return false;
    }
  }
  return isPlaced.every((placed, one) => placed === 1 || isOk[one] === 0);
}
