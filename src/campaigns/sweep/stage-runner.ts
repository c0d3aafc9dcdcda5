/** Runs the stages of a sweep in order, estimates their time, and collects their results. */
import { messageOf } from '../../core/errors.ts';
import { type Observer, note } from '../events.ts';
import { withLikeness } from '../known-verdict.ts';
import { runInOrder } from '../seeds/run-in-order.ts';
import type { SeedPool } from '../seeds/seed-pool.ts';
import type { SeedResult } from '../seed-result.ts';
import type { SavedFindings } from './findings.ts';
import { isBootCase } from './network/boot-cases.ts';
import { type BootStageEvent, BootStage, type BootStageOptions } from './shared-boots/stage.ts';
import { type CaseResult, type StageResult, type SweepResults, countSites, hasSite } from './results.ts';
import { toCaseResult } from './case-outcome.ts';
import type { Stage } from '../cases/case-order.ts';
import type { PlannedCase, SeparateCase, StagePlan } from './stages.ts';

/** The progress of the stages. The `seconds` and `secondsLeft` are estimates of wall-clock time. */
export type StageEvent =
  | BootStageEvent
  | { readonly type: 'listed'; readonly stages: readonly StageCost[] }
  | { readonly type: 'stage-started'; readonly cost: StageCost }
  | { readonly type: 'case-finished'; readonly result: CaseResult; readonly secondsLeft: number }
  /**
   * Carries the results of this stage alone. The last stage that runs has no such event, because the verdict follows
   * it.
   */
  | { readonly type: 'stage-ended'; readonly stage: Stage; readonly results: SweepResults };

export interface StageCost extends Pick<StagePlan, 'stage' | 'isSkipped'> {
  readonly cases: number;
  readonly sites: number;
  readonly seconds: number;
  /** Whether some cases skip the store's installation, by starting from copies of already initialized data folders. */
  readonly isPrepared: boolean;
}

export interface StageRunnerOptions extends Pick<SweepResults, 'failOn'>, Omit<BootStageOptions, 'first'> {
  /** The result of a network sweep's first run. Stage 1 reuses its settings to start the system. Null in a disk sweep. */
  readonly first: BootStageOptions['first'] | null;
  readonly pool: SeedPool;
  readonly findings: SavedFindings;
  readonly observer: Observer<StageEvent>;
}

export class StageRunner {
  /** The results of the cases that have run, in their planned order. */
  readonly cases: CaseResult[] = [];
  readonly #options: StageRunnerOptions;
  readonly #plans: StagePlan[] = [];
  /** The ratio of measured to estimated time for the separate runs so far. It corrects the estimates of later stages. */
  readonly #pace: { measured: number; estimated: number };

  constructor(options: StageRunnerOptions) {
    this.#options = options;
    this.#pace = { measured: 1 / options.jobs, estimated: 1 };
  }

