/**
 * Checks transactions as a stream, without storing the events. This decides most transactional histories. A history
 * that remains undecided must be read again and passed to `checkModels`.
 */
import { defaultBudget } from '../check/options.ts';
import { HistoryError } from '../history/history-error.ts';
import { marksOverlap } from '../history/markers.ts';
import type { HistoryEvent } from '../history/operation.ts';
import { EventColumns } from '../intake/event-columns.ts';
import type { TransactionAnalysis, TransactionOptions } from '../transactions/analysis.ts';
import type { Peeked } from '../transactions/history-kind.ts';
import { checkListColumns } from '../transactions/isolation/lists/check-lists.ts';
import { ListTransactions } from '../transactions/isolation/lists/list-transactions.ts';
import { checkRegisterColumns } from '../transactions/isolation/registers/check-register-transactions.ts';
import { RegisterTransactions } from '../transactions/isolation/registers/register-transactions.ts';
import { levelsSummary } from './level-verdicts.ts';
import { consistencyModels } from './models.ts';
import { requestedLevels, requestedModels, wantsRealTime, type ModelsOptions } from './options.ts';
import { addVerdicts, notForTransactions, transactionOptions } from './transactional.ts';
import { type ModelsAnalysis, type ModelVerdict, Verdicts } from './verdict.ts';

export interface Streamed {
  readonly analysis: ModelsAnalysis;
  /** Whether `checkModels` would return the same result. If false, `checkModels` may be able to decide more models. */
  readonly isFinal: boolean;
}

const unsearched: ModelVerdict = {
  valid: 'unknown',
  reason: 'time',
  detail: 'deciding it requires a search, which exceeded the time or memory budget',
};

export class TransactionStream {
  readonly #reader: ListTransactions | RegisterTransactions;
  readonly #columns: EventColumns;
  #isJudgeable = true;

  constructor(kind: Peeked['kind'], { initial = null, ties = 'concurrent' }: ModelsOptions) {
    this.#reader = kind === 'lists' ? new ListTransactions() : new RegisterTransactions(initial);
    this.#columns = new EventColumns(undefined, { ties }, this.#reader);
  }

  add(event: HistoryEvent): void {
    this.#isJudgeable &&= !marksOverlap(event) && this.#reader.unsupported === undefined;
    if (!this.#isJudgeable) return;
    try {
      this.#columns.add(event);
    } catch (error) {
      if (!(error instanceof HistoryError)) throw error;
      this.#isJudgeable = false;
    }
  }

  /** Returns undefined if no verdict is possible without the stored events. */
  judge(options: ModelsOptions): Streamed | undefined {
    const startedAt = performance.now();
    const wanted = requestedModels(options);
    const { milliseconds } = { ...defaultBudget, ...options.budget };
    const transactions = this.#isJudgeable
      ? this.#check(transactionOptions(options, milliseconds), startedAt)
      : undefined;
    if (transactions === undefined) return undefined;
    const verdicts = new Verdicts();
    addVerdicts(verdicts, transactions);
    const levels = levelsSummary(requestedLevels(options), verdicts, transactions);
    const hasModels = wanted.size === 0 || (!wanted.has('linearizable') && verdicts.has('sequential'));
    const hasLevels = [...(levels.levels?.values() ?? [])].every(({ valid }) => valid !== 'unknown');
    const isFinal = verdicts.has('linearizable') || (hasModels && hasLevels);
    if (!isFinal) verdicts.set('linearizable', unsearched);
    for (const model of consistencyModels) if (!verdicts.has(model)) verdicts.set(model, notForTransactions);
    const summary = { ...verdicts.summary(wanted), ...(wantsRealTime(options) ? { tied: this.#columns.tied } : {}) };
    const analysis = { ...summary, linearizability: undefined, milliseconds: performance.now() - startedAt, ...levels };
    return { analysis, isFinal };
  }

  #check(options: TransactionOptions, startedAt: number): TransactionAnalysis | undefined {
    try {
      return this.#reader instanceof ListTransactions
        ? checkListColumns(this.#reader, this.#columns, options, startedAt)
        : checkRegisterColumns(this.#reader, this.#columns, options, startedAt);
    } catch (error) {
      if (error instanceof HistoryError) return undefined;
      throw error;
    }
  }
}
