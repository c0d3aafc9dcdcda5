/** Checks which consistency models a history satisfies. */
import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { check, checkSync } from '../check/check.ts';
import { defaultBudget, type Budget, type SyncCheckOptions } from '../check/options.ts';
import { unlessTimeUp, createWatch, TimeUp } from '../check/watch.ts';
import type { DataTypeName } from '../data-types/catalogue.ts';
import { withoutCycle } from '../evidence.ts';
import { hasOverlappingCalls, marksNoRealTime, needsRealTime } from '../history/markers.ts';
import type { HistoryEvent, Operation } from '../history/operation.ts';
import { pairWithTies } from '../intake/pair-operations.ts';
import { isList } from '../history/value.ts';
import type { TieRule } from '../intake/time-ties.ts';
import type { TransactionAnalysis } from '../transactions/analysis.ts';
import { peek } from '../transactions/history-kind.ts';
import type { Analysis, Verdict } from '../verdict.ts';
import { checkEventualModel } from './convergence/eventual-model.ts';
import { Deciders } from './deciders.ts';
import { impossibleCounterexample } from './evidence/counterexample.ts';
import {
  preferDoubleSwap,
  type SearchContext,
  useFirstCounterexamples,
  useShortestProofs,
} from './first-counterexample.ts';
import { buildIndex, isListHistory } from './index/build-index.ts';
import type { HistoryIndex, Indexed } from './index/history-index.ts';
import { normalizeResults } from './index/normalize-results.ts';
import { checkInterleavings } from './interleaving/interleaving.ts';
import { levelsSummary, levelVerdict } from './level-verdicts.ts';
import { consistencyModels, realTimeModels, type ConsistencyModel } from './models.ts';
import { type ModelsOptions, requestedLevels, requestedModels, wantsEventual, wantsRealTime } from './options.ts';
import { buildRegularIndex } from './regular.ts';
import { addVerdicts, judgeTransactional, notForTransactions, transactionOptions } from './transactional.ts';
import { type ModelsAnalysis, type ModelVerdict, Verdicts, withoutSessions } from './verdict.ts';

/**
 * Checks the history against the requested models. `signal` is polled between models. Errors other than the two below
 * are not thrown, but reported as the verdict `unknown`.
 *
 * @throws HistoryError if the history is malformed. Only the part that was read before time ran out is validated.
 * @throws Error if a model name is unknown.
 */
export async function checkModels(history: Iterable<HistoryEvent>, options: ModelsOptions): Promise<ModelsAnalysis> {
  const run = new ModelsCheck(options);
  for (const _ of run.judgeWeakest(history)) await yieldToEventLoop();
  if (run.wantsLinearizability()) {
    const { workers, signal } = options;
    const threads = { ...(workers === undefined ? {} : { workers }), ...(signal === undefined ? {} : { signal }) };
    for (const ties of run.tieRules()) {
      run.judgeLinearizable(ties, await check(run.events, { ...run.linearizabilityOptions(), ties, ...threads }));
    }
  }
  for (const _ of run.judgeRest()) await yieldToEventLoop();
  return run.finish();
}

/** Synchronous, single-threaded version of `checkModels`. */
export function checkModelsSync(history: Iterable<HistoryEvent>, options: ModelsOptions): ModelsAnalysis {
  const run = new ModelsCheck(options);
  for (const _ of run.judgeWeakest(history));
  if (run.wantsLinearizability()) {
    for (const ties of run.tieRules()) {
      run.judgeLinearizable(ties, checkSync(run.events, { ...run.linearizabilityOptions(), ties }));
    }
  }
  for (const _ of run.judgeRest());
  return run.finish();
}

// Checks one history against the requested consistency models. Linearizability is delegated to `check`. The other
// models are checked on a shared history index, weakest first. If a model is violated, so are all stronger models. If a
// model holds, so do all weaker models. Before the expensive checks, a fast path looks for a sequential order of all
// operations. If the fast path succeeds, those checks are skipped. If the index cannot tell which update a read
// observed, a search of the sessions' interleavings decides sequential consistency.

/** The data types that the history index supports. */
const indexedTypes: ReadonlySet<DataTypeName | undefined> = new Set(['register', 'cas-register', 'list-append']);

