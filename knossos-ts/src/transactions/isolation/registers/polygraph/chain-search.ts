/**
 * Orders the chains of writes (see `Chain`) that pruning left unordered. The search works like a SAT solver with
 * conflict-driven clause learning (Marques-Silva & Sakallah 1999). A literal states that one chain precedes another,
 * and a cycle in the graph is a conflict. To avoid listing a quadratic number of pairs, a pair of chains gets a
 * variable only once the two chains overlap in the current topological order. If no chains overlap, the topological
 * order is a solution.
 */
import { everyEdge, type Chain, type Polygraph } from './polygraph.ts';

/** A disjunction of literals. The literals of variable v are 2v and 2v + 1. */
interface Clause {
  readonly literals: number[];
  /** The edges of the cycle that produced the clause, without the edges that the search added after pruning. */
  readonly edges: readonly number[];
  /** The clauses from which this clause was learned. */
  readonly parents: readonly Clause[];
}

export type Pair = readonly [first: Chain, second: Chain];

const unassigned = -1;

export class ChainSearch {
  readonly #polygraph: Polygraph;
  /** The number of edges that the graph had after pruning, before the search added any. */
  readonly #fixed: number;
  /** For each edge added since pruning, the literal whose assignment added the edge. */
  readonly #addedBy: number[] = [];
  readonly #literals = new Map<Chain, Map<Chain, number>>();
  /** The ordered pair of chains that each literal stands for. */
  readonly #pairs: Pair[] = [];
  readonly #watchers: Clause[][] = [];
  /** For each variable, the literal that is currently true, or `unassigned`. */
  readonly #value: number[] = [];
  /** For each variable, the decision level at which it was assigned. */
  readonly #level: number[] = [];
  /** For each variable, the clause that implied its value. Undefined for a decision. */
  readonly #reason: (Clause | undefined)[] = [];
  /** The true literals, in assignment order. */
  readonly #trail: number[] = [];
  /** The number of literals on the trail that have been propagated. */
  #propagated = 0;
  /** The trail length and the edge count before each decision. */
  readonly #decisions: { readonly trail: number; readonly edges: number }[] = [];
  /** A stack of chain pairs that may overlap in the topological order, and still have to be checked. */
  #suspects: Pair[] = [];
  #refutation: Clause | undefined;

  /** The graph must be pruned and sorted. */
  constructor(polygraph: Polygraph) {
    this.#polygraph = polygraph;
    this.#fixed = polygraph.graph.edges;
  }

