/** The state of a search: the smallest failing candidate so far, and the means to try others. */
import { createHash } from 'node:crypto';
import type { RunPlan } from '../../run/plan/plan.ts';
import type { Recipe } from '../../run/plan/script.ts';
import { listElections } from '../../run/script/recorded-failure.ts';
import { type Candidate, scriptedPlan } from '../trials/edits.ts';
import { alignTo } from '../trials/election-alignment.ts';
import { isLoop, isStall } from '../trials/failure.ts';
import type { FailedTrial, TrialRunner, TrialRequest, TrialResult } from '../trials/candidate.ts';
import type { FailureId } from '../../report/failure-id.ts';

/** Shrinking stops when it has used up its work or its time. */
export interface Budget {
  readonly work: number;
  /** Returns the fraction of the time limit that has been used. */
  readonly timeUsed: () => number;
  /** Called after each trial, with the fraction of the work that has been done. */
  readonly onWork?: (used: number) => void;
}

/** Runs trials, several at a time, and keeps count of their cost. */
export class Trials {
  readonly #runners: readonly TrialRunner[];
  readonly #budget: Budget;
  /** A fraction of the budget. No trial starts once this fraction has been used. */
  limit: number = Infinity;
  /** The total work of all trials. Discarded speculative trials are excluded, so it is independent of the core count. */
  work = 0;

  constructor(runners: readonly TrialRunner[], budget: Budget) {
    this.#runners = runners;
    this.#budget = budget;
  }

