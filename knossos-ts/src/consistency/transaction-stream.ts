/**
 * Checks transactions as a stream, without storing the events. This decides most transactional histories. A history
 * that remains undecided must be read again and passed to `checkModels`.
 */
import { defaultBudget } from '../check/options.ts';
import { HistoryError, unlessMalformed } from '../history/history-error.ts';
import { marksOverlap } from '../history/markers.ts';
import type { HistoryEvent } from '../history/operation.ts';
import { IsolationCheck } from '../transactions/check-transactions.ts';
import type { Peeked } from '../transactions/history-kind.ts';
import { levelsSummary } from './level-verdicts.ts';
import { consistencyModels } from './models.ts';
import { requestedLevels, requestedModels, wantsRealTime, type ModelsOptions } from './options.ts';
import { addVerdicts, notForTransactions, transactionOptions } from './transactional.ts';
import { type ModelsAnalysis, type ModelVerdict, Verdicts } from './verdict.ts';

export interface Streamed {
  readonly analysis: ModelsAnalysis;
  /**
   * Whether this result is final, that is, `checkModels` would return the same. If false, `checkModels` may be able to
   * decide more models.
   */
  readonly isFinal: boolean;
}

const unsearched: ModelVerdict = {
  valid: 'unknown',
  reason: 'time',
  detail: 'deciding it requires a search, which exceeded the time or memory budget',
};

export class TransactionStream {
  readonly #isolation: IsolationCheck;
  #isJudgeable = true;

  constructor(kind: Peeked['kind'], options: ModelsOptions) {
    this.#isolation = new IsolationCheck(kind, options);
  }

  add(event: HistoryEvent): void {
    this.#isJudgeable &&= !marksOverlap(event) && this.#isolation.reader.unsupported === undefined;
    if (!this.#isJudgeable) return;
    try {
      this.#isolation.columns.add(event);
    } catch (error) {
      if (!(error instanceof HistoryError)) throw error;
      this.#isJudgeable = false;
    }
  }

  /**
   * Checks the streamed transactions. Returns undefined if a verdict requires the events, which the stream does not
   * store.
   */
  judge(options: ModelsOptions): Streamed | undefined {
    const startedAt = performance.now();
    const wanted = requestedModels(options);
    const { milliseconds } = { ...defaultBudget, ...options.budget };
    const transactions = this.#isJudgeable
      ? unlessMalformed(() => this.#isolation.judge(transactionOptions(options, milliseconds), startedAt))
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
    const summary = {
      ...verdicts.summary(wanted),
      ...(wantsRealTime(options) ? { tied: this.#isolation.columns.tied } : {}),
    };
    const analysis = { ...summary, linearizability: undefined, milliseconds: performance.now() - startedAt, ...levels };
    return { analysis, isFinal };
  }
}
