/**
 * Finds the first impossible operation of a register that is known to have a violation. The history is linearizable
 * until that operation returns, but not afterward. The search checks prefixes of the history with the chain-zone
 * engine. If repeated values keep the engine from deciding a prefix, the general search checks that prefix.
 */
import type { DataType } from '../../data-types/data-type.ts';
import { explainFirst, searchEarlier } from '../../explain/explain.ts';
import { firstViolated, type Violated } from '../../history/first-violated.ts';
import type { Operation, Value } from '../../history/operation.ts';
import type { Counterexample } from '../../verdict.ts';
import type { GreedySearch } from '../greedy/greedy-search.ts';
import type { Violation } from '../judgement.ts';
import { buildCertificate, type Certificate } from './certificate.ts';
import type { RegisterViolation, ChainZone } from './chain-zone.ts';
import { explainCertificate } from './explanation.ts';
import { operationAt, memoizeOperations, type RegisterSlice } from '../register-log/register-slice.ts';
import { LogPrefixes } from '../register-log/log-prefixes.ts';
import { absent } from '../register-log/register-log.ts';

export class FirstViolation implements Violation {
  readonly kind = 'violated';
  readonly anomaly: RegisterViolation['kind'];
  readonly #slice: RegisterSlice;
  readonly #zone: ChainZone;
  readonly #greedy: GreedySearch;
  readonly #prefixes: LogPrefixes;
  /** The proof of the earliest violation found so far. */
  #proof: Certificate;
  /** The longest prefix that the engine left undecided, identified by its end (see `LogPrefixes.endOf`). */
  #undecidedEnd: number | undefined;
  /** The counterexample, if it came from the fallback search instead of the engine. */
  #searched: Counterexample | undefined;

  /** `zone` must have just found the violation. This object reuses `zone` and `greedy` to check prefixes. */
  constructor(slice: RegisterSlice, zone: ChainZone, greedy: GreedySearch, violation: RegisterViolation) {
    this.anomaly = violation.kind;
    this.#slice = memoizeOperations(slice);
    this.#zone = zone;
    this.#greedy = greedy;
    this.#proof = buildCertificate(zone, violation);
    this.#prefixes = new LogPrefixes(zone.log, this.#slice);
  }

  *search(): Generator<void> {
    const end = yield* firstViolated(this.#violated(), (one) => this.#judge(one));
    const offender = this.#prefixes.lastIn(end);
    if (this.#undecidedEnd !== undefined) this.#searched = yield* this.#searchUntil(this.#undecidedEnd);
    if (this.#searched !== undefined) return;
    if (this.#proof.operations.includes(offender)) this.#proof = { ...this.#proof, offender };
    // The proof does not contain the offending operation, so build a different explanation. This happens if the
    // offending operation is a failed cas, and another operation had already observed the value that the cas tried to
    // write.
    else this.#searched = yield* explainFirst(...this.#operations(), this.#object(offender));
  }

  explain(): Counterexample {
    return this.#searched ?? explainCertificate(this.#slice, this.#proof);
  }

  #violated(): Violated {
    const { offender } = this.#proof;
    const to = this.#prefixes.endOfProof(offender);
    const next = this.#prefixes.endOf(offender);
    return to === next ? { to } : { to, next };
  }

  *#judge(end: number): Generator<void, Violated | undefined> {
    const zone = this.#zone;
    this.#prefixes.cut(end);
    const { violation, isComplete } = yield* zone.judge();
    if (violation !== undefined) {
      this.#proof = buildCertificate(zone, violation);
      return this.#violated();
    }
    if (!isComplete && !(yield* this.#greedy.find())) this.#undecidedEnd = Math.max(end, this.#undecidedEnd ?? end);
    return undefined;
  }

  *#searchUntil(end: number): Generator<void, Counterexample | undefined> {
    const last = this.#prefixes.lastIn(end);
    return last === absent ? undefined : yield* searchEarlier(...this.#operations(), this.#object(last));
  }

  #operations(): [DataType<unknown>, Value, readonly Operation[]] {
    const { dataType, key, from, to } = this.#slice;
    return [dataType, key, Array.from({ length: to - from }, (_, operation) => this.#object(operation))];
  }

  #object(operation: number): Operation {
    return operationAt(this.#slice, this.#slice.from + operation);
  }
}