  /**
   * Searches for a solution, trying the `preferred` orders first. If the search succeeds, the graph's topological order
   * is the solution.
   */
  run(preferred: readonly Pair[], isExhausted: () => boolean): 'solved' | 'impossible' | 'unknown' {
    const untried = preferred.toReversed();
    while (!isExhausted()) {
      const conflict = this.#propagate();
      if (conflict !== undefined && this.#decisions.length === 0) {
        this.#refutation = conflict;
        return 'impossible';
      }
      if (conflict !== undefined) {
        this.#learn(conflict);
        continue;
      }
      const pair = untried.pop() ?? this.#overlapping();
      if (pair === undefined) return 'solved';
      const literal = this.#literalOf(pair);
      if (this.#value[literal >> 1] !== unassigned) continue;
      this.#decisions.push({ trail: this.#trail.length, edges: this.#polygraph.graph.edges });
      this.#assign(literal, undefined);
    }
    return 'unknown';
  }

  /**
   * Returns the unsatisfiable core: the edges of the pruned graph and the chain pairs that were needed to prove that no
   * solution exists. Call this only after `run` has returned `impossible`.
   */
  core(): { readonly edges: readonly number[]; readonly pairs: readonly Pair[] } {
    const clauses = new Set([this.#refutation!]);
    const variables = new Set<number>();
    for (const { literals, parents } of clauses) {
      for (const parent of parents) clauses.add(parent);
      for (const literal of literals) {
        variables.add(literal >> 1);
        if (this.#value[literal >> 1] !== unassigned) clauses.add(this.#reason[literal >> 1]!);
      }
    }
    return {
      edges: [...clauses].flatMap(({ edges }) => edges),
      pairs: Array.from(variables, (variable) => this.#pairs[2 * variable]!),
    };
  }

  /**
   * Returns two chains that overlap in the current topological order, or undefined if there are none. The chain that
   * lies earlier on average comes first.
   */
  #overlapping(): Pair | undefined {
    const { position } = this.#polygraph.graph;
    const isForward = (from: number, to: number): boolean => position[from]! < position[to]!;
    const end = ({ commits, readers }: Chain): number =>
      readers.reduce((last, reader) => Math.max(last, position[reader]!), position[commits.at(-1)!]!);
    for (;;) {
      if (this.#suspects.length === 0) this.#suspects = this.#allOverlapping(isForward);
      const pair = this.#suspects.pop();
      if (pair === undefined) return undefined;
      const [one, other] = pair;
      if (everyEdge(one, other, isForward) || everyEdge(other, one, isForward)) continue;
      return position[one.start]! + end(one) <= position[other.start]! + end(other) ? pair : [other, one];
    }
  }

  /** Returns all pairs of adjacent chains that overlap, latest first. */
  #allOverlapping(isForward: (from: number, to: number) => boolean): Pair[] {
    const { graph, keys } = this.#polygraph;
    const at = ({ commits }: Chain): number => graph.position[commits[0]!]!;
    const pairs: Pair[] = [];
    for (const { chains } of keys) {
      const sorted = chains.toSorted((one, other) => at(one) - at(other));
      graph.work += 16 * sorted.length;
      for (let index = 1; index < sorted.length; index++)
        if (!everyEdge(sorted[index - 1]!, sorted[index]!, isForward)) pairs.push([sorted[index - 1]!, sorted[index]!]);
    }
    return pairs.toSorted(([one], [other]) => at(other) - at(one));
  }

  #literalOf([first, second]: Pair): number {
    const known = this.#literals.get(first)?.get(second);
    if (known !== undefined) return known;
    for (const [one, other] of [[first, second] as const, [second, first] as const]) {
      this.#literals.set(one, (this.#literals.get(one) ?? new Map<Chain, number>()).set(other, this.#pairs.length));
      this.#pairs.push([one, other]);
      this.#watchers.push([]);
    }
    this.#level.push(0);
    this.#reason.push(undefined);
    return 2 * (this.#value.push(unassigned) - 1);
  }

  #assign(literal: number, reason: Clause | undefined): void {
    this.#value[literal >> 1] = literal;
    this.#level[literal >> 1] = this.#decisions.length;
    this.#reason[literal >> 1] = reason;
    this.#trail.push(literal);
  }

  /** Adds the edges of newly assigned literals, and performs unit propagation. Returns a falsified clause, if any. */
  #propagate(): Clause | undefined {
    while (this.#propagated < this.#trail.length) {
      const literal = this.#trail[this.#propagated++]!;
      const conflict = this.#addEdges(literal) ?? this.#visitWatchers(literal ^ 1);
      if (conflict !== undefined) return conflict;
    }
    return undefined;
  }

  #addEdges(literal: number): Clause | undefined {
    const { graph } = this.#polygraph;
    let conflict: Clause | undefined;
    everyEdge(...this.#pairs[literal]!, (from, to) => {
      const cycle = graph.insert(from, to, this.#fixed);
      if (cycle === undefined) this.#addedBy[graph.edges - 1 - this.#fixed] = literal;
      else {
        const others = cycle.filter((edge) => edge >= this.#fixed).map((edge) => this.#addedBy[edge - this.#fixed]!);
        const literals = Array.from(new Set([literal, ...others]), (one) => one ^ 1);
        conflict = { literals, edges: cycle.filter((edge) => edge < this.#fixed), parents: [] };
      }
      return cycle === undefined;
    });
    return conflict;
  }

  /**
   * Visits the clauses that watch a falsified literal, and returns a conflicting clause, if any. Each clause watches
   * its first two literals (Moskewicz et al. 2001).
   */
  #visitWatchers(falsified: number): Clause | undefined {
    const isFalse = (literal: number): boolean => this.#value[literal >> 1] === (literal ^ 1);
    const watchers = this.#watchers[falsified]!;
    this.#polygraph.graph.work += watchers.length;
    for (let index = watchers.length - 1; index >= 0; index--) {
      const clause = watchers[index]!;
      const { literals } = clause;
      const other = literals[0] === falsified ? literals[1]! : literals[0]!;
      if (this.#value[other >> 1] === other) continue;
      const free = literals.findIndex((literal, at) => at > 1 && !isFalse(literal));
      if (free >= 0) {
        literals[0] = other;
        literals[1] = literals[free]!;
        literals[free] = falsified;
        this.#watchers[literals[1]]!.push(clause);
        watchers[index] = watchers.at(-1)!;
        watchers.pop();
      } else if (isFalse(other)) return clause;
      else this.#assign(other, clause);
    }
    return undefined;
  }

  /**
   * Learns a clause at the first unique implication point, backtracks, and assigns the literal that the clause implies.
   */
  #learn(conflict: Clause): void {
    const level = this.#decisions.length;
    const levelOf = (literal: number): number => this.#level[literal >> 1]!;
    if (
      this.#trail.length === this.#decisions.at(-1)!.trail + 1 &&
      conflict.literals[0] === (this.#trail.at(-1)! ^ 1)
    ) {
      // The latest decision closed a cycle directly, without any propagation. Undo only that decision and keep the
      // earlier ones, because such a conflict is cheap to rediscover.
      this.#backtrack(level - 1);
      this.#assign(conflict.literals[0], conflict);
      return;
    }
    const seen = new Set<number>();
    const earlier: number[] = [];
    const parents: Clause[] = [];
    let open = 0;
    let index = this.#trail.length;
    let clause = conflict;
    for (;;) {
      parents.push(clause);
      for (const literal of clause.literals) {
        if (seen.has(literal >> 1) || levelOf(literal) === 0) continue;
        seen.add(literal >> 1);
        this.#suspects.push(this.#pairs[literal]!);
        if (levelOf(literal) === level) open++;
        else earlier.push(literal);
      }
      do index--;
      while (!seen.has(this.#trail[index]! >> 1));
      if (--open === 0) break;
      clause = this.#reason[this.#trail[index]! >> 1]!;
    }
    const implied = this.#trail[index]! ^ 1;
    const literals = [implied, ...earlier.toSorted((one, other) => levelOf(other) - levelOf(one))];
    const learned = { literals, edges: [], parents };
    if (literals.length > 1) for (const literal of literals.slice(0, 2)) this.#watchers[literal]!.push(learned);
    this.#backtrack(literals.length > 1 ? levelOf(literals[1]!) : 0);
    this.#assign(implied, learned);
  }

  #backtrack(level: number): void {
    const { trail, edges } = this.#decisions.splice(level)[0]!;
    for (const literal of this.#trail.splice(trail)) this.#value[literal >> 1] = unassigned;
    this.#propagated = trail;
    this.#polygraph.graph.truncate(edges);
  }
}
