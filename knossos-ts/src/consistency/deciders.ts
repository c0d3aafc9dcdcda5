/**
 * Maps each model to its check. The checks share one history index and intermediate results such as the vector clocks.
 */
import type { Operation } from '../history/operation.ts';
import { computeClocks, type ClocksResult } from './causal/clocks.ts';
import { checkCausalLists } from './causal/lists.ts';
import { checkViewsOfLists } from './causal/list-views.ts';
import { checkMemoryOfRegisters } from './causal/memory.ts';
import { checkCausalRegisters, circularCausality, type CausalOutcomes } from './causal/registers.ts';
import { type Decision, SourceSearch } from './deletes/source-search.ts';
import { buildCounterexample } from './evidence/counterexample.ts';
import type { ModelCounterexample } from './evidence/edges.ts';
import { isList, type HistoryIndex } from './index/history-index.ts';
import type { ConsistencyModel } from './models.ts';
import { checkRegular } from './regular.ts';
import { holds, type Outcome } from './verdict.ts';
import { hasOrder } from './sequential/fast-path.ts';
import { checkSequential } from './sequential/sequential.ts';
import { shrinkToCounterexample } from './sequential/shrink.ts';
import {
  checkMonotonicReadsOfLists,
  checkMonotonicWritesOfLists,
  checkReadYourWritesOfLists,
} from './sessions/lists.ts';
import { checkPramOfRegisters } from './sessions/pram.ts';
import { checkMonotonicReads, checkReadYourWrites } from './sessions/registers.ts';
import { createWatch, type Watch } from '../check/watch.ts';
import { checkWritesFollowReadsOfLists } from './sessions/writes-follow-reads.ts';

export interface DecidersOptions {
  readonly isLate: () => boolean;
  /** The memory limit for the vector clocks, in bytes. */
  readonly bytes: number;
  /** Operation ids in the order in which the store claims to have applied them. */
  readonly hint?: readonly number[];
}

export class Deciders {
  readonly #index: HistoryIndex;
  readonly #history: readonly Operation[];
  readonly #options: DecidersOptions;
  readonly #watch: Watch;
  #clocks: ClocksResult | undefined;
  #causal: CausalOutcomes | undefined;
  #hasOrder: boolean | undefined;
  #sources: SourceSearch | undefined;

  constructor(index: HistoryIndex, history: readonly Operation[], options: DecidersOptions) {
    this.#index = index;
    this.#history = history;
    this.#options = options;
    this.#watch = createWatch(options.isLate);
  }

  /**
   * Whether the fast path finds a sequential order of all operations. Such an order proves every model that this class
   * checks, except regularity.
   *
   * @throws TimeUp
   */
  hasOrder(): boolean {
    return (this.#hasOrder ??= hasOrder(this.#index, this.#history, this.#options.hint, this.#watch));
  }

  /** Checks one model. For sequential consistency this skips the fast path, so call `hasOrder` first. @throws TimeUp */
  decide(model: Exclude<ConsistencyModel, 'linearizable'>): Decision {
    const outcome = this.#decideIndexed(model);
    // No search for the sources of null reads is needed if all sources are known, or if a cycle was found without those
    // reads. Such a cycle is also the simpler counterexample.
    if (!this.#index.isPartial || (outcome.valid === false && outcome.cycle.length > 0)) return outcome;
    this.#sources ??= new SourceSearch(this.#history, this.#index.initial, this.#watch);
    const { isLate, bytes } = this.#options;
    return this.#sources.decide(model, (index, operations) => {
      const deciders = new Deciders(index, operations, { isLate, bytes });
      return model === 'sequential' && deciders.hasOrder() ? holds : deciders.#decideIndexed(model);
    });
  }

  /** Builds the counterexample for a violation that `decide` has returned. */
  explain(model: ConsistencyModel, { cycle, counterexample }: Decision & { valid: false }): ModelCounterexample {
    if (counterexample !== undefined) return counterexample;
    return cycle.length > 0
      ? buildCounterexample(model, cycle, this.#index, this.#history)
      : shrinkToCounterexample(this.#index, this.#history, this.#options.isLate);
  }

  #decideIndexed(model: Exclude<ConsistencyModel, 'linearizable'>): Outcome {
    const index = this.#index;
    const list = isList(index);
    const watch = this.#watch;
    const deciders: { readonly [name in typeof model]: () => Outcome } = {
      sequential: () => checkSequential(index, this.#history, this.#options.isLate, () => this.#clocked()),
      'causal-memory': () =>
        this.#acyclic(({ clocks }) => {
          const known = this.#causalOutcomes(clocks);
          if (known.causal.valid !== true) return known.causal;
          return list ? checkViewsOfLists(index, false, watch) : checkMemoryOfRegisters(index, clocks, known, watch);
        }),
      'causal-convergence': () => this.#acyclic(({ clocks }) => this.#causalOutcomes(clocks).convergence),
      causal: () => this.#acyclic(({ clocks }) => this.#causalOutcomes(clocks).causal),
      pram: () =>
        list ? checkViewsOfLists(index, true, watch) : checkPramOfRegisters(index, this.#options.bytes, watch),
      'read-your-writes': () => (list ? checkReadYourWritesOfLists(index, watch) : checkReadYourWrites(index)),
      'monotonic-reads': () => (list ? checkMonotonicReadsOfLists(index, watch) : checkMonotonicReads(index)),
      'monotonic-writes': () => (list ? checkMonotonicWritesOfLists(index, watch) : holds),
      'writes-follow-reads': () =>
        this.#acyclic(({ clocks }) => (list ? checkWritesFollowReadsOfLists(index, clocks.order, watch) : holds)),
      regular: () => checkRegular(index, watch),
    };
    return deciders[model]();
  }

  #acyclic(decide: (clocked: ClocksResult & { readonly kind: 'clocks' }) => Outcome): Outcome {
    const clocked = this.#clocked();
    if (clocked.kind === 'cycle') return circularCausality(this.#index);
    if (clocked.kind === 'clocks') return decide(clocked);
    const detail = 'the vector clocks for this many sessions exceed the memory budget';
    return { valid: 'unknown', reason: 'memory', detail };
  }

  #clocked(): ClocksResult {
    return (this.#clocks ??= computeClocks(this.#index, this.#options.bytes, this.#watch));
  }

  #causalOutcomes(clocks: (ClocksResult & { readonly kind: 'clocks' })['clocks']): CausalOutcomes {
    return (this.#causal ??= isList(this.#index)
      ? checkCausalLists(this.#index, clocks, this.#watch)
      : checkCausalRegisters(this.#index, clocks, this.#watch));
  }
}
