/**
 * Checks regularity (Lamport 1986) in its weakest form for several writers: each read, taken alone, is linearizable
 * together with all the writes. Different reads may order concurrent writes differently.
 *
 * On a register, a read of the write w is therefore legal unless it returned before w was invoked, or another write was
 * invoked after w returned and itself returned before the read was invoked. A cas counts as a read and a separate write.
 * On a list, a read must return its appends in real-time order, and must not omit an append that returned before the
 * read or one of those appends was invoked.
 *
 * After sorting the writes, a register read takes one binary search, and a list read one pass over its elements.
 */
import { findFirstIndex } from '../binary-search.ts';
import type { Watch } from '../check/watch.ts';
import type { Operation, Value } from '../history/operation.ts';
import { sameValue, valueKey, type ValueKey } from '../history/value.ts';
import { formatGap } from '../transactions/graph/describe.ts';
import type { Edge } from './evidence/edges.ts';
import { Explainer } from './evidence/explainer.ts';
import { buildIndex, isListHistory, KeyNumbers, toDraft, type Draft } from './index/build-index.ts';
import { buildGraph } from './index/graph.ts';
import { type HistoryIndex, type Indexed, initially, isList, nothing, type Source } from './index/history-index.ts';
import { holds, type Outcome } from './verdict.ts';

const writeKey = ({ key }: Draft, value: Value = null): ValueKey => valueKey([key, value]);

/**
 * Builds the index for `checkRegular`. If several writes have the value that a read returned, its source is the one
 * that returned last among those invoked before the read returned. If the read is illegal with that source, it is
 * illegal with every source.
 * @throws TimeUp
 */
export function buildRegularIndex(operations: readonly Operation[], initial: Value, watch: Watch): Indexed {
  const built = buildIndex(operations, initial, watch);
  if (built.kind !== 'ambiguous' || isListHistory(operations)) return built;
  const keys = new KeyNumbers();
  const drafts = operations.flatMap((operation) => toDraft(operation, keys, false) ?? []);
  const writes = drafts.filter(({ produced }) => produced !== undefined);
  const first = new Map(writes.toReversed().map((write) => [writeKey(write, write.produced), write.operation]));
  const latest = new Map<ValueKey, Operation>();
  const assumed = new Map<number, Source>();
  let next = 0;
  for (const read of drafts.toSorted((one, other) => one.operation.returned - other.operation.returned || 0)) {
    watch();
    if (read.observed === undefined) continue;
    for (let write = writes[next]; write && write.operation.called <= read.operation.returned; write = writes[++next]) {
      const name = writeKey(write, write.produced);
      if (write.operation.returned > (latest.get(name)?.returned ?? -1)) latest.set(name, write.operation);
    }
    const name = writeKey(read, read.observed);
    const source = latest.get(name) ?? (sameValue(read.observed, initial) ? undefined : first.get(name));
    // An indeterminate cas is no safe choice, because its own read would then have to be legal too.
    if (source?.f !== 'cas' || source.type === 'ok') assumed.set(read.operation.id, source?.id ?? 'initial');
  }
  return buildIndex(operations, initial, watch, assumed);
}

/** @throws TimeUp */
export function checkRegular(index: HistoryIndex, watch: Watch): Outcome {
  const check = new RegularCheck(index);
  for (let read = 0; read < index.operations.length; read++) {
    watch();
    if (index.source[read] === nothing) continue;
    const cycle = isList(index) ? check.refuteListRead(read) : check.refuteRegisterRead(read);
    if (cycle !== undefined) return { valid: false, cycle };
  }
  return holds;
}

/** The writes to one key, in the order in which they returned. */
interface Writes {
  readonly byReturn: readonly number[];
  /** Entry i is the write that was invoked last among `byReturn[0]` to `byReturn[i]`. */
  readonly lastCalled: readonly number[];
}

class RegularCheck {
  readonly #index: HistoryIndex;
  readonly #writes: readonly Writes[];
  readonly #explainer: Explainer;

  constructor(index: HistoryIndex) {
    this.#index = index;
    this.#explainer = new Explainer(index, buildGraph(index), undefined, false);
    this.#writes = index.writesOf.map((writes) => {
      // Indeterminate writes return at Infinity, so subtracting the returns of two such writes gives NaN.
      const byReturn = [...writes].toSorted((one, other) => this.#at(one).returned - this.#at(other).returned || 0);
      let last = byReturn[0] as number;
      const lastCalled = byReturn.map(
        (write) => (last = this.#at(write).called > this.#at(last).called ? write : last),
      );
      return { byReturn, lastCalled };
    });
  }

  refuteRegisterRead(read: number): readonly Edge[] | undefined {
    const source = this.#index.source[read] as number;
    if (source !== initially && this.#precedes(read, source)) return this.#futureRead(read, source);
    const writes = this.#writes[this.#index.key[read] as number] as Writes;
    const newer = writes.lastCalled[this.#countBefore(writes, read) - 1];
    if (newer === undefined || (source !== initially && !this.#precedes(source, newer))) return undefined;
    return [
      this.#explainer.beforeSource(newer, source, read, 0, [this.#realTime(newer, read)]),
      source === initially ? this.#explainer.fromInitial(newer) : this.#realTime(source, newer),
    ];
  }

  refuteListRead(read: number): readonly Edge[] | undefined {
    const appends = this.#appendsSeenBy(read);
    let last: number | undefined;
    for (const append of appends) {
      if (this.#precedes(read, append)) return this.#futureRead(read, append);
      if (last !== undefined && this.#precedes(append, last))
        return [this.#explainer.listOrder(last, append, read), this.#realTime(append, last)];
      if (last === undefined || this.#at(append).called > this.#at(last).called) last = append;
    }
    const seen = new Set(appends);
    const missing = this.#writes[this.#index.key[read] as number]?.byReturn.find((append) => !seen.has(append));
    if (missing === undefined) return undefined;
    const omitted = this.#explainer.notInList(read, missing);
    if (this.#precedes(missing, read)) return [omitted, this.#realTime(missing, read)];
    if (last === undefined || !this.#precedes(missing, last)) return undefined;
    return [omitted, this.#realTime(missing, last), ...this.#explainer.pathViaObserver(last, read, read)];
  }

  #appendsSeenBy(read: number): readonly number[] {
    const { source, versions, operations } = this.#index;
    const appends: number[] = [];
    for (let at = source[read] as number; at !== initially; at = versions.parent[at - operations.length] as number)
      appends.push(versions.element[at - operations.length] as number);
    return appends.toReversed();
  }

  /** Counts the writes that returned before the read was invoked. */
  #countBefore({ byReturn }: Writes, read: number): number {
    return findFirstIndex(byReturn.length, (at) => !this.#precedes(byReturn[at] as number, read));
  }

  #futureRead(read: number, write: number): readonly Edge[] {
    return [...this.#explainer.pathViaObserver(write, read, read), this.#realTime(read, write)];
  }

  #realTime(from: number, to: number): Edge {
    const why = `the first completed ${formatGap(this.#at(from), this.#at(to))} before the second started`;
    return { from: this.#at(from).id, to: this.#at(to).id, rule: 'real-time', why, because: [] };
  }

  #precedes(one: number, other: number): boolean {
    return this.#at(one).returned < this.#at(other).called;
  }

  #at(vertex: number): Operation {
    return this.#index.operations[vertex] as Operation;
  }
}
