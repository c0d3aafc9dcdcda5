/** Binary search over intervals. A long run has too many faults to scan them for every operation. */
import { findFirstIndex } from '../../core/binary-search.ts';

export interface Span {
  readonly from: number;
  readonly to: number;
}

/** A set of intervals, which may overlap. */
export class Spans {
  readonly #sorted: readonly Span[];
  /** `#latest[i]` is the latest end among the first `i + 1` sorted spans. */
  readonly #latest: readonly number[];

  constructor(spans: readonly Span[]) {
    this.#sorted = spans.toSorted((one, other) => one.from - other.from);
    let latest = -Infinity;
    this.#latest = this.#sorted.map(({ to }) => (latest = Math.max(latest, to)));
  }

  /** Whether any span starts before `before` and ends after `after`. */
  has(before: number, after: number): boolean {
    const count = findFirstIndex(this.#sorted.length, (index) => (this.#sorted[index] as Span).from >= before);
    return (this.#latest[count - 1] ?? -Infinity) > after;
  }
}
