/**
 * A complete search of the configurations. An operation is linearized only when a return requires it (just-in-time
 * linearization, after Lowe, "Testing for linearizability", 2017).
 *
 * No single order of exploration suits all histories, so three orders take turns whenever the search is stuck. They
 * share the configurations and never repeat a move, so taking turns adds little work if the history is illegal.
 * - Depth first is usually linear on a legal history. It delays unlikely moves (see `Moves.penaltyOf`).
 * - Repair (repair.ts) finds a wrong choice that lies far back.
 * - Breadth first prunes the dominated configurations of an event before it advances any of them. Depth first may
 *   instead explore a subtree, reach its root again with fewer indeterminate operations used, and explore it again.
 */
import { Heap } from '../heap.ts';
import type { Operation } from '../history/operation.ts';
import type { Reached, Search, SearchResult } from './resumable-search.ts';
import { exhausted, Field, skip } from './configurations.ts';
import { Moves, type Shared } from './moves.ts';
import { reachedAt } from './plan.ts';
import { Repair } from './repair.ts';
import { reconstructOrder } from './witness.ts';

/** The exploration orders that a stuck search cycles through, and the work budget of the first turn. */
export interface Turns {
  readonly orders: readonly ('depth' | 'repair' | 'breadth')[];
  readonly work: number;
}

const defaultTurns: Turns = { orders: ['depth', 'repair', 'depth', 'breadth'], work: 2_000 };

const { event: eventAt, move: moveAt, penalty: penaltyAt } = Field;

export function searchFromStart(shared: Shared, turns?: Turns): BestFirst {
  const moves = new Moves(shared, false);
  moves.startAt(0, shared.states.initial);
  return new BestFirst(moves, shared.plan.returns.length, turns);
}

export class BestFirst implements Search {
  readonly #moves: Moves;
  readonly #end: number;
  readonly #turns: Turns;
  readonly #deepest: Frontier;
  readonly #shallowest: Frontier;
  #repair: Repair | undefined;
  /** The configuration that the depth-first search has just added and will expand next, or 0. */
  #latest = 0;
  /** The furthest event reached, and the work done since then. */
  #stuckAt = -1;
  #stuckFor = 0;
  #turn = 0;
  /** The value of `#stuckFor` at which the turn ends. */
  #turnEnd = 0;
  #isExhausted = false;
  work = 0;

  /** Searches from the start configurations in `moves`, and stops before event `end`. */
  constructor(moves: Moves, end: number, turns: Turns = defaultTurns) {
    this.#moves = moves;
    this.#turns = turns;
    this.#end = end;
    this.#deepest = new Frontier(moves, (event, penalty) => penalty - event);
    this.#shallowest = new Frontier(moves, (event, penalty) => event * 256 + Math.min(penalty, 255));
  }

  advance(work: number): SearchResult | undefined {
    const moves = this.#moves;
    const { meter } = moves.shared;
    const until = this.work + work;
    while (this.work < until && moves.furthestEvent < this.#end && !this.#isExhausted) {
      const before = meter.work++;
      if (moves.furthestEvent > this.#stuckAt) {
        this.#stuckAt = moves.furthestEvent;
        this.#latest = moves.furthest;
        this.#stuckFor = this.#turn = 0;
        this.#turnEnd = this.#turns.work;
      }
      if (this.#latest > 0) this.#latest = this.#expand(this.#latest, 1);
      else this.#backtrack();
      this.work += meter.work - before;
      this.#stuckFor += meter.work - before;
    }
    if (moves.furthestEvent >= this.#end) return { legal: true };
    return this.#isExhausted ? { legal: false, at: this.reached.next as Operation } : undefined;
  }

  #backtrack(): void {
    if (this.#stuckFor >= this.#turnEnd) {
      this.#turn++;
      this.#turnEnd = this.#stuckFor + Math.max(this.#turns.work, this.#stuckFor >>> 3);
    }
    const order = this.#turns.orders[this.#turn % this.#turns.orders.length];
    if (order === 'repair' && (this.#repair ??= new Repair(this.#moves)).step()) return;
    // Breadth first must rewind the timeline, so run it only once the turns are long enough to amortize that cost.
    const isBroad = order === 'breadth' && this.#stuckFor > 4 * this.#stuckAt;
    const frontier = isBroad ? this.#shallowest : this.#deepest;
    const configuration = frontier.first();
    if (configuration === undefined) this.#isExhausted = true;
    else if (configuration > 0) {
      const reached = this.#expand(configuration, 16);
      if (!isBroad) this.#latest = reached;
    }
  }

  /**
   * Tries up to `most` of the configuration's next moves. Stops before a move whose penalty may differ. Returns the
   * first new configuration, or a number <= 0 if there is none.
   */
  #expand(configuration: number, most: number): number {
    const moves = this.#moves;
    const { cells } = moves.configurations;
    const { slotOf } = moves.shared.plan;
    let via = cells[configuration + moveAt] as number;
    for (let left = most; via !== exhausted; left--) {
      const next = moves.after(configuration, via);
      cells[configuration + moveAt] = next;
      const reached = moves.make(configuration, via);
      if (reached > 0 || left === 1 || via === skip || next < 0 || slotOf[next] === -1) return reached;
      via = next;
    }
    return 0;
  }

  get bytes(): number {
    return this.#moves.configurations.bytes + this.#deepest.bytes + this.#shallowest.bytes + (this.#repair?.bytes ?? 0);
  }

  get reached(): Reached {
    return reachedAt(this.#moves.shared.plan, this.#moves.furthestEvent);
  }

  order(work: number = Infinity): Operation[] | undefined {
    return reconstructOrder(this.#moves, work);
  }
}

/** A priority queue of the configurations with untried moves, ranked by event and by the next move's penalty. */
class Frontier {
  readonly #moves: Moves;
  readonly #rankOf: (event: number, penalty: number) => number;
  readonly #ranks: number[] = [0];
  readonly #heap = new Heap(this.#ranks);

  constructor(moves: Moves, rankOf: (event: number, penalty: number) => number) {
    this.#moves = moves;
    this.#rankOf = rankOf;
  }

  get bytes(): number {
    return this.#ranks.length * 16;
  }

  /**
   * Returns the configuration with the lowest rank, or undefined if the queue is empty. Each call does a bounded amount
   * of work, and returns 0 if it has not finished and must be repeated.
   */
  first(): number | undefined {
    const moves = this.#moves;
    const { cells, stride, candidate } = moves.configurations;
    const ranks = this.#ranks;
    // Enqueue the new configurations, ranked without the penalty of their next move. That rank is a lower bound, so it
    // needs correcting only when the configuration reaches the top of the heap.
    for (let left = 100, added = ranks.length * stride; added < candidate; left--, added += stride) {
      if (left === 0) return 0;
      ranks.push(this.#rankOf(cells[added + eventAt] as number, cells[added + penaltyAt] as number));
      if (cells[added + moveAt] !== exhausted) this.#heap.push(ranks.length - 1);
    }
    const { top } = this.#heap;
    if (top === undefined) return undefined;
    const configuration = top * stride;
    const via = cells[configuration + moveAt] as number;
    if (via === exhausted) {
      this.#heap.pop();
      return 0;
    }
    const penalty = (cells[configuration + penaltyAt] as number) + moves.penaltyOf(configuration, via);
    const rank = this.#rankOf(cells[configuration + eventAt] as number, penalty);
    if (rank <= (ranks[top] as number)) return configuration;
    this.#heap.pop();
    ranks[top] = rank;
    this.#heap.push(top);
    return 0;
  }
}
