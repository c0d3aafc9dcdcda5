/**
 * Follows up on seeds that have nearly shown a bug, by running them again with another ending:
 *
 * - If a leader overwrites a committed entry, later writes to the same key usually hide the loss before any client reads
 *   it, and the seed passes with a warning. The second run ends its main phase at the warning, so that the final reads
 *   come next.
 * - If the replicas of a store differ at the end, clients do not notice while a node with the right values leads. The
 *   second run has a tour (see tour.ts), which reads the differing keys from each leader in turn.
 */
import type { PlanRequest } from '../../run/plan/expand.ts';
import { type SeedResult, isFailing } from '../seeds/seed-result.ts';

export class FollowUps {
  readonly #draw: (seed: number) => PlanRequest;
  readonly #failsOver: boolean;
  /** The requests of the follow-ups that have failed, by seed. */
  readonly #requests = new Map<number, PlanRequest>();

  /** `failsOver` says whether the system has been seen to serve while a minority is down. */
  constructor(draw: (seed: number) => PlanRequest, failsOver = false) {
    this.#draw = draw;
    this.#failsOver = failsOver;
  }

  /** Returns the request that gives the seed's result. Saving, repeating and shrinking a failure must all use it. */
  readonly requestFor = (seed: number): PlanRequest => this.#requests.get(seed) ?? this.#draw(seed);

  /** Runs a seed with `run`. Returns the result of its follow-up if that fails, and otherwise the seed's own result. */
  readonly runSeed = async (seed: number, run: (request: PlanRequest) => Promise<SeedResult>): Promise<SeedResult> => {
    const drawn = this.requestFor(seed);
    const result = await run(drawn);
    const request = isFailing(result) ? null : this.#planFollowUp(drawn, result);
    if (request === null) return result;
    const followUp = await run(request);
    if (!isFailing(followUp)) return result;
    this.#requests.set(seed, request);
    return followUp;
  };

  #planFollowUp(drawn: PlanRequest, { lostCommitAfter, hasDifferingReplicas }: SeedResult): PlanRequest | null {
    // The second run must repeat the first up to the warning, and only quorum churn times its faults independently of the
    // time limit. The liveness phase is left out, because it writes.
    if (lostCommitAfter !== undefined && drawn.quorumChurn !== undefined)
      return { ...drawn, timeLimit: lostCommitAfter, liveness: false, recoveryTime: undefined };
    // A run with `liveness` has a tour, if the store and the nemeses allow one.
    return hasDifferingReplicas && this.#failsOver && drawn.liveness !== true ? { ...drawn, liveness: true } : null;
  }
}
