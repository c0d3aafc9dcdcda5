/**
 * Detects crash loops while a store starts, in containers, in simulation and on Kubernetes. A service may keep exiting
 * until its database is ready, so a crash loop fails the start only if it continues after the other services listen on
 * their ports.
 *
 * The class acts only when a service exits. It sets no timers, and so has no effect on the trace of a simulation.
 */
import { StartupError } from '../../core/errors.ts';
import { type Duration, inSeconds, seconds } from '../../core/time.ts';
import { waitingFor } from '../../core/waits.ts';
import { type Member, isJob } from '../../protocol/members.ts';
import { membersOf } from '../../protocol/store-accessors.ts';
import type { StoreSystem } from '../../protocol/system.ts';
import { findCrash, quotedLogLines } from '../crash-excerpt.ts';
import { quoteCause, withOutput } from '../program-error.ts';
import { isIdle } from './processes.ts';
import { NodeStartError, isTimeout } from './start-failure.ts';

export interface StartExit {
  readonly code: number | null;
  /** Completes the sentence "api ...": `exited with code 1`. */
  readonly how: string;
  /** The end of the log. It may include the output of earlier starts. */
  readonly log: string;
  /** The number of exits so far, if the environment counts them. */
  readonly count?: number;
  /** Whether the service stays down, because its policy allows no further restart. */
  readonly isFinal?: boolean;
}

/** The state of a service at one moment. */
export type Activity =
  /** It has not started yet, or has ended for good. */
  | { readonly kind: 'down' }
  | { readonly kind: 'listening' }
  /** It waits for the result of its health check. */
  | { readonly kind: 'starting' }
  /** It runs, and is not known to listen. */
  | { readonly kind: 'silent'; readonly processes: readonly string[] };

interface Options {
  /** The start timeout that the user has set, as with `--timing start=60s`. */
  readonly start: Duration | undefined;
  /** Returns the time in nanoseconds. */
  readonly now: () => number;
  /** Whether the services run only for discovery, so that it is still unknown which of them serve clients. */
  readonly isDiscovery?: boolean;
  /** Whether the service waits for a delayed restart. Needed only if such a delay can be long. */
  readonly isBackingOff?: (name: string) => boolean;
}

interface Loop extends StartExit {
  readonly count: number;
  /** The output since the previous exit. */
  readonly output: string;
  /** The time at which the service counts as recovered, unless it has exited again by then. */
  readonly recoversAt: number;
  readonly at: number;
}

export class CrashLoopError extends StartupError {}

const minLimit = seconds(30);
const minUptime = seconds(10);
const minExits = 2;

export class CrashLoops implements Disposable {
  isClosed = false;
  readonly #system: StoreSystem;
  readonly #services: readonly Member[];
  readonly #options: Options;
  readonly #limit: Duration;
  readonly #loops = new Map<string, Loop>();
  /** How often each service has exited with code 0. A database may do that once, after it has initialized its data. */
  readonly #successes = new Map<string, number>();
  readonly #lastExits = new Map<string, StartExit>();
  readonly #waits = new Map<string, Disposable>();
  /** The services that exited again after the time limit. */
  readonly #overdue = new Set<string>();
  /** The services that a crash loop may be waiting for. */
  #awaited: readonly string[] = [];
  /**
   * The start of the time limit for crash loops, and the services that were listening at that time. The limit starts
   * once `#awaited` is empty, and restarts whenever another service starts to listen.
   */
  #settled: { readonly listening: readonly string[]; readonly since: number } | null = null;

  constructor(system: StoreSystem, options: Options) {
    this.#system = system;
    this.#services = membersOf(system);
    this.#options = options;
    this.#limit = Math.max(minLimit, options.start ?? 0, system.declaredStartWithin ?? 0) as Duration;
  }

