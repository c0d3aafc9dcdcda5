/**
 * Starts nodes as containers, and lets the engine kill, pause and unpause them. Their output goes to their log files.
 */
import { mkdirSync } from 'node:fs';
import type Docker from 'dockerode';
import { messageOf } from '../../core/errors.ts';
import { appendToLog } from '../real/node-log.ts';
import type { Incarnation, NodeLauncher, NodeState } from '../real/real-node.ts';
import type { Exit } from '../real/exit.ts';
import { withTimeout, poll } from '../real/timeouts.ts';
import type { Attached } from './attached.ts';
import { attach } from './attached.ts';
import type { EndedContainer } from './container-exit.ts';
import { exitOf, isLeft } from './container-exit.ts';

export interface ContainerOptions extends Omit<EndedContainer, 'container'> {
  /** The folder of its log. */
  readonly folder: string;
  /** The container of the node, made before its first life. */
  container(): Docker.Container;
  /** Prepares the start of a life. Resolves to the first input for the container's standard input. */
  prepare(life: number): Promise<string>;
  /** Fires when the cluster is closed. Connections to an engine that hangs would otherwise stay open forever. */
  readonly closed: AbortSignal;
}

/** Timeout for the last output of a container that has exited, in milliseconds. */
const lastWords = 1_000;

export class ContainerLauncher implements NodeLauncher {
  readonly absence: string = 'has no running container';
  readonly #options: ContainerOptions;

  constructor(options: ContainerOptions) {
    this.#options = options;
  }

  launch(life: number): Incarnation {
    return new ContainerLife(this.#options, life);
  }
}

class ContainerLife implements Incarnation {
  readonly exited: Promise<Exit>;
  readonly started: Promise<unknown>;
  readonly #options: ContainerOptions;
  /** Whether harness has killed it, so that the reason for the exit is known. */
  #isEnded = false;

  constructor(options: ContainerOptions, life: number) {
    this.#options = options;
    const running = this.#run(life);
    this.started = running.catch(() => null);
    this.exited = running.then(
      ({ streams }) => this.#watch(streams),
      // The program has not started yet, so the failure is the engine's or ours.
      async (error: unknown): Promise<Exit> => ({
        code: null,
        how: `could not be started: ${words(error)}`,
        isEnvironmentFailure: true,
        // Somebody has removed its container or its network holder.
        ...((await isLeft({ ...this.#options, container: this.#container })) ? {} : { isInterruption: true }),
      }),
    );
  }

  get killed(): string {
    return 'has no process any more: its container was killed';
  }

  kill(): void {
    this.#isEnded = true;
    void this.started.then(() =>
      this.#container
        .kill({ signal: 'SIGKILL' })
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

  /** Retries until the state is reached, because a busy kernel is sometimes "unable to freeze" a container. */
  async #change(within: number, wanted: NodeState, ask: () => Promise<unknown>): Promise<true | null> {
    let refusal: unknown = null;
    const changed = await poll(within, async () => {
      const seen = await this.observe();
      if (seen === wanted) return true;
      if (seen === 'down') return false;
      await ask().catch((error: unknown) => (refusal = error));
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

  async #run(life: number): Promise<{ readonly streams: Attached }> {
    const { docker, folder, closed } = this.#options;
    mkdirSync(folder, { recursive: true });
    const words = await this.#options.prepare(life);
    const streams = await attach(docker, this.#container);
    const close = (): void => streams.close();
    closed.addEventListener('abort', close);
    void streams.ended.then(() => closed.removeEventListener('abort', close));
    // Written at once: when the node has exited, the end of its log is read.
    for (const output of [streams.stdout, streams.stderr])
      output.on('data', (chunk: Buffer) => appendToLog(folder, chunk));
    streams.stdin.on('error', () => {});
    streams.stdin.write(words);
    try {
      await this.#container.start();
    } catch (error) {
      // 304: it is already running, because an answer was lost. An earlier life is always gone before the next start.
      if ((error as { readonly statusCode?: unknown }).statusCode !== 304) {
        streams.close();
        throw error;
      }
    }
    return { streams };
  }

  async #watch(streams: Attached): Promise<Exit> {
    try {
      const { closed: abortSignal } = this.#options;
      const { StatusCode: code } = (await this.#container.wait({ abortSignal })) as { readonly StatusCode: number };
      // The log is read immediately after the exit is reported, so wait for the last output.
      await withTimeout(lastWords, streams.ended);
      if (this.#isEnded) return { code, how: `exited with code ${code}` };
      return await exitOf(code, { ...this.#options, container: this.#container });
    } catch (error) {
      return { code: null, how: `was lost sight of: ${words(error)}`, isEnvironmentFailure: true };
    }
  }
}

const words = (error: unknown): string => messageOf(error).trim().replace(/\.$/, '');