  /** The fraction of the budget that has been used. */
  get used(): number {
    return Math.max(this.work / this.#budget.work, this.#budget.timeUsed());
  }

  get isOver(): boolean {
    return this.used >= this.limit;
  }

  /**
   * Returns the first request, in the order given, whose result is accepted. Later requests run speculatively on the
   * other runners. Returns null if no result is accepted within the budget.
   */
  async findFirst<Request extends TrialRequest>(
    requests: Iterable<Request>,
    accepts: (failed: FailedTrial, request: Request) => boolean = () => true,
  ): Promise<{ readonly request: Request; readonly failed: FailedTrial; readonly steps: number } | null> {
    const iterator = requests[Symbol.iterator]();
    const maxWork = this.limit * this.#budget.work;
    const started: { readonly request: Request; result: TrialResult }[] = [];
    let isFound = false;
    let spent = this.work;
    const serve = async (runner: TrialRunner): Promise<void> => {
      while (!isFound && spent < maxWork && !this.isOver) {
        const next = iterator.next();
        if (next.done === true) return;
        const trial: (typeof started)[number] = { request: next.value, result: { steps: 0, work: 0, failed: null } };
        started.push(trial);
        const { plan, failure, alignment, stormLimit } = next.value;
        const { failed, ...cost } = await runner({ plan, failure, alignment, stormLimit });
        const isAccepted = failed !== null && accepts(failed, next.value);
        trial.result = { ...cost, failed: isAccepted ? failed : null };
        isFound ||= trial.result.failed !== null;
        spent += cost.work;
        this.#budget.onWork?.(spent / this.#budget.work);
      }
    };
    await Promise.all(this.#runners.map(serve));
    for (const {
      request,
      result: { steps, work, failed },
    } of started) {
      // A single runner would not have started this trial.
      if (this.work >= maxWork) break;
      this.work += work;
      if (failed !== null) return { request, failed, steps };
    }
    return null;
  }
}

/**
 * Wraps runners with a cache of the trials that did not fail, because different passes often try the same candidate.
 */
export function withoutRepeats(runners: readonly TrialRunner[]): readonly TrialRunner[] {
  const passed = new Map<string, TrialResult>();
  return runners.map((runner) => async (request) => {
    const key = createHash('sha256')
      .update(JSON.stringify([request.plan, request.alignment, request.failure]))
      .digest('base64');
    const result = passed.get(key) ?? (await runner(request));
    if (result.failed === null) passed.set(key, result);
    return result;
  });
}

/** The settings that are shared by all candidates of a search. */
export interface Problem {
  readonly plan: RunPlan;
  readonly failure: FailureId;
  /** The anomaly of the original run before any shrinking, such as `stale read`. */
  readonly anomaly?: string | undefined;
  /** The system's longest timeout in nanoseconds, or an estimate. */
  readonly pace: number;
  /** Whether trials start processes, so that few of them fit in the budget. */
  readonly isSlow: boolean;
  /** The time of the first action in the original run of a store, in nanoseconds. No action may come earlier. */
  readonly readyAt?: number | undefined;
  /**
   * The fault scenarios that led to the failure, in a run of `--fault-pattern failovers`. They are saved with the
   * shrunk script, so that a replay can look for the failure again with new seeds.
   */
  readonly recipe?: Recipe | undefined;
  /** Whether the system's guarantees still apply to this candidate. Removing a node, for example, may change them. */
  readonly allows: (candidate: Candidate) => boolean;
  readonly trials: Trials;
  /** Called whenever a search accepts a candidate. */
  readonly onChange: (search: Search) => void;
}

/**
 * Detects message storms. A trial is aborted if one virtual second takes more than this many times the steps of the
 * best candidate's whole run.
 */
const stormFactor = 3;
const minStormLimit = 50_000;

export class Search {
  readonly problem: Problem;
  /** Whether a trial adapts the times and targets of its script to the elections that actually happen in it. */
  #aligns = true;
  /** The accepted candidates as they were tried and as they were recorded, the latest last. */
  readonly #accepted: Candidate[] = [];
  /** The last candidate that failed, exactly as it was tried. */
  tried: Candidate;
  /** The recording of the last trial that failed. */
  result: FailedTrial;
  #steps: number;
  /** Counts the accepted candidates. */
  version = 0;
  /** For each pass, the `version` at which it last found nothing to change. */
  readonly #exhausted = new Map<unknown, number>();

  constructor(
    problem: Problem,
    tried: Candidate,
    { failed, steps }: { readonly failed: FailedTrial; readonly steps: number },
  ) {
    this.problem = problem;
    this.tried = tried;
    this.result = failed;
    this.#steps = steps;
    this.#accepted.push(tried, this.best);
  }

  /**
   * The candidate to edit next. Its script is the recording of the last failed trial, and not that trial's input, so
   * its random choices, such as message delays, are the ones that the run really made.
   */
  get best(): Candidate {
    const { script, roles } = this.result;
    return {
      ...this.tried,
      script,
      elections: listElections(script, roles),
    };
  }

  /**
   * Accepts the first candidate that still fails, and returns its index, or -1. A candidate is rejected if it has more
   * unconfirmed faults than the best one, because even the correct system could not pass a script whose faults do not
   * take effect.
   */
  async tryInOrder(
    candidates: Iterable<Candidate | null>,
    accepts: (failed: FailedTrial) => boolean = () => true,
  ): Promise<number> {
    const found = await this.problem.trials.findFirst(
      this.#requests(candidates),
      (failed, { candidate }) =>
        failed.unconfirmed.length <= this.result.unconfirmed.length &&
        this.problem.allows({ ...candidate, script: failed.script }) &&
        accepts(failed),
    );
    if (found === null) return -1;
    this.tried = found.request.candidate;
    this.result = found.failed;
    this.#steps = found.steps;
    this.#accepted.push(this.tried, this.best);
    this.version++;
    this.problem.onChange(this);
    return found.request.index;
  }

  /**
   * Stops adapting scripts to the elections of each trial, so that later trials run exactly as `harness replay` would.
   * If the smallest script then does not fail, goes back to the latest accepted script that does.
   */
  async stopAligning(): Promise<void> {
    this.#aligns = false;
    await this.tryInOrder(this.#accepted.toReversed());
  }

  /** Runs a pass, unless it has already found nothing to change in this candidate. */
  async apply(pass: (search: Search) => Promise<void>): Promise<void> {
    const { version } = this;
    if (this.#exhausted.get(pass) === version) return;
    await pass(this);
    if (version === this.version && !this.problem.trials.isOver) this.#exhausted.set(pass, version);
  }

  async attempt(...candidates: readonly (Candidate | null)[]): Promise<boolean> {
    return (await this.tryInOrder(candidates)) >= 0;
  }

  *#requests(candidates: Iterable<Candidate | null>): Iterable<TrialRequest & { candidate: Candidate; index: number }> {
    const { failure, allows, pace } = this.problem;
    const stormLimit = isLoop(failure) ? undefined : Math.max(minStormLimit, stormFactor * this.#steps);
    let index = 0;
    for (const candidate of candidates) {
      const alignment = this.#aligns ? alignTo(candidate?.elections, pace) : undefined;
      if (candidate !== null && allows(candidate))
        yield { plan: candidatePlan(this.problem, candidate), failure, alignment, stormLimit, candidate, index };
      index++;
    }
  }
}

/**
 * Returns the plan that runs a candidate's script. If the failure is a stall, the run ends as soon as it has stalled,
 * without the final reads.
 */
export const candidatePlan = ({ plan, failure }: Pick<Problem, 'plan' | 'failure'>, candidate: Candidate): RunPlan => ({
  ...scriptedPlan(plan, candidate),
  ...(isStall(failure) ? { stopsEarly: true } : {}),
});
