/** Converts paths in the graph into edges with human-readable reasons. */
import { phrase } from '../../data-types/phrase.ts';
import type { Operation } from '../../history/operation.ts';
import { showValue } from '../../history/value.ts';
import type { DerivedEdges, Successors } from '../index/graph.ts';
import { initially, type HistoryIndex } from '../index/history-index.ts';
import type { Edge, EdgeRule } from './edges.ts';
import { shortestPath, type Step } from './shortest-path.ts';

/** Describes an operation, for example "process 3's write of 5 to x". */
export const describeOperation = (operation: Operation): string =>
  `process ${operation.process}'s ${phrase(operation, 'keyed')}`;

export class Explainer {
  readonly #index: HistoryIndex;
  readonly #successors: Successors;
  readonly #derived: DerivedEdges | undefined;
  /**
   * Whether derived edges may depend on earlier derived edges. False if the model derives its edges from the causal
   * order alone.
   */
  readonly #cumulative: boolean;
  readonly #edges = new Map<number, Edge>();

  /**
   * `successors` is the graph to search. It contains the derived edges and those edges of the causal order that apply
   * to the model.
   */
  constructor(index: HistoryIndex, successors: Successors, derived: DerivedEdges | undefined, cumulative: boolean) {
    this.#index = index;
    this.#successors = successors;
    this.#derived = derived;
    this.#cumulative = cumulative;
  }

  /**
   * Returns the edges of the shortest path, or undefined if there is none. If `from` equals `to`, returns the shortest
   * cycle.
   */
  path(from: number, to: number, limit: number = Infinity): Edge[] | undefined {
    const steps = shortestPath(this.#index, this.#successors, from, to, limit);
    return steps === undefined ? undefined : this.edgesFor(steps);
  }

  /** Builds the edge from the write of the initial value to `write`. */
  fromInitial(write: number): Edge {
    const why = 'the initial value precedes every write';
    return { from: 'initial', to: this.id(write), rule: 'initial', why, because: [] };
  }

  /**
   * Builds the edge from the write `older` to the write `source`. The edge holds because `older` precedes `read`, which
   * returned the value of `source`.
   */
  beforeSource(
    older: number,
    source: number,
    read: number,
    limit: number,
    because: readonly Edge[] = this.path(older, read, limit) ?? [],
  ): Edge {
    const { operations } = this.#index;
    const to = source === initially ? 'initial' : this.id(source);
    const why = `${describeOperation(operations[read]!)} is ordered after ${describeOperation(operations[older]!)} but saw ${
      source === initially ? 'the initial value' : "the other write's value"
    }`;
    return { from: this.id(older), to, rule: 'seen-before-source', why, read: this.id(read), because };
  }

  /**
   * Builds the edge from a read to a write that overwrote the value that the read returned. `because` is the path from
   * the read's source to that write.
   */
  beforeOverwrite(read: number, write: number, because: readonly Edge[]): Edge {
    const why = `it observed a value older than ${describeOperation(this.#index.operations[write]!)}`;
    return { ...this.#ends(read, write), rule: 'read-before-overwrite', why, read: this.id(read), because };
  }

  /**
   * Builds the path from `write` to `observer`, and from there along the observer's session to `later`. `later` may be
   * the observer itself.
   */
  pathViaObserver(write: number, observer: number, later: number): Edge[] {
    const observed = this.#causalEdge(write, observer, true);
    return observer === later ? [observed] : [observed, this.#causalEdge(observer, later)];
  }

  /** Builds the edge for two appends that `read` returned in this order. */
  listOrder(first: number, second: number, read: number): Edge {
    const why = `${describeOperation(this.#index.operations[read]!)} returned them in this order`;
    return { ...this.#ends(first, second), rule: 'list-order', why, read: this.id(read), because: [] };
  }

  notInList(read: number, append: number): Edge {
    const why = `the read does not include ${showValue(this.#index.operations[append]!.input)}`;
    return { ...this.#ends(read, append), rule: 'not-in-list', why, read: this.id(read), because: [] };
  }

  id(vertex: number): number {
    return this.#index.operations[vertex]!.id;
  }

  #ends(from: number, to: number): { from: number; to: number } {
    return { from: this.id(from), to: this.id(to) };
  }

  /**
   * Converts the steps of a path to edges. Vertices that stand for list versions are skipped, so a single edge leads
   * from an append to a read that returned its element.
   */
  edgesFor(steps: readonly Step[]): Edge[] {
    const { operations } = this.#index;
    const edges: Edge[] = [];
    let from = steps[0]?.from ?? 0;
    for (const step of steps) {
      if (step.to >= operations.length) continue;
      edges.push(step.edge >= 0 ? this.derived(step.edge) : this.#causalEdge(from, step.to));
      from = step.to;
    }
    return edges;
  }

  #causalEdge(from: number, to: number, observed: boolean = false): Edge {
    const { session, operations, kind } = this.#index;
    const ends = this.#ends(from, to);
    if (!observed && session[from] === session[to] && from < to) {
      const why = `process ${operations[from]?.process} executed them in this order`;
      return { ...ends, rule: 'session', why, because: [] };
    }
    const rule: EdgeRule = kind === 'list' ? 'in-list' : 'reads-from';
    return { ...ends, rule, why: 'the latter observed the value that the former wrote', because: [] };
  }

  /** Returns the derived edge with the given index. */
  derived(number: number): Edge {
    const known = this.#edges.get(number);
    if (known !== undefined) return known;
    const edge = this.#derive(number);
    this.#edges.set(number, edge);
    return edge;
  }

  #derive(number: number): Edge {
    const derived = this.#derived!;
    const from = derived.from[number] as number;
    const to = derived.to[number] as number;
    const read = derived.read[number] as number;
    const limit = this.#cumulative ? number : 0;
    const rule = derived.rules[number]!;
    if (rule === 'seen-before-source') return this.beforeSource(from, to, read, limit);
    if (rule === 'list-order') return this.listOrder(from, to, read);
    if (rule === 'not-in-list') return this.notInList(from, to);
    const source = this.#index.source[from] as number;
    const because = source < 0 ? noEdges : (this.path(source, to, limit) ?? noEdges);
    return this.beforeOverwrite(from, to, because);
  }
}

const noEdges: readonly Edge[] = [];
