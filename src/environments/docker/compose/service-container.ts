/** The container of one Compose service: starts it, and waits for the conditions of `depends_on`. */
import { setTimeout as sleep } from 'node:timers/promises';
import type Docker from 'dockerode';
import { UsageError } from '../../../core/errors.ts';
import { pluralize } from '../../../core/format.ts';
import type { ComposeDependency, RestartPolicy } from '../../../protocol/compose-project.ts';
import type { Exit } from '../../real/exit.ts';
import { withLog } from '../../real/node-log.ts';
import type { Incarnation, NodeLauncher } from '../../real/real-node.ts';
import { withLikelyCause } from '../../stores/start-failure.ts';
import { ContainerLauncher, type ContainerOptions } from '../container-launcher.ts';
import { RestartingIncarnation } from './restart-policy.ts';

const pollIntervalMs = 100;

/** A container is in a crash loop if this many of its starts in a row were shorter than `minUptimeMs`. */
const crashLoopLength = 3;
/** The time after which Docker considers a start successful. */
const minUptimeMs = 10_000;

export class ServiceContainer implements NodeLauncher {
  readonly absence: string;
  readonly #title: string;
  readonly #options: ContainerOptions;
  readonly #launcher: ContainerLauncher;
  readonly #policy: RestartPolicy;
  #current: Incarnation | null = null;
  /** The exit of the current incarnation. */
  #exit: Exit | null = null;
  /** The exits that the restart policy covered. */
  readonly #restarts: { readonly at: number; readonly exit: Exit; readonly text: string }[] = [];

  /** `title` names the service in messages. */
  constructor(title: string, options: ContainerOptions, policy: RestartPolicy) {
    this.#title = title;
    this.#options = options;
    this.#launcher = new ContainerLauncher(options);
    this.#policy = policy;
    this.absence = this.#launcher.absence;
  }

  launch(incarnation: number, onRelaunch?: () => void): Incarnation {
    const onRestart = (exit: Exit): void => {
      this.#restarts.push({ at: performance.now(), exit, text: firstLine(this.#describe(exit)) });
      onRelaunch?.();
    };
    this.#exit = null;
    this.#current = new RestartingIncarnation(() => this.#launcher.launch(incarnation), this.#policy, onRestart);
    void this.#current.exited.then((exit) => (this.#exit = exit));
    return this.#current;
  }

  kill(): void {
    this.#current?.kill();
  }

  /** Describes in one line how the container failed. Null if it is running or has succeeded. */
  get failure(): string | null {
    return this.#exit === null || this.#exit.code === 0 ? null : firstLine(this.#describe(this.#exit));
  }

  /** Describes a job that has not finished, or a service that has failed. Returns null for any other container. */
  describeStuck(isJob: boolean): string | null {
    const exits = [...this.#restarts.map(({ exit }) => exit), ...(this.#exit === null ? [] : [this.#exit])];
    if (this.#current === null || exits.some(({ code }) => code === 0) || (!isJob && exits.length === 0)) return null;
    const sentence = isJob ? `The job ${this.#title} has not finished` : `The service ${this.#title} has exited`;
    return withLog(sentence, this.#options.folder, true);
  }

  /** Describes the restarts after an instant of `performance.now`, or returns null if there were none. */
  describeRestarts(since: number): string | null {
    const restarts = this.#restarts.filter(({ at }) => at >= since);
    const [first] = restarts;
    if (first === undefined) return null;
    return `The restart policy restarted ${this.#title} ${pluralize(restarts.length, 'time')}. ${first.text}`;
  }

  /**
   * Waits until the container has left a crash loop. If it keeps exiting for `withinMs`, returns a description of its
   * last exit.
   */
  async findCrashLoop(withinMs: number): Promise<string | null> {
    const [start, before] = [performance.now(), this.#restarts.length];
    while (performance.now() - (this.#restarts.at(-1)?.at ?? -Infinity) < minUptimeMs) {
      if (performance.now() - start > withinMs && this.#restarts.length - before >= crashLoopLength)
        return `${this.#title} keeps exiting after all faults were healed. ${this.#restarts.at(-1)?.text}`;
      await sleep(pollIntervalMs);
    }
    return null;
  }

  /**
   * Resolves to null when the condition holds, and to a message after the timeout, which starts with the container.
   * @throws UsageError if the container fails or is unhealthy.
   */
  async reach(
    condition: ComposeDependency['condition'],
    timeoutMs: number,
    signal: AbortSignal,
  ): Promise<string | null> {
    while (this.#current === null) await sleep(pollIntervalMs, null, { signal });
    await this.#current.started;
    if (condition === 'service_started') return null;
    const deadline = performance.now() + timeoutMs;
    const isJob = condition === 'service_completed_successfully';
    for (;;) {
      if (isJob && [this.#exit, ...this.#restarts.map(({ exit }) => exit)].some((exit) => exit?.code === 0))
        return null;
      if (this.#exit !== null) throw this.#startError(this.#exit);
      const { State: state } = await this.#options.container().inspect();
      if (!isJob && this.#isHealthy(state)) return null;
      if (performance.now() > deadline) {
        this.requireNoFailure();
        const late = `${this.#title} did not ${isJob ? 'finish' : 'become healthy'} within ${timeoutMs / 1000} s (startWithin)`;
        return withLog(late + describeHealthCheck(state), this.#options.folder, true);
      }
      await sleep(pollIntervalMs, null, { signal });
    }
  }

  /** @throws UsageError if the container has failed, or has just been restarted after a failure. */
  requireNoFailure(): void {
    const exit = this.#exit ?? this.#restarts.findLast(({ at }) => performance.now() - at < minUptimeMs)?.exit;
    if (exit !== undefined && exit.code !== 0) throw this.#startError(exit);
  }

  #startError(exit: Exit): UsageError {
    const text = this.#describe(exit);
    return new UsageError(withLikelyCause(this.#title, text, { isCompose: true }) ?? text);
  }

  #isHealthy(state: State): boolean {
    if (!state.Running) return false;
    if (!state.Health?.Status)
      throw new UsageError(`A service waits for ${this.#title} to be healthy, but it has no healthcheck. Add one.`);
    if (state.Health.Status !== 'unhealthy') return state.Health.Status === 'healthy';
    throw new UsageError(
      withLog(`${this.#title} is unhealthy${describeHealthCheck(state)}`, this.#options.folder, true),
    );
  }

  #describe({ code, how, isExplained }: Exit): string {
    return withLog(`${this.#title} ${code === 0 ? 'exited with code 0' : how}`, this.#options.folder, isExplained);
  }
}

type State = Docker.ContainerInspectInfo['State'];

function describeHealthCheck({ Health: health }: State): string {
  const last = health?.Log?.at(-1);
  if (last === undefined) return '';
  const output = last.Output.trim().split('\n').at(-1) ?? '';
  return `: its health check exited with code ${last.ExitCode}${output === '' ? '' : ` and printed ${JSON.stringify(output)}`}`;
}

export const firstLine = (text: string): string => text.replace(/\n.*/s, '');
