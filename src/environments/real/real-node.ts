/**
 * One real node (a process or a container) that can be started, killed, paused and resumed. Its desired state follows
 * from the active faults. State changes are serialized, so overlapping faults can be applied in any order. A kill takes
 * precedence over a pause, and a node that restarts during a pause is paused as soon as it has responded once.
 */
import { HarnessError, ignoreErrors, isUsageError, messageOf } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import type { Inspection } from '../../core/inspection.ts';
import {
  downRoleText,
  formatExternalStart,
  formatRole,
  teardownText,
  upRoleText,
  lifecycleTexts,
} from '../../core/logs/log-lines.ts';
import { type Instant, inMilliseconds, milliseconds } from '../../core/time.ts';
import { type StopPolicy, describeStop } from '../faults.ts';
import { interruption, type Exit } from './exit.ts';
import { divertLog, logEvents, readLog, withLog } from './node-log.ts';
import { withTimeout, poll } from '../os/timeouts.ts';
import { NodeStartError, classifyExit, classifyTimeout } from '../stores/start-failure.ts';

export type NodeState = 'running' | 'stopped' | 'down';

/** Starts a node as a local process or as a container. */
export interface NodeLauncher {
  /** Describes a node that is not running, by completing the sentence "n2 ...". */
  readonly absence: string;
  /**
   * Starts the incarnation with this number. A failed start is reported as an exit of the incarnation. `onRelaunch` is
   * called whenever a restart policy starts the program again.
   */
  launch(incarnation: number, onRelaunch?: () => void): Incarnation;
}

/** One run of a node's program, from its start to its exit. */
export interface Incarnation {
  /**
   * Resolves when the program is running or has failed to start. The launcher enforces its own deadline for this. If
   * absent, the program runs immediately.
   */
  readonly started?: Promise<unknown>;
  /** Resolves when the incarnation has exited for any reason. Never rejects. */
  readonly exited: Promise<Exit>;
  /**
   * Resolves as soon as the program is known to have ended. Present only if the launcher can know this before `exited`
   * resolves. Never rejects.
   */
  readonly ended?: Promise<unknown>;
  /** Kills the node without waiting for its exit. */
  kill(): void;
  /** Sends the stop signal without waiting for the exit. Never rejects. */
  terminate(): StopPolicy | Promise<StopPolicy>;
  /** See `Cluster.takeStacks`. `read` returns the node's output since its last call. */
  takeStacks?(read: () => string): Promise<string>;
  /** Reports whether the process or container is completely gone after the exit. */
  isGone(): boolean | Promise<boolean>;
  /** Describes the node after it was killed, by completing the sentence "n2 ...". */
  readonly killed: string;
  /**
   * `stop` pauses the node, and `resume` continues it. Both return null if their effect was not observed within
   * `within` milliseconds.
   */
  stop(within: number): Promise<string | null>;
  resume(within: number): Promise<true | null>;
  /** The observed state, which may differ from the desired one. */
  observe(): NodeState | Promise<NodeState>;
}

export interface RealNodeOptions {
  readonly name: NodeId;
  readonly launcher: NodeLauncher;
  /** The folder for the node's log. */
  readonly folder: string;
  /** The name of the store. Absent for the built-in node program, which logs its own starts. */
  readonly store?: string;
  /** Returns the time since the start of the run. */
  now(): Instant;
  /** Returns the desired state under the active faults. */
  wanted(): NodeState;
  /** Whether the node gets its stop signal before it is killed. Default: false. */
  readonly stopsGracefully?: () => boolean;
  /**
   * Checks whether the node responds. Resolves to true if it does, and rejects if it does not respond yet. Resolves to
   * false if the check was skipped. Skipping is needed because a healthy node may be unable to serve while its peers
   * are down.
   */
  responds(incarnation: number): Promise<boolean>;
  /** Called when the node exits unexpectedly. `log` is the end of its log. */
  onExit(exit: Exit, text: string, log: string): void;
  /** Called when the node has exited after its stop signal. `output` starts at that signal. */
  readonly onShutdown?: (exit: Exit, output: string) => void;
  /** Called whenever the node's program has been started. It may not listen yet. */
  readonly onStarted?: () => void;
  /** Called as soon as an incarnation is known to have ended, for any reason. */
  readonly onEnded?: (incarnation: number) => void;
  readonly timeoutsMs?: NodeTimeouts;
}

/** Timeouts in milliseconds. They are generous because a busy machine starts nodes slowly. */
export interface NodeTimeouts {
  readonly start: number;
  /** The timeout for killing, pausing and resuming. */
  readonly change: number;
}

export const defaultTimeoutsMs: NodeTimeouts = { start: 30_000, change: 4_000 };