export class ModelsCheck {
  readonly #options: ModelsOptions;
  readonly #budget: Budget;
  readonly #time: TimeLimit;
  readonly #wanted: ReadonlySet<ConsistencyModel>;
  /** The requested data type, unless the history index supports it. */
  readonly #otherType: DataTypeName | undefined;
  readonly #verdicts = new Verdicts();
  events: readonly HistoryEvent[] = [];
  #operations: readonly Operation[] = [];
  /** Whether some events have equal timestamps. The linearizability check may treat such events as concurrent. */
  #hasTies = false;
  #tied = 0;
  /**
   * Whether each process ran its operations one after another, so that they form a session. False if calls from the
   * same client overlapped.
   */
  #hasSessions = true;
  /** Whether the history is linearizable only if tied events are treated as concurrent. */
  #onlyWithTies = false;
  /** The history index or, if it could not be built, the reason why not. */
  #indexed: Indexed | { readonly kind: 'none'; readonly verdict: ModelVerdict } | undefined;
  #analysis: Analysis | undefined;
  #transactions: TransactionAnalysis | undefined;
  #eventual: ModelsAnalysis['eventual'];
  #shared: Deciders | undefined;

  constructor(options: ModelsOptions) {
    this.#options = options;
    this.#otherType = indexedTypes.has(options.dataType) ? undefined : options.dataType;
    this.#budget = { ...defaultBudget, ...options.budget };
    this.#time = new TimeLimit(this.#budget.milliseconds, options.signal);
    // If isolation levels were requested, also check sequential consistency. In a history without transactions, the
    // levels follow from that model and from linearizability.
    const forLevels = requestedLevels(options).length > 0 ? (['sequential'] as const) : [];
    this.#wanted = new Set([...requestedModels(options), ...forLevels]);
  }

