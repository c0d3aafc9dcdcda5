/** Checks a run's history against transactional consistency models and isolation levels. */
import {
  HistoryError,
  type HistoryEvent,
  type TransactionVerdict,
  checkTransactions,
  type IsolationAnalysis,
  type IsolationAnomaly,
  type IsolationLevel,
  type TransactionModel,
  impliesLevel,
  levelOf,
  operationsIn,
  transactionModels,
} from 'knossos-ts';
import { messageOf } from '../../core/errors.ts';
import { pluralize } from '../../core/format.ts';
import type { Workload } from '../../generators/workload.ts';
import {
  type AnyConsistencyModel,
  type Guarantee,
  isAnyTransactionModel,
  type AnyTransactionModel,
} from '../../protocol/system.ts';
import { findFracturedRead } from './fractured-reads.ts';
import { checkMemory, type ModelResult, noKeys, undecided } from './model-result.ts';

/** The data types whose transactions can be checked against every isolation level. */
const isolationDataTypes: readonly string[] = ['list-append', 'key-value'];

/** The data types whose transactions can be checked: lists, and registers with or without versions. */
const transactional: ReadonlySet<string> = new Set(['versioned-registers', ...isolationDataTypes]);

/** Returns the verdict for each transactional model that the workload can check. Throws only `HistoryError`. */
export function checkTransactionModels(
  models: readonly Guarantee[],
  { decides }: Pick<Workload, 'decides'>,
  events: readonly HistoryEvent[],
  milliseconds: number,
): ReadonlyMap<AnyConsistencyModel, ModelResult> {
  const decidable = models
    .filter(isAnyTransactionModel)
    .filter((model) => transactional.has(findDecider({ decides }, model)?.dataModel ?? ''));
  if (decidable.length === 0) return new Map();
  const reason = checkMemory(events);
  if (reason !== null) return new Map(decidable.map((model) => [model, undecided(reason)]));
  try {
    const { verdicts, transactions, isolation, hasHiddenWriteOrder } = checkTransactions(events.map(withPlainResult), {
      milliseconds,
      ties: 'ordered',
    });
    const held = `no cycles in ${pluralize(transactions, 'transaction')}`;
    const rest = isolation === undefined ? '' : `; ${describeHeldLevels(isolation.holds)}`;
    return new Map(
      decidable.map((model) => {
        if (isTransactionModel(model)) return [model, toTransactionResult(verdicts.get(model), { held, rest })];
        if (isolation === undefined) return [model, noLevels];
        if (model === 'read-uncommitted' && hasHiddenWriteOrder === true)
          return [model, withUncheckedCycles(toLevelResult(model, isolation, transactions))];
        if (model !== 'read-atomic') return [model, toLevelResult(levelFor(model), isolation, transactions)];
        const isOfLists = findDecider({ decides }, model)?.dataModel === 'list-append';
        return [model, checkReadAtomic(events, isOfLists, isolation, transactions)];
      }),
    );
  } catch (error) {
    if (error instanceof HistoryError) throw error;
    return new Map(decidable.map((model) => [model, undecided(`the checker failed: ${messageOf(error)}`)]));
  }
}

const withUncheckedCycles = (result: ModelResult): ModelResult =>
  result.valid === true
    ? {
        ...result,
        summary: `${result.summary}; most write cycles were not checked, because registers hide the order of writes`,
      }
    : result;

const noLevels = undecided('isolation levels cannot be checked for these transactions');

/** Unwraps the result of a committed transaction to its list of parts, the format that other tools record. */
function withPlainResult(event: HistoryEvent): HistoryEvent {
  const { f, type, value } = event;
  if (f !== 'txn' || type !== 'ok' || value === null || typeof value !== 'object' || !('parts' in value)) return event;
  return { ...event, value: value['parts'] ?? null };
}

/**
 * Converts a verdict into a result. `held` is the summary if the model holds; `rest` is appended to the summary if it
 * is violated.
 */
function toTransactionResult(
  verdict: TransactionVerdict | undefined,
  { held, rest }: { readonly held: string; readonly rest: string },
): ModelResult {
  if (verdict === undefined) return undecided('the checker returned no verdict');
  if (verdict.valid === 'unknown') return undecided(verdict.detail);
  if (verdict.valid) return { valid: true, summary: held, keys: noKeys, counterexamples: [] };
  const { anomaly, sentence, operations, cycle, verified } = verdict.counterexample;
  const refutation = { sentence, anomaly, operations, cycle, verified };
  return {
    valid: false,
    summary: `${describeAnomaly(operations.length, anomaly)}${rest}`,
    keys: noKeys,
    counterexamples: [],
    refutation,
  };
}

