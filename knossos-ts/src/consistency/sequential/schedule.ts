/**
 * Backtracking search for a sequential order of a whole history. The search extends the order greedily. When it gets
 * stuck, the blocked operations form a cycle (a conflict), which identifies a set of choices that cannot all be right.
 * The search then assumes the opposite of one of these choices (a resolution) and undoes the order back to that choice.
 * If every resolution fails, the search jumps back to the latest assumption involved in the conflict (conflict-directed
 * backjumping; Prosser 1993). The search is complete: it finds an order if one exists.
 */
import { groupIndices } from '../../grouping.ts';
import type { Successors } from '../index/graph.ts';
import { type HistoryIndex, initially, nothing } from '../index/history-index.ts';
import { PartialOrder, type Precedence } from './partial-order.ts';

export type Scheduled =
  | { readonly kind: 'order'; readonly order: Int32Array }
  /** Every choice was tried, so no order exists. */
  | { readonly kind: 'none' }
  | { readonly kind: 'stopped'; readonly taken: number };

/**
 * A decision level: a conflict for which the search currently assumes one resolution. Level i corresponds to assumption
 * i.
 */
interface Level {
  /** The untried resolutions, most likely last. */
  readonly resolutions: Precedence[];
  /** The earlier levels whose assumptions contributed to this conflict or to the failure of one of its resolutions. */
  readonly blamed: Set<number>;
}

/**
 * Searches for an order of a register history. `successors` holds the causal order and any other known constraints.
 * `shouldGiveUp` receives the number of conflicts and the length of the longest order so far, and returns true to stop
 * the search.
 */
export function schedule(
  index: HistoryIndex,
  successors: Successors,
  isLate: () => boolean,
  shouldGiveUp: (conflicts: number, furthest: number) => boolean = () => false,
): Scheduled {
  const partial = new PartialOrder(index, successors);
  let conflicts: Conflicts | undefined;
  let furthest = 0;
  const levels: Level[] = [];
  for (let conflictCount = 1; ; conflictCount++) {
    const state = partial.advance(isLate);
    if (state === 'done') return { kind: 'order', order: partial.trail };
    furthest = Math.max(furthest, partial.count);
    if (state === 'late' || isLate() || shouldGiveUp(conflictCount, furthest))
      return { kind: 'stopped', taken: partial.count };
    conflicts ??= new Conflicts(index, successors);
    const { resolutions, assumptions } = conflicts.analyze(partial);
    levels.push({ resolutions: resolutions.toReversed(), blamed: new Set(assumptions) });
    if (!tryNext(partial, levels)) return { kind: 'none' };
  }
}

/**
 * Jumps back to the latest relevant conflict that still has an untried resolution, and assumes that resolution. Returns
 * false if no such conflict is left.
 */
function tryNext(partial: PartialOrder, levels: Level[]): boolean {
  for (let level = levels.at(-1); level !== undefined; level = levels.at(-1)) {
    partial.retract(levels.length - 1);
    const resolution = level.resolutions.pop();
    if (resolution !== undefined) {
      partial.assume(resolution);
      return true;
    }
    levels.pop();
    const latest = Math.max(-1, ...level.blamed);
    levels.length = latest + 1;
    for (const blamed of level.blamed) if (blamed !== latest) levels.at(-1)?.blamed.add(blamed);
  }
  return false;
}

// Explains why the order built so far cannot be extended. Every remaining operation A is blocked by some other
// operation B, so the blocked operations form a cycle. Either A must follow B, or A would overwrite a value that B has
// yet to read. The second case results from a choice: the search placed the write of that value before A. Every legal
// order must reverse at least one of the choices on the cycle.

export interface Conflict {
  /**
   * The orderings that would break the cycle, most likely first. Every legal order satisfies at least one of them.
   * Empty if the cycle involves no choice.
   */
  readonly resolutions: readonly Precedence[];
  /** The indices of the assumptions on which the cycle depends. */
  readonly assumptions: readonly number[];
}

/** Why an operation is blocked. `by` is the operation that blocks it. */
interface Blocker {
  readonly by: number;
  readonly resolution?: Precedence;
  readonly assumption?: number;
}

export class Conflicts {
  readonly #index: HistoryIndex;
  readonly #before: { readonly start: Int32Array; readonly list: Int32Array };
  readonly #readers: { readonly start: Int32Array; readonly list: Int32Array };

  constructor(index: HistoryIndex, { start, to }: Successors) {
    const { operations, source, keys, key } = index;
    this.#index = index;
    const from = new Int32Array(to.length);
    const observed = new Int32Array(operations.length);
    const readers = new Int32Array(operations.length);
    let count = 0;
    for (let vertex = 0; vertex < operations.length; vertex++) {
      const end = start[vertex + 1] as number;
      for (let slot = start[vertex] as number; slot < end; slot++) from[slot] = vertex;
      const write = source[vertex] as number;
      if (write === nothing) continue;
      observed[count] = write === initially ? operations.length + (key[vertex] as number) : write;
      readers[count++] = vertex;
    }
    this.#before = grouped(operations.length, to, from);
    this.#readers = grouped(operations.length + keys.length, observed.subarray(0, count), readers);
  }

