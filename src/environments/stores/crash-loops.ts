/**
 * Watches for services that keep exiting during a start, in containers, in simulation and on Kubernetes. A service may
 * restart until its database is ready, so a crash loop ends the start only if it continues after the others listen.
 *
 * The class acts only when a service exits. It sets no timers, and so has no effect on the trace of a simulation.
 */
import { StartupError } from '../../core/errors.ts';
import { type Duration, inSeconds, seconds } from '../../core/time.ts';
import { waitingFor } from '../../core/waits.ts';
import { type ComposeService, isJob } from '../../protocol/compose-project.ts';
import type { ServiceSystem } from '../../protocol/system.ts';
import { findCrash } from '../crash-excerpt.ts';
import { quoteCause, quotedLogLines, withOutput } from '../program-error.ts';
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
  /** The time that the user has given for the start. */
  readonly start: Duration | undefined;
  /** Returns the time in nanoseconds. */
  readonly now: () => number;
  /** Whether the service waits for a delayed restart. Needed only if such a delay can be long. */
  readonly isBackingOff?: (name: string) => boolean;
}

interface Loop extends StartExit {
  readonly count: number;
  /** The output since the previous exit. */
  readonly output: string;
  /** The service counts as recovered if it has not exited again by `recoversAt`. */
  readonly recoversAt: number;
  readonly at: number;
}

export class CrashLoopError extends StartupError {}

const minLimit = seconds(30);
const minUptime = seconds(10);
const minExits = 2;

export class CrashLoops implements Disposable {
  isClosed = false;
  readonly #system: ServiceSystem;
  readonly #services: readonly ComposeService[];
  readonly #options: Options;
  readonly #limit: Duration;
  readonly #loops = new Map<string, Loop>();
  /** How often each service has exited with code 0. A database may do that once, after it has initialized its data. */
  readonly #successes = new Map<string, number>();
  readonly #waits = new Map<string, Disposable>();
  /** The services that have still exited after the limit. */
  readonly #overdue = new Set<string>();
  /** The services that a crash loop may be waiting for. */
  #awaited: readonly string[] = [];
  /** The names of the listening services, and since when no service has been awaited or has started to listen. */
  #settled: { readonly listening: readonly string[]; readonly since: number } | null = null;

  constructor(system: ServiceSystem, options: Options) {
    this.#system = system;
    this.#services = system.project?.services ?? [];
    this.#options = options;
    this.#limit = Math.max(minLimit, options.start ?? 0) as Duration;
  }

