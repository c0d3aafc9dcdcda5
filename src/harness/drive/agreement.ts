/**
 * The last phase of a run: compares what the nodes hold for every key that was ever used, until they agree or their time
 * is over. Replicas that stay different are a finding where the claims promise agreement, and a figure in the report
 * elsewhere.
 */
import type { NodeId } from '../../core/ids.ts';
import { type Duration, type Instant, inSeconds, plus } from '../../core/time.ts';
import type { World } from '../../environments/environment.ts';
import type { Faults } from '../../environments/faults.ts';
import type { Test } from '../plan/plan.ts';
import type { Mark } from '../results/marks.ts';
import { agreesWithin, longestWait } from './converge-limit.ts';
import { type Converging, beginConverging } from './converging.ts';

export interface AgreementPlan {
  readonly test: Test;
  readonly nodes: readonly NodeId[];
  readonly keys: readonly string[];
  readonly world: Pick<World, 'now' | 'after'>;
  readonly faults: Pick<Faults, 'peek'>;
  /** Returns the time of the mark in the history. */
  readonly mark: (mark: Mark) => Instant;
  /** Whether every fault has healed, so that what the claims promise applies. */
  readonly mustAgree: boolean;
  /** Called when all nodes agree. */
  readonly done: () => void;
}

export class Agreement {
  readonly #plan: AgreementPlan;
  readonly #converging: Converging;

  constructor(plan: AgreementPlan) {
    this.#plan = plan;
    const { test, world } = plan;
    const until = plus(world.now(), longestWait);
    this.#converging = beginConverging({ ...plan, slowing: test.workload.peeks !== true, until });
  }

  /** To be called when `agreementLimit` has passed. Whether to wait longer, because a node still receives something new. */
  get goesOn(): boolean {
    return this.#converging.goesOn(this.#plan.world.now());
  }

  /** The finding, for people. Null if nothing is promised, or if the nodes did not all answer. */
  get complaint(): string | null {
    const { test, keys, mustAgree } = this.#plan;
    const within = mustAgree ? agreesWithin(test, keys.length) : null;
    const difference = this.#converging.difference();
    if (within === null || difference === null) return null;
    return `${inSeconds(within)} s after the last operation, the nodes still differ: ${difference}.`;
  }

  /** Moves the deadline by a time in which the harness itself stood still. */
  extend(by: Duration): void {
    this.#converging.extend(by);
  }

  stop(): void {
    this.#converging.stop();
  }
}
