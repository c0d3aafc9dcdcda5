/**
 * The restart policy of a Compose service. Some stores exit by design, for example when a peer is not up yet, and rely
 * on being restarted. The engine cannot do this during a run, because the harness must see every exit.
 */
import type { Circumstance } from '../../core/observed/exits.ts';
import { type Duration, milliseconds, nanoseconds, seconds } from '../../core/time.ts';
import type { RestartPolicy } from '../../protocol/compose-project.ts';

const minDelay = milliseconds(100);
const maxDelay = seconds(1);
/** A service that has not exited for this long has recovered. */
const minUptime = seconds(5);
const minCrashLoopExits = 3;

export interface ServiceExit {
  readonly at: number;
  readonly isSuccess: boolean;
  /** Whether a fault or the start of the cluster may be the reason. */
  readonly isExpected: boolean;
}

/** Returns the circumstances of an exit that a policy covers. `isReady` means that all nodes have become ready. */
export const policyCircumstances = (isNode: boolean, isReady: boolean): readonly Circumstance[] =>
  isReady && isNode ? ['restart-policy'] : ['restart-policy', isReady ? 'other-service' : 'first-start'];

export class Restarts {
  /** Whether the service stays down because it kept exiting without a reason for the whole start timeout. */
  isCrashLoop = false;
  readonly #policy: RestartPolicy;
  readonly #startTimeout: Duration;
  /** The exits since the service last recovered. */
  #loop: ServiceExit[] = [];
  /** The restarts that count toward the policy's limit. */
  #count = 0;
  #isRestarting = false;

  constructor(policy: RestartPolicy, startTimeout: Duration) {
    this.#policy = policy;
    this.#startTimeout = startTimeout;
  }

  /** Must be called at each start. As in Docker, a start that the policy did not cause resets the count. */
  onStart(): void {
    if (!this.#isRestarting) this.#count = 0;
    this.#isRestarting = false;
  }

  /** Returns the delay before the restart, or null if the service stays down. */
  decide(exit: ServiceExit): Duration | null {
    const { maxRestarts, afterSuccess } = this.#policy;
    if (this.#count++ >= maxRestarts || (exit.isSuccess && !afterSuccess)) return null;
    if (this.hasRecovered(exit.at)) this.#loop = [];
    this.#loop.push(exit);
    const [first = exit, ...later] = this.#unexplained;
    this.isCrashLoop = later.length + 1 >= minCrashLoopExits && exit.at - first.at >= this.#startTimeout;
    if (this.isCrashLoop) return null;
    this.#isRestarting = true;
    return nanoseconds(Math.min(maxDelay, minDelay * 2 ** (this.#loop.length - 1)));
  }

  hasRecovered(now: number): boolean {
    return now - (this.#loop.at(-1)?.at ?? -Infinity) >= minUptime;
  }

  /** Whether the service has exited repeatedly without a reason, and may still recover. */
  isLooping(now: number): boolean {
    return !this.isCrashLoop && !this.hasRecovered(now) && this.#unexplained.length > 1;
  }

  get #unexplained(): readonly ServiceExit[] {
    return this.#loop.slice(this.#loop.findLastIndex(({ isExpected }) => isExpected) + 1);
  }
}
