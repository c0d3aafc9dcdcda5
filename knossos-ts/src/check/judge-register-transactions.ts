/**
 * Checks register transactions with unique values for linearizability, and explains violations. The general search
 * would take too long for them.
 */
import type { DataType } from '../data-types/data-type.ts';
import { isPlainWrite } from '../data-types/register.ts';
import type { Part } from '../data-types/parts.ts';
import type { Judgement } from '../engines/judgement.ts';
import type { Operation, Value } from '../history/operation.ts';
import { strictestOf } from '../transactions/isolation/judge-levels.ts';
import { knownHistory } from '../transactions/isolation/known-history.ts';
import { orderOf } from '../transactions/isolation/legal-order.ts';
import { isLegalOrder } from '../transactions/isolation/registers/legal-replay.ts';
import { registersOf, type RegisterHistory } from '../transactions/isolation/registers/register-history.ts';
import { RegisterOrders } from '../transactions/isolation/registers/register-orders.ts';
import { smallestContradiction } from '../transactions/isolation/registers/register-shrink.ts';
import { RegisterSources } from '../transactions/isolation/registers/register-sources.ts';
import { interpretOperations } from './interpret-operations.ts';
import { RegisterViolation } from './register-violation.ts';

/** A legal order, or the state of the failed search. In that case, `tried.sources` may also hold direct anomalies. */
export type Ordered = { readonly order: readonly number[] } | { readonly tried: RegisterOrders };

/**
 * Searches for a strictly serializable order of the prefix that ends with the return of `last`, or by default of the
 * whole history. Returns undefined if undecided, for example because of duplicate values.
 */
export function* orderRegisters(history: RegisterHistory, last?: number): Generator<void, Ordered | undefined> {
  const { registers, positions } = history;
  if (registers.obstacle !== undefined || registers.isIncomplete) return undefined;
  const known = knownHistory(registers.columns, positions, last);
  yield;
  const sources = new RegisterSources(registers, known);
  yield;
  if (sources.isUnclear.includes(1)) return undefined;
  const orders = new RegisterOrders(sources, known);
  yield;
  if (sources.findings.all.length > 0) return { tried: orders };
  const verdict = orders.hasOrder(strictestOf(known));
  yield;
  if (verdict === 'unknown') return undefined;
  if (!verdict) return { tried: orders };
  const order = orderOf(orders.graph);
  return isLegalOrder(history, known, order) ? { order } : undefined;
}

/** Whether the initial value applies to every key, as opposed to specifying values per key. */
export const isForAllKeys = (initial: Value): boolean => typeof initial !== 'object' || initial === null;

/**
 * Checks one group of keys. The result is undecided if an operation is uninterpretable, or if a rejected write observed
 * a value.
 */
export function* judgeRegisterTransactions(
  dataType: DataType<unknown>,
  initial: Value,
  { key, operations: recorded }: Part,
): Generator<void, Judgement> {
  const { operations, doubt } = interpretOperations(dataType, recorded);
  if (doubt !== undefined || !operations.every(isUnderstood) || !isForAllKeys(initial)) return { kind: 'undecided' };
  const found = yield* orderRegisters(registersOf(operations, initial));
  if (found === undefined) return { kind: 'undecided' };
  if ('order' in found) return { kind: 'legal', witness: () => found.order };
  const { tried } = found;
  // Other engines explain the anomalies of a single key better.
  if (tried.sources.findings.all.length > 0) return { kind: 'undecided' };
  const some = smallestContradiction(tried, tried.contradiction, strictestOf(tried.known));
  const operationsAt = (all: readonly number[]): readonly Operation[] => all.map((one) => operations[one] as Operation);
  const contradiction = operationsAt(some ?? tried.contradiction);
  const until = some === undefined ? operations : operationsAt([...some, ...firstReaders(tried.sources, some)]);
  return new RegisterViolation(dataType, { key, operations }, { operations: contradiction, until });
}

/**
 * Whether the register checker supports the operation. A rejected write that reports a value is also a read, and is
 * unsupported.
 */
export const isUnderstood = (one: Operation): boolean => one.f !== 'write' || one.type === 'fail' || isPlainWrite(one);

/** Returns the first reader of each write by an indeterminate transaction, as evidence that it committed. */
export const firstReaders = (sources: RegisterSources, transactions: readonly number[]): readonly number[] =>
  transactions.flatMap((one) =>
    sources.isOk(one) ? [] : sources.writesOf(one).flatMap((write) => sources.readersOf(write).slice(0, 1)),
  );
