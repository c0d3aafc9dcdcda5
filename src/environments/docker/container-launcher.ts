/**
 * Runs nodes as containers. The engine kills, pauses and resumes them, and their output goes to their log files. When a
 * container exits unexpectedly, the launcher determines whether the system or the environment caused it.
 */
import { mkdirSync } from 'node:fs';
import type { Readable } from 'node:stream';
import type Docker from 'dockerode';
import { messageOf } from '../../core/errors.ts';
import { seconds } from '../../core/time.ts';
import { type StopPolicy, defaultStop } from '../faults.ts';
import { exitCodes } from '../real/node/exit-codes.ts';
import { type Exit, exitBySignal, interruption } from '../real/exit.ts';
import { appendToLog } from '../real/node-log.ts';
import type { Incarnation, NodeLauncher, NodeState } from '../real/real-node.ts';
import { withTimeout, poll } from '../os/timeouts.ts';
import { type ContainerStreams, attach } from './container-streams.ts';

export interface ContainerOptions extends Omit<ExitedContainer, 'container'> {
  /** The folder for the node's log. */
  readonly folder: string;
  /** Returns the node's container, which is created before the first incarnation. */
  container(): Docker.Container;
  /** Prepares for the start of an incarnation. Resolves to the text to write to the container's standard input. */
  prepare(incarnation: number): Promise<string>;
  /** Aborts when the cluster is closed. Without this signal, connections to a hung engine would stay open forever. */
  readonly closed: AbortSignal;
}

/** How long to wait for the remaining output of a container that has exited. */
const outputTimeoutMs = 1_000;

export class ContainerLauncher implements NodeLauncher {
  readonly absence: string = 'has no running container';
  readonly #options: ContainerOptions;

  constructor(options: ContainerOptions) {
    this.#options = options;
  }

  launch(incarnation: number): Incarnation {
    return new ContainerIncarnation(this.#options, incarnation);
  }
}

class ContainerIncarnation implements Incarnation {
  readonly exited: Promise<Exit>;
  readonly started: Promise<unknown>;
  readonly ended: Promise<unknown>;
  readonly #options: ContainerOptions;
  /** Set if the harness killed the container, in which case the cause of the exit is known. */
  #wasKilled = false;

