/**
 * Repairs the longest legal order found so far. The order of two concurrent pushes may turn out to be wrong only
 * hundreds of operations later. Depth-first search then tries every combination of the choices in between. Repair
 * instead changes one move and replays the rest of the order, which takes quadratic time. It combines limited
 * discrepancy search (Harvey & Ginsberg 1995) with the phase saving of SAT solvers (Pipatsrisawat & Darwiche 2007).
 *
 * Repair only adds configurations to the search, so it can neither accept an illegal history nor reject a legal one.
 */
import { findFirstIndex } from '../binary-search.ts';
import { Heap } from '../heap.ts';
import { exhausted, Field, skip } from './configurations.ts';
import type { Moves } from './moves.ts';

/** A configuration from which to try other moves. */
interface Branch {
  readonly configuration: number;
  /** The index in the path of the next move to replay. */
  readonly step: number;
  /** The branch's priority, on a logarithmic scale. Cheaper branches are tried first. */
  readonly cost: number;
  /** The move that was tried last. */
  via: number | undefined;
}

/**
 * After a replay fails, repair may change one more move of that replay.
 * - `cost`: the base cost that the change adds to the branch.
 * - `within`: the move's maximum distance, in steps, from either end of the replay.
 */
const furtherChange = { cost: 2, within: 4 };

export class Repair {
  readonly #moves: Moves;
  /** The configurations from the start to the furthest one. */
  readonly #path: number[] = [];
  /** The number of configurations at the start of `#path` that have not been queued as branches yet. */
  #unopened = 0;
  readonly #visited = new Set<number>();
  readonly #branches: Branch[] = [];
  readonly #costs: number[] = [];
  readonly #heap = new Heap(this.#costs);
  /** The configurations of the replay in progress. */
  #replay: Branch[] = [];

  constructor(moves: Moves) {
    this.#moves = moves;
  }

  get bytes(): number {
    return this.#branches.length * 80 + this.#visited.size * 40;
  }

  /** Makes one move. Returns false if nothing is left to try. */
  step(): boolean {
    if (this.#path.at(-1) !== this.#moves.furthest) this.#restart();
    this.#moves.shared.meter.work += 6;
    const last = this.#replay.at(-1);
    if (last !== undefined) this.#continue(last);
    else if (this.#heap.top === undefined) return false;
    else this.#change(this.#heap.pop() as number);
    return true;
  }

  #restart(): void {
    const { configurations, furthest } = this.#moves;
    const path = this.#path;
    const added: number[] = [];
    for (let at = furthest; at !== (path.at(-1) ?? 0);) {
      if (at < (path.at(-1) ?? 0)) path.pop();
      else {
        added.push(at);
        at = configurations.get(at, Field.parent);
      }
    }
    for (const configuration of added.toReversed()) path.push(configuration);
    this.#visited.clear();
    this.#heap.clear();
    this.#branches.length = this.#costs.length = 0;
    this.#replay = [];
    this.#unopened = path.length;
    this.#openPath();
  }

  /** Queues the last configuration of the path that is not yet a branch. */
  #openPath(): void {
    const step = this.#unopened--;
    if (step > 0)
      this.#open({
        configuration: this.#path[step - 1] as number,
        step,
        cost: Math.log2(this.#path.length - step + 1),
        via: undefined,
      });
  }

  #open(branch: Branch): void {
    this.#costs.push(branch.cost);
    this.#heap.push(this.#branches.push(branch) - 1);
  }

  /** Starts a replay with the branch's next move. */
  #change(index: number): void {
    const moves = this.#moves;
    const branch = this.#branches[index] as Branch;
    const { configuration, step } = branch;
    if (configuration === this.#path[this.#unopened]) this.#openPath();
    const via = branch.via ?? moves.first(configuration);
    const cost = this.#costs[index] as number;
    branch.via = moves.after(configuration, via);
    if (branch.via !== exhausted) {
      this.#costs[index] =
        branch.cost + (2 * moves.penaltyOf(configuration, branch.via)) / (moves.shared.plan.width + 4);
      this.#heap.push(index);
    }
    this.#follow(moves.make(configuration, via), step, cost);
  }

  /**
   * Replays the path's next move, ignoring moves that are no longer possible. If no move is left at this event, the
   * operation that returns next is skipped or linearized instead.
   */
  #continue({ configuration, step: first, cost }: Branch): void {
    const moves = this.#moves;
    const { configurations } = moves;
    const { returnOf } = moves.shared.plan;
    const path = this.#path;
    const event = configurations.get(configuration, Field.event);
    let step = first;
    let reached = 0;
    for (; reached === 0 && step < path.length; step++) {
      const madeAt = configurations.get(path[step - 1] as number, Field.event);
      if (madeAt > event) break;
      const via = configurations.get(path[step] as number, Field.via);
      const isPast = via === skip || (returnOf[via] as number) < event;
      if (!isPast && moves.isAvailable(configuration, via)) reached = moves.make(configuration, via);
    }
    if (reached === 0) reached = moves.make(configuration, moves.first(configuration));
    if (this.#follow(reached, step, cost)) return;
    const replay = this.#replay;
    this.#replay = [];
    // Abandon the replay in two cases, in which the changed move is unlikely to help:
    // - The replay rejoined a known configuration.
    // - The replay failed less than halfway to the furthest event.
    if (
      reached !== 0 ||
      2 * event < configurations.get((replay[0] as Branch).configuration, Field.event) + moves.furthestEvent
    )
      return;
    for (const [index, one] of replay.entries()) {
      const distance = Math.min(index + 1, event < moves.furthestEvent ? replay.length - index : Infinity);
      if (distance <= furtherChange.within)
        this.#open({ ...one, cost: cost + furtherChange.cost + Math.log2(distance) });
    }
  }

  /**
   * Adds `reached` to the replay. Returns false instead if the move failed, or if repair has already covered that
   * configuration.
   */
  #follow(reached: number, step: number, cost: number): boolean {
    const configuration = Math.abs(reached);
    const path = this.#path;
    if (reached === 0 || this.#visited.has(configuration)) return false;
    if (
      reached < 0 &&
      path[findFirstIndex(path.length, (at) => (path[at] as number) >= configuration)] === configuration
    )
      return false;
    this.#visited.add(configuration);
    this.#replay.push({ configuration, step, cost, via: undefined });
    return true;
  }
}