  /** The state of each stage that `run` has been given. */
  get stages(): readonly StageResult[] {
    return this.#plans.map((plan) => {
      const { stage, cases, isSkipped } = plan;
      const planned = this.#countPlanned(plan);
      const left = cases.slice(this.cases.filter((one) => one.stage === stage && hasSite(one)).length);
      if (isSkipped || left.length === 0) return { stage, planned, status: isSkipped ? 'skipped' : 'complete' };
      const secondsLeft = this.#estimate({ ...plan, cases: left }).seconds;
      return { stage, planned, status: 'incomplete', secondsLeft };
    });
  }

  /** Returns whether the sweep may go on. `hasMore` says that further stages will be planned after these. */
  async run(plans: readonly StagePlan[], hasMore: boolean): Promise<boolean> {
    const { observer, failOn, isOutOfTime, signal } = this.#options;
    this.#plans.push(...plans);
    observer.emit({ type: 'listed', stages: plans.map((plan) => this.#estimate(plan)) });
    const wanted = plans.filter((plan) => !plan.isSkipped && plan.cases.length > 0);
    for (const plan of wanted) {
      observer.emit({ type: 'stage-started', cost: this.#estimate(plan) });
      const cases = [
        ...(await this.#runPacked(plan.cases)),
        ...(await this.#runSeparately(plan.cases.filter(isSeparateCase))),
      ];
      this.cases.push(...cases);
      const results = { cases, planned: this.#countPlanned(plan), isOutOfTime: isOutOfTime?.() === true, failOn };
      if (cases.length < results.planned || results.isOutOfTime || signal.aborted) return false;
      if (hasMore || plan !== wanted.at(-1)) observer.emit({ type: 'stage-ended', stage: plan.stage, results });
    }
    return true;
  }

  /**
   * Counts the planned cases of a stage. A failed run that no single fault explains adds an extra result, so it is
   * counted too. Otherwise that result could hide that a planned case has not run.
   */
  #countPlanned({ stage, cases }: StagePlan): number {
    return cases.length + this.cases.filter((one) => one.stage === stage && !hasSite(one)).length;
  }

  #estimate({ cases, ...plan }: StagePlan): StageCost {
    const separate = cases.filter(isSeparateCase);
    const { measured, estimated } = this.#pace;
    const boot = this.#options.first?.seconds ?? 0;
    return {
      ...plan,
      cases: cases.length,
      sites: countSites(cases),
      seconds: separate.length === 0 ? boot + sumEstimates(cases) : (sumEstimates(cases) * measured) / estimated,
      isPrepared: separate.some(({ request }) => request.prepared === true),
    };
  }

  /**
   * Runs the cases that share runs of the system, which are those of a network sweep's stage 1. Their failures are
   * saved only at the end, in the planned order. Each bug is thus reported with its highest-ranked case, no matter
   * which run reached that case first, or whether the sweep has shards.
   */
  async #runPacked(all: readonly PlannedCase[]): Promise<readonly CaseResult[]> {
    const { first, findings } = this.#options;
    const cases = all.filter(isBootCase);
    if (first === null || cases.length === 0) return [];
    const stage = new BootStage({ ...this.#options, first });
    await stage.run(cases).catch((error: unknown) => this.reportError(error, stage.hasFindings));
    const results = [...cases.flatMap((one) => stage.results.get(one) ?? []), ...stage.failedBoots.values()].map(
      ({ request, result, run }) => findings.add(request, result, run),
    );
    await findings.finish();
    return results;
  }

  /** Returns one result per case, in order. The list ends early if the time is up or a case cannot be run. */
  async #runSeparately(cases: readonly SeparateCase[]): Promise<readonly CaseResult[]> {
    const { pool, findings, observer, isOutOfTime, signal } = this.#options;
    if (cases.length === 0) return [];
    const results: CaseResult[] = [];
    const start = performance.now();
    const total = sumEstimates(cases);
    let done = 0;
    const caseOf = (index: number): SeparateCase => cases[index] as SeparateCase;
    const onResult = (run: SeedResult, index: number): void => {
      const compared = withLikeness(toCaseResult(caseOf(index), run), this.#options.setup.comparison);
      const result = findings.add(caseOf(index).request, compared, run);
      results.push(result);
      done += caseOf(index).seconds;
      observer.emit({ type: 'case-finished', result, secondsLeft: (secondsSince(start) * (total - done)) / done });
    };
    const onError = (error: unknown): void => this.reportError(error, true);
    const runners = pool.runners((index) => caseOf(index).request, undefined, { signal });
    await runInOrder({ first: 0, count: cases.length, isOutOfTime, onResult, onError }, runners, signal).catch(
      (error: unknown) => this.reportError(error),
    );
    this.#pace.measured += secondsSince(start);
    this.#pace.estimated += done;
    return results;
  }

  /**
   * Rethrows the error, unless the sweep has found possible bugs. It then only prints a note, so that they are
   * reported.
   */
  reportError(error: unknown, hasFindings: boolean = this.#options.findings.list().length > 0): undefined {
    if (!hasFindings) throw error;
    note(this.#options.observer, `The remaining cases could not be run. ${messageOf(error)}`);
  }
}

const isSeparateCase = (one: PlannedCase): one is SeparateCase => !isBootCase(one);

export const secondsSince = (start: number): number => (performance.now() - start) / 1000;

const sumEstimates = (cases: readonly PlannedCase[]): number => cases.reduce((sum, { seconds }) => sum + seconds, 0);
