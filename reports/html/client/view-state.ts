/**
 * The state shared by the plots, the history view and the list: the time range, the filter and the selected operation.
 */
import type { RunOperations } from '../../operations/run-operations.ts';
import type { TimeSpan } from '../../plots/plotted-run.ts';
import type { PageWindow } from './dom.ts';
import { type Filter, applyFilter, noFilter } from './operation-filter.ts';
import { clampRange } from './time-range.ts';

export type Change = 'range' | 'filter' | 'selection';

/** The shortest range that the user can zoom to: in seconds, or in events if the history has no timestamps. */
const minLengths = { timed: 1e-5, untimed: 4 } as const;

export class ViewState {
  readonly run: RunOperations;
  readonly whole: TimeSpan;
  readonly #listeners: ((change: Change) => void)[] = [];
  #range: TimeSpan;
  #filter: Filter = noFilter;
  #matching: Uint32Array | undefined;
  #selected: number | null = null;

  /** `end` is the end of the time axis. */
  constructor(run: RunOperations, end: number) {
    this.run = run;
    this.whole = { from: 0, to: end };
    this.#range = this.whole;
  }

  /** The time range in view. Unless the user has zoomed in, this is the same object as `whole`. */
  get range(): TimeSpan {
    return this.#range;
  }

  get filter(): Filter {
    return this.#filter;
  }

  /** The indexes of the operations that match the filter, regardless of the time range. */
  get matching(): Uint32Array {
    return (this.#matching ??= applyFilter(this.run.operations, this.#filter));
  }

  /** The index of the selected operation. */
  get selected(): number | null {
    return this.#selected;
  }

  /** Shows a time range, or the whole history if `span` is null. */
  setRange(span: TimeSpan | null): void {
    const minLength = this.run.isUntimed === true ? minLengths.untimed : minLengths.timed;
    const range = span === null ? this.whole : clampRange(span, this.whole, minLength);
    this.#range = range.to - range.from >= this.whole.to ? this.whole : range;
    this.#notify('range');
  }

  setFilter(filter: Filter): void {
    this.#filter = filter;
    this.#matching = undefined;
    this.#notify('filter');
  }

  select(index: number): void {
    if (index === this.#selected) return;
    this.#selected = index;
    this.#notify('selection');
  }

  /** Pans to an operation, unless it is in view. */
  reveal(index: number): void {
    const { invoked, latency } = this.run.operations;
    const { from, to } = this.#range;
    const start = invoked[index] as number;
    if (start <= to && start + (latency[index] as number) >= from) return;
    this.setRange({ from: start - (to - from) / 2, to: start + (to - from) / 2 });
  }

  subscribe(listener: (change: Change) => void): void {
    this.#listeners.push(listener);
  }

  #notify(change: Change): void {
    for (const listener of this.#listeners) listener(change);
  }
}

/** The pause in milliseconds after which a gesture counts as finished. */
const pause = 120;

/**
 * Returns a debounced function that runs `work` after a pause in its calls, so that slow updates do not interrupt a
 * gesture.
 */
export function debounce(page: PageWindow, work: () => void): () => void {
  let calls = 0;
  return () => {
    const call = ++calls;
    page.setTimeout(() => {
      if (call === calls) work();
    }, pause);
  };
}