  /**
   * Records an exit, and must be called for each one. Returns true if the service is in a crash loop, in which case the
   * caller must call `judge` next.
   */
  record(name: string, exit: StartExit): boolean {
    if (this.isClosed) return false;
    const at = this.#options.now();
    const last = this.#loops.get(name);
    this.#lastExits.set(name, exit);
    // A one-shot service has done its work, even if its policy runs it again.
    const isDone = exit.code === 0 && !this.#servesClients(this.#named(name));
    if (isDone) this.#successes.set(name, (this.#successes.get(name) ?? 0) + 1);
    if (isDone || exit.isFinal === true) {
      this.#loops.delete(name);
      return false;
    }
    const isAppended = last !== undefined && exit.log.length > last.log.length && exit.log.startsWith(last.log);
    this.#loops.set(name, {
      ...exit,
      at,
      count: exit.count ?? (last?.count ?? 0) + 1,
      output: isAppended ? exit.log.slice(last.log.length) : exit.log,
      recoversAt: at + Math.max(minUptime, 2 * (at - (last?.at ?? at))),
    });
    if (!this.isLooping(name)) return false;
    const describe = (): string | null =>
      this.isLooping(name) ? `${name} to stay up: ${this.#summarize(name)}` : null;
    if (!this.#waits.has(name)) this.#waits.set(name, waitingFor(describe, 'problem'));
    return true;
  }

  /** Decides whether the crash loop of `name` has lasted too long. `activities` are in the order of the services. */
  judge(name: string, activities: readonly Activity[]): void {
    const names = (test: (one: Member, activity: Activity) => boolean): readonly string[] =>
      this.#services.flatMap((one, index) =>
        !this.isLooping(one.name) && test(one, activities[index] as Activity) ? one.name : [],
      );
    const now = this.#options.now();
    const listening = names((_, { kind }) => kind === 'listening');
    this.#awaited = names((one, activity) => this.#isAwaited(one, activity));
    if (this.#awaited.length > 0 || listening.some((one) => this.#settled?.listening.includes(one) !== true)) {
      this.#settled = null;
      this.#overdue.clear();
    }
    if (this.#awaited.length > 0) return;
    this.#settled ??= { listening, since: now };
    if (now - this.#settled.since >= this.#limit) this.#overdue.add(name);
  }

  isLooping(name: string): boolean {
    const loop = this.#loops.get(name);
    const { now, isBackingOff } = this.#options;
    if (this.isClosed || loop === undefined || loop.count < minExits) return false;
    return now() < loop.recoversAt || isBackingOff?.(name) === true;
  }

  /** Returns a phrase such as `exited with code 0; its last line was "done"`, if the service has exited. */
  describeExit(name: string): string | undefined {
    const exit = this.#lastExits.get(name);
    return exit && `${exit.how}; ${describeOutput(exit.log)}`;
  }

  /**
   * Whether the service is in a crash loop, and all current crash loops have exceeded the time limit. The other loops
   * matter because a service that is still within its limit may recover and unblock this one.
   */
  isOverdue(name: string): boolean {
    return (
      this.isLooping(name) && [...this.#loops.keys()].every((one) => this.#overdue.has(one) || !this.isLooping(one))
    );
  }

  /** @throws CrashLoopError if a service that the start needs has been in a crash loop for too long. */
  requireNoneOverdue(): void {
    if (this.#services.some((one) => this.isOverdue(one.name) && this.#isNeeded(one))) throw this.toError();
  }

  /**
   * Returns the crash loop error if `error` is the start timeout of a node in a crash loop, and `error` otherwise. The
   * timeout's message would mislead, because its advice assumes that the node is running.
   */
  explain(error: Error): Error {
    const { failure } = error.cause instanceof NodeStartError ? error.cause : {};
    const service = this.#services.find(({ node }) => node === failure?.node);
    return failure && service && isTimeout(failure.problem) && this.isLooping(service.name) ? this.toError() : error;
  }

  /** Describes all crash loops, of which there must be at least one. `details` are printed before the advice. */
  toError(details: readonly string[] = []): CrashLoopError {
    const looping = [...this.#loops].filter(([name]) => this.isLooping(name));
    const lines = looping.map(([name, { count, how, output }]) => {
      const text = withOutput(`${name} exited ${count} times during the start. It last ${how}`, output);
      const crash = findCrash(output, quotedLogLines);
      const isOnlyCause = crash.lines.length === 1 && crash.lines[0]?.trim() === crash.cause;
      return isOnlyCause ? text.replace(/\n.*/s, '') : text;
    });
    const names = looping.map(([name]) => name);
    const limit = inSeconds(this.#limit);
    const advice = names.some((name) => this.isOverdue(name))
      ? `${names.join(' and ')} ${names.length === 1 ? 'was' : 'were'} still exiting after ${limit} s. Fix the cause, or allow more time with startWithin or --timing start=${4 * limit}s.`
      : this.#awaited.length > 0
        ? `${names.join(' and ')} may be waiting for ${this.#awaited.join(' and ')}, which ${this.#awaited.length === 1 ? 'is' : 'are'} not ready.`
        : 'Fix the cause of the exits.';
    return new CrashLoopError([...lines, ...details, advice].join('\n'));
  }

  /** Must be called when the start has ended. Later calls of `record` have no effect. */
  [Symbol.dispose](): void {
    this.isClosed = true;
    for (const wait of this.#waits.values()) wait[Symbol.dispose]();
  }

  #summarize(name: string): string {
    const { count, output } = this.#loops.get(name) as Loop;
    return `it has exited ${count} times; ${describeOutput(output)}`;
  }

  /**
   * Whether a looping service may be waiting for `service`. That includes any service that is busy but does not listen,
   * because it may be a slow database or a migration.
   */
  #isAwaited(service: Member, activity: Activity): boolean {
    if ((this.#successes.get(service.name) ?? 0) >= minExits) return false;
    if (activity.kind !== 'silent') return activity.kind === 'starting';
    return !isIdle(activity);
  }

  /** Whether a node or a job needs the service. The recursion ends because Compose rejects cycles. */
  #isNeeded(service: Member): boolean {
    if (service.node !== null || isJob(service, this.#services)) return true;
    return this.#services.some(
      (one) => one.dependencies.some((dependency) => dependency.service === service.name) && this.#isNeeded(one),
    );
  }

  /** Whether clients send operations to the service. Always false during a discovery. */
  #servesClients({ node }: Member): boolean {
    return node !== null && this.#options.isDiscovery !== true && this.#system.servesClients?.(node) !== false;
  }

  #named(name: string): Member {
    return this.#services.find((one) => one.name === name) as Member;
  }
}

function describeOutput(output: string): string {
  const line = quoteCause(findCrash(output, quotedLogLines));
  return line === '' ? 'it printed nothing' : `its last line was "${line}"`;
}
