/** Selects the example seeds to save when a search finds no failure. */
import type { SeedResult } from '../seed-result.ts';
import { listKinds } from '../seeds/seed-totals.ts';

/** Saving a seed runs it again, so a search saves at most this many. */
const maxExamples = 8;

/**
 * The runs that a search without failures may save for the user to inspect. Each key is a kind of warning, or a reason
 * why a run was inconclusive. The value is the first run that showed it.
 */
export type FirstExamples = Map<string, SeedResult>;

export class Examples {
  readonly #first: FirstExamples;
  readonly #includesUndecided: boolean;

  /** If `includesUndecided` is true, runs without a verdict also count as examples. The map `first` receives the examples. */
  constructor(includesUndecided: boolean, first: FirstExamples = new Map()) {
    this.#first = first;
    this.#includesUndecided = includesUndecided;
  }

  /**
   * The first seed with each kind of warning or reason for being inconclusive. Seeds without a verdict come first,
   * because they may explain the search's verdict.
   */
  get all(): readonly SeedResult[] {
    const order: readonly SeedResult['kind'][] = ['unknown', 'inconclusive', 'valid'];
    return [...new Set(this.#first.values())]
      .toSorted((one, other) => order.indexOf(one.kind) - order.indexOf(other.kind))
      .slice(0, maxExamples);
  }

  /** Must be called with each result, in the order of the seeds. */
  add(result: SeedResult): void {
    // Saving an example means running it again, and only a simulated run, which has a trace, repeats exactly.
    if (result.trace === null) return;
    const { excuses, doubts } = listKinds(result);
    for (const kind of [...excuses, ...(this.#includesUndecided ? doubts : [])])
      if (!this.#first.has(kind)) this.#first.set(kind, result);
  }
}
