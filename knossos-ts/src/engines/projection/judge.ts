/** Looks for a violation in a transactional history by checking each key separately, which takes linear time. */
import type { DataType } from '../../data-types/data-type.ts';
import type { Part } from '../../data-types/parts.ts';
import { observedValue, producedValue } from '../../data-types/register-values.ts';
import { explainFirst, explainDirectViolation } from '../../explain/explain.ts';
import { firstImpossible } from '../../explain/first-impossible.ts';
import type { Operation, Value } from '../../history/operation.ts';
import { knownAt } from '../../history/prefix.ts';
import { sameValue, showKey, showValue } from '../../history/value.ts';
import type { Counterexample, EngineName } from '../../verdict.ts';
import { capitalize } from '../../wording.ts';
import { toRegisterSlice } from '../register-log/register-slice.ts';
import { RegisterJudge } from '../chain-zone/judge.ts';
import { registerFunctions } from '../register-log/register-columns.ts';
import type { Judgement, Violation } from '../judgement.ts';
import { toListSlice } from '../list-append/list-slice.ts';
import { judgeListAppend } from '../list-append/judge.ts';
import { asList, asRegister, narrowedTo, projectByKey, type Projection } from './projections.ts';

/**
 * Returns a violation that is visible on a single key, or undefined if there is none. Undefined does not prove that the
 * whole history is legal. `dataType` must be key-value, or list-append with the initial value `initial`.
 */
export function* refuteByKey(
  dataType: DataType<unknown>,
  initial: Value,
  part: Part,
): Generator<void, Refutation | undefined> {
  const found = yield* findViolatedKey(dataType, initial, part.operations);
  return found && new Refutation(dataType, initial, part, found);
}

/**
 * A violation found on one key. `search` looks for the first impossible transaction, whose conflict may span several
 * keys.
 */
export class Refutation implements Violation {
  readonly kind = 'violated';
  readonly anomaly = 'key';
  readonly engine: EngineName;
  readonly #dataType: DataType<unknown>;
  readonly #initial: Value;
  readonly #part: Part;
  #found: Counterexample;

  constructor(dataType: DataType<unknown>, initial: Value, part: Part, found: Counterexample) {
    this.engine = isListType(dataType) ? 'list-append' : 'chain-zone';
    this.#dataType = dataType;
    this.#initial = initial;
    this.#part = part;
    this.#found = found;
  }

  *search(): Generator<void> {
    const { key, operations } = this.#part;
    const known = operations.find(({ id }) => id === this.#found.impossible);
    const refute = (some: readonly Operation[]): Generator<void, Operation | undefined> => this.#findOffender(some);
    const last = yield* firstImpossible(this.#dataType, operations, { to: known }, { refute });
    // Keep the current proof only if it is verified and already blames the first impossible operation. Rebuild an
    // unverified proof, because verifying it may require results that arrived later.
    if (last === undefined || (last === known && this.#found.verified)) return;
    const found = yield* findViolatedKey(this.#dataType, this.#initial, knownAt(last, operations));
    this.#found = found?.impossible === last.id ? found : yield* explainFirst(this.#dataType, key, operations, last);
  }

  explain(): Counterexample {
    return this.#found;
  }

  *#findOffender(operations: readonly Operation[]): Generator<void, Operation | undefined> {
    const found = yield* findViolatedKey(this.#dataType, this.#initial, operations);
    return found && operations.find(({ id }) => id === found.impossible);
  }
}

const isListType = ({ name }: DataType<unknown>): boolean => name === 'list-append';

/** Returns the counterexample for the first key that has no legal order. */
function* findViolatedKey(
  dataType: DataType<unknown>,
  initial: Value,
  history: readonly Operation[],
): Generator<void, Counterexample | undefined> {
  const registers = new RegisterJudge();
  for (const projection of projectByKey(history, isListType(dataType) ? asList : asRegister)) {
    yield;
    const judgement = yield* isListType(dataType)
      ? judgeListAppend(toListSlice(dataType, initial, projection.operations))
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
  const { slice, initial } = toRegisterSlice(register, registerFunctions['key-value'] ?? new Set(), operations);
  return yield* judge.judge(slice, initial);
}

/** Maps a counterexample from the projected operations back to their transactions. */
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
  const { brief: _, ...unworded } = found;
  const hasProjectedCas = found.operations.some(({ id, f }) => f === 'cas' && sources[id]?.f === 'txn');
  const worded = hasProjectedCas ? { ...unworded, sentence: describeTransactions(key, found, sources) } : found;
  const counterexample = explainDirectViolation(dataType, key, { ...worded, operations, subject }, operations);
  const cut = found.cut?.map((id) => (sources[id] as Operation).id);
  return { ...counterexample, verified: found.verified, ...(cut === undefined ? {} : { cut }) };
}

/**
 * Words a violation among projected operations in terms of the history. A transaction that reads a key and then writes
 * it is projected to a cas, so the register's own sentence would name an operation that never ran.
 */
function describeTransactions(key: Value, found: Counterexample, sources: readonly Operation[]): string {
  const name = ({ id }: Operation): string => {
    const source = sources[id] as Operation;
    return `process ${source.process}'s ${source.f === 'txn' ? 'transaction' : source.f} #${source.id}`;
  };
  const subject = found.operations.find(({ id }) => id === found.impossible) as Operation;
  const seen = observedValue(subject);
  const who = capitalize(name(subject));
  if (seen === undefined) return `${who} fits no order of the operations on key ${showKey(key)}.`;
  const read = `read ${showValue(seen)} from key ${showKey(key)}`;
  const rival = found.operations.find(
    (one) => one !== subject && one.f === 'cas' && sameValue(observedValue(one) ?? null, seen),
  );
  if (found.kind !== 'lost-update' || rival === undefined)
    return `${who} ${read}, and no order of the operations on that key explains that.`;
  const written = [rival, subject].map((one) => showValue(producedValue(one) ?? null)).join(' and ');
  return `${capitalize(name(rival))} and ${name(subject)} both ${read} and then wrote to it (${written}), so one update was lost.`;
}
