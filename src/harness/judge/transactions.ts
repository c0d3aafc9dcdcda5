/** Checks the history of a run for the consistency models of transactions. */
import { HistoryError, type HistoryEvent, type TransactionVerdict, checkTransactions } from 'knossos-ts';
import { messageOf } from '../../core/errors.ts';
import { pluralize } from '../../core/format.ts';
import type { Workload } from '../../generators/workload.ts';
import { type AnyConsistencyModel, isOfTransactions } from '../../protocol/system.ts';
import { brokenBy, deciderOf, isTransactionModel, leveled, levelFound, whatHolds } from './isolation.ts';
import { crowded } from './judged-together.ts';
import type { Found } from './model-finding.ts';
import { noKeys, undecided } from './model-finding.ts';

/** The data types whose transactions can be judged: lists, and registers with versions or without. */
const transactional: ReadonlySet<string> = new Set(['versioned-registers', ...leveled]);

/** The verdicts of the models that the workload can decide. Throws only a HistoryError. */
export function decideTransactions(
  models: readonly AnyConsistencyModel[],
  { decides }: Pick<Workload, 'decides'>,
  events: readonly HistoryEvent[],
  milliseconds: number,
): ReadonlyMap<AnyConsistencyModel, Found> {
  const decidable = models
    .filter(isOfTransactions)
    .filter((model) => transactional.has(deciderOf({ decides }, model)?.dataModel ?? ''));
  if (decidable.length === 0) return new Map();
  const obstacle = crowded(events);
  if (obstacle !== null) return new Map(decidable.map((model) => [model, undecided(obstacle)]));
  try {
    const { verdicts, transactions, isolation } = checkTransactions(events.map(withPlainResult), {
      milliseconds,
      ties: 'ordered',
    });
    const held = `no cycles in ${pluralize(transactions, 'transaction')}`;
    const rest = isolation === undefined ? '' : `; ${whatHolds(isolation.holds)}`;
    return new Map(
      decidable.map((model) => {
        if (isTransactionModel(model)) return [model, foundBy(verdicts.get(model), { held, rest })];
        return [model, isolation === undefined ? noLevels : levelFound(model, isolation, transactions)];
      }),
    );
  } catch (error) {
    if (error instanceof HistoryError) throw error;
    return new Map(decidable.map((model) => [model, undecided(`the checker failed: ${messageOf(error)}`)]));
  }
}

const noLevels = undecided('isolation levels cannot be checked for these transactions');

/** The parts of a committed transaction over lists, which is what other tools record, too. */
function withPlainResult(event: HistoryEvent): HistoryEvent {
  const { f, type, value } = event;
  if (f !== 'txn' || type !== 'ok' || value === null || typeof value !== 'object' || !('parts' in value)) return event;
  return { ...event, value: value['parts'] ?? null };
}

/** `held`: the summary of a model that holds. `rest`: what holds if it does not. */
function foundBy(
  verdict: TransactionVerdict | undefined,
  { held, rest }: { readonly held: string; readonly rest: string },
): Found {
  if (verdict === undefined) return undecided('the checker returned no verdict');
  if (verdict.valid === 'unknown') return undecided(verdict.detail);
  if (verdict.valid) return { valid: true, summary: held, keys: noKeys, counterexamples: [] };
  const { anomaly, sentence, operations, cycle, verified } = verdict.counterexample;
  const refutation = { sentence, operations, cycle, verified };
  return {
    valid: false,
    summary: `${brokenBy(operations.length, anomaly)}${rest}`,
    keys: noKeys,
    counterexamples: [],
    refutation,
  };
}
