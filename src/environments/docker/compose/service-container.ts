/** The container of one Compose service: starts it, and waits for the conditions of `depends_on`. */
import { text as readText } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import type Docker from 'dockerode';
import { UsageError } from '../../../core/errors.ts';
import { type Duration, milliseconds } from '../../../core/time.ts';
import type { Dependency } from '../../../protocol/members.ts';
import { parseSockets } from '../../discovery/sockets.ts';
import { withTimeout } from '../../os/timeouts.ts';
import type { Exit } from '../../real/exit.ts';
import { readLog, withLog } from '../../real/node-log.ts';
import type { Incarnation, NodeLauncher } from '../../real/real-node.ts';
import type { Restarts } from '../../stores/compose-restarts.ts';
import type { Activity, StartExit } from '../../stores/crash-loops.ts';
import { StoreStartError } from '../../stores/store-start.ts';
import { classifyExit, describeLikelyCause, describeProblem } from '../../stores/start-failure.ts';
import { ContainerLauncher, type ContainerOptions } from '../container-launcher.ts';
import type { Sidecar } from '../sidecar/sidecar.ts';
import { RestartingIncarnation } from './restarting-incarnation.ts';

const pollIntervalMs = 100;
const socketsTimeoutMs = 5_000;

export const now = (): number => milliseconds(performance.now());

export class ServiceContainer implements NodeLauncher {
  readonly absence: string;
  readonly #title: string;
  readonly #options: ContainerOptions;
  readonly #launcher: ContainerLauncher;
  readonly #restarts: Restarts;
  readonly #onExit: (exit: StartExit) => void;
  #current: Incarnation | null = null;
  /** The exit of the current incarnation. */
  #exit: Exit | null = null;
  /** The exits that the restart policy covered. */
  readonly #covered: Exit[] = [];
  /** Until the run has ended, a fault may explain any exit. */
  #hasRunEnded = false;

  /** `title` names the service in messages. `onExit` is called whenever the container exits by itself. */
  constructor(title: string, options: ContainerOptions, restarts: Restarts, onExit: (exit: StartExit) => void) {
    this.#onExit = onExit;
    this.#title = title;
    this.#options = options;
    this.#launcher = new ContainerLauncher(options);
    this.#restarts = restarts;
    this.absence = this.#launcher.absence;
  }

  launch(incarnation: number, onRelaunch?: () => void): Incarnation {
    const launch = (): Incarnation => {
      this.#restarts.onStart();
      return this.#launcher.launch(incarnation);
    };
    this.#exit = null;
    this.#current = new RestartingIncarnation(launch, (exit) => this.#decide(exit, onRelaunch));
    void this.#current.exited.then((exit) => (this.#exit = exit));
    return this.#current;
  }

  #decide(exit: Exit, onRelaunch?: () => void): Duration | Exit {
    const { code } = exit;
    const delay = this.#restarts.decide({ at: now(), isSuccess: code === 0, isExpected: !this.#hasRunEnded });
    this.#onExit({ code, how: describeHow(exit), log: readLog(this.#options.folder) ?? '', isFinal: delay === null });
    if (this.#restarts.isCrashLoop)
      return { code, how: `keeps exiting after all faults were healed. It ${describeHow(exit)}` };
    if (delay === null) return exit;
    this.#covered.push(exit);
    onRelaunch?.();
    return delay;
  }

  kill(): void {
    this.#current?.kill();
  }

