/**
 * A breadth-first search over return events that advances all configurations together (Lowe, "Testing for
 * linearizability", 2017, and Knossos's `linear`). See configurations.ts for the terms "configuration" and "dominated".
 *
 * This search visits more configurations than a depth-first search that rarely backtracks. Its advantage is that it
 * prunes the dominated configurations at each event before it advances any of them. A depth-first search may instead
 * explore a subtree, later reach the same point with fewer indeterminate operations used, and explore the subtree
 * again. Early pruning pays off for histories that are illegal or have few legal orders.
 */
import type { Operation } from '../../history/operation.ts';
import type { Reached, Search, SearchResult } from '../resumable-search.ts';
import { Expansion, later, none } from './expansion.ts';
import { levelOf, type Moves } from './moves.ts';
import { reconstructOrder } from './witness.ts';

export class BreadthFirst implements Search {
  readonly #moves: Moves;
  readonly #marks: Uint8Array;
  readonly #end: number;
  #event: number;
  /** The configurations at the current event. The first `#at` of them have been advanced into `#next`. */
  #frontier: number[];
  #at = 0;
  #next: number[] = [];
  #expansion: Expansion | undefined;
  #result: SearchResult | undefined;

  /**
   * Creates a search that starts at `event` with the configurations `starts`, and stops before event `end`.
   * `moves.timeline` must be positioned at `event`.
   */
  constructor(
    moves: Moves,
    event: number,
    starts: readonly number[],
    end: number = moves.timeline.plan.returns.length,
  ) {
    this.#moves = moves;
    this.#marks = new Uint8Array(moves.timeline.plan.effects.length);
    this.#event = event;
    this.#frontier = [...starts];
    this.#end = end;
    if (event === end) this.#result = { legal: true };
    else this.#arrive();
  }

  advance(work: number): SearchResult | undefined {
    const { meter, states } = this.#moves;
    states.meter = meter;
    const until = meter.work + work;
    while (this.#result === undefined && meter.work < until) this.#step();
    return this.#result;
  }

  #step(): void {
    this.#moves.meter.work++;
    if (this.#expansion !== undefined) {
      const next = this.#expansion.next();
      if (next === none) this.#expansion = undefined;
      else if (next !== later) this.#next.push(next);
    } else if (this.#at < this.#frontier.length) this.#expand(this.#frontier[this.#at++] as number);
    else this.#toNextEvent();
  }

  #expand(configuration: number): void {
    const moves = this.#moves;
    if (moves.configurations.isRedundant(configuration)) return;
    moves.load(configuration);
    const event = this.#event;
    if (moves.hasReturned(event)) {
      const next = moves.pass(configuration, event, moves.timeline.plan.returns[event] as number);
      if (next >= 0) this.#next.push(next);
      return;
    }
    // Only configurations with the same level are compared for dominance. Give the expansion's intermediate
    // configurations their own level, to keep them apart from the configurations that arrived at this event.
    this.#expansion = new Expansion(moves, event, levelOf(event) + 1, configuration, this.#marks);
  }

  #toNextEvent(): void {
    const moves = this.#moves;
    const { returns, operations } = moves.timeline.plan;
    if (this.#next.length === 0) {
      this.#result = { legal: false, at: operations[returns[this.#event] as number] as Operation };
      return;
    }
    this.#frontier = this.#next;
    this.#next = [];
    this.#at = 0;
    this.#event++;
    if (this.#event === this.#end) {
      this.#result = { legal: true };
      return;
    }
    moves.timeline.forward(this.#event - 1);
    this.#arrive();
  }

  #arrive(): void {
    const moves = this.#moves;
    for (const configuration of this.#frontier) {
      moves.load(configuration);
      moves.arrive(configuration, this.#event);
    }
  }

  get work(): number {
    return this.#moves.meter.work;
  }

  get bytes(): number {
    return this.#moves.configurations.bytes;
  }

  get reached(): Reached {
    const { returns, operations } = this.#moves.timeline.plan;
    const index = returns[this.#event];
    return {
      events: this.#event,
      of: returns.length,
      next: index === undefined ? undefined : operations[index],
    };
  }

  order(work: number = Infinity): Operation[] | undefined {
    return reconstructOrder(this.#frontier[0] as number, this.#moves, work);
  }
}
