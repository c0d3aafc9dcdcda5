import type { DependencyGraph } from './dependency-graph.ts';
import type { Rules, Selection } from './topological-pass.ts';
import { missing } from './dependency-graph.ts';
import { Dependency } from './dependency-graph.ts';

export interface Step {
  readonly from: number;
  readonly to: number;
  /** One bit of `Dependency`. */
  readonly kind: number;
  /** The version behind the edge, or `missing`. */
  readonly version: number;
}

/** The default budget of a cycle search, in edges visited. */
const mostEdges = 30_000_000;

/**
 * Finds a shortest cycle by breadth-first search from each suspect, never deeper than the best cycle so far. A run of
 * process edges counts as one step. Returns undefined if there is no cycle, or if none was found within `budget` edges.
 */
export const closestCycle = (
  graph: DependencyGraph,
  rules: Rules,
  among: Selection,
  budget: number = mostEdges,
): readonly Step[] | undefined => new CycleSearch(graph, rules, among, budget).run();

class CycleSearch {
  readonly #graph: DependencyGraph;
  readonly #rules: Rules;
  readonly #among: Selection;
  /** For each state (see `Rules.isSnapshot`), the last search that reached it and the edge that it used. */
  readonly #round: Int32Array;
  readonly #parent: Int32Array;
  readonly #kind: Uint8Array;
  readonly #version: Int32Array;
  readonly #queue: Int32Array;
  /** For each transaction, the last search that followed the process edges from it. */
  readonly #followed: Int32Array;
  #search = 0;
  #end = 0;
  #left: number;
  #best: readonly Step[] | undefined;

  constructor(graph: DependencyGraph, rules: Rules, among: Selection, budget: number) {
    this.#left = budget;
    const states = 2 * graph.vertices;
    this.#graph = graph;
    this.#rules = rules;
    this.#among = among;
    this.#round = new Int32Array(states);
    this.#parent = new Int32Array(states);
    this.#kind = new Uint8Array(states);
    this.#version = new Int32Array(states);
    this.#queue = new Int32Array(states);
    this.#followed = new Int32Array(graph.vertices);
  }

  /** Most cycles are short, so shallow searches from all suspects are cheaper than one deep search. */
  run(): readonly Step[] | undefined {
    for (const deepest of [2, 4, Infinity])
      for (const vertex of this.#among.vertices) {
        if (this.#best?.length === 2 || this.#left < 0) return this.#best;
        if (vertex < this.#graph.size) this.#searchFrom(vertex, deepest);
      }
    return this.#best;
  }

  #searchFrom(start: number, deepest: number): void {
    this.#search++;
    this.#round[2 * start] = this.#search;
    this.#queue[0] = 2 * start;
    this.#end = 1;
    let place = 0;
    for (let depth = 1; place < this.#end && depth < Math.min(deepest + 1, this.#best?.length ?? Infinity); depth++)
      for (const stop = this.#end; place < stop; place++) if (this.#expand(start, this.#queue[place]!)) return;
  }

  /** Returns whether a cycle was found. */
  #expand(start: number, state: number): boolean {
    const graph = this.#graph;
    const vertex = state >> 1;
    const count = graph.edgesFrom(vertex, this.#rules.kinds & ~Dependency.process);
    this.#left -= count + 1;
    for (let edge = 0; edge < count; edge++)
      if (this.#visit(start, state, graph.to[edge]!, graph.kind[edge]!, graph.over[edge]!)) return true;
    if ((this.#rules.kinds & Dependency.process) === 0 || vertex >= graph.size) return false;
    const { next } = graph;
    for (let to = next[vertex]!; to >= 0; to = next[to]!) {
      if (this.#visit(start, state, to, Dependency.process, missing)) return true;
      if (this.#followed[to] === this.#search) return false;
      this.#followed[to] = this.#search;
      this.#left--;
    }
    return false;
  }

  /** Returns whether the step closes a cycle, either directly or with a final real-time edge. */
  #visit(start: number, state: number, to: number, kind: number, version: number): boolean {
    const { kinds, isSnapshot } = this.#rules;
    const wasMissed = (state & 1) === 1;
    const isMissed = kind === Dependency.rw;
    if (this.#among.isInside[to] === 0 || (isSnapshot && wasMissed && isMissed)) return false;
    const target = 2 * to + (isSnapshot && (isMissed || (kind === 0 && wasMissed)) ? 1 : 0);
    const isClosed = target === 2 * start;
    const isLate = (kinds & Dependency.realtime) !== 0 && to < this.#graph.size && this.#graph.until[to]! <= start;
    if (isClosed || isLate) {
      const step = { from: state >> 1, to, kind, version };
      const back = { from: to, to: start, kind: Dependency.realtime, version: missing };
      const steps = withoutGroups([...this.#stepsTo(state), step, ...(isClosed ? [] : [back])], this.#graph.size);
      if (steps.length < (this.#best?.length ?? Infinity)) this.#best = steps;
      return true;
    }
    if (this.#round[target] === this.#search) return false;
    this.#round[target] = this.#search;
    this.#parent[target] = state;
    this.#kind[target] = kind;
    this.#version[target] = version;
    this.#queue[this.#end++] = target;
    return false;
  }

  /** Returns the path from the start of the current search to a state. */
  #stepsTo(last: number): Step[] {
    const steps: Step[] = [];
    for (let state = last; state !== this.#queue[0]; state = this.#parent[state]!) {
      const from = this.#parent[state]! >> 1;
      steps.push({ from, to: state >> 1, kind: this.#kind[state]!, version: this.#version[state]! });
    }
    return steps.toReversed();
  }
}

/** Removes group vertices from a path, so that an edge into a group leads directly to the next member. */
function withoutGroups(steps: readonly Step[], size: number): readonly Step[] {
  return steps.flatMap((step, place): readonly Step[] => {
    if (step.from >= size) return [];
    return step.to < size ? [step] : [{ ...step, to: steps[place + 1]!.to }];
  });
}