  /**
   * Runs the checks that need no search, including the cheap checks of the models weaker than sequential consistency.
   * Yields between steps.
   */
  *judgeWeakest(history: Iterable<HistoryEvent>): Generator<void> {
    const isRead = this.#readHistory(history);
    if (wantsEventual(this.#options))
      this.#eventual = isRead
        ? checkEventualModel(this.events, this.#operations, this.#options)
        : this.#time.late('stopped while reading the history');
    if (!isRead || (this.#eventual !== undefined && this.#wanted.size === 0)) return;
    this.#hasSessions = !hasOverlappingCalls(this.events);
    if (!this.#hasSessions) {
      for (const model of consistencyModels)
        if (!realTimeModels.includes(model)) this.#verdicts.put(model, withoutSessions);
      return;
    }
    yield;
    if (this.#operations.some(({ f }) => f === 'txn')) {
      this.#judgeTransactions();
      return;
    }
    const indexed = (this.#indexed = this.#index());
    yield;
    if (indexed.kind === 'impossible') {
      for (const model of consistencyModels) {
        const counterexample = impossibleCounterexample(
          model,
          indexed.impossible,
          this.#operations,
          this.#options.initial ?? null,
        );
        this.#verdicts.put(model, { valid: false, counterexample });
      }
    }
    // With deletes, these models need a search that could use up the time of the much faster linearizability check.
    if (indexed.kind === 'indexed' && !indexed.index.isPartial) yield* this.#judgeSessionsAndCausality(indexed.index);
  }

  *#judgeSessionsAndCausality(index: HistoryIndex): Generator<void> {
    const deciders = this.#deciders(index);
    const causalModels = modelsInStage('causal').filter((model) => this.#wanted.has(model));
    for (const model of modelsInStage('sessions')) {
      if (!this.#wanted.has(model)) continue;
      this.#decide(model, deciders, index);
      yield;
    }
    if (causalModels.length > 0) this.#tryOrder(deciders);
    yield;
    for (const model of causalModels) {
      this.#decide(model, deciders, index);
      yield;
    }
  }

  #judgeTransactions(): void {
    this.#transactions = judgeTransactional(this.events, transactionOptions(this.#options, this.#time.left()));
    if (this.#transactions !== undefined) addVerdicts(this.#verdicts, this.#transactions);
  }

  /** Reads the history. Returns false on timeout, because nothing can be concluded from a partial history. */
  #readHistory(history: Iterable<HistoryEvent>): boolean {
    const read = unlessTimeUp(() => pairWithTies(history, 'ordered', createWatch(this.#time.isLate)));
    if (read === undefined) {
      for (const model of this.#wanted) this.#verdicts.set(model, this.#time.late('stopped while reading the history'));
      return false;
    }
    this.events = read.events;
    this.#operations = read.operations;
    this.#tied = read.tied;
    this.#hasTies = read.tied > 0 && this.#options.ties !== 'ordered';
    return true;
  }

  #index(): Indexed | { readonly kind: 'none'; readonly verdict: ModelVerdict } {
    if (this.#otherType !== undefined)
      return { kind: 'ambiguous', detail: `this model cannot be checked for the data type ${this.#otherType}` };
    try {
      this.#operations = normalizeResults(this.#operations);
      return buildIndex(this.#operations, this.#options.initial ?? null, createWatch(this.#time.isLate));
    } catch (error) {
      return { kind: 'none', verdict: this.#time.undecided(error) };
    }
  }

  /**
   * Tries the fast path, which looks for a sequential order. Such an order proves that all weaker models hold, and
   * finding it is usually faster than checking any of those models.
   */
  #tryOrder(deciders: Deciders): void {
    if (this.#verdicts.has('sequential') || this.#time.isLate()) return;
    try {
      if (deciders.hasOrder()) this.#verdicts.set('sequential', { valid: true });
    } catch (error) {
      this.#verdicts.set('sequential', this.#time.undecided(error));
    }
  }

  #deciders(index: HistoryIndex): Deciders {
    if (this.#shared !== undefined) return this.#shared;
    const { hint } = this.#options;
    const { bytes } = this.#budget;
    const limits = { isLate: this.#time.isLate, bytes };
    this.#shared = new Deciders(index, this.#operations, hint === undefined ? limits : { ...limits, hint });
    return this.#shared;
  }

  #decide(model: Exclude<ConsistencyModel, 'linearizable'>, deciders: Deciders, index: HistoryIndex): void {
    if (this.#verdicts.has(model)) return;
    if (this.#time.isLate()) {
      this.#verdicts.set(model, this.#time.late('time ran out before this check started'));
      return;
    }
    this.#verdicts.set(model, this.#computeVerdict(model, deciders, index));
  }

  #computeVerdict(
    model: Exclude<ConsistencyModel, 'linearizable'>,
    deciders: Deciders,
    index: HistoryIndex,
  ): ModelVerdict {
    try {
      const outcome = deciders.decide(model);
      if (outcome.valid === 'unknown') return outcome;
      if (!outcome.valid) return { valid: false, counterexample: deciders.explain(model, outcome) };
      if (model === 'sequential' || index.absences.length === 0) return outcome;
      const [absence] = index.absences;
      const detail = `a failed cas of process ${absence?.operation.process} did not report the current value, so it only shows that the expected value was absent`;
      return { valid: 'unknown', reason: 'absence', detail };
    } catch (error) {
      return this.#time.undecided(error);
    }
  }

  /**
   * Whether the linearizability check still has to run. It can be useful even if linearizability was not requested,
   * because it may decide an isolation level. It may also prove weaker models that cannot be checked directly, because
   * a value has several possible writers or the sessions are unknown.
   */
  wantsLinearizability(): boolean {
    const isUseful = this.#wanted.has('linearizable') || this.#indexed?.kind === 'ambiguous' || !this.#hasSessions;
    const isOpen = requestedLevels(this.#options).some(
      (level) => levelVerdict(level, this.#transactions, this.#verdicts).valid === 'unknown',
    );
    return (isUseful || isOpen) && !this.#verdicts.has('linearizable');
  }

  linearizabilityOptions(): SyncCheckOptions {
    const { initial } = this.#options;
    const isTransactional = this.#operations.some(({ f }) => f === 'txn');
    const otherType = isTransactional ? undefined : this.#otherType;
    const areLists = otherType === undefined && peek(this.events).kind === 'lists';
    const model = otherType ?? (areLists ? 'list-append' : isTransactional ? 'key-value' : 'cas-register');
    // Reserve half of the time for sequential consistency, which is checked if linearizability is violated or times
    // out.
    const budget = { milliseconds: Math.max(this.#time.left() / 2, 1), bytes: this.#budget.bytes };
    return { model, budget, ...(initial === undefined || (areLists && !isList(initial)) ? {} : { initial }) };
  }

  /**
   * Yields the rules to try for ordering events with equal timestamps (ties). The first rule keeps them in history
   * order, because a history that is linearizable under this rule is also sequentially consistent. Ties are treated as
   * concurrent only if the first rule fails. Linearizability then no longer implies sequential consistency: a read
   * could be ordered before an earlier write by the same process if their timestamps tie.
   */
  *tieRules(): Generator<TieRule> {
    yield 'ordered';
    if (this.#hasTies && this.#verdicts.get('linearizable')?.valid !== true) yield 'concurrent';
  }

  judgeLinearizable(ties: TieRule, analysis: Analysis): void {
    this.#analysis = analysis;
    const { verdict } = analysis;
    if (verdict.valid === 'unknown' || (verdict.valid && (ties === 'ordered' || !this.#hasTies))) {
      this.#verdicts.set('linearizable', verdict);
      return;
    }
    if (verdict.valid) {
      this.#onlyWithTies = true;
      return;
    }
    // The history may still be linearizable if events with equal timestamps count as concurrent.
    if (ties === 'ordered' && this.#hasTies) return;
    const counterexample = {
      model: 'linearizable',
      kind: verdict.counterexample.kind,
      ...withoutCycle(verdict.counterexample),
    } as const;
    this.#verdicts.set('linearizable', { valid: false, counterexample });
  }

  /** Checks the remaining models and refines the counterexamples. Yields between steps. Call `finish` afterward. */
  *judgeRest(): Generator<void> {
    const indexed = this.#indexed;
    if (indexed?.kind === 'indexed' && indexed.index.isPartial) yield* this.#judgeSessionsAndCausality(indexed.index);
    // A violation of sequential consistency also refutes linearizability. So if linearizability is undecided, check
    // sequential consistency even if it was not requested.
    const isOpen = this.#wanted.has('linearizable') && typeof this.#verdicts.get('linearizable')?.valid !== 'boolean';
    if (indexed?.kind === 'indexed' && (this.#wanted.has('sequential') || isOpen)) {
      const deciders = this.#deciders(indexed.index);
      this.#tryOrder(deciders);
      this.#decide('sequential', deciders, indexed.index);
    }
    yield;
    if (indexed !== undefined) {
      const judged = [...this.#verdicts.of(this.#wanted).keys()];
      yield* useFirstCounterexamples(this.#verdicts, judged, this.#operations, this.#searchContext());
      if (indexed.kind === 'indexed') preferDoubleSwap(this.#verdicts, indexed.index, this.#operations);
      // This search limits its own work, so only the deadline of the whole check applies.
      const context = { ...this.#searchContext(), isLate: this.#time.isLate };
      yield* useShortestProofs(this.#verdicts, judged, this.#operations, context);
    }
    yield* this.#judgeInterleavings();
    if (this.#onlyWithTies) this.#judgeTies();
    if (this.#wanted.has('regular') && !this.#verdicts.has('regular')) yield* this.#judgeRegular();
  }

  /** Checks sequential consistency if the index could not decide it, and a requested model may depend on it. */
  *#judgeInterleavings(): Generator<void> {
    const known = this.#verdicts.get('sequential');
    const isOpen =
      known === undefined
        ? this.#indexed?.kind === 'ambiguous'
        : known.valid === 'unknown' && known.reason === 'absence';
    const isUseful = [...this.#wanted].some(
      (one) => one !== 'regular' && typeof this.#verdicts.get(one)?.valid !== 'boolean',
    );
    if (!isOpen || !isUseful) return;
    const name = this.#otherType ?? (isListHistory(this.#operations) ? 'list-append' : 'cas-register');
    const { initial = null } = this.linearizabilityOptions();
    const context = { initial, bytes: this.#budget.bytes, isLate: this.#time.isLate };
    try {
      const verdict = yield* checkInterleavings(name, this.#operations, context, () => this.#time.refinementDeadline());
      this.#verdicts.set('sequential', verdict);
    } catch (error) {
      this.#verdicts.set('sequential', this.#time.undecided(error));
    }
  }

  /**
   * Checks regularity. This check runs last, so that a violation does not replace the counterexample for
   * linearizability. It builds its own index, because regularity depends on the tie rule but not on sessions.
   */
  *#judgeRegular(): Generator<void> {
    if (this.#operations.some(({ f }) => f === 'txn')) return;
    if (this.#otherType !== undefined) return;
    if (this.events.some(marksNoRealTime)) {
      this.#verdicts.put('regular', { valid: 'unknown', reason: 'error', detail: needsRealTime });
      return;
    }
    const { initial = null, ties = 'concurrent' } = this.#options;
    const { isLate } = this.#time;
    try {
      const operations = normalizeResults(pairWithTies(this.events, ties, createWatch(isLate)).operations);
      const built = buildRegularIndex(operations, initial, createWatch(isLate));
      if (built.kind === 'ambiguous') {
        this.#verdicts.put('regular', { valid: 'unknown', reason: 'ambiguous', detail: built.detail });
        return;
      }
      const verdict: ModelVerdict =
        built.kind === 'impossible'
          ? { valid: false, counterexample: impossibleCounterexample('regular', built.impossible, operations, initial) }
          : this.#computeVerdict('regular', new Deciders(built.index, operations, { isLate, bytes: 0 }), built.index);
      this.#verdicts.set('regular', verdict);
      yield* useFirstCounterexamples(this.#verdicts, ['regular'], operations, this.#searchContext());
    } catch (error) {
      this.#verdicts.put('regular', this.#time.undecided(error));
    }
  }

  #searchContext(): SearchContext {
    return {
      initial: this.#options.initial ?? null,
      bytes: this.#budget.bytes,
      isLate: this.#time.refinementDeadline(),
    };
  }

  finish(): ModelsAnalysis {
    const indexed = this.#indexed;
    for (const model of consistencyModels) {
      if (this.#verdicts.has(model)) continue;
      if (indexed?.kind === 'none') this.#verdicts.set(model, indexed.verdict);
      if (indexed === undefined) this.#verdicts.set(model, notForTransactions);
      if (indexed?.kind === 'ambiguous') {
        this.#verdicts.set(model, { valid: 'unknown', reason: 'ambiguous', detail: indexed.detail });
      }
    }
    return {
      ...this.#verdicts.summary(requestedModels(this.#options)),
      ...(this.#eventual && { eventual: this.#eventual }),
      linearizability: this.#analysis,
      ...(wantsRealTime(this.#options) ? { tied: this.#tied } : {}),
      milliseconds: clock() - this.#time.startedAt,
      ...levelsSummary(requestedLevels(this.#options), this.#verdicts, this.#transactions),
    };
  }

  /**
   * Sets the verdict for a history that is linearizable only if events with equal timestamps count as concurrent.
   * Reordering such events could violate the order within a process, so the history passes only if it is also
   * sequentially consistent. Otherwise the verdict is `unknown`.
   */
  #judgeTies(): void {
    const known = this.#verdicts.get('linearizable')?.valid;
    if (known === true || known === false) return;
    const { valid } = this.#verdicts.get('sequential') ?? { valid: 'unknown' };
    this.#verdicts.set(
      'linearizable',
      valid === true
        ? { valid }
        : {
            valid: 'unknown',
            reason: 'ties',
            detail:
              'the history is linearizable if events with equal timestamps may be reordered, but that may violate the order within a process',
          },
    );
  }
}

type Staged = Exclude<ConsistencyModel, 'sequential' | 'linearizable' | 'regular'>;

/**
 * Models in the `sessions` stage need one pass over the operations of each process. Models in the `causal` stage need
 * the causal order.
 */
type Stage = 'sessions' | 'causal';

/**
 * The stage of each model, listed in the order in which the models are checked. PRAM comes after causal memory, because
 * PRAM needs no separate check if causal memory holds. Sequential consistency and linearizability have no stage,
 * because they need their own searches. Those searches run after the stages, and regularity is checked last. Omitting
 * any other model is a compile error.
 */
const stages: { readonly [model in Staged]: Stage } = {
  'read-your-writes': 'sessions',
  'monotonic-reads': 'sessions',
  'monotonic-writes': 'sessions',
  'writes-follow-reads': 'causal',
  causal: 'causal',
  'causal-convergence': 'causal',
  'causal-memory': 'causal',
  pram: 'causal',
};

const modelsInStage = (stage: Stage): readonly Staged[] =>
  (Object.keys(stages) as Staged[]).filter((model) => stages[model] === stage);

// Tracks the time budget of a check, and builds the `unknown` verdicts for timeouts and errors.

const clock = (): number => performance.now();

/** The minimum time allowed for finding the first impossible operation. */
const minRefinementMs = 1_000;

export class TimeLimit {
  readonly startedAt: number = clock();
  readonly #milliseconds: number;
  readonly #signal: AbortSignal | undefined;

  constructor(milliseconds: number, signal: AbortSignal | undefined) {
    this.#milliseconds = milliseconds;
    this.#signal = signal;
  }

  readonly isLate = (): boolean => this.left() <= 0;

  /** Returns the remaining time in milliseconds. */
  left(): number {
    return this.#signal?.aborted === true ? 0 : this.startedAt + this.#milliseconds - clock();
  }

  /**
   * Returns a function that reports whether the search for the first impossible operation has run out of time. The
   * search's time limit is the time that the check has used so far, but at least `minRefinementMs`.
   */
  refinementDeadline(): () => boolean {
    const until = clock() + Math.max(clock() - this.startedAt, minRefinementMs);
    return () => this.isLate() || clock() >= until;
  }

  late(detail: string): Extract<Verdict, { valid: 'unknown' }> {
    return { valid: 'unknown', reason: this.#signal?.aborted === true ? 'aborted' : 'time', detail };
  }

  undecided(error: unknown): ModelVerdict {
    const detail = error instanceof Error ? error.message : String(error);
    return error instanceof TimeUp ? this.late(detail) : { valid: 'unknown', reason: 'error', detail };
  }
}
