/** The state of a search: the smallest failing candidate so far, and the means to try others. */
import { createHash } from 'node:crypto';
import { nanoseconds } from '../../core/time.ts';
import type { RunPlan } from '../../run/plan/plan.ts';
import type { Candidate } from './edits.ts';
import type { Failure } from './failure.ts';
import type { FailedTrial, RunTrial, TrialRequest, TrialResult } from './trial.ts';

/** Runs trials, several at a time, and keeps count of their cost. */
export class Trials {
  readonly #runners: readonly RunTrial[];
  readonly #timeUsed: () => number;
  /** A fraction of the shrinker's time limit. No trial starts once this fraction has been used. */
  timeLimit: number = Infinity;
  /**
   * The total steps of all trials. Discarded speculative trials are excluded, so the total is independent of the core
   * count.
   */
  steps = 0;

  constructor(runners: readonly RunTrial[], timeUsed: () => number) {
    this.#runners = runners;
    this.#timeUsed = timeUsed;
  }

  get isOver(): boolean {
    return this.#timeUsed() >= this.timeLimit;
  }

  /** Runs one trial, even if the time limit has passed. */
  async run(request: TrialRequest): Promise<TrialResult> {
    const result = (await this.#runners[0]?.(request)) ?? { steps: 0, failed: null };
    this.steps += result.steps;
    return result;
  }

  /**
   * Returns the first request, in the order given, whose result is accepted. Later requests run speculatively on the
   * other runners. Returns null if no result is accepted, or if time is up.
   */
  async findFirst<Request extends TrialRequest>(
    requests: Iterable<Request>,
    accepts: (failed: FailedTrial, request: Request) => boolean = () => true,
  ): Promise<{ readonly request: Request; readonly failed: FailedTrial; readonly steps: number } | null> {
    const iterator = requests[Symbol.iterator]();
    const started: { readonly request: Request; result?: TrialResult }[] = [];
    let isFound = false;
    const work = async (runner: RunTrial): Promise<void> => {
      while (!isFound && !this.isOver) {
        const next = iterator.next();
        if (next.done === true) return;
        const trial: (typeof started)[number] = { request: next.value };
        started.push(trial);
        const { plan, failure, stormLimit } = next.value;
        const { steps, failed } = await runner({ plan, failure, stormLimit });
        trial.result = { steps, failed: failed !== null && accepts(failed, next.value) ? failed : null };
        isFound ||= trial.result.failed !== null;
      }
    };
    await Promise.all(this.#runners.map(work));
    for (const { request, result: { steps, failed } = { steps: 0, failed: null } } of started) {
      this.steps += steps;
      if (failed !== null) return { request, failed, steps };
    }
    return null;
  }
}

/**
 * Wraps runners with a cache of the trials that did not fail, because different passes often try the same candidate.
 */
export function withoutRepeats(runners: readonly RunTrial[]): readonly RunTrial[] {
  const passed = new Map<string, TrialResult>();
  return runners.map((runner) => async (request) => {
    const key = createHash('sha256').update(JSON.stringify(request.plan)).digest('base64');
    const result = passed.get(key) ?? (await runner(request));
    if (result.failed === null) passed.set(key, result);
    return result;
  });
}

/** The settings that are shared by all candidates of a search. */
export interface Problem {
  readonly plan: RunPlan;
  readonly failure: Failure;
  /** The longest timeout of a node program in nanoseconds, if it is known. */
  readonly timeout?: number | undefined;
  /** The time of the first action in the original run of a store, in nanoseconds. No action may come earlier. */
  readonly readyAt?: number | undefined;
  /** Whether the claims are the same for this candidate as for the original run. */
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
  /** The last candidate that failed, exactly as it was tried. */
  verified: Candidate;
  /** The recording of the trial in which `verified` failed. */
  result: FailedTrial;
  #steps: number;
  /** Counts the accepted candidates. */
  version = 0;
  /** For each pass, the `version` at which it last found nothing to change. */
  readonly #exhausted = new Map<unknown, number>();

  constructor(
    problem: Problem,
    verified: Candidate,
    { failed, steps }: { readonly failed: FailedTrial; readonly steps: number },
  ) {
    this.problem = problem;
    this.verified = verified;
    this.result = failed;
    this.#steps = steps;
  }

  /**
   * The candidate to edit next. It has the script as recorded, not as tried, so that the random draws stay aligned with
   * the run as edits change it.
   */
  get best(): Candidate {
    return { ...this.verified, script: this.result.script };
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
      (failed) => failed.unconfirmed.length <= this.result.unconfirmed.length && accepts(failed),
    );
    if (found === null) return -1;
    this.verified = found.request.candidate;
    this.result = found.failed;
    this.#steps = found.steps;
    this.version++;
    this.problem.onChange(this);
    return found.request.index;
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
    const { failure, allows } = this.problem;
    const isStorm = failure.kind === 'crash' && ['storm', 'runaway'].includes(failure.finding);
    const stormLimit = isStorm ? undefined : Math.max(minStormLimit, stormFactor * this.#steps);
    let index = 0;
    for (const candidate of candidates) {
      if (candidate !== null && allows(candidate))
        yield { plan: candidatePlan(this.problem, candidate), failure, stormLimit, candidate, index };
      index++;
    }
  }
}

/** Returns the plan that runs a candidate. The script replaces the settings of the nemesis and the phases. */
export function scriptedPlan(plan: RunPlan, candidate: Candidate): RunPlan {
  const {
    quorumChurn: _quorumChurn,
    churnProfile: _profile,
    schedule: _schedule,
    stopsEarly: _stopsEarly,
    shrunk: _shrunk,
    ...rest
  } = plan;
  const { end, ending } = candidate.script;
  return { ...rest, ...candidate, timeLimit: nanoseconds(end.at), liveness: ending.kind === 'liveness' };
}

/** Like `scriptedPlan`. If the failure is a stall, the run also skips the final reads once it has stalled. */
export const candidatePlan = ({ plan, failure }: Pick<Problem, 'plan' | 'failure'>, candidate: Candidate): RunPlan => ({
  ...scriptedPlan(plan, candidate),
  ...(failure.kind === 'stall' ? { stopsEarly: true } : {}),
});
