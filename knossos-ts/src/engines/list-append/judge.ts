/** Checks the history of one list for linearizability. */
import { searchEarlier } from '../../explain/explain.ts';
import { firstViolated, type Violated } from '../../history/first-violated.ts';
import type { Operation } from '../../history/operation.ts';
import type { Counterexample } from '../../verdict.ts';
import type { Judgement, Violation } from '../judgement.ts';
import type { ListSlice } from './list-slice.ts';
import { explainListViolation } from './explanation.ts';
import { judgeList, levelOrder, findOffendingRead, type ListViolation, type ListHistory } from './list-append.ts';
import { ListKind } from './list-columns.ts';

export function* judgeListAppend(slice: ListSlice): Generator<void, Judgement> {
  const { history } = slice;
  const finding = yield* judgeList(history);
  if (finding.kind === 'undecided') return finding;
  if (finding.kind === 'legal') return { kind: 'legal', witness: () => levelOrder(history, finding.levels) };
  return new FirstListViolation(slice, finding.violation);
}

// Finds the first impossible operation of a list that is known to have a violation, by checking prefixes of its
// history. If the engine cannot decide a prefix because elements are not unique, a search takes over.

export class FirstListViolation implements Violation {
  readonly kind = 'violated';
  readonly anomaly: ListViolation['kind'];
  readonly #slice: ListSlice;
  readonly #prefixes: ListPrefixes;
  /** The earliest violation found so far. */
  #found: ListViolation;
  /** The longest prefix that the engine left undecided, identified by its end (see `ListPrefixes.endOf`). */
  #undecidedEnd: number | undefined;
  /** The counterexample, if it came from the fallback search instead of the engine. */
  #searched: Counterexample | undefined;

  constructor(slice: ListSlice, violation: ListViolation) {
    this.anomaly = violation.kind;
    this.#slice = slice;
    this.#found = violation;
    this.#prefixes = new ListPrefixes(slice.history);
  }

  *search(): Generator<void> {
    try {
      yield* firstViolated(this.#violated(), (end) => this.#judge(end));
    } finally {
      this.#prefixes.restore();
    }
    if (this.#undecidedEnd !== undefined) yield* this.#searchUntil(this.#undecidedEnd);
  }

  explain(): Counterexample {
    return this.#searched ?? explainListViolation(this.#slice, this.#found);
  }

  #violated(): Violated {
    const { history } = this.#slice;
    return { to: this.#prefixes.endOf(history.members.indexOf(findOffendingRead(history, this.#found))) };
  }

  *#judge(end: number): Generator<void, Violated | undefined> {
    const finding = yield* judgeList(this.#prefixes.cut(end));
    if (finding.kind === 'undecided') this.#undecidedEnd = Math.max(end, this.#undecidedEnd ?? end);
    if (finding.kind !== 'violated') return undefined;
    this.#found = finding.violation;
    return this.#violated();
  }

  *#searchUntil(end: number): Generator<void> {
    const { dataType, key, history, operation } = this.#slice;
    const all = Array.from(history.members, (number): Operation => operation(number));
    yield;
    const last = all[this.#prefixes.lastIn(end)];
    if (last !== undefined) this.#searched = yield* searchEarlier(dataType, key, all, last);
  }
}

// Restricts a list's history to a prefix. Among the operations that return after the end of the prefix, appends become
// indeterminate and reads are dropped. The columns are modified in place and restored, which is cheap because few
// operations are pending at any time.

export class ListPrefixes {
  readonly #history: ListHistory;
  readonly #changed: (readonly [operation: number, kind: number])[] = [];

  constructor(history: ListHistory) {
    this.#history = history;
  }

  /**
   * Returns the end of the prefix that stops at the return of `members[index]`. An end is a number that identifies a
   * prefix; longer prefixes have larger ends.
   */
  endOf(index: number): number {
    const { returned, members } = this.#history;
    return (returned[members[index] as number] as number) * members.length + index;
  }

  /** Returns the index in `members` of the last operation that completed in the prefix, or -1. */
  lastIn(end: number): number {
    let last = -1;
    for (let index = 0; index < this.#history.members.length; index++) {
      if (!this.#hasReturned(index) || this.endOf(index) > end) continue;
      if (last === -1 || this.endOf(index) > this.endOf(last)) last = index;
    }
    return last;
  }

  #hasReturned(index: number): boolean {
    const { columns, members } = this.#history;
    const kind = columns.kind.cells[members[index] as number];
    return kind === ListKind.append || kind === ListKind.read;
  }

  /** Returns the prefix with the given end. This modifies the columns, so call `restore` after the last prefix. */
  cut(end: number): ListHistory {
    this.restore();
    const { columns, called, members } = this.#history;
    const position = Math.floor(end / members.length);
    let size = 0;
    for (; size < members.length && (called[members[size] as number] as number) <= position; size++) {
      if (!this.#hasReturned(size) || this.endOf(size) <= end) continue;
      const operation = members[size] as number;
      const kind = columns.kind.cells[operation] as number;
      this.#changed.push([operation, kind]);
      columns.kind.cells[operation] = kind === ListKind.read ? ListKind.dropped : ListKind.info;
    }
    return { ...this.#history, members: members.subarray(0, size) };
  }

  restore(): void {
    for (const [operation, kind] of this.#changed.splice(0)) this.#history.columns.kind.cells[operation] = kind;
  }
}
