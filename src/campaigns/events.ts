/**
 * The events through which a campaign (a command such as `test` or `explore`) reports its progress to the caller.
 * Campaigns print nothing themselves.
 */
import { InterruptedStart } from '../core/errors.ts';
import type { ProgramLine } from '../environments/environment.ts';
import type { BugFacts } from '../report/bug-facts.ts';
import type { RunSize } from '../report/shrinkage.ts';
import type { Progress } from '../run/drive/progress.ts';
import type { Test } from '../run/plan/plan.ts';
import type { FinishedRun } from '../run/finish.ts';
import type { RunFolder } from '../run/results/run-folders.ts';
import type { SeedResult } from './seed-result.ts';

export interface RunningSeed {
  readonly seed: number;
  /** Undefined while the nodes start. */
  progress?: Pick<Progress, 'phase' | 'active' | 'outage' | 'pending'>;
}

export interface FinishedSeeds {
  seeds: number;
  failed: number;
  /** The number of seeds that wait for a control run, which decides whether they have failed or hung. */
  suspected: number;
  /** The number of client operations. Excludes the workloads `commands` and `races`, which report `comparisons`. */
  operations: number;
  /**
   * The number of comparisons of data dumps in the workload `commands`, plus the number of races checked in `races`.
   */
  comparisons: number;
}

export interface ShrinkProgress {
  /** The smallest failing run so far. Null until the failure has been repeated. */
  readonly size: RunSize | null;
  /** What shrinking is doing, such as `Removing faults and calls`. */
  readonly stage: string;
  /** The fraction of the budget that has been used. */
  readonly used: number;
}

/** The events of all campaigns. A command may add its own. */
export type CampaignEvent =
  /** Progress or a warning, in full sentences. */
  | { readonly type: 'note'; readonly text: string }
  | { readonly type: 'run-progressed'; readonly progress: Progress }
  | { readonly type: 'shrinking-progressed'; readonly progress: ShrinkProgress }
  /** The run or the shrinking that reported progress is over. */
  | { readonly type: 'progress-ended' }
  | { readonly type: 'program-line'; readonly line: ProgramLine }
  /** `count` is null if only time limits the seeds. */
  | { readonly type: 'seeds-started'; readonly count: number | null; readonly isSimulated: boolean }
  /**
   * Emitted every second while a node program or a store is tested. `isLate` means that the `--for` time limit has
   * passed.
   */
  | {
      readonly type: 'seeds-running';
      readonly running: readonly RunningSeed[];
      readonly finished: FinishedSeeds;
      readonly isLate: boolean;
    }
  | { readonly type: 'seed-finished'; readonly result: SeedResult }
  /**
   * Reports a failed seed right away, because the campaign's verdict may still take minutes. `path` is the seed's run
   * folder, if that exists yet.
   */
  | {
      readonly type: 'failure-found';
      readonly result: SeedResult;
      readonly test: Test;
      readonly path?: string | undefined;
    }
  /**
   * Asks the observer to write a bug report for the store's maintainers into `folder`, which holds a saved sweep case.
   */
  | { readonly type: 'bug-facts-collected'; readonly facts: BugFacts; readonly folder: RunFolder };

/**
 * Why a run was saved, such as `first-failure` for the failing seed that decides a search's verdict. The role
 * determines which reports are written for the run.
 */
export type RunRole = 'result' | 'first-failure' | 'shrunk' | 'never-worked' | 'only-seed' | 'seed';

export interface Observer<OwnEvent = never> {
  readonly emit: (event: CampaignEvent | OwnEvent) => void;
  /** Writes the reports of a run. Campaigns import no reporter, because reporters are plugins and may print. */
  readonly writeReports: (run: FinishedRun, role: RunRole) => Promise<void>;
}

/**
 * Rethrows `error`. If the user interrupted a cluster while it was starting, first tells the user where its logs are.
 * That needs a note of its own, because the campaign replaces the error's message with its own text.
 */
export function noteLogs(observer: Pick<Observer, 'emit'>, error: unknown): never {
  if (error instanceof InterruptedStart) note(observer, error.message);
  throw error;
}

export const note = ({ emit }: Pick<Observer, 'emit'>, text: string): void => emit({ type: 'note', text });
