/**
 * Follows up on seeds that have nearly shown a bug. If a leader overwrites a committed entry, later writes to the same key
 * usually hide the loss before any client reads it, and the seed passes with a warning. Such a seed is run again, with a
 * main phase that ends at the warning, so that the final reads come next.
 */
import type { PlanRequest } from '../../run/plan/expand.ts';
import { type SeedResult, isFailing } from '../seeds/seed-result.ts';

export class FollowUps {
  readonly #draw: (seed: number) => PlanRequest;
  /** The requests of the follow-ups that have failed, by seed. */
  readonly #requests = new Map<number, PlanRequest>();

  constructor(draw: (seed: number) => PlanRequest) {
    this.#draw = draw;
  }

  /** Returns the request that gives the seed's result. Saving, repeating and shrinking a failure must all use it. */
  readonly requestFor = (seed: number): PlanRequest => this.#requests.get(seed) ?? this.#draw(seed);

  /** Runs a seed with `run`. Returns the result of its follow-up if that fails, and otherwise the seed's own result. */
  readonly runSeed = async (seed: number, run: (request: PlanRequest) => Promise<SeedResult>): Promise<SeedResult> => {
    const drawn = this.requestFor(seed);
    const result = await run(drawn);
    // The second run must repeat the first up to the warning. Other patterns would time their faults differently if the
    // time limit changed.
    if (isFailing(result) || result.lostCommitAfter === undefined || drawn.quorumChurn === undefined) return result;
    // The liveness phase is left out, because it writes.
    const request = { ...drawn, timeLimit: result.lostCommitAfter, liveness: false, recoveryTime: undefined };
    const followUp = await run(request);
    if (!isFailing(followUp)) return result;
    this.#requests.set(seed, request);
    return followUp;
  };
}