  /** Must be called at each exit. Returns true if the service is in a crash loop, and `judge` must be called next. */
  record(name: string, exit: StartExit): boolean {
    if (this.isClosed) return false;
    const [at, last] = [this.#options.now(), this.#loops.get(name)];
    // A one-shot service has done its work, even if its policy runs it again.
    if (exit.code === 0 && !this.#servesClients(this.#named(name))) {
      this.#successes.set(name, (this.#successes.get(name) ?? 0) + 1);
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
    const names = (test: (one: ComposeService, activity: Activity) => boolean): readonly string[] =>
      this.#services.flatMap((one, index) =>
        !this.isLooping(one.name) && test(one, activities[index] as Activity) ? one.name : [],
      );
    const [now, listening] = [this.#options.now(), names((_, { kind }) => kind === 'listening')];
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
    const [loop, { now, isBackingOff }] = [this.#loops.get(name), this.#options];
    if (this.isClosed || loop === undefined || loop.count < minExits) return false;
    return now() < loop.recoversAt || isBackingOff?.(name) === true;
  }

  /** All crash loops must have lasted too long, because one service may recover, and the others may be waiting for it. */
  isOverdue(name: string): boolean {
    return (
      this.isLooping(name) && [...this.#loops.keys()].every((one) => this.#overdue.has(one) || !this.isLooping(one))
    );
  }

  /** @throws CrashLoopError if the start cannot succeed without a service whose crash loop has lasted too long. */
  requireNoneOverdue(): void {
    if (this.#services.some((one) => this.isOverdue(one.name) && this.#isNeeded(one))) throw this.toError();
  }

  /** Replaces the error of a node that has timed out in a crash loop, because its advice assumes a running node. */
  explain(error: Error): Error {
    const { failure } = error.cause instanceof NodeStartError ? error.cause : {};
    const service = this.#services.find(({ node }) => node === failure?.node);
    return failure && service && isTimeout(failure.problem) && this.isLooping(service.name) ? this.toError() : error;
  }

  /** Describes all crash loops, of which there must be at least one. */
  toError(): CrashLoopError {
    const looping = [...this.#loops].filter(([name]) => this.isLooping(name));
    const lines = looping.map(([name, { count, how, output }]) =>
      withOutput(`${name} keeps exiting (${count} times so far). It last ${how}`, output),
    );
    const limit = inSeconds(this.#limit);
    const advice = looping.some(([name]) => this.isOverdue(name))
      ? `The exits continued for ${limit} s after the other services had started. Fix their cause, or add --timing start=${4 * limit}s if the start needs more time.`
      : this.#awaited.length > 0
        ? `The cause may be that ${this.#awaited.join(' and ')} did not become ready in time.`
        : 'Fix the cause of the exits.';
    return new CrashLoopError([...lines, advice].join('\n'));
  }

  /** Must be called when the start has ended. Later calls of `record` have no effect. */
  [Symbol.dispose](): void {
    this.isClosed = true;
    for (const wait of this.#waits.values()) wait[Symbol.dispose]();
  }

  #summarize(name: string): string {
    const { count, output } = this.#loops.get(name) as Loop;
    const line = quoteCause(findCrash(output, quotedLogLines));
    return `it has exited ${count} times, ${line === '' ? 'without any output' : `last with "${line}"`}`;
  }

  /** In doubt, a service that does not listen is awaited, because it may be a database that starts slowly. */
  #isAwaited(service: ComposeService, activity: Activity): boolean {
    if ((this.#successes.get(service.name) ?? 0) >= minExits) return false;
    if (activity.kind !== 'silent') return activity.kind === 'starting';
    return !isIdle(activity) && !this.#isWorker(service);
  }

  /**
   * A worker declares no port, and runs another command in the image of a looping service. It must also be missing from
   * every `depends_on`, which means something only if one of the two services has that field.
   */
  #isWorker(service: ComposeService): boolean {
    if (service.ports.length > 0 || this.#servesClients(service) || isJob(service, this.#services)) return false;
    return (
      this.#listDependents(service).length === 0 &&
      this.#services.some(
        (other) =>
          this.isLooping(other.name) &&
          other.origin === service.origin &&
          commandOf(other) !== commandOf(service) &&
          other.dependencies.length + service.dependencies.length > 0,
      )
    );
  }

  /** Compose has rejected cyclic dependencies. */
  #isNeeded(service: ComposeService): boolean {
    if (service.node !== null || isJob(service, this.#services)) return true;
    return this.#listDependents(service).some((one) => this.#isNeeded(one));
  }

  #listDependents({ name }: ComposeService): readonly ComposeService[] {
    return this.#services.filter(({ dependencies }) => dependencies.some(({ service }) => service === name));
  }

  /** False for all services during a discovery. */
  #servesClients({ node }: ComposeService): boolean {
    return node !== null && this.#system.project?.open === undefined && this.#system.servesClients?.(node) !== false;
  }

  #named(name: string): ComposeService {
    return this.#services.find((one) => one.name === name) as ComposeService;
  }
}

/** Returns the command line that the Compose file gives, which is empty if the image decides it. */
export const commandOf = ({ entrypoint, command }: ComposeService): string =>
  [...(entrypoint ?? []), ...(command ?? [])].join(' ');
