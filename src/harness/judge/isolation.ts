/** Isolation levels as promises: which workloads decide them, which implies which, and what the checker says of one. */
import {
  type IsolationAnalysis,
  type IsolationAnomaly,
  type IsolationLevel,
  type TransactionModel,
  impliesLevel,
  levelOf,
  transactionModels,
} from 'knossos-ts';
import { pluralize } from '../../core/format.ts';
import type { Workload } from '../../generators/workload.ts';
import { type AnyConsistencyModel, type AnyTransactionModel, isOfTransactions } from '../../protocol/system.ts';
import { type Found, noKeys, undecided } from './model-finding.ts';

export const isTransactionModel = (model: AnyTransactionModel): model is TransactionModel =>
  (transactionModels as readonly AnyTransactionModel[]).includes(model);

const levelFor = (model: AnyTransactionModel): IsolationLevel => (isTransactionModel(model) ? levelOf[model] : model);

/** Whether each history that satisfies the one satisfies the other, which is another. */
const implies = (one: AnyTransactionModel, other: AnyTransactionModel): boolean =>
  one !== other && impliesLevel(levelFor(one), levelFor(other));

/** The data types whose transactions decide every isolation level. */
export const leveled: readonly string[] = ['list-append', 'key-value'];

/** What of a workload decides the model. */
export const deciderOf = (
  { decides }: Pick<Workload, 'decides'>,
  model: AnyConsistencyModel,
): Workload['decides'][number] | undefined =>
  decides.find((one) => one.model === model) ??
  (isOfTransactions(model) && !isTransactionModel(model)
    ? decides.find((one) => isOfTransactions(one.model) && leveled.includes(one.dataModel))
    : undefined);

/** The strongest of these that hold and the weakest that are broken. */
export function extremeLevels(
  held: readonly AnyTransactionModel[],
  broken: readonly AnyTransactionModel[],
): { readonly holds: readonly AnyTransactionModel[]; readonly breaks: readonly AnyTransactionModel[] } {
  return {
    holds: held.filter((one) => !held.some((other) => implies(other, one))),
    breaks: broken.filter((one) => !broken.some((other) => implies(one, other))),
  };
}

/** `transactions`: how many were judged. */
export function levelFound(
  model: AnyTransactionModel,
  { levels, anomalies, holds }: IsolationAnalysis,
  transactions: number,
): Found {
  const level = levelFor(model);
  const verdict = levels.get(level);
  const none = { keys: noKeys, counterexamples: [] };
  if (verdict === true)
    return {
      valid: true,
      summary: `no anomalies in ${pluralize(transactions, 'transaction')}`,
      ...none,
    };
  const proof = verdict === false ? smallest(anomalies.filter((one) => impliesLevel(level, one.level))) : undefined;
  if (proof === undefined)
    return undecided(
      'the order of the writes is unknown, because the checker ran out of time or a value was written twice',
    );
  const { anomaly, sentence, operations, cycle, verified } = proof;
  return {
    valid: false,
    summary: `${brokenBy(operations.length, anomaly)}; ${whatHolds(holds)}`,
    refutation: { sentence, operations, cycle, verified },
    ...none,
  };
}

export const brokenBy = (operations: number, anomaly: string): string =>
  `${anomaly} anomaly in ${pluralize(operations, 'operation')}`;

export const whatHolds = (levels: readonly IsolationLevel[]): string =>
  levels.length === 0 ? 'no isolation level holds' : `still holds: ${levels.join(', ')}`;

const smallest = (anomalies: readonly IsolationAnomaly[]): IsolationAnomaly | undefined =>
  anomalies.toSorted((one, other) => one.operations.length - other.operations.length)[0];
