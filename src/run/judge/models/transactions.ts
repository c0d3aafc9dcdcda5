/** Checks a run's history against transactional consistency models and isolation levels. */
import {
  type HistoryEvent,
  type IsolationLevel,
  type TransactionAnalysis,
  checkTransactions,
  impliesLevel,
  isolationLevels,
  isolationVerdict,
  levelOf,
} from 'knossos-ts';
import { pluralize } from '../../../core/format.ts';
import type { Workload } from '../../../generators/workload.ts';
import {
  type AnyConsistencyModel,
  type AnyTransactionModel,
  type Guarantee,
  isAnyTransactionModel,
} from '../../../protocol/guarantees.ts';
import { findDecider, isTransactionModel, isolationDataTypes } from '../../plan/checkable-claims.ts';
import { checkMemory, crashed, held, type ModelResult, refuted, undecided } from './model-result.ts';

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
    const levels = [...isolationLevels, ...decidable.map(levelFor)];
    const analysis = checkTransactions(events.map(withPlainResult), { milliseconds, ties: 'ordered', levels });
    return new Map(decidable.map((model) => [model, toResult(model, analysis)]));
  } catch (error) {
    return new Map(decidable.map((model) => [model, crashed(error)]));
  }
}

/**
 * Replaces a committed transaction's result, `{ parts: [...] }`, with the plain list of its reads and writes. Other
 * tools record transactions in that format.
 */
function withPlainResult(event: HistoryEvent): HistoryEvent {
  const { f, type, value } = event;
  if (f !== 'txn' || type !== 'ok' || value === null || typeof value !== 'object' || !('parts' in value)) return event;
  return { ...event, value: value['parts'] ?? null };
}

function toResult(model: AnyTransactionModel, analysis: TransactionAnalysis): ModelResult {
  const { verdicts, transactions, isolation, lostAppends, hasHiddenWriteOrder = false } = analysis;
  const own = isTransactionModel(model) ? verdicts.get(model) : undefined;
  const verdict = own ?? isolationVerdict(analysis, levelFor(model));
  if (verdict.valid === 'unknown') return undecided(verdict.detail);
  if (verdict.valid) {
    const summary = `no ${own === undefined ? 'anomalies' : 'cycles'} in ${pluralize(transactions, 'transaction')}`;
    const isPartial = model === 'read-uncommitted' && hasHiddenWriteOrder;
    return {
      ...held(isPartial ? `${summary}; ${uncheckedCycles}` : summary),
      ...(lostAppends && { note: lostAppends.sentence }),
    };
  }
  const { anomaly = 'no-order', sentence, brief, operations, cycle, verified } = verdict.counterexample;
  if (operations.length === 0) return undecided('the checker found no counterexample in time');
  const rest = isolation === undefined ? '' : `; ${describeHeldLevels(isolation.holds)}`;
  const summary = `${anomaly} anomaly in ${pluralize(operations.length, 'operation')}${rest}`;
  return refuted(summary, { sentence, ...(brief !== undefined && { brief }), anomaly, operations, cycle, verified });
}

const uncheckedCycles = 'most write cycles were not checked, because registers hide the order of writes';

const describeHeldLevels = (levels: readonly IsolationLevel[]): string =>
  levels.length === 0 ? 'no isolation level holds' : `still holds: ${levels.join(', ')}`;

/**
 * Returns the weakest knossos-ts isolation level that implies the model. Adya's repeatable read differs from
 * serializability only in predicate reads, which no workload makes.
 */
function levelFor(model: AnyTransactionModel): IsolationLevel {
  if (model === 'repeatable-read') return 'serializable';
  return isTransactionModel(model) ? levelOf[model] : model;
}

/** Whether `one` implies `other` and is not the same model. */
export function impliesTransactionModel(one: AnyTransactionModel, other: AnyTransactionModel): boolean {
  const implied = one === 'repeatable-read' ? 'read-committed' : levelFor(one);
  return one !== other && impliesLevel(implied, levelFor(other));
}

/** Returns the strongest levels that hold and the weakest levels that are violated. */
export function findBoundaryLevels(
  holding: readonly AnyTransactionModel[],
  violated: readonly AnyTransactionModel[],
): { readonly holds: readonly AnyTransactionModel[]; readonly breaks: readonly AnyTransactionModel[] } {
  return {
    holds: holding.filter((one) => !holding.some((other) => impliesTransactionModel(other, one))),
    breaks: violated.filter((one) => !violated.some((other) => impliesTransactionModel(one, other))),
  };
}