  constructor(options: ContainerOptions, incarnation: number) {
    this.#options = options;
    const running = this.#run(incarnation);
    this.started = running.catch(() => null);
    // Treat the end of the output as the end of the process, because the engine reports the exit only after it has
    // cleaned up the container.
    this.ended = running.then(
      ({ streams }) => streams.ended,
      () => null,
    );
    this.exited = running.then(
      ({ streams }) => this.#watch(streams),
      // The program never started, so the engine or the harness is at fault.
      async (error: unknown): Promise<Exit> => ({
        code: null,
        how: `could not be started: ${formatError(error)}`,
        launchError: formatError(error),
        isEnvironmentFailure: true,
        // If the container or its network sidecar no longer exists, it was removed externally, which counts as an
        // interruption.
        ...((await stillExists({ ...this.#options, container: this.#container })) ? {} : { isInterruption: true }),
      }),
    );
  }

  get killed(): string {
    return 'exited after its container was killed';
  }

  kill(): void {
    this.#signal('SIGKILL');
  }

  async terminate(): Promise<StopPolicy> {
    const policy = stopPolicyOf((await this.#container.inspect().catch(() => null))?.Config ?? {});
    this.#signal(policy.signal);
    return policy;
  }

  #signal(signal: string): void {
    this.#wasKilled = true;
    void this.started.then(() =>
      this.#container
        .kill({ signal })
        // The container is gone. Its exit is reported elsewhere.
        .catch(() => null),
    );
  }

  async isGone(): Promise<boolean> {
    return (await this.observe()) === 'down';
  }

  async stop(within: number): Promise<string | null> {
    await this.started;
    const paused = await this.#change(within, 'stopped', () => this.#container.pause());
    return paused === null ? null : 'is frozen (its container is paused)';
  }

  async resume(within: number): Promise<true | null> {
    return await this.#change(within, 'running', () => this.#container.unpause());
  }

  /**
   * Repeats `request` until the container is in the `wanted` state. One request may not suffice, because a busy kernel
   * is sometimes "unable to freeze" a container.
   */
  async #change(within: number, wanted: NodeState, request: () => Promise<unknown>): Promise<true | null> {
    let refusal: unknown = null;
    const changed = await poll(within, async () => {
      const seen = await this.observe();
      if (seen === wanted) return true;
      if (seen === 'down') return false;
      await request().catch((error: unknown) => (refusal = error));
      return (await this.observe()) === wanted ? true : null;
    });
    if (changed === true) return true;
    if (refusal !== null) throw refusal;
    return null;
  }

  async observe(): Promise<NodeState> {
    const { State: state } = await this.#container.inspect();
    if (!state.Running) return 'down';
    return state.Paused ? 'stopped' : 'running';
  }

  get #container(): Docker.Container {
    return this.#options.container();
  }

  async #run(incarnation: number): Promise<{ readonly streams: ContainerStreams }> {
    const { docker, folder, closed } = this.#options;
    mkdirSync(folder, { recursive: true });
    // Create the log even if the program prints nothing.
    appendToLog(folder, '');
    const input = await this.#options.prepare(incarnation);
    const streams = await attach(docker, this.#container);
    const close = (): void => streams.close();
    closed.addEventListener('abort', close);
    void streams.ended.then(() => closed.removeEventListener('abort', close));
    // Append synchronously, because the tail of the log is read as soon as the node exits.
    for (const output of [streams.stdout, streams.stderr])
      output.on('data', (chunk: Buffer) => appendToLog(folder, chunk));
    streams.stdin.on('error', () => {});
    streams.stdin.write(input);
    try {
      await this.#container.start();
    } catch (error) {
      // Status 304 means that the container is already running: an earlier start succeeded but its response was lost.
      // The running container cannot be the previous incarnation, which has always exited by now.
      if ((error as { readonly statusCode?: unknown }).statusCode !== 304) {
        streams.close();
        throw error;
      }
    }
    return { streams };
  }

  async #watch(streams: ContainerStreams): Promise<Exit> {
    try {
      const { closed: abortSignal } = this.#options;
      const { StatusCode: code } = (await this.#container.wait({ abortSignal })) as { readonly StatusCode: number };
      // The log is read immediately after the exit is reported, so wait for the last output.
      await withTimeout(outputTimeoutMs, streams.ended);
      if (this.#wasKilled) return { code, how: `exited with code ${code}` };
      return await classifyExit(code, { ...this.#options, container: this.#container });
    } catch (error) {
      return { code: null, how: `could no longer be monitored: ${formatError(error)}`, isEnvironmentFailure: true };
    }
  }
}

/** A longer grace period would exceed the deadline for injecting a fault. */
const maxGraceSeconds = 15;

/** Reads the settings that come from an image's STOPSIGNAL, and from Compose's `stop_signal` and `stop_grace_period`. */
export function stopPolicyOf(config: object): StopPolicy {
  const { StopSignal, StopTimeout } = config as { readonly StopSignal?: string; readonly StopTimeout?: number | null };
  return {
    signal: StopSignal ? normalizeSignal(StopSignal) : defaultStop.signal,
    gracePeriod:
      typeof StopTimeout === 'number' ? seconds(Math.min(StopTimeout, maxGraceSeconds)) : defaultStop.gracePeriod,
  };
}

const formatError = (error: unknown): string => messageOf(error).trim().replace(/\.$/, '');

export interface ExitedContainer {
  readonly docker: Docker;
  readonly container: Docker.Container;
  /** Reports whether the container's network sidecar is still running. Never rejects. */
  isSidecarRunning(): Promise<boolean>;
  /** Whether the container runs the built-in node program, whose exit codes have a known meaning. */
  readonly isBuiltIn: boolean;
  /** The memory limit in bytes, or null for none. */
  readonly memory: number | null;
}

/** How long after an exit the engine may still record its cause, such as an out-of-memory kill. */
const causeDelayMs = 1_000;
/** Additional time for the engine to respond. */
const eventsTimeoutMs = 2_000;

/**
 * Determines why a container exited with `code`. The code alone does not show whether the container was stopped
 * externally, because a program that is asked to stop may exit with any code, often 0. Only the engine records the stop
 * request.
 */
export async function classifyExit(code: number, ended: ExitedContainer): Promise<Exit> {
  const exited: Exit = { code, how: `exited with code ${code}` };
  // An exception in a step is always the system's own failure.
  if (ended.isBuiltIn && code === exitCodes.crashed) return exited;
  const signal = decodeSignal(code);
  const state = await inspectState(ended.container);
  if (state !== null) {
    const [wasOutOfMemory, sent] = await Promise.all([
      poll(causeDelayMs, () => checkOutOfMemory(ended.container)),
      withTimeout(causeDelayMs + eventsTimeoutMs, findExternalSignal(ended, state)),
    ]);
    if (wasOutOfMemory === true) return outOfMemoryExit(code, ended.memory);
    if (sent !== null && (signal === null || signal === sent))
      return { code, how: `${exited.how} after an external ${sent} sent through the engine`, ...interruption };
  }
  if (state === null || !(await ended.isSidecarRunning()))
    return {
      code,
      how: `${exited.how} and its container, its network sidecar or the engine is gone`,
      isEnvironmentFailure: true,
    };
  // A server exits with code 0 only when it is asked to stop. Either its process was signaled directly, or the
  // container was stopped through Podman, which does not report stop requests.
  if (code === 0 && !ended.isBuiltIn)
    return { code, how: `${exited.how}, probably because it was stopped externally`, isEnvironmentFailure: true };
  return signal === null ? exited : exitBySignal(signal, code);
}

/** Reports whether a container and its network sidecar both still exist. Never rejects. */
const stillExists = async ({
  container,
  isSidecarRunning,
}: Pick<ExitedContainer, 'container' | 'isSidecarRunning'>): Promise<boolean> =>
  (await inspectState(container)) !== null && (await isSidecarRunning());

type State = Docker.ContainerInspectInfo['State'];

/** Returns the container's state, or null if the container or the engine is gone. */
const inspectState = (container: Docker.Container): Promise<State | null> =>
  container.inspect().then(
    ({ State: state }) => state,
    () => null,
  );

const checkOutOfMemory = async (container: Docker.Container): Promise<true | null> =>
  (await inspectState(container))?.OOMKilled === true ? true : null;

/**
 * Classifies an out-of-memory kill. It counts against the system if the node exceeded its configured limit, but not if
 * the machine ran out of memory.
 */
function outOfMemoryExit(code: number, limit: number | null): Exit {
  if (limit === null) return { code, how: 'was killed because its host ran out of memory', isEnvironmentFailure: true };
  const how = `was killed because it used more memory than --node-memory allows (${limit / 2 ** 20} MiB)`;
  return { code, how, isExplained: true };
}

/** Returns the last signal that was sent to this incarnation through the engine, or null. */
async function findExternalSignal(
  { docker, container }: ExitedContainer,
  { StartedAt, FinishedAt }: State,
): Promise<string | null> {
  try {
    // Query by the engine's own timestamps, because its clock may differ from ours. Extend the time range, because the
    // engine records a signal only after sending it.
    const since = Date.parse(StartedAt) / 1_000;
    const until = (Date.parse(FinishedAt) + causeDelayMs) / 1_000;
    const filters = { container: [container.id], event: ['kill'] };
    const events = (await docker.getEvents({ since, until, filters })) as unknown as Readable;
    const timer = setTimeout(() => events.destroy(), causeDelayMs + eventsTimeoutMs);
    let text = '';
    for await (const chunk of events.setEncoding('utf8')) text += chunk as string;
    clearTimeout(timer);
    const last = text.trim().split('\n').at(-1) ?? '';
    return last === '' ? null : normalizeSignal((JSON.parse(last) as KillEvent).Actor.Attributes.signal ?? '');
  } catch {
    // Fall back to the exit code alone.
    return null;
  }
}

interface KillEvent {
  readonly Actor: { readonly Attributes: { readonly signal?: string } };
}

/**
 * Signal names in the order of their Linux numbers; see signal(7). Containers run Linux, whereas this machine may
 * number signals differently.
 */
const signals: readonly string[] =
  'HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM STKFLT CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS'.split(
    ' ',
  );

/** Normalizes a signal to a name such as `SIGTERM`. Engines report either a number or a name. */
const normalizeSignal = (text: string): string => {
  const name = signals[Number(text) - 1] ?? text.replace(/^SIG/i, '').toUpperCase();
  return name === '' ? 'a signal' : `SIG${name}`;
};

/**
 * Returns the signal that an exit code above 128 stands for: the signal killed the program, or a child of a shell.
 * Returns null for other codes.
 */
const decodeSignal = (code: number): string | null =>
  code > 128 && code - 129 < signals.length ? normalizeSignal(String(code - 128)) : null;
