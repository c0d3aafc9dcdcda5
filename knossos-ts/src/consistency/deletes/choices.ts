/**
 * A constraint solver that chooses a source for each read while avoiding all known conflicts (impossible combinations
 * of choices). It learns from conflicts as in Ginsberg, "Dynamic Backtracking" (1993), but never forgets one. Reads and
 * sources are operation ids.
 */
import type { Watch } from '../../check/watch.ts';
import { addToGroup } from '../../grouping.ts';
import type { Assumed, Source } from '../index/history-index.ts';

/** An impossible combination of choices. `proof` lists the cases that rule out the combination. */
export interface Conflict<Case> {
  readonly choices: Assumed;
  readonly proof: ReadonlySet<Case>;
}

/** A possible source of a read. Cheaper candidates are tried first. */
export interface Candidate {
  readonly source: Source;
  readonly cost: number;
}

export class Choices<Case> {
  readonly #current: Map<number, Source>;
  readonly #candidatesOf: (read: number) => readonly Candidate[];
  readonly #watch: Watch;
  /** The conflicts in which each read takes part. */
  readonly #conflicts = new Map<number, Conflict<Case>[]>();

  /**
   * `current` holds the initial source of each read, and is updated in place. `candidatesOf` must return a read's
   * candidates sorted by cost.
   */
  constructor(current: Map<number, Source>, candidatesOf: (read: number) => readonly Candidate[], watch: Watch) {
    this.#current = current;
    this.#candidatesOf = candidatesOf;
    this.#watch = watch;
  }

  /**
   * Learns a conflict among the current choices, and changes them so that no conflict applies. If that is impossible,
   * returns the cases that prove it.
   * @throws TimeUp
   */
  avoid(conflict: Conflict<Case>): ReadonlySet<Case> | undefined {
    this.#learn(conflict);
    return this.#changeOne(conflict) ? undefined : this.#backtrack(conflict);
  }

  /**
   * Tries to resolve the conflict by changing the source of a single read. Picks the cheapest change that causes no
   * other conflict.
   */
  #changeOne({ choices }: Conflict<Case>): boolean {
    let best: (Candidate & { readonly read: number }) | undefined;
    for (const read of choices.keys()) {
      const excluded = this.#exclusions(read, Infinity);
      const free = this.#candidatesOf(read).find(({ source }) => !excluded.has(source));
      if (free !== undefined && free.cost < (best?.cost ?? Infinity)) best = { ...free, read };
    }
    if (best !== undefined) this.#current.set(best.read, best.source);
    return best !== undefined;
  }

  /**
   * Resolves each conflict by changing the source of its last read. The new source only has to be compatible with the
   * choices of earlier reads. The loop terminates, because a read can go back to an excluded source only after an
   * earlier read's source has changed.
   */
  #backtrack(first: Conflict<Case>): ReadonlySet<Case> | undefined {
    const open = [first];
    for (let conflict = open.pop(); conflict !== undefined; conflict = open.pop()) {
      this.#watch();
      if (conflict.choices.size === 0) return conflict.proof;
      if (![...conflict.choices].every(([read, source]) => this.#current.get(read) === source)) continue;
      const read = [...conflict.choices.keys()].reduce((last, one) => Math.max(last, one));
      const excluded = this.#exclusions(read, read);
      const free = this.#candidatesOf(read).find(({ source }) => !excluded.has(source));
      if (free === undefined) open.push(conflict, this.#resolve(read, [...excluded.values()]));
      else {
        this.#current.set(read, free.source);
        for (const other of this.#conflicts.get(read) ?? []) open.push(other);
      }
    }
    return undefined;
  }

  /**
   * Returns the sources of `read` that conflict with the current choices of other reads. Considers only other reads
   * with an id up to `last`.
   */
  #exclusions(read: number, last: number): Map<Source, Conflict<Case>> {
    const excluded = new Map<Source, Conflict<Case>>();
    for (const conflict of this.#conflicts.get(read) ?? []) {
      const { choices } = conflict;
      const own = choices.get(read) as Source;
      if ((excluded.get(own)?.choices.size ?? Infinity) <= choices.size) continue;
      if ([...choices].every(([one, source]) => one === read || (one <= last && this.#current.get(one) === source)))
        excluded.set(own, conflict);
    }
    return excluded;
  }

  /**
   * Learns a new conflict when every source of `read` is excluded by one of `conflicts`. The choices of the other reads
   * in those conflicts then cannot all hold.
   */
  #resolve(read: number, conflicts: readonly Conflict<Case>[]): Conflict<Case> {
    const choices = new Map(conflicts.flatMap((conflict) => [...conflict.choices]));
    choices.delete(read);
    const resolved = { choices, proof: new Set(conflicts.flatMap(({ proof }) => [...proof])) };
    this.#learn(resolved);
    return resolved;
  }

  #learn(conflict: Conflict<Case>): void {
    for (const read of conflict.choices.keys()) addToGroup(this.#conflicts, read, conflict);
  }
}
