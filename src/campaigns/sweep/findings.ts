/**
 * Saves the first case of each finding of a sweep, and shrinks the first failure. A finding is one kind of bad outcome
 * at one place (see `identifyFinding`).
 */
import { join } from 'node:path';
import { distinctSymptoms } from '../../report/failure-id.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import type { RunFolder } from '../../run/results/run-folders.ts';
import { writeFailureFile } from '../failure-file.ts';
import { GracePeriod } from '../grace-period.ts';
import { type Setup, planTest } from '../run-test.ts';
import { type SavedSeed, saveOnlyPlan, saveRun } from '../seeds/save-run.ts';
import type { SeedPool } from '../seeds/seed-pool.ts';
import type { SeedResult } from '../seed-result.ts';
import { type ShrunkFailure, shrinkFailure } from '../shrink/shrink-failure.ts';
import {
  type CaseResult,
  type SweepResults,
  caseOutcomes,
  compareByLikeness,
  failsSweep,
  identifyFinding,
  isFinding,
  isUnexplained,
  listFindings,
  placeOfCase,
} from './results.ts';

export interface SavedCase extends SavedSeed {
  readonly first: CaseResult;
  readonly request: PlanRequest;
  readonly folder: RunFolder;
}

export class SavedFindings implements AsyncDisposable {
  readonly #setup: Setup;
  readonly #signal: AbortSignal;
  readonly #onSaved: () => void;
  readonly #saved = new Map<string, SavedCase>();
  /**
   * The queue of pending saves, as a chain of promises. Saving a case means running it again, so the cases are saved
   * one at a time, while the sweep continues in its worker threads.
   */
  #saving = Promise.resolve();

  /** Calls `onSaved` each time it has finished saving a run that may show a bug, with the run's reports. */
  constructor(setup: Setup, signal: AbortSignal, onSaved: () => void) {
    this.#onSaved = onSaved;
    this.#setup = setup;
    this.#signal = signal;
  }

  /**
   * If the case is the first to show its finding or its unexplained observation, starts saving the case, and returns it
   * with `folder` set. Any other case is returned unchanged. The plan is written at once, so that the case can be
   * replayed even if the sweep is interrupted.
   */
  add(request: PlanRequest, one: CaseResult, own: SeedResult): CaseResult {
    const isWanted = isFinding(one) || isUnexplained(one);
    if (!isWanted || one.isUnconfirmed === true || this.#saved.has(identifyFinding(one))) return one;
    const folder = saveOnlyPlan(this.#setup, request);
    const result = { ...own, place: placeOfCase(one) };
    const saved = { first: { ...one, folder: folder.name }, request, folder, result, run: null, error: null };
    this.#saved.set(identifyFinding(one), { ...saved, unfinished: folder });
    this.#saving = this.#saving.then(() => this.#repeat(saved));
    return saved.first;
  }

  async #repeat(saved: SavedCase): Promise<void> {
    if (this.#signal.aborted) return;
    const { first, request, folder } = saved;
    using grace = new GracePeriod(this.#signal, planTest({ ...this.#setup, request }, request.seed).system);
    this.#saved.set(identifyFinding(first), { first, request, folder, ...(await saveRun(this.#setup, saved, grace)) });
    this.#onSaved();
  }

  /** Waits until the reports of all cases so far are written. */
  async finish(): Promise<void> {
    await this.#saving;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.finish();
  }

  /** Returns the saved cases in the order of `listFindings`. */
  list(): readonly SavedCase[] {
    return caseOutcomes
      .flatMap((outcome) => [...this.#saved.values()].filter(({ first }) => first.outcome === outcome))
      .toSorted((one, other) => compareByLikeness(one.first, other.first));
  }

  async shrinkFirst(pool: SeedPool, results: SweepResults): Promise<ShrunkFailure | null> {
    const saved = this.list().find(({ first }) => failsSweep(first, results));
    if (saved?.first.outcome !== 'failed' || saved.first.like !== undefined || saved.run === null) return null;
    const { first, request, result, run } = saved;
    const { plan } = planTest({ ...this.#setup, request }, request.seed);
    const name = `the failure at site ${first.siteId}`;
    return await shrinkFailure(this.#setup, { name, result, run, plan, pool, budget: 'explore' }, this.#signal);
  }
}

/**
 * Writes into each saved run the symptoms of all cases that failed in the same way. If the user adds that run to the
 * known failures, it then matches all of those cases.
 */
export function saveSymptoms({ cases, tested }: SweepResults, store: string): void {
  for (const finding of listFindings(cases)) {
    const symptoms = distinctSymptoms(finding.flatMap((one) => one.symptoms ?? []));
    for (const { folder } of finding)
      if (folder !== undefined && tested !== undefined) writeFailureFile(join(store, folder), { tested, symptoms });
  }
}
