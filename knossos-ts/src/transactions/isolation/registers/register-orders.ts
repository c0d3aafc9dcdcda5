/**
 * Looks for an order of all writes without a cycle. A guess is proved by one topological pass, and repaired exactly where
 * it has cycles. What was repaired before and is touched again is solved as one, or two repairs would undo each other.
 */
import { Ties } from '../../../data-types/parts.ts';
import { successors, type KnownHistory } from '../known-history.ts';
import type { LevelVerdict } from '../levels.ts';
import { suspects } from '../suspects.ts';
import { isAcyclic, type Rules } from '../topological-pass.ts';
import type { TransactionColumns } from '../transaction-columns.ts';
import { RegisterBlocks } from './register-blocks.ts';
import { RegisterGraph } from './register-graph.ts';
import { guessOrder } from './register-guess.ts';
import { Repair, type Problem } from './register-repair.ts';
import type { RegisterSources } from './register-sources.ts';
import { narrow, type Windows } from './register-windows.ts';

const mostRounds = 40;
/** The most transactions that are solved as one. */
const mostTogether = 1_500;
/** How many transactions before and after a moved one are looked at for new cycles. */
const nearby = 50;

export class RegisterOrders {
  readonly sources: RegisterSources;
  readonly blocks: RegisterBlocks;
  readonly #known: KnownHistory;
  readonly #isLate: () => boolean;
  readonly #next: Int32Array;
  readonly #session: Int32Array;
  /** When each transaction ran. */
  readonly #times: Windows;
  #windows: Windows;
  #graph: RegisterGraph;
  /** Transactions that no order fits, after a search that found none. */
  contradiction: readonly number[] = [];

  /** `isLate` is asked between the passes: no order is looked for any more. */
  constructor(sources: RegisterSources, known: KnownHistory, isLate: () => boolean = () => false) {
    this.#isLate = isLate;
    const { columns } = sources.registers;
    this.sources = sources;
    this.#known = known;
    this.#times = { from: Int32Array.from(known.until.keys()), to: known.until };
    this.#next = successors(columns, known, sources.happened);
    this.#session = sessionsOf(columns);
    this.blocks = new RegisterBlocks(sources);
    [this.#windows, this.#graph] = this.#guess(new Set());
  }

  /** Guesses again, without the times of some transactions that spoil the windows of others. */
  guessWithout(free: ReadonlySet<number>): void {
    [this.#windows, this.#graph] = this.#guess(free);
  }

  #guess(free: ReadonlySet<number>): [Windows, RegisterGraph] {
    const { until } = this.#known;
    const { windows, times } = narrow(this.sources, this.blocks, until, free);
    const order = guessOrder(this.sources, this.blocks, windows, times);
    return [windows, new RegisterGraph(order, this.sources, { until, next: this.#next })];
  }

  /** The dependencies in the order that was found last. */
  get graph(): RegisterGraph {
    return this.#graph;
  }

  /** Whether that order has no cycle. */
  isAcyclic(rules: Rules): boolean {
    return isAcyclic(this.#graph, rules);
  }

  /** Whether some order has no cycle. It is then the current one. */
  hasOrder(rules: Rules): LevelVerdict {
    const ties = new Ties();
    const repaired = new Set<number>();
    const join = (one: number, other: number): void => {
      repaired.add(one).add(other);
      ties.tie([one, other]);
    };
    // Where to look for cycles. What is not found near a repair is found in the next round that looks everywhere.
    let among: Int32Array | undefined;
    for (let round = 0; round < mostRounds; round++) {
      if (among === undefined && this.isAcyclic(rules)) return true;
      if (this.#isLate()) return 'unknown';
      const roots = this.#joinSuspects(rules, join, among).map((one) => ties.rootOf(one));
      const groups = new Map(roots.map((root) => [root, [] as number[]]));
      for (const one of repaired) groups.get(ties.rootOf(one))?.push(one);
      const allMoved: number[] = [];
      for (const group of groups.values()) {
        const found = group.length > mostTogether ? 'unknown' : this.solve(group, rules, true);
        if (found === 'impossible') this.contradiction = group;
        if (found === 'impossible' || found === 'unknown') return found === 'unknown' && found;
        const moved = found.apply(this.#graph);
        for (const one of moved) {
          join(one, group[0]!);
          allMoved.push(one);
        }
      }
      if (allMoved.length === 0 && among === undefined) return 'unknown';
      among = allMoved.length === 0 ? undefined : this.#near(allMoved);
    }
    return 'unknown';
  }

  /** The transactions around these, in ascending order. Undefined if they are many. */
  #near(transactions: readonly number[]): Int32Array | undefined {
    const { size } = this.#graph;
    const near: number[] = [];
    for (const one of [...new Set(transactions)].toSorted((some, other) => some - other)) {
      const from = Math.max(one - nearby, (near.at(-1) ?? -1) + 1);
      for (let other = from; other <= Math.min(one + nearby, size - 1); other++) near.push(other);
    }
    return 2 * near.length < size ? Int32Array.from(near) : undefined;
  }

  /** Joins all suspects that are connected, and returns them. */
  #joinSuspects(
    { kinds }: Rules,
    join: (one: number, other: number) => void,
    among: Int32Array | undefined,
  ): readonly number[] {
    const graph = this.#graph;
    const { vertices, isInside } = suspects(graph, kinds, among);
    for (const one of vertices) {
      join(one, one);
      const count = graph.edgesFrom(one, kinds);
      for (let edge = 0; edge < count; edge++) if (isInside[graph.to[edge]!] === 1) join(one, graph.to[edge]!);
    }
    return vertices;
  }

  /** The windows assume strict serializability. Snapshot isolation, and `isRaw`, use the times alone. */
  solve(
    transactions: readonly number[],
    rules: Rules,
    withSources: boolean,
    isRaw = false,
  ): ReturnType<Repair['solve']> {
    const problem: Problem = {
      rules,
      windows: isRaw || rules.isSnapshot ? this.#times : this.#windows,
      session: this.#session,
      isOk: this.#known.isOk,
      place: this.#graph.place,
    };
    return new Repair(this.sources, problem, transactions, withSources).solve();
  }
}

/** By transaction: the first one of its process. */
function sessionsOf({ size, previous }: TransactionColumns): Int32Array {
  const session = new Int32Array(size);
  for (let one = 0; one < size; one++) session[one] = previous.cells[one]! < 0 ? one : session[previous.cells[one]!]!;
  return session;
}