export class RealNode {
  readonly name: NodeId;
  readonly #options: RealNodeOptions;
  readonly #timeoutsMs: NodeTimeouts;
  #current: Incarnation | null = null;
  /** An incarnation that was killed but may still exist. The next incarnation must not start until this one is gone. */
  #dying: Incarnation | null = null;
  #incarnations = 0;
  #state: 'absent' | 'changing' | 'running' | 'stopped' = 'absent';
  /** The node's exit, if it was unexpected. */
  #failed: Exit | null = null;
  /** The role that was last logged for a store. */
  #role = upRoleText;
  #closed = false;
  #changes: Promise<unknown> = Promise.resolve();

  constructor(options: RealNodeOptions) {
    this.#options = options;
    this.#timeoutsMs = options.timeoutsMs ?? defaultTimeoutsMs;
    this.name = options.name;
  }

  /** Whether the node is running, responded to the last check, and is not about to change state. */
  get isHealthy(): boolean {
    return this.#state === 'running' && this.#options.wanted() === 'running';
  }

  get isAlive(): boolean {
    return this.#current !== null;
  }

  /** The number of the incarnation that is alive and not being killed, or null if there is none. */
  get incarnation(): number | null {
    return this.#current === null || this.#closed ? null : this.#incarnations;
  }

  /** The observed state, which may differ from the desired one. */
  async observe(): Promise<NodeState> {
    const incarnation = this.#current ?? this.#dying;
    return incarnation === null ? 'down' : await incarnation.observe();
  }

