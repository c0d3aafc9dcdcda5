/** Applies the restart policy of a Compose service, and detects crash loops. */
import { pluralize } from '../../core/format.ts';
import { type Duration, milliseconds, nanoseconds, seconds } from '../../core/time.ts';
import type { RestartPolicy } from '../../protocol/compose-project.ts';

const minDelay = milliseconds(100);
const maxDelay = seconds(1);
/** A service that has not exited for this long has recovered. */
const minUptime = seconds(5);
/** A service that keeps exiting for this long without a reason is no longer restarted. */
const maxLoopTime = seconds(10);

export interface ServiceExit {
  readonly at: number;
  readonly isSuccess: boolean;
  /** Whether a fault or the start of the cluster may be the reason. */
  readonly isExpected: boolean;
  readonly text: string;
}

export class Restarts {
  readonly #policy: RestartPolicy;
  readonly #exits: ServiceExit[] = [];
  /** The exits since the service last recovered. */
  #loop: ServiceExit[] = [];

  constructor(policy: RestartPolicy) {
    this.#policy = policy;
  }

  /** Returns the delay before the restart, or null if the service stays down. */
  decide(exit: ServiceExit): Duration | null {
    const { maxRestarts, afterSuccess } = this.#policy;
    if (this.#exits.length >= maxRestarts || (exit.isSuccess && !afterSuccess)) return null;
    if (this.#hasRecovered(exit.at)) this.#loop = [];
    this.#loop.push(exit);
    const unexplained = this.#loop[this.#loop.findLastIndex(({ isExpected }) => isExpected) + 1];
    if (unexplained !== undefined && exit.at - unexplained.at >= maxLoopTime) return null;
    this.#exits.push(exit);
    return nanoseconds(Math.min(maxDelay, minDelay * 2 ** (this.#loop.length - 1)));
  }

  /** Whether the service has exited repeatedly without a reason, and has not recovered yet. */
  isLooping(now: number): boolean {
    return !this.#hasRecovered(now) && this.#loop.filter(({ isExpected }) => !isExpected).length > 1;
  }

  /** Returns a warning about the restarts since a time, if there were any. */
  describe(name: string, since: number): readonly string[] {
    const exits = this.#exits.filter(({ at }) => at >= since);
    const reason = exits[0]?.text.split(/\.? ?\n|\. /, 1)[0];
    return reason === undefined
      ? []
      : [`The restart policy restarted ${name} ${pluralize(exits.length, 'time')}. ${reason}.`];
  }

  #hasRecovered(now: number): boolean {
    return now - (this.#loop.at(-1)?.at ?? -Infinity) >= minUptime;
  }
}
