/** Saves the first case of each finding of a sweep, and shrinks the first failure. */
import type { RunFolder } from '../../run/results/run-folders.ts';
import { note } from '../events.ts';
import { pluralize } from '../../core/format.ts';
import { type Setup, planTest } from '../run-test.ts';
import { type SavedRun, saveRuns } from '../seeds/campaign.ts';
import type { SeedPool } from '../seeds/seed-pool.ts';
import type { SeedResult } from '../seeds/seed-result.ts';
import { type ShrunkFailure, shrinkFailure } from '../shrink/shrink-failure.ts';
import type { SweepCase } from './cases.ts';
import { type CaseResult, caseOutcomes, identifyFinding, isFinding } from './results.ts';
import { reportShrunkCase, saveCase, saveOnlyPlan } from './save-case.ts';

export interface SavedCase extends SavedRun {
  readonly first: CaseResult;
  readonly request: SweepCase['request'];
  readonly folder: RunFolder;
}

export class SavedFindings {
  readonly #setup: Setup;
  readonly #saved = new Map<string, SavedCase>();
  /** The findings that have only their plan so far. */
  readonly #new: SavedCase[] = [];

  constructor(setup: Setup) {
    this.#setup = setup;
  }

  /** Returns the case, with its folder if it is saved. Its plan is saved at once, so that it survives an interruption. */
  add({ request }: SweepCase, one: CaseResult, result: SeedResult): CaseResult {
    if (!isFinding(one) || this.#saved.has(identifyFinding(one))) return one;
    const folder = saveOnlyPlan(this.#setup, request);
    const first = { ...one, folder: folder.name };
    const saved = { first, request, folder, result, run: null, error: null, unfinished: folder };
    this.#saved.set(identifyFinding(first), saved);
    this.#new.push(saved);
    return first;
  }

  /** Repeats the cases that were added since the last call, to write their reports. */
  async saveNew(signal: AbortSignal): Promise<void> {
    if (this.#new.length > 0 && !signal.aborted)
      note(this.#setup.observer, `Saving ${pluralize(this.#new.length, 'result')}.`);
    for (const { first, request, folder, result } of this.#new.splice(0)) {
      if (signal.aborted) return;
      const [attempt] = await saveRuns([result], () => saveCase(this.#setup, request, folder, signal));
      const { run = null, error = null } = attempt ?? {};
      const saved = { first, request, folder, result, run, error, ...(run === null && { unfinished: folder }) };
      this.#saved.set(identifyFinding(first), saved);
    }
  }

  /** Returns the saved cases with the worst outcome first. */
  list(): readonly SavedCase[] {
    return caseOutcomes.flatMap((outcome) =>
      [...this.#saved.values()].filter(({ first }) => first.outcome === outcome),
    );
  }

  async shrinkFirst(pool: SeedPool, signal: AbortSignal): Promise<ShrunkFailure | null> {
    const [saved] = this.list();
    if (saved?.first.outcome !== 'failed' || saved.run === null) return null;
    const { first, request, result, run } = saved;
    const { plan } = planTest({ ...this.#setup, request }, request.seed);
    const name = `the failure at site ${first.siteId}`;
    const shrunk = await shrinkFailure(this.#setup, { name, result, run, plan, pool, budget: 'explore' }, signal);
    if (shrunk !== null) await reportShrunkCase(this.#setup, shrunk.run, signal);
    return shrunk;
  }
}
