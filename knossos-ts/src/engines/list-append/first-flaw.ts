/**
 * Looks for the first impossible operation of a list that is known to be violated. The engine judges one prefix of the
 * history after the other. Where it leaves a prefix undecided, because elements are not unique, a search takes over.
 */
import { searchEarlier } from '../../explain/explain.ts';
import { firstViolated, type Violated } from '../../explain/first-violated.ts';
import type { Operation } from '../../history/operation.ts';
import type { Counterexample } from '../../verdict.ts';
import type { Violation } from '../judgement.ts';
import { accusedRead } from './accused-read.ts';
import type { ListPlace } from './accusation.ts';
import { explainFlaw } from './explanation.ts';
import { judgeList } from './list-append.ts';
import type { ListFlaw } from './list-flaw.ts';
import { ListPrefixes } from './list-prefixes.ts';

export class FirstFlaw implements Violation {
  readonly kind = 'violated';
  readonly flaw: ListFlaw['kind'];
  readonly #place: ListPlace;
  readonly #prefixes: ListPrefixes;
  /** The earliest flaw so far. */
  #found: ListFlaw;
  /** The end of the longest prefix that the engine left undecided. */
  #doubt: number | undefined;
  /** The explanation of a violation that only the search found. */
  #searched: Counterexample | undefined;

  constructor(place: ListPlace, flaw: ListFlaw) {
    this.flaw = flaw.kind;
    this.#place = place;
    this.#found = flaw;
    this.#prefixes = new ListPrefixes(place.history);
  }

  *search(): Generator<void> {
    try {
      yield* firstViolated(this.#violated(), (end) => this.#judge(end));
    } finally {
      this.#prefixes.restore();
    }
    if (this.#doubt !== undefined) yield* this.#searchUntil(this.#doubt);
  }

  explain(): Counterexample {
    return this.#searched ?? explainFlaw(this.#place, this.#found);
  }

  #violated(): Violated {
    const { history } = this.#place;
    return { to: this.#prefixes.endOf(history.members.indexOf(accusedRead(history, this.#found))) };
  }

  *#judge(end: number): Generator<void, Violated | undefined> {
    const finding = yield* judgeList(this.#prefixes.cut(end));
    if (finding.kind === 'undecided') this.#doubt = Math.max(end, this.#doubt ?? end);
    if (finding.kind !== 'violated') return undefined;
    this.#found = finding.flaw;
    return this.#violated();
  }

  *#searchUntil(end: number): Generator<void> {
    const { dataType, key, history, operation } = this.#place;
    const all = Array.from(history.members, (number): Operation => operation(number));
    yield;
    const last = all[this.#prefixes.lastIn(end)];
    if (last !== undefined) this.#searched = yield* searchEarlier(dataType, key, all, last);
  }
}