  /**
   * Logs the role of a store's node when it changes; built-in nodes log their own. If the node did not respond, its
   * role is logged as unknown, unless a fault explains the silence.
   */
  logRole(inspection: Inspection | null): void {
    if (this.#options.store === undefined || this.#current === null || this.#closed) return;
    if (inspection === null && !this.isHealthy) return;
    const role = inspection === null || inspection.role === 'node' ? upRoleText : formatRole(inspection);
    if (role !== this.#role) this.#log((this.#role = role));
  }

  /** Brings the node into its desired state. Resolves to a description of the outcome, or rejects on failure. */
  async settle(): Promise<string> {
    const change = this.#changes.then(() => this.#change());
    this.#changes = change.catch(() => null);
    return await change;
  }

  /** Takes the stacks, and then closes the node. Its log looks as if it had only been closed. */
  async takeStacks(): Promise<string> {
    const incarnation = this.#current;
    if (incarnation?.takeStacks === undefined) return '';
    this.#closed = true;
    this.#current = null;
    this.#dying = incarnation;
    const log = divertLog(this.#options.folder);
    const stacks = await incarnation.takeStacks(log.read);
    await this.close();
    if (stacks !== '') log.restore();
    this.#log(teardownText, downRoleText);
    return stacks;
  }

  /** Kills the node permanently. Resolves when it is gone. Never rejects. */
  async close(): Promise<void> {
    this.#closed = true;
    const incarnation = this.#current ?? this.#dying;
    if (incarnation === null) return;
    incarnation.kill();
    await withTimeout(this.#timeoutsMs.change, incarnation.exited);
  }

  async #change(): Promise<string> {
    if (this.#closed) throw new HarnessError(`cannot change the state of ${this.name}: the cluster is shutting down`);
    const wanted = this.#options.wanted();
    if (wanted === 'down') return await this.#kill();
    if (this.#failed !== null) throw new HarnessError(`${this.name} is not running: it ${this.#failed.how}`);
    const started = this.#current === null ? await this.#start() : null;
    if (wanted === 'stopped') return await this.#stop();
    if (this.#state === 'stopped') return await this.#resume();
    return started ?? 'is running';
  }

  async #start(): Promise<string> {
    await this.#awaitGone(this.#timeoutsMs.start);
    this.#state = 'changing';
    const incarnation = this.#options.launcher.launch(++this.#incarnations, this.#options.onStarted);
    const { store, onEnded } = this.#options;
    const number = this.#incarnations;
    void Promise.race([incarnation.exited, incarnation.ended ?? incarnation.exited]).then(() => onEnded?.(number));
    // Log the start now, before the program can write anything to the log.
    if (store !== undefined)
      this.#log(formatExternalStart(this.#incarnations, store, new Date().toISOString()), upRoleText);
    this.#role = upRoleText;
    this.#current = incarnation;
    const gone = incarnation.exited.then((exit) => {
      this.#exited(incarnation, exit);
      return 'gone' as const;
    });
    let why = '';
    const check = async (): Promise<'answered' | 'running' | 'gone' | null> => {
      if (this.#current !== incarnation) return 'gone';
      return await this.#options.responds(this.#incarnations).then(
        (answered) => (answered ? 'answered' : 'running'),
        (error: unknown) => {
          if (isUsageError(error)) throw error;
          why = messageOf(error);
          return null;
        },
      );
    };
    const answered = async () => {
      await incarnation.started;
      this.#options.onStarted?.();
      return await poll(this.#timeoutsMs.start, check);
    };
    const outcome = await Promise.race([gone, answered()]);
    if ((outcome === 'answered' || outcome === 'running') && this.#current === incarnation) {
      this.#state = 'running';
      return `started (incarnation ${this.#incarnations})${outcome === 'answered' ? ' and responding' : ''}`;
    }
    const problem =
      outcome === null
        ? classifyTimeout(milliseconds(this.#timeoutsMs.start), why)
        : classifyExit(this.#failed ?? { code: null, how: 'was shut down' });
    if (outcome === null) {
      await this.#reportPause(incarnation);
      // Kill the unresponsive process, so that no half-started node is left behind.
      await this.#kill();
    }
    throw new NodeStartError({ node: this.name, problem, log: readLog(this.#options.folder) });
  }

  /**
   * Reports it if the starting node is paused. Such a pause must be external, because the harness pauses only nodes
   * that have responded.
   */
  async #reportPause(incarnation: Incarnation): Promise<void> {
    const seen = await withTimeout(
      this.#timeoutsMs.change,
      (async () => await incarnation.observe())().catch(() => null),
    );
    if (seen !== 'stopped' || this.#current !== incarnation || this.#closed) return;
    const how = 'was paused by something other than harness';
    this.#options.onExit({ code: null, how, ...interruption }, `${this.name} ${how}`, '');
  }

  #exited(incarnation: Incarnation, exit: Exit): void {
    const { how, isExplained = false } = exit;
    if (this.#current !== incarnation) return;
    this.#current = null;
    this.#state = 'absent';
    // Only an unexpected exit gets here, because `#kill` clears the current incarnation before killing it.
    this.#failed = exit;
    const text = withLog(`${this.name} ${how}`, this.#options.folder, isExplained);
    const log = readLog(this.#options.folder) ?? '';
    this.#log(this.#closed ? teardownText : how, downRoleText);
    if (!this.#closed) this.#options.onExit(exit, text, log);
  }

  async #kill(): Promise<string> {
    const incarnation = this.#current;
    const isGraceful = this.#state === 'running' && this.#options.stopsGracefully?.() === true;
    this.#state = 'absent';
    this.#current = null;
    const failed = this.#failed;
    this.#failed = null;
    this.#dying = incarnation ?? this.#dying;
    const stopped = incarnation !== null && isGraceful ? await this.#terminate(incarnation) : undefined;
    incarnation?.kill();
    return (
      (await this.#awaitGone(this.#timeoutsMs.change, stopped)) ??
      (failed === null ? this.#options.launcher.absence : `had already exited (it ${failed.how})`)
    );
  }

  /** Sends the stop signal, waits for at most the grace period, and describes the outcome. */
  async #terminate(incarnation: Incarnation): Promise<string> {
    this.#log('is being stopped gracefully');
    const log = ignoreErrors(() => divertLog(this.#options.folder));
    const policy = await incarnation.terminate();
    const exit = await withTimeout(inMilliseconds(policy.gracePeriod), incarnation.exited);
    if (exit !== null) this.#options.onShutdown?.(exit, ignoreErrors(() => log?.read()) ?? '');
    return describeStop(exit !== null, policy);
  }

  /** Waits until a killed incarnation is gone, and returns a description. Returns null if none was killed. */
  async #awaitGone(within: number, stopped?: string): Promise<string | null> {
    const incarnation = this.#dying;
    if (incarnation === null) return null;
    const deadline = performance.now() + within;
    const exit = await withTimeout(within, incarnation.exited);
    const gone = await poll(Math.max(0, deadline - performance.now()), async () =>
      exit !== null && (await incarnation.isGone()) ? true : null,
    );
    if (gone === null) {
      // Send the kill again before the next attempt, because the first signal may have been lost.
      incarnation.kill();
      throw new HarnessError(`${this.name} still exists ${within} ms after SIGKILL`);
    }
    this.#dying = null;
    this.#log(stopped ?? lifecycleTexts.killed, downRoleText);
    return stopped ?? incarnation.killed;
  }

  async #stop(): Promise<string> {
    this.#state = 'stopped';
    const seen = (await this.#current?.stop(this.#timeoutsMs.change)) ?? null;
    if (seen === null) throw new HarnessError(`${this.name} did not pause within ${this.#timeoutsMs.change} ms`);
    this.#log(lifecycleTexts.paused);
    return seen;
  }

  async #resume(): Promise<string> {
    const incarnation = this.#current;
    this.#state = 'changing';
    const running = (await incarnation?.resume(this.#timeoutsMs.change)) ?? null;
    if (running !== null) this.#log(lifecycleTexts.resumed);
    let why = '';
    const answered = await poll(this.#timeoutsMs.change, () =>
      this.#options.responds(this.#incarnations).then(
        (answers) => ({ answers }),
        (error: unknown) => ((why = messageOf(error)), null),
      ),
    );
    if (running === null || answered === null) throw new HarnessError(`${this.name} did not resume: ${why}`);
    if (this.#current === incarnation) this.#state = 'running';
    return answered.answers ? 'resumed and responding' : 'resumed';
  }

  #log(...texts: readonly string[]): void {
    logEvents(this.#options.folder, this.#options.now(), this.name, ...texts);
  }
}
