/**
 * The last phase of a run: checks that the replicas converge. It compares every key that was ever used across all
 * nodes, until they agree or the deadline passes. Divergence is a finding if a claim guarantees agreement; otherwise it
 * is only a statistic in the report.
 */
import type { NodeId } from '../../core/ids.ts';
import { type Duration, type Instant, inSeconds, plus } from '../../core/time.ts';
import type { World } from '../../environments/environment.ts';
import type { Faults } from '../../environments/faults.ts';
import type { Test } from '../plan/plan.ts';
import type { Mark } from '../results/marks.ts';
import { agreesWithin, maxWait } from './converge-limit.ts';
import { type ReplicaPoller, pollReplicas } from './converging.ts';

export interface ConvergenceCheckOptions {
  readonly test: Test;
  readonly nodes: readonly NodeId[];
  readonly keys: readonly string[];
  readonly world: Pick<World, 'now' | 'after'>;
  readonly faults: Pick<Faults, 'peek'>;
  /** Appends a mark to the history and returns its time. */
  readonly mark: (mark: Mark) => Instant;
  /** Whether every fault has healed, so that the claims apply. */
  readonly mustAgree: boolean;
  /** Called when all nodes agree. */
  readonly done: () => void;
}

export class ConvergenceCheck {
  readonly #options: ConvergenceCheckOptions;
  readonly #poller: ReplicaPoller;

  constructor(options: ConvergenceCheckOptions) {
    this.#options = options;
    const { test, world } = options;
    const until = plus(world.now(), maxWait);
    this.#poller = pollReplicas({ ...options, backoff: test.workload.peeks !== true, until });
  }

  /** Whether to wait beyond `agreementLimit`, because a replica is still catching up. */
  get isCatchingUp(): boolean {
    return this.#poller.isCatchingUp(this.#options.world.now());
  }

  /** Describes the divergence. Null if the nodes agree, agreement is not guaranteed, or a node did not respond. */
  get divergence(): string | null {
    const { test, keys, mustAgree } = this.#options;
    const within = mustAgree ? agreesWithin(test, keys.length) : null;
    const difference = this.#poller.difference();
    if (within === null || difference === null) return null;
    return `${inSeconds(within)} s after the last operation, the nodes still differ: ${difference}.`;
  }

  /** Extends the deadline by the time for which the harness was stalled. */
  extend(by: Duration): void {
    this.#poller.extend(by);
  }

  stop(): void {
    this.#poller.stop();
  }
}
