/**
 * One check of consistency models. Linearizability is delegated; the others are decided over one index of the whole
 * history, from the weakest up. A violation of one model violates all models that imply it, and a model that holds
 * proves all models that it implies. Before any expensive check, one order of all operations is attempted, because it
 * proves all of them.
 */
import { defaultBudget, type Budget, type SyncCheckOptions } from '../check/options.ts';
import { unlessTimeUp, createWatch } from '../check/watch.ts';
import type { HistoryEvent, Operation } from '../history/operation.ts';
import { hasOverlappingCalls } from '../history/markers.ts';
import { pairWithTies } from '../history/pair-operations.ts';
import { isList } from '../history/value.ts';
import type { TieRule } from '../intake/time-ties.ts';
import type { TransactionAnalysis } from '../transactions/analysis.ts';
import { peek } from '../transactions/history-kind.ts';
import type { Analysis } from '../verdict.ts';
import { Deciders } from './deciders.ts';
import { counterexampleOf, impossibleIn } from './evidence/counterexample.ts';
import { buildIndex } from './index/build-index.ts';
import type { HistoryIndex, Indexed } from './index/history-index.ts';
import { recorded } from './index/recorded.ts';
import { accuseDoubleSwap, accuseFirst } from './first-counterexample.ts';
import { levelsSummary, levelVerdict } from './level-verdicts.ts';
import { consistencyModels, type ConsistencyModel } from './models.ts';
import { levelsWantedBy, wantedBy, wantsRealTime, type ModelsOptions } from './options.ts';
import { exhausted } from './sequential/exhausted.ts';
import { modelsOf } from './stages.ts';
import { addVerdicts, judgeTransactional, notForTransactions, transactionOptions } from './transactional.ts';
import { TimeLimit, clock } from './time-limit.ts';
import type { ModelsAnalysis, ModelVerdict } from './verdict.ts';
import { Verdicts, withoutSessions } from './verdicts.ts';

export class Run {
  readonly #options: ModelsOptions;
  readonly #budget: Budget;
  readonly #time: TimeLimit;
  readonly #wanted: ReadonlySet<ConsistencyModel>;
  readonly #verdicts = new Verdicts();
  events: readonly HistoryEvent[] = [];
  #operations: readonly Operation[] = [];
  /** Some events have the same time, so linearizability may treat them as concurrent. */
  #hasTies = false;
  #tied = 0;
  /** Whether the operations of a process are those of one session. */
  #hasSessions = true;
  /** Linearizable if ties are concurrent, but not if they are ordered. */
  #onlyWithTies = false;
  /** The index, or the verdict of all models that need it if it cannot be built. */
  #indexed: Indexed | { readonly kind: 'none'; readonly verdict: ModelVerdict } | undefined;
  #analysis: Analysis | undefined;
  #transactions: TransactionAnalysis | undefined;
  #shared: Deciders | undefined;

  constructor(options: ModelsOptions) {
    this.#options = options;
    this.#budget = { ...defaultBudget, ...options.budget };
    this.#time = new TimeLimit(this.#budget.milliseconds, options.signal);
    // For single operations, the levels follow from sequential consistency and linearizability.
    const forLevels = levelsWantedBy(options).length > 0 ? (['sequential'] as const) : [];
    this.#wanted = new Set([...wantedBy(options), ...forLevels]);
  }

