/**
 * Emits and saves the failing seeds of a simulated campaign as soon as they are found. Confirming a seed, waiting for
 * lower seeds and building a report can take minutes, and the process may be killed in that time.
 */
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import type { Test } from '../../run/plan/plan.ts';
import { discardRun } from '../../run/results/old-runs.ts';
import type { RunFolder } from '../../run/results/run-folders.ts';
import { type Setup, planTest } from '../run-test.ts';
import { identifyGroup } from './failure-groups.ts';
import { isOnlyExit } from './run-seeds.ts';
import { saveOnlyPlan } from './save-run.ts';
import type { SeedResult } from '../seed-result.ts';

const maxEmitted = 20;
/** The number of plans that are saved before the campaign ends. `keep` then selects the final ones. */
const maxEarlyPlans = 3;

/**
 * The delay before a failing seed of a protocol is emitted. It avoids printing the failure twice: the campaign usually
 * ends within milliseconds, and prints the failure as its verdict.
 */
const protocolDelayMs = 2_000;

export class FoundFailures {
  readonly #setup: Setup;
  readonly #requestFor: (seed: number) => PlanRequest;
  /** The first failure with each symptom. */
  readonly #found = new Map<string, SeedResult>();
  readonly #emitted = new Set<number>();
  readonly #folders = new Map<number, RunFolder>();
  #timer: NodeJS.Timeout | undefined;

  constructor(setup: Setup, requestFor: (seed: number) => PlanRequest) {
    this.#setup = setup;
    this.#requestFor = requestFor;
  }

  add(result: SeedResult): void {
    const group = identifyGroup(result);
    if (this.#found.has(group)) return;
    // Keep at most one seed that failed only because a node exited. Such seeds may be common, and must not crowd out a
    // later violation.
    if (isOnlyExit(result) ? [...this.#found.values()].some(isOnlyExit) : this.#found.size >= maxEmitted) return;
    this.#found.set(group, result);
    if (!capabilitiesOf(this.#testFor(result.seed).system).isSupervised)
      this.#timer ??= setTimeout(() => this.#flush(), protocolDelayMs);
    else this.#flush();
  }

  /** Emits a failure, unless it has been emitted. */
  emit(result: SeedResult): void {
    const { seed } = result;
    if (this.#emitted.has(seed)) return;
    this.#emitted.add(seed);
    this.#setup.observer.emit({ type: 'failure-found', result, test: this.#testFor(seed) });
  }

  /**
   * Called when the campaign ends. Saves the plan of each of `seeds` if possible, and returns their folders. Removes
   * the folders of all other seeds.
   */
  keep(seeds: readonly number[]): ReadonlyMap<number, RunFolder> {
    clearTimeout(this.#timer);
    for (const seed of seeds) this.#save(seed);
    for (const [seed, folder] of this.#folders) if (!seeds.includes(seed)) discardRun(this.#setup.store, folder);
    return this.#folders;
  }

  #testFor(seed: number): Test {
    return planTest({ ...this.#setup, request: this.#requestFor(seed) }, seed);
  }

  #flush(): void {
    this.#timer = undefined;
    for (const result of this.#found.values()) {
      this.emit(result);
      if (this.#folders.size < maxEarlyPlans) this.#save(result.seed);
    }
  }

  #save(seed: number): void {
    if (this.#folders.has(seed)) return;
    try {
      this.#folders.set(seed, saveOnlyPlan(this.#setup, this.#requestFor(seed)));
    } catch {
      // Ignore the error. Saving the whole run will hit the same error later, and report it.
    }
  }
}
