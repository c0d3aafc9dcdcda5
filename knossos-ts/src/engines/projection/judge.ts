/** Refutes transactions by looking at single keys, in linear time. */
import type { DataType } from '../../data-types/data-type.ts';
import type { Part } from '../../data-types/parts.ts';
import { explainFirst, explainDirectViolation } from '../../explain/explain.ts';
import { firstImpossible } from '../../explain/first-impossible.ts';
import type { Operation, Value } from '../../history/operation.ts';
import { knownAt } from '../../history/prefix.ts';
import type { Counterexample, EngineName } from '../../verdict.ts';
import { placeOf } from '../chain-zone/from-operations.ts';
import { RegisterJudge } from '../chain-zone/judge.ts';
import { registerFunctions } from '../chain-zone/register-columns.ts';
import type { Judgement, Violation } from '../judgement.ts';
import { listPlaceOf } from '../list-append/from-operations.ts';
import { judgeListAppend } from '../list-append/judge.ts';
import { asList, asRegister, narrowedTo, projectionsOf, type Projection } from './projections.ts';

/**
 * `dataType`: list-append with the initial value `initial`, or key-value. Undefined if every key has a legal order or
 * may have one, which proves nothing about all keys together.
 */
export function* refuteByKey(
  dataType: DataType<unknown>,
  initial: Value,
  part: Part,
): Generator<void, Refutation | undefined> {
  const found = yield* brokenKey(dataType, initial, part.operations);
  return found && new Refutation(dataType, initial, part, found);
}

/** Looks for the first impossible transaction, which may contradict others on several keys. */
export class Refutation implements Violation {
  readonly kind = 'violated';
  readonly flaw = 'key';
  readonly engine: EngineName;
  readonly #dataType: DataType<unknown>;
  readonly #initial: Value;
  readonly #part: Part;
  #found: Counterexample;

  constructor(dataType: DataType<unknown>, initial: Value, part: Part, found: Counterexample) {
    this.engine = isOfLists(dataType) ? 'list-append' : 'chain-zone';
    this.#dataType = dataType;
    this.#initial = initial;
    this.#part = part;
    this.#found = found;
  }

  *search(): Generator<void> {
    const { key, operations } = this.#part;
    const known = operations.find(({ id }) => id === this.#found.impossible);
    const refute = (some: readonly Operation[]): Generator<void, Operation | undefined> => this.#accused(some);
    const last = yield* firstImpossible(this.#dataType, operations, { to: known }, { refute });
    // A proof may need operations whose results came later.
    if (last === undefined || (last === known && this.#found.verified)) return;
    const found = yield* brokenKey(this.#dataType, this.#initial, knownAt(last, operations));
    this.#found = found?.impossible === last.id ? found : yield* explainFirst(this.#dataType, key, operations, last);
  }

  explain(): Counterexample {
    return this.#found;
  }

  *#accused(operations: readonly Operation[]): Generator<void, Operation | undefined> {
    const found = yield* brokenKey(this.#dataType, this.#initial, operations);
    return found && operations.find(({ id }) => id === found.impossible);
  }
}

const isOfLists = ({ name }: DataType<unknown>): boolean => name === 'list-append';

/** The counterexample of the first key without a legal order. */
function* brokenKey(
  dataType: DataType<unknown>,
  initial: Value,
  history: readonly Operation[],
): Generator<void, Counterexample | undefined> {
  const registers = new RegisterJudge();
  for (const projection of projectionsOf(history, isOfLists(dataType) ? asList : asRegister)) {
    yield;
    const judgement = yield* isOfLists(dataType)
      ? judgeListAppend(listPlaceOf(dataType, initial, projection.operations))
      : judgeRegister(registers, dataType, projection);
    if (judgement.kind === 'violated') return inTransactions(dataType, projection, judgement.explain());
  }
  return undefined;
}
function* judgeRegister(
  judge: RegisterJudge,
  dataType: DataType<unknown>,
  { operations }: Projection,
): Generator<void, Judgement> {
  const register = dataType.narrowed?.(operations) as DataType<Value> | undefined;
  if (register === undefined) return { kind: 'undecided' };
  const { place, initial } = placeOf(register, registerFunctions['key-value'] ?? new Set(), operations);
  return yield* judge.judge(place, initial);
}

/** Expresses a counterexample of single operations in the transactions that contain them. */
function inTransactions(
  dataType: DataType<unknown>,
  { key, sources }: Projection,
  found: Counterexample,
): Counterexample {
  const parts = new Map<Operation, Operation>();
  for (const { id } of found.operations) {
    const source = sources[id] as Operation;
    parts.set(source, narrowedTo(key, source));
  }
  const subject = parts.get(sources[found.impossible] as Operation) as Operation;
  const operations = [...parts.values()];
  const counterexample = explainDirectViolation(
    dataType,
    key,
    { sentence: found.sentence, operations, subject },
    operations,
  );
  const cut = found.cut?.map((id) => (sources[id] as Operation).id);
  return { ...counterexample, verified: found.verified, ...(cut === undefined ? {} : { cut }) };
}