  /**
   * Decides the models below sequential consistency, which are cheap, and everything that needs no search. Yields
   * between the steps.
   */
  *judgeWeakest(history: Iterable<HistoryEvent>): Generator<void> {
    if (!this.#reads(history)) return;
    this.#hasSessions = !hasOverlappingCalls(this.events);
    if (!this.#hasSessions) {
      for (const model of consistencyModels) if (model !== 'linearizable') this.#verdicts.put(model, withoutSessions);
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
        const counterexample = impossibleIn(model, indexed.impossible, this.#operations, this.#options.initial ?? null);
        this.#verdicts.put(model, { valid: false, counterexample });
      }
    }
    if (indexed.kind !== 'indexed') return;
    const deciders = this.#deciders(indexed.index);
    const rest = modelsOf('causes').filter((model) => this.#wanted.has(model));
    for (const model of modelsOf('sessions')) {
      if (!this.#wanted.has(model)) continue;
      this.#decide(model, deciders, indexed.index);
      yield;
    }
    if (rest.length > 0) this.#tryOrder(deciders);
    yield;
    for (const model of rest) {
      this.#decide(model, deciders, indexed.index);
      yield;
    }
  }

  #judgeTransactions(): void {
    this.#transactions = judgeTransactional(this.events, transactionOptions(this.#options, this.#time.left()));
    if (this.#transactions !== undefined) addVerdicts(this.#verdicts, this.#transactions);
  }

  /** False if the time was up, because the unread part of the history may contain anything. */
  #reads(history: Iterable<HistoryEvent>): boolean {
    const read = unlessTimeUp(() => pairWithTies(history, 'ordered', createWatch(this.#time.isLate)));
    if (read === undefined) {
      for (const model of this.#wanted)
        this.#verdicts.set(model, this.#time.late('stopped while the history was read'));
      return false;
    }
    this.events = read.events;
    this.#operations = read.operations;
    this.#tied = read.tied;
    this.#hasTies = read.tied > 0 && this.#options.ties !== 'ordered';
    return true;
  }

  #index(): Indexed | { readonly kind: 'none'; readonly verdict: ModelVerdict } {
    try {
      this.#operations = recorded(this.#operations);
      return buildIndex(this.#operations, this.#options.initial ?? null, createWatch(this.#time.isLate));
    } catch (error) {
      return { kind: 'none', verdict: this.#time.undecided(error) };
    }
  }

  /**
   * Attempts an order of all operations, which proves all models. It is usually found faster than a single model is
   * decided.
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
      this.#verdicts.set(model, this.#time.late('not begun before the time was up'));
      return;
    }
    this.#verdicts.set(model, this.#judged(model, deciders, index));
  }

  #judged(model: Exclude<ConsistencyModel, 'linearizable'>, deciders: Deciders, index: HistoryIndex): ModelVerdict {
    try {
      const outcome = deciders.decide(model);
      if (outcome.valid === 'unknown') return outcome;
      if (!outcome.valid) {
        const counterexample =
          outcome.cycle.length > 0
            ? counterexampleOf(model, outcome.cycle, index, this.#operations)
            : exhausted(index, this.#operations, this.#time.isLate);
        return { valid: false, counterexample };
      }
      if (model === 'sequential' || index.absences.length === 0) return outcome;
      const [absence] = index.absences;
      const detail = `process ${absence?.operation.process} was refused a cas without the current value, so the result only shows which value was not there`;
      return { valid: 'unknown', reason: 'absence', detail };
    } catch (error) {
      return this.#time.undecided(error);
    }
  }

  /**
   * Only if no weaker model is violated; also to prove the weaker ones if values do not identify their writers, or
   * sessions are unknown.
   */
  wantsLinearizability(): boolean {
    const isOfUse = this.#wanted.has('linearizable') || this.#indexed?.kind === 'ambiguous' || !this.#hasSessions;
    const isOpen = levelsWantedBy(this.#options).some(
      (level) => levelVerdict(level, this.#verdicts, this.#transactions).valid === 'unknown',
    );
    return (isOfUse || isOpen) && !this.#verdicts.has('linearizable');
  }

  linearizability(): SyncCheckOptions {
    const areLists = peek(this.events).kind === 'lists';
    const { initial } = this.#options;
    const isTransactional = this.#operations.some(({ f }) => f === 'txn');
    const model = areLists ? 'list-append' : isTransactional ? 'key-value' : 'cas-register';
    // The rest is for sequential consistency, which is checked if linearizability is violated or takes too long.
    const budget = { milliseconds: Math.max(this.#time.left() / 2, 1), bytes: this.#budget.bytes };
    return { model, budget, ...(initial === undefined || (areLists && !isList(initial)) ? {} : { initial }) };
  }

  /**
   * A history that is linearizable in the order of its events is also sequentially consistent. With concurrent ties it
   * need not be, because a process may then read, in a tie with its own write, the value before it. So the order of
   * events is tried first, and concurrent ties only if that fails.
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
    // With concurrent ties the history may still be legal.
    if (ties === 'ordered' && this.#hasTies) return;
    const { sentence, operations, verified, impossible } = verdict.counterexample;
    const counterexample = { model: 'linearizable', sentence, operations, cycle: [], verified, impossible } as const;
    this.#verdicts.set('linearizable', { valid: false, counterexample });
  }

  /** Decides what is left. Call `finish` afterwards. Yields between the steps. */
  *judgeRest(): Generator<void> {
    const indexed = this.#indexed;
    // If linearizability is undecided, a violation of a weaker model decides it.
    const isOpen = this.#wanted.has('linearizable') && typeof this.#verdicts.get('linearizable')?.valid !== 'boolean';
    if (indexed?.kind === 'indexed' && (this.#wanted.has('sequential') || isOpen)) {
      const deciders = this.#deciders(indexed.index);
      this.#tryOrder(deciders);
      this.#decide('sequential', deciders, indexed.index);
    }
    if (this.#onlyWithTies) this.#judgeTies();
    yield;
    if (indexed === undefined) return;
    const means = { initial: this.#options.initial ?? null, bytes: this.#budget.bytes, isLate: this.#time.again() };
    yield* accuseFirst(this.#verdicts, [...this.#verdicts.of(this.#wanted).keys()], this.#operations, means);
    if (indexed.kind === 'indexed') accuseDoubleSwap(this.#verdicts, indexed.index, this.#operations);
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
      ...this.#verdicts.summary(wantedBy(this.#options)),
      linearizability: this.#analysis,
      ...(wantsRealTime(this.#options) ? { tied: this.#tied } : {}),
      milliseconds: clock() - this.#time.begun,
      ...levelsSummary(levelsWantedBy(this.#options), this.#verdicts, this.#transactions),
    };
  }

  /**
   * The history is linearizable with respect to time. The verdict stands unless the order within a process is violated.
   */
  #judgeTies(): void {
    const known = this.#verdicts.get('linearizable')?.valid;
    if (known === true || known === false) return;
    const { valid } = this.#verdicts.get('sequential') ?? { valid: 'unknown' };
    this.#verdicts.put(
      'linearizable',
      valid === true
        ? { valid }
        : {
            valid: 'unknown',
            reason: 'ties',
            detail:
              'it is, if events with the same time may be exchanged; whether the order within each process allows that is not known',
          },
    );
  }
}
