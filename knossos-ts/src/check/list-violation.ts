import type { DataType } from '../data-types/data-type.ts';
import { readTxn } from '../data-types/cells.ts';
import { refuteByKey } from '../engines/projection/judge.ts';
import { narrowedTo } from '../engines/projection/projections.ts';
import type { Violation } from '../engines/judgement.ts';
import { explainFirst } from '../explain/explain.ts';
import { firstImpossible } from '../explain/first-impossible.ts';
import type { Value } from '../history/operation.ts';
import type { JudgedLists } from '../transactions/isolation/check-lists.ts';
import { Accusing, JudgedPrefixes } from '../transactions/isolation/first-impossible.ts';
import type { ListHistory } from '../transactions/isolation/list-history.ts';
import type { Proof } from '../transactions/isolation/list-proofs.ts';
import type { Counterexample } from '../verdict.ts';
import { counterexampleOf } from './anomaly-counterexample.ts';
import { interpretOperations } from './interpret-operations.ts';

export class ListViolation implements Violation {
  readonly kind = 'violated';
  readonly flaw = 'cycle';
  readonly #dataType: DataType<unknown>;
  readonly #key: Value;
  readonly #history: ListHistory;
  readonly #accusing: Accusing;
  readonly #isUnclear: boolean;
  /** An earlier violation, or a simpler explanation of the same violation on a single key. */
  #other: Counterexample | undefined;

  /** `proof` must show that the history is not strictly serializable. `key` names the keys of the history. */
  constructor(dataType: DataType<unknown>, key: Value, history: ListHistory, judged: JudgedLists, proof: Proof) {
    this.#dataType = dataType;
    this.#key = key;
    this.#history = history;
    this.#isUnclear = judged.isUnclear;
    this.#accusing = new Accusing(new JudgedPrefixes(history), 'strict-serializable', proof);
  }

  *search(): Generator<void> {
    yield* this.#accusing.search();
    const { key, impossible } = this.#accusing.accuse();
    if (this.#isUnclear) yield* this.#searchEarlier(impossible);
    if (key === undefined || this.#other !== undefined) return;
    const name = this.#history.lists.columns.keys[key] as Value;
    const operations = this.#history.lists.columns
      .touching([key])
      .map((one) => this.#history.operation(one))
      .map((one) => narrowedTo(name, one.f === 'txn' ? readTxn(one) : one));
    const refutation = yield* refuteByKey(this.#dataType, null, { key: name, operations });
    if (refutation === undefined) return;
    yield* refutation.search();
    const found = refutation.explain();
    if (found.impossible === impossible) this.#other = found;
  }

  /** Searches for an earlier violation in the lists that were skipped because of duplicate elements. */
  *#searchEarlier(impossible: number): Generator<void> {
    const { lists, positions, operation } = this.#history;
    const numbers = Array.from({ length: lists.columns.size }, (_, number) => number);
    const all = numbers.filter((one) => positions.isJudged?.[one] !== 0).map((one) => operation(one));
    const { operations } = interpretOperations(this.#dataType, all);
    const to = operations.find(({ id }) => id === impossible);
    const last = yield* firstImpossible(this.#dataType, operations, { to });
    if (last !== undefined && last !== to)
      this.#other = yield* explainFirst(this.#dataType, this.#key, operations, last);
  }

  explain(): Counterexample {
    const accusation = this.#accusing.accuse();
    const whole = counterexampleOf(this.#key, accusation, accusation.impossible);
    if (this.#other === undefined) return whole;
    const anomaly = { name: accusation.anomaly, level: accusation.level };
    return this.#other.impossible === whole.impossible ? { ...this.#other, anomaly } : this.#other;
  }
}
