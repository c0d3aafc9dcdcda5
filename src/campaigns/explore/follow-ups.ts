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
import { type SeedResult, isFailing } from '../seed-result.ts';

/** For each seed whose follow-up has failed, the fields in which that run's request differs from the drawn one. */
export type FollowUpChanges = Map<number, Partial<PlanRequest>>;

export class FollowUps {
  readonly #draw: (seed: number) => PlanRequest;
  readonly #allowsTours: boolean;
  readonly #changes: FollowUpChanges;

  /** `allowsTours` says whether the calibration run has measured two failovers, and the user has left liveness checks on. */
  constructor(draw: (seed: number) => PlanRequest, allowsTours = false, changes: FollowUpChanges = new Map()) {
    this.#changes = changes;
    this.#draw = draw;
    this.#allowsTours = allowsTours;
  }

  /** Returns the request that gives the seed's result. Saving, repeating and shrinking a failure must all use it. */
  readonly requestFor = (seed: number): PlanRequest => ({ ...this.#draw(seed), ...this.#changes.get(seed) });

  /** Runs a seed with `run`. Returns the result of its follow-up if that fails, and otherwise the seed's own result. */
  readonly runSeed = async (seed: number, run: (request: PlanRequest) => Promise<SeedResult>): Promise<SeedResult> => {
    // A resumed search may run a seed again whose follow-up has failed before.
    this.#changes.delete(seed);
    const drawn = this.#draw(seed);
    const result = await run(drawn);
    const changes = isFailing(result) ? null : this.#planFollowUp(drawn, result);
    if (changes === null) return result;
    const followUp = await run({ ...drawn, ...changes });
    if (!isFailing(followUp)) return result;
    this.#changes.set(seed, changes);
    return followUp;
  };

  #planFollowUp(
    drawn: PlanRequest,
    { lostCommitAfter, hasDifferingReplicas, leaderChanges }: SeedResult,
  ): Partial<PlanRequest> | null {
    // The second run must repeat the first up to the warning, and only quorum churn times its faults independently of the
    // time limit. The liveness phase is left out, because it writes.
    if (lostCommitAfter !== undefined && drawn.pattern?.name === 'churn')
      return { timeLimit: lostCommitAfter, liveness: false, recoveryTime: undefined, stallTime: undefined };
    // `liveness` gives a tour only to a run with partitions and a change of leader.
    const gainsTour = drawn.liveness !== true && drawn.nemesis?.includes('partition') === true && leaderChanges > 0;
    return hasDifferingReplicas && this.#allowsTours && gainsTour ? { liveness: true } : null;
  }
}
