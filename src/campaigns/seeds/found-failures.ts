/**
 * Saves the runs of a simulated campaign. It reports and saves each failure and each unexplained observation at once,
 * because the campaign may run for hours and be killed before it ends.
 */
import { ignoreErrors } from '../../core/errors.ts';
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import type { Test } from '../../run/plan/plan.ts';
import { discardRun } from '../../run/results/old-runs.ts';
import type { RunFolder } from '../../run/results/run-folders.ts';
import { GracePeriod } from '../grace-period.ts';
import { type Setup, planTest } from '../run-test.ts';
import { identifyGroup } from './failure-groups.ts';
import type { FirstRuns } from './first-runs.ts';
import { isOnlyExit } from './run-seeds.ts';
import { type SavedSeed, saveOnlyPlan, saveRun } from './save-run.ts';
import type { SeedResult } from '../seed-result.ts';
import { hasSeen } from '../../run/judge/evidence.ts';

const maxEmitted = 20;

/**
 * The delay before a failing seed of a protocol is emitted. It avoids printing the failure twice: the campaign usually
 * ends within milliseconds, and prints the failure as its verdict.
 */
const protocolDelayMs = 2_000;

export interface SavingOptions {
  readonly requestFor: (seed: number) => PlanRequest;
  readonly firstRuns: FirstRuns | undefined;
  /**
   * Called with all failures so far, each time a failure's plan or report is written to disk. It is not called after
   * `FoundFailures.select`.
   */
  readonly onSaved: (saved: readonly SavedSeed[]) => void;
}

interface Saving {
  /** Undefined if the plan could not be written. */
  readonly folder: RunFolder | undefined;
  /** What has been saved so far. `saved.run` is null until `done` resolves. */
  saved: SavedSeed;
  done?: Promise<void>;
}

export class FoundFailures implements AsyncDisposable {
  readonly #setup: Setup;
  readonly #options: SavingOptions;
  readonly #signal: AbortSignal;
  /** The first failure with each symptom. */
  readonly #found = new Map<string, SeedResult>();
  readonly #emitted = new Set<number>();
  readonly #savings = new Map<number, Saving>();
  /** The queue of the seeds that must run again to be saved. They run one at a time, in this thread. */
  #reruns = Promise.resolve();
  /** Null until the campaign has selected the seeds that it keeps. */
  #selected: readonly SeedResult[] | null = null;
  #grace: GracePeriod | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(setup: Setup, options: SavingOptions, signal: AbortSignal) {
    this.#setup = setup;
    this.#options = options;
    this.#signal = signal;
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
    const path = this.#savings.get(seed)?.folder?.path;
    this.#setup.observer.emit({ type: 'failure-found', result, test: this.#testFor(seed), path });
  }

  /**
   * Must be called after the last seed, with the results whose runs should be kept. Writes their plans to disk at once.
   */
  select(results: readonly SeedResult[]): void {
    clearTimeout(this.#timer);
    this.#selected = results;
    for (const result of results) this.#savePlan(result);
  }

  /**
   * Saves the runs that were given to `select`, and deletes the folders of all others. `featured` is the seed of the
   * main failure. Only its run gets the full set of reports.
   */
  async saveSelected(featured: number | undefined): Promise<readonly SavedSeed[]> {
    const { store, observer } = this.#setup;
    const saved: SavedSeed[] = [];
    for (const result of this.#selected ?? []) {
      const saving = this.#savePlan(result);
      const role = result.seed === featured ? 'first-failure' : 'seed';
      const lacksReports = saving.done !== undefined && role !== 'seed';
      await (saving.done ??= this.#saveRun(saving, role));
      const { unfinished, ...one } = { ...saving.saved, result };
      if (lacksReports && one.run !== null) await observer.writeReports(one.run, role);
      // If saving did not finish, the folder holds only the run's plan. Keep the folder if the seed has seen a
      // possible failure, because the plan is enough to replay it.
      if (unfinished !== undefined && !hasSeen(result)) discardRun(store, unfinished);
      saved.push(unfinished !== undefined && hasSeen(result) ? { ...one, unfinished } : one);
    }
    for (const [seed, { folder, done }] of this.#savings) {
      await done;
      if (folder !== undefined && !this.#isWanted(seed)) discardRun(store, folder);
    }
    return saved;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearTimeout(this.#timer);
    this.#selected ??= [];
    for (const { done } of this.#savings.values()) await done;
    this.#grace?.[Symbol.dispose]();
  }

  #isWanted = (seed: number): boolean => this.#selected?.some((result) => result.seed === seed) ?? true;

  #requestFor = (seed: number): PlanRequest => ({ ...this.#options.requestFor(seed), seed });

  #testFor(seed: number): Test {
    return planTest({ ...this.#setup, request: this.#requestFor(seed) }, seed);
  }

  #flush(): void {
    this.#timer = undefined;
    for (const result of this.#found.values()) {
      const saving = this.#savePlan(result);
      this.emit(result);
      // If the run's folder could not be created, leave the run to `saveSelected`, which tries again and reports the
      // error.
      if (saving.folder !== undefined) saving.done ??= this.#saveRun(saving, 'seed').then(() => this.#announce());
    }
    this.#announce();
  }

  #announce(): void {
    if (this.#selected === null) this.#options.onSaved(Array.from(this.#savings.values(), ({ saved }) => saved));
  }

  #savePlan(result: SeedResult): Saving {
    const known = this.#savings.get(result.seed);
    if (known !== undefined) return known;
    // Ignore any error here. `saveRun` will hit the same error later, and report it.
    const folder = ignoreErrors(() => saveOnlyPlan(this.#setup, this.#requestFor(result.seed))) ?? undefined;
    const saving = { folder, saved: { result, run: null, error: null, ...(folder && { unfinished: folder }) } };
    this.#savings.set(result.seed, saving);
    return saving;
  }

  #saveRun(saving: Saving, role: 'first-failure' | 'seed'): Promise<void> {
    const { firstRuns } = this.#options;
    const { result } = saving.saved;
    const grace = (this.#grace ??= new GracePeriod(this.#signal, this.#testFor(result.seed).system));
    const one = { result, request: this.#requestFor(result.seed), folder: saving.folder, role, firstRuns };
    const save = async (): Promise<void> => {
      if (this.#isWanted(result.seed)) saving.saved = await saveRun(this.#setup, one, grace);
    };
    return saving.folder !== undefined && firstRuns?.has(result) === true
      ? save()
      : (this.#reruns = this.#reruns.then(save));
  }
}