  /** Analyzes a partial order that cannot be extended. */
  analyze(partial: PartialOrder): Conflict {
    const cycle = this.#cycle(partial);
    const { rank } = partial;
    const distance = ({ from, to }: Precedence): number => Math.abs((rank[from] as number) - (rank[to] as number));
    return {
      resolutions: cycle
        .flatMap(({ resolution }) => (resolution === undefined ? [] : [resolution]))
        .toSorted((one, other) => distance(one) - distance(other)),
      assumptions: cycle.flatMap(({ assumption }) => (assumption === undefined ? [] : [assumption])),
    };
  }

  /**
   * Picks an operation that lies on a cycle of blocked operations. Of the cycles through that operation, returns the
   * one with the fewest choices.
   */
  #cycle(partial: PartialOrder): readonly Blocker[] {
    const end = this.#onCycle(partial);
    const parents = new Map<number, { readonly blocked: number; readonly blocker: Blocker }>();
    let layer = [end];
    for (;;) {
      const next: number[] = [];
      for (let blocked = layer.pop(); blocked !== undefined; blocked = layer.pop()) {
        for (const blocker of this.#blockers(partial, blocked)) {
          if (parents.has(blocker.by)) continue;
          parents.set(blocker.by, { blocked, blocker });
          if (blocker.by === end) return traceCycle(parents, end);
          // Follow blockers that involve no choice first, so that the cycle has as few choices as possible.
          (blocker.resolution === undefined ? layer : next).push(blocker.by);
        }
      }
      if (next.length === 0) throw new Error('A partial order is stuck without a cycle');
      layer = next;
    }
  }

  /** Finds an operation on a cycle by following blockers until one repeats. */
  #onCycle(partial: PartialOrder): number {
    const seen = new Set<number>();
    let at = 0;
    while (partial.isTaken(at)) at++;
    while (!seen.has(at)) {
      seen.add(at);
      at = this.#blockers(partial, at).next().value!.by;
    }
    return at;
  }

  *#blockers(partial: PartialOrder, blocked: number): Generator<Blocker, undefined> {
    const { start, list } = this.#before;
    let isBlocked = false;
    for (let slot = start[blocked] as number; slot < (start[blocked + 1] as number); slot++) {
      const by = list[slot] as number;
      if (partial.isTaken(by)) continue;
      isBlocked = true;
      yield { by };
    }
    for (const [assumption, { from, to }] of partial.assumed.entries()) {
      if (to !== blocked || partial.isTaken(from)) continue;
      isBlocked = true;
      yield { by: from, assumption };
    }
    if (this.#index.writes[blocked] === 1 && !isBlocked) yield* this.#readersBefore(partial, blocked);
  }

  /**
   * Yields the operations that block the write `blocked` because they have yet to read the key's current value. If
   * `blocked` could instead go before the write of that value, this ordering becomes the `resolution` of each blocker.
   */
  *#readersBefore(partial: PartialOrder, blocked: number): Generator<Blocker, undefined> {
    const { key, source, operations } = this.#index;
    const of = key[blocked] as number;
    const current = partial.current[of] as number;
    const { start, list } = this.#readers;
    const group = current < 0 ? operations.length + of : current;
    const first = source[blocked] === nothing ? this.#firstOfChain(current) : initially;
    const choice = first === initially ? {} : { resolution: { from: blocked, to: first } };
    for (let slot = start[group] as number; slot < (start[group + 1] as number); slot++) {
      const by = list[slot] as number;
      if (by !== blocked && !partial.isTaken(by)) yield { by, ...choice };
    }
  }

  /**
   * Returns the first write of the cas chain that contains `write`. In a cas chain, each cas replaces the value of the
   * previous write, and no other write to the key can come between them. A write that precedes one cas must therefore
   * precede the whole chain.
   */
  #firstOfChain(write: number): number {
    let first = write;
    while (first >= 0 && this.#index.source[first] !== nothing) first = this.#index.source[first] as number;
    return first;
  }
}

function traceCycle(
  parents: ReadonlyMap<number, { readonly blocked: number; readonly blocker: Blocker }>,
  end: number,
): readonly Blocker[] {
  const cycle: Blocker[] = [];
  let at = end;
  do {
    const { blocked, blocker } = parents.get(at)!;
    cycle.push(blocker);
    at = blocked;
  } while (at !== end);
  return cycle;
}

/** Groups the members in compressed sparse row form. */
function grouped(groups: number, group: Int32Array, member: Int32Array): { start: Int32Array; list: Int32Array } {
  const { first, members } = groupIndices(group, groups);
  return { start: first, list: members.map((at) => member[at] as number) };
}