const isTransactionModel = (model: AnyTransactionModel): model is TransactionModel =>
  (transactionModels as readonly AnyTransactionModel[]).includes(model);

/**
 * Returns the weakest level of knossos-ts that implies the model. Adya's repeatable read differs from serializability
 * only in reads by predicate, which no workload makes.
 */
function levelFor(model: AnyTransactionModel): IsolationLevel {
  if (model === 'repeatable-read') return 'serializable';
  if (model === 'read-atomic') return 'snapshot-isolation';
  return isTransactionModel(model) ? levelOf[model] : model;
}

/** Whether `one` implies `other` and is not the same model. */
export function impliesTransactionModel(one: AnyTransactionModel, other: AnyTransactionModel): boolean {
  const implied = one === 'repeatable-read' || one === 'read-atomic' ? 'read-committed' : levelFor(one);
  return one !== other && impliesLevel(implied, levelFor(other));
}

/** Returns the entry of `workload.decides` that allows checking the model, if there is one. */
export const findDecider = (
  { decides }: Pick<Workload, 'decides'>,
  model: Guarantee,
): Workload['decides'][number] | undefined =>
  decides.find((one) => one.model === model) ??
  (isAnyTransactionModel(model) && !isTransactionModel(model)
    ? decides.find((one) => isAnyTransactionModel(one.model) && isolationDataTypes.includes(one.dataModel))
    : undefined);

/** Returns the strongest levels that hold and the weakest levels that are violated. */
export function findBoundaryLevels(
  held: readonly AnyTransactionModel[],
  violated: readonly AnyTransactionModel[],
): { readonly holds: readonly AnyTransactionModel[]; readonly breaks: readonly AnyTransactionModel[] } {
  return {
    holds: held.filter((one) => !held.some((other) => impliesTransactionModel(other, one))),
    breaks: violated.filter((one) => !violated.some((other) => impliesTransactionModel(one, other))),
  };
}

/**
 * Converts the isolation analysis into the result for one level. `transactions` is the number of transactions checked.
 */
function toLevelResult(
  level: IsolationLevel,
  { levels, anomalies, holds }: IsolationAnalysis,
  transactions: number,
): ModelResult {
  const verdict = levels.get(level);
  const none = { keys: noKeys, counterexamples: [] };
  if (verdict === true)
    return {
      valid: true,
      summary: `no anomalies in ${pluralize(transactions, 'transaction')}`,
      ...none,
    };
  const witness = verdict === false ? smallest(anomalies.filter((one) => impliesLevel(level, one.level))) : undefined;
  if (witness === undefined)
    return undecided(
      'the order of the writes is unknown, because the checker ran out of time or a value was written twice',
    );
  return toViolation(witness, holds);
}

const toViolation = (
  { anomaly, sentence, operations, cycle, verified }: IsolationAnomaly,
  holds: readonly IsolationLevel[],
): ModelResult => ({
  valid: false,
  summary: `${describeAnomaly(operations.length, anomaly)}; ${describeHeldLevels(holds)}`,
  refutation: { sentence, anomaly, operations, cycle, verified },
  keys: noKeys,
  counterexamples: [],
});

/** Read atomic is read committed without internal anomalies and fractured reads. */
function checkReadAtomic(
  events: readonly HistoryEvent[],
  isOfLists: boolean,
  isolation: IsolationAnalysis,
  transactions: number,
): ModelResult {
  const committed = toLevelResult('read-committed', isolation, transactions);
  if (committed.valid !== true) return committed;
  const internal = isolation.anomalies.find(({ anomaly }) => anomaly === 'internal');
  if (internal !== undefined) return toViolation(internal, isolation.holds);
  const refutation = findFracturedRead(operationsIn(events), isOfLists);
  if (refutation === null) return committed;
  const summary = `fractured read in ${pluralize(refutation.operations.length, 'operation')}; ${describeHeldLevels(isolation.holds)}`;
  return { ...committed, valid: false, summary, refutation };
}

const describeAnomaly = (operations: number, anomaly: string): string =>
  `${anomaly} anomaly in ${pluralize(operations, 'operation')}`;

const describeHeldLevels = (levels: readonly IsolationLevel[]): string =>
  levels.length === 0 ? 'no isolation level holds' : `still holds: ${levels.join(', ')}`;

const smallest = (anomalies: readonly IsolationAnomaly[]): IsolationAnomaly | undefined =>
  anomalies.toSorted((one, other) => one.operations.length - other.operations.length)[0];
