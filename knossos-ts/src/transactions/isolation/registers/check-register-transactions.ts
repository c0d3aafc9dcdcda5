/**
 * Checks which isolation levels a history of register transactions satisfies. The values written to each key must be
 * unique. A write does not reveal which version it overwrites, so the checker has to search for the version order.
 */
import type { Operation, Value } from '../../../history/operation.ts';
import { isList } from '../../../history/value.ts';
import type { EventColumns } from '../../../intake/event-columns.ts';
import type { IsolationResult, TransactionVerdict } from '../../analysis.ts';
import { transactionModels, type TransactionModel } from '../../models.ts';
import { knownHistory, levelPositions } from '../known-history.ts';
import {
  withLevels,
  type IsolationAnalysis,
  impliesLevel,
  isolationLevels,
  levelOf,
  type IsolationLevel,
} from '../../levels.ts';
import { judgeRegisters } from './judge-registers.ts';
import { RegisterAnomalies } from './register-anomalies.ts';
import { RegisterOrders } from './register-orders.ts';
import { RegisterSources } from './register-sources.ts';
import type { RegisterHistory, RegisterTransactions } from './register-transactions.ts';
import { pickWording } from '../../../evidence.ts';

/** The scope of the search for a version order. */
interface Search {
  readonly isLate: () => boolean;
  /** The time until which the search may run. Default: it has a work limit instead. */
  readonly deadline?: number;
  /** The levels for which the search runs. Default: all. */
  readonly levels?: readonly IsolationLevel[];
}

/** Returns undefined if the history has no transactions, or has operations that this checker does not support. */
export function checkRegisterColumns(
  registers: RegisterTransactions,
  columns: EventColumns,
  initial: Value,
  search: Search,
): IsolationResult | undefined {
  // An object specifies initial values per key, which this checker does not support.
  if (typeof initial === 'object' && initial !== null && !isList(initial)) return undefined;
  if (registers.unsupported !== undefined || !columns.has('txn')) return undefined;
  const { isolation, sources } = registerIsolation(
    { registers, positions: levelPositions(columns) },
    initial,
    (one) => columns.operation(one),
    search,
  );
  const isAmbiguous = sources.isAmbiguous.includes(1);
  return {
    verdicts: new Map(transactionModels.map((model) => [model, registerVerdict(model, isolation, isAmbiguous)])),
    transactions: sources.happened.reduce((sum, one) => sum + one, 0),
    isolation,
    hasHiddenWriteOrder: true,
  };
}

/** Decides the isolation levels. */
export function registerIsolation(
  { registers, positions }: RegisterHistory,
  initial: Value,
  operation: (transaction: number) => Operation,
  search: Search,
): { readonly isolation: IsolationAnalysis; readonly sources: RegisterSources } {
  const known = knownHistory(registers.columns, positions);
  const sources = new RegisterSources(registers, known);
  const { levels, proofs } = judgeRegisters(
    new RegisterOrders(sources, known, search.isLate, search.deadline),
    search.levels ?? isolationLevels,
  );
  const anomalies = new RegisterAnomalies(sources, known, initial, operation).all(proofs);
  return { isolation: withLevels(levels, anomalies), sources };
}

const unknownDetails = {
  time: 'too many version orders are possible, or the time limit was reached',
  ambiguous: 'a value was written twice to the same key, so its writer is ambiguous',
} as const;

function registerVerdict(
  model: TransactionModel,
  { levels, anomalies }: IsolationAnalysis,
  isAmbiguous: boolean,
): TransactionVerdict {
  const level = levelOf[model];
  const verdict = levels.get(level);
  if (verdict === true) return { valid: true };
  const against = verdict === false ? anomalies.filter((one) => impliesLevel(level, one.level)) : [];
  const [found] = against.toSorted((one, other) => one.operations.length - other.operations.length);
  const reason = isAmbiguous ? 'ambiguous' : 'time';
  if (found === undefined) return { valid: 'unknown', reason, detail: unknownDetails[reason] };
  const { anomaly, operations, cycle, verified } = found;
  return { valid: false, counterexample: { model, anomaly, ...pickWording(found), operations, cycle, verified } };
}
