/**
 * How slow a store is, and every deadline that follows from that. Each deadline has a floor that suits a fast store, and
 * grows with the times that a run measures or the user gives. docs/reference/store-reference.md describes the same rules.
 */
import { type Duration, nanoseconds, seconds } from '../core/time.ts';

/** A time is missing until it is known. */
export interface Timing {
  /** From starting the first node until all nodes are ready. */
  readonly start?: Duration;
  /** The median time of the slowest kind of call, without faults. Connecting counts as a kind of call. */
  readonly latency?: Duration;
  /** From losing the leader until another node leads. Null if no node takes over. */
  readonly failover?: Duration | null;
  /** From healing the last fault until all nodes are ready and writes succeed. */
  readonly restart?: Duration;
}

export const timingNames = ['start', 'latency', 'failover', 'restart'] as const;

export interface Deadlines {
  /** For one attempt of a call. */
  readonly call: Duration;
  /** For a status request. */
  readonly poll: Duration;
  /** For an admin function or `afterRestart`. */
  readonly hook: Duration;
  /** For the cluster to become ready after all faults have healed. */
  readonly recovery: Duration;
  /** The longest time without faults in which no call needs to succeed. */
  readonly outage: Duration;
  /** The shortest mean length of a fault, and of the pause after it, that lets the store react. May be 0. */
  readonly interval: Duration;
}

export const minCallTimeout: Duration = seconds(1);
export const maxCallTimeout: Duration = seconds(10);
/** How long a fault may be held to observe a failover. Patroni and Sentinel take 30 to 40 s with their defaults. */
export const maxFailoverWait: Duration = seconds(60);
export const maxRecovery: Duration = seconds(600);
/** How long Kubernetes may take to stop a pod or to restart it. The kubelet's back-off reaches five minutes. */
export const maxPodRestart: Duration = seconds(600);

const clamp = (min: Duration, max: Duration, ...times: readonly number[]): Duration =>
  nanoseconds(Math.ceil(Math.min(max, Math.max(min, ...times))));

export function deadlinesOf(timing: Timing): Deadlines {
  const [start, latency, failover, restart] = [timing.start, timing.latency, timing.failover, timing.restart].map(
    (time) => time ?? 0,
  ) as [number, number, number, number];
  const call = clamp(minCallTimeout, maxCallTimeout, 5 * latency);
  return {
    call,
    poll: clamp(call, maxCallTimeout, start / 20),
    hook: clamp(seconds(10), maxRecovery, 10 * call, failover, restart),
    recovery: clamp(seconds(15), maxRecovery, 2 * start, 3 * failover, 3 * restart),
    outage: nanoseconds(Math.max(seconds(10), 3 * failover, 2 * restart)),
    interval: nanoseconds(Math.max(2 * failover, restart)),
  };
}

/** The timeout of a request that has been failing for `waited`. A store that is slower than expected thus gets through. */
export const retryTimeout = (waited: number): Duration => clamp(minCallTimeout, maxCallTimeout, waited / 5);

/** Rounds up to two significant digits, so that a command line can state the time exactly. */
export function roundTime(time: number): Duration {
  const unit = 10 ** Math.max(6, Math.floor(Math.log10(time)) - 1);
  return nanoseconds(Math.max(1, Math.ceil(time / unit)) * unit);
}

/** The timing of the store during one run. The environment and the driver both record in it and read from it. */
export class StoreTiming {
  readonly #given: Timing;
  #current: Timing;
  #deadlines: Deadlines;

  /** Measurements never replace the `given` times. */
  constructor(given: Timing) {
    this.#given = this.#current = given;
    this.#deadlines = deadlinesOf(given);
  }

  get current(): Timing {
    return this.#current;
  }

  get deadlines(): Deadlines {
    return this.#deadlines;
  }

  isGiven(name: keyof Timing): boolean {
    return this.#given[name] !== undefined;
  }

  record(name: keyof Timing, time: number | null): void {
    const value = time === null ? null : roundTime(time);
    if (this.isGiven(name) || this.#current[name] === value) return;
    this.#current = { ...this.#current, [name]: value };
    this.#deadlines = deadlinesOf(this.#current);
  }
}