  /** A container has `finished` once it has exited with code 0, even if its policy restarts it. */
  get state(): 'waiting' | 'running' | 'finished' | 'failed' {
    if (this.#current === null) return 'waiting';
    if ((this.#exit ?? this.#covered.at(-1))?.code === 0) return 'finished';
    return this.#exit === null ? 'running' : 'failed';
  }

  /**
   * Whether the container is still waiting for a dependency or for the result of its health check. A job is pending
   * until it exits.
   */
  async isPending(isJob: boolean): Promise<boolean> {
    if (this.state !== 'running' || isJob) return this.state === 'waiting' || this.state === 'running';
    const details = await this.#options
      .container()
      .inspect()
      .catch(() => null);
    return details === null || details.State.Health?.Status === 'starting';
  }

  /**
   * Returns whether the container is down, starting, listening or silent. Without a `sidecar`, its sockets can be
   * read only if its image has `cat`.
   */
  async readActivity(sidecar?: Pick<Sidecar, 'sockets'>): Promise<Activity> {
    if (this.#current === null || this.#exit !== null) return { kind: 'down' };
    const details = await this.#options.container().inspect();
    const health = details.State.Health?.Status;
    if (health === 'starting') return { kind: 'starting' };
    const sockets = await withTimeout(
      socketsTimeoutMs,
      (sidecar?.sockets() ?? this.#readSockets()).catch(() => null),
    );
    if (health === 'healthy' || parseSockets(sockets ?? '').listening.length > 0) return { kind: 'listening' };
    return { kind: 'silent', processes: await this.listProcesses() };
  }

  async #readSockets(): Promise<string> {
    const command = { Cmd: ['cat', '/proc/net/tcp', '/proc/net/tcp6'], AttachStdout: true, Tty: true };
    const exec = await this.#options.container().exec(command);
    return await readText(await exec.start({ Tty: true }));
  }

  /** Returns the command lines of the container's processes, or none if the engine cannot list them. */
  async listProcesses(): Promise<readonly string[]> {
    const top = this.#options.container().top() as Promise<{
      readonly Processes: readonly (readonly string[])[] | null;
    }>;
    return (await top.catch(() => null))?.Processes?.map((columns) => columns.at(-1) ?? '') ?? [];
  }

  /** Describes in one line how the container failed. Null if it is running or has succeeded. */
  get failure(): string | null {
    return this.#exit === null || this.#exit.code === 0 ? null : firstLine(this.#describe(this.#exit));
  }

  /** Describes a job that has not finished, or a service that has failed. Returns null for any other container. */
  describeStuck(isJob: boolean): string | null {
    const exits = [...this.#covered, ...(this.#exit === null ? [] : [this.#exit])];
    if (this.#current === null || exits.some(({ code }) => code === 0) || (!isJob && exits.length === 0)) return null;
    const sentence = isJob ? `The job ${this.#title} has not finished` : `The service ${this.#title} has exited`;
    return withLog(sentence, this.#options.folder, true);
  }

  /** Waits until the container has recovered or stays down. */
  async awaitRestarts(): Promise<void> {
    this.#hasRunEnded = true;
    while (this.#exit === null && !this.#restarts.hasRecovered(now())) await sleep(pollIntervalMs);
  }

  /**
   * Resolves to null when the condition holds, and to a message after the timeout, which starts with the container.
   * @throws UsageError if the container fails or is unhealthy.
   */
  async reach(condition: Dependency['condition'], timeoutMs: number, signal: AbortSignal): Promise<string | null> {
    while (this.#current === null) await sleep(pollIntervalMs, null, { signal });
    await this.#current.started;
    if (condition === 'service_started') return null;
    const deadline = performance.now() + timeoutMs;
    const isJob = condition === 'service_completed_successfully';
    for (;;) {
      if (isJob && [this.#exit, ...this.#covered].some((exit) => exit?.code === 0)) return null;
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
    const exit = this.#exit ?? (this.#restarts.hasRecovered(now()) ? undefined : this.#covered.at(-1));
    if (exit !== undefined && exit.code !== 0) throw this.#startError(exit);
  }

  #startError(exit: Exit): StoreStartError {
    const node = this.#title;
    const log = readLog(this.#options.folder);
    const failure = { node, problem: classifyExit({ ...exit, how: describeHow(exit) }), log };
    const cause = describeLikelyCause(node, failure, { isCompose: true });
    return new StoreStartError(node, (cause === null ? '' : `${cause}\n`) + describeProblem(node, failure));
  }

  #isHealthy(state: State): boolean {
    if (!state.Running) return false;
    if (!state.Health?.Status)
      throw new UsageError(`A service waits for ${this.#title} to be healthy, but it has no healthcheck. Add one.`);
    if (state.Health.Status !== 'unhealthy') return state.Health.Status === 'healthy';
    throw new StoreStartError(
      this.#title,
      withLog(`${this.#title} is unhealthy${describeHealthCheck(state)}`, this.#options.folder, true),
    );
  }

  #describe(exit: Exit): string {
    return withLog(`${this.#title} ${describeHow(exit)}`, this.#options.folder, exit.isExplained);
  }
}

const describeHow = ({ code, how }: Exit): string => (code === 0 ? 'exited with code 0' : how);

type State = Docker.ContainerInspectInfo['State'];

function describeHealthCheck({ Health: health }: State): string {
  const last = health?.Log?.at(-1);
  if (last === undefined) return '';
  const output = last.Output.trim().split('\n').at(-1) ?? '';
  return `: its health check exited with code ${last.ExitCode}${output === '' ? '' : ` and printed ${JSON.stringify(output)}`}`;
}

const firstLine = (text: string): string => text.replace(/\n.*/s, '');
