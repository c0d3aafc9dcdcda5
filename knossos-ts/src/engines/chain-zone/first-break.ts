/**
 * Looks for the first impossible operation of a register that is known to be violated. The engine judges one prefix of
 * the history after the other. Where it leaves a prefix undecided, because values are not unique, a search takes over.
 */
import type { Attempt } from '../attempt/attempt.ts';
import type { DataType } from '../../data-types/data-type.ts';
import { explainFirst, searchEarlier } from '../../explain/explain.ts';
import { firstViolated, type Violated } from '../../explain/first-violated.ts';
import type { Operation, Value } from '../../history/operation.ts';
import type { Counterexample } from '../../verdict.ts';
import type { Violation } from '../judgement.ts';
import type { Break } from './break.ts';
import { certificateOf, type Certificate } from './certificate.ts';
import type { ChainZone } from './chain-zone.ts';
import { explainCertificate } from './explanation.ts';
import { LogPrefixes } from './log-prefixes.ts';
import { placeAbsences } from './place-absences.ts';
import { objectAt, remembering, type Place } from './place.ts';
import { absent } from './register-log.ts';
import { witnessOf } from './witness.ts';

export class FirstBreak implements Violation {
  readonly kind = 'violated';
  readonly flaw: Break['kind'];
  readonly #place: Place;
  readonly #zone: ChainZone;
  readonly #attempt: Attempt;
  readonly #prefixes: LogPrefixes;
  /** The earliest proof so far. */
  #proof: Certificate;
  /** The end of the longest prefix that the engine left undecided. */
  #doubt: number | undefined;
  /** The explanation of a violation that only the search found. */
  #searched: Counterexample | undefined;

  /** `zone`: it has just found the break, and is free from now on, as `attempt` is. */
  constructor(place: Place, zone: ChainZone, attempt: Attempt, broken: Break) {
    this.flaw = broken.kind;
    this.#place = remembering(place);
    this.#zone = zone;
    this.#attempt = attempt;
    this.#proof = certificateOf(zone, broken);
    this.#prefixes = new LogPrefixes(zone.log, this.#place);
  }

  *search(): Generator<void> {
    const end = yield* firstViolated(this.#violated(), (one) => this.#judge(one));
    const accused = this.#prefixes.lastIn(end);
    if (this.#doubt !== undefined) this.#searched = yield* this.#searchUntil(this.#doubt);
    if (this.#searched !== undefined) return;
    if (this.#proof.operations.includes(accused)) this.#proof = { ...this.#proof, accused };
    // A cas may have been refused after somebody had seen its value. The proof does not show that.
    else this.#searched = yield* explainFirst(...this.#operations(), this.#object(accused));
  }

  explain(): Counterexample {
    return this.#searched ?? explainCertificate(this.#place, this.#proof);
  }

  #violated(): Violated {
    const { accused } = this.#proof;
    const [to, next] = [this.#prefixes.endOfProof(accused), this.#prefixes.endOf(accused)];
    return to === next ? { to } : { to, next };
  }

  *#judge(end: number): Generator<void, Violated | undefined> {
    const zone = this.#zone;
    this.#prefixes.cut(end);
    const { broken, isComplete } = yield* zone.judge();
    if (broken !== undefined) {
      this.#proof = certificateOf(zone, broken);
      return this.#violated();
    }
    if (!isComplete && !(yield* this.#hasOrder())) this.#doubt = Math.max(end, this.#doubt ?? end);
    return undefined;
  }

  /** Whether the prefix has an order, although the engine had to leave out some operations. */
  *#hasOrder(): Generator<void, boolean> {
    const { log, ambiguity } = this.#zone;
    if (ambiguity === undefined) {
      return placeAbsences(this.#zone, witnessOf(this.#zone), this.#place.operations) !== undefined;
    }
    return log.absences.length === 0 && (yield* this.#attempt.find());
  }

  *#searchUntil(end: number): Generator<void, Counterexample | undefined> {
    const last = this.#prefixes.lastIn(end);
    return last === absent ? undefined : yield* searchEarlier(...this.#operations(), this.#object(last));
  }

  #operations(): [DataType<unknown>, Value, readonly Operation[]] {
    const { dataType, key, from, to } = this.#place;
    return [dataType, key, Array.from({ length: to - from }, (_, operation) => this.#object(operation))];
  }

  #object(operation: number): Operation {
    return objectAt(this.#place, this.#place.from + operation);
  }
}
