/**
 * One real node (a process or a container), which can be started, killed, stopped and continued. Its desired state
 * follows from the active faults (`wanted`). Changes run one after the other, so overlapping faults need no order:
 * killed takes precedence over stopped, and a node that starts while it should be stopped is stopped as soon as it has
 * answered once.
 */
import { HarnessError, isUsageError, messageOf } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import type { Inspection } from '../../core/inspection.ts';
import { downText, foreignLifeText, roleText, upText } from '../../core/log-lines.ts';
import type { Instant } from '../../core/time.ts';
import { interruption } from './exits.ts';
import { noteInLog, withLog } from './node-log.ts';
import { withTimeout, poll } from './waiting.ts';
import type { Exit } from './exit.ts';

export type NodeState = 'running' | 'stopped' | 'down';

/** Starts a node as a process of this machine or as a container. */
export interface NodeLauncher {
  /** Completes the sentence "n2 ..." if the node is not running. */
  readonly absence: string;
  /** Starts the life with this number. If the start fails, the life ends. */
  launch(life: number): Incarnation;
}

export interface Incarnation {
  /**
   * Resolves when the program is running or could not be started. The launcher has its own deadline for this. Default:
   * the program runs immediately.
   */
  readonly started?: Promise<unknown>;
  /** Resolves when the life has ended, for any reason. Never rejects. */
  readonly exited: Promise<Exit>;
  /** Kills the node without waiting for its exit. */
  kill(): void;
  /** Whether nothing is left of the node after it has exited. */
  isGone(): boolean | Promise<boolean>;
  /** Completes the sentence "n2 ..." after the node was killed. */
  readonly killed: string;
  /** Both return what was observed, or null if it was not observed within `within` milliseconds. */
  stop(within: number): Promise<string | null>;
  resume(within: number): Promise<true | null>;
  /** The observed state, which may differ from the desired one. */
  observe(): NodeState | Promise<NodeState>;
}

export interface RealNodeOptions {
  readonly name: NodeId;
  readonly launcher: NodeLauncher;
  /** The folder of its log. */
  readonly folder: string;
  /** The name of the service if the node is not our program, which logs its lives itself. */
  readonly service?: string;
  /** The time since the run began. */
  now(): Instant;
  /** The desired state, according to the active faults. */
  wanted(): NodeState;
  /**
   * Resolves with true when the node answers, rejects when it does not yet. False: it was not asked, as it may be well and
   * not serve because others are missing.
   */
  answers(life: number): Promise<boolean>;
  /** Called when the node exits unexpectedly. */
  onExit(exit: Exit, text: string): void;
  readonly timeoutsMs?: NodeTimeouts;
}

/** Milliseconds. A busy machine starts nodes slowly. */
export interface NodeTimeouts {
  readonly start: number;
  /** For everything else. */
  readonly change: number;
}

export const defaultTimeoutsMs: NodeTimeouts = { start: 30_000, change: 4_000 };

export class RealNode {
  readonly name: NodeId;
  readonly #options: RealNodeOptions;
  readonly #timeoutsMs: NodeTimeouts;
  #life: Incarnation | null = null;
  /** A life that was killed but may still exist. No new life may be started until it is gone. */
  #dying: Incarnation | null = null;
  #lives = 0;
  #state: 'absent' | 'changing' | 'running' | 'stopped' = 'absent';
  /** Why the node exited although it was not killed. */
  #failed: string | null = null;
  /** The role in the log of a service. */
  #role = upText;
  #closed = false;
  #changes: Promise<unknown> = Promise.resolve();

  constructor(options: RealNodeOptions) {
    this.#options = options;
    this.#timeoutsMs = options.timeoutsMs ?? defaultTimeoutsMs;
    this.name = options.name;
  }

  /** Whether the node is running, answered the last request, and is not about to change. */
  get isHealthy(): boolean {
    return this.#state === 'running' && this.#options.wanted() === 'running';
  }

  get isAlive(): boolean {
    return this.#life !== null;
  }

  /** The observed state, which may differ from the desired one. */
  async observe(): Promise<NodeState> {
    const life = this.#life ?? this.#dying;
    return life === null ? 'down' : await life.observe();
  }

  /**
   * Logs the role of a service when it changes. Our own nodes do that themselves. Without an answer the role is unknown,
   * unless a fault explains the silence.
   */
  logRole(inspection: Inspection | null): void {
    if (this.#options.service === undefined || this.#life === null || this.#closed) return;
    if (inspection === null && !this.isHealthy) return;
    const role = inspection === null || inspection.role === 'node' ? upText : roleText(inspection);
    if (role !== this.#role) this.#note((this.#role = role));
  }

  /** Brings the node into the desired state. Returns what was observed, and rejects if it failed. */
  async settle(): Promise<string> {
    const change = this.#changes.then(() => this.#change());
    this.#changes = change.catch(() => null);
    return await change;
  }

  /** Kills the node permanently. Resolves when it is gone. Never rejects. */
  async close(): Promise<void> {
    this.#closed = true;
    const life = this.#life ?? this.#dying;
    if (life === null) return;
    life.kill();
    await withTimeout(this.#timeoutsMs.change, life.exited);
  }

  async #change(): Promise<string> {
    if (this.#closed) throw new HarnessError(`${this.name} is not touched any more: the cluster is being shut down`);
    const wanted = this.#options.wanted();
    if (wanted === 'down') return await this.#kill();
    if (this.#failed !== null) throw new HarnessError(`${this.name} is not running: ${this.#failed}`);
    const started = this.#life === null ? await this.#start() : null;
    if (wanted === 'stopped') return await this.#stop();
    if (this.#state === 'stopped') return await this.#resume();
    return started ?? 'is running';
  }

  async #start(): Promise<string> {
    await this.#bury(this.#timeoutsMs.start);
    this.#state = 'changing';
    const life = this.#options.launcher.launch(++this.#lives);
    const { service } = this.#options;
    // Comes before all that the program writes, which is not running yet.
    if (service !== undefined) this.#note(foreignLifeText(this.#lives, service, new Date().toISOString()), upText);
    this.#role = upText;
    this.#life = life;
    const gone = life.exited.then((exit) => {
      this.#exited(life, exit);
      return 'gone' as const;
    });
    let why = '';
    const look = async (): Promise<'answered' | 'running' | 'gone' | null> => {
      if (this.#life !== life) return 'gone';
      return await this.#options.answers(this.#lives).then(
        (answered) => (answered ? 'answered' : 'running'),
        (error: unknown) => {
          if (isUsageError(error)) throw error;
          why = messageOf(error);
          return null;
        },
      );
    };
    const answered = async () => {
      await life.started;
      return await poll(this.#timeoutsMs.start, look);
    };
    const outcome = await Promise.race([gone, answered()]);
    if ((outcome === 'answered' || outcome === 'running') && this.#life === life) {
      this.#state = 'running';
      return `runs (life ${this.#lives})${outcome === 'answered' ? ' and answers' : ''}`;
    }
    let failed = this.#failed ?? 'it was shut down';
    if (outcome === null) {
      failed = `it did not answer within ${this.#timeoutsMs.start / 1000} s (${why})`;
      await this.#reportPause(life);
      // Kill it, so that no half-started node is left behind.
      await this.#kill();
    }
    throw new HarnessError(withLog(`${this.name} did not start: ${failed}`, this.#options.folder));
  }

  /**
   * Reports a node that was paused by somebody else. It cannot have been harness, which only stops nodes that have
   * answered.
   */
  async #reportPause(life: Incarnation): Promise<void> {
    const seen = await withTimeout(
      this.#timeoutsMs.change,
      (async () => await life.observe())().catch(() => null),
    );
    if (seen !== 'stopped' || this.#life !== life || this.#closed) return;
    const how = 'was paused by somebody else, and not by harness';
    this.#options.onExit({ code: null, how, ...interruption }, `${this.name} ${how}`);
  }

  #exited(life: Incarnation, exit: Exit): void {
    const { how, isExplained = false } = exit;
    if (this.#life !== life) return;
    this.#life = null;
    this.#state = 'absent';
    // Killed and closed nodes are forgotten before they exit.
    this.#failed = `it ${how}`;
    const text = withLog(`${this.name} ${how}`, this.#options.folder, isExplained);
    this.#note(this.#closed ? 'was killed with its cluster' : how, downText);
    if (!this.#closed) this.#options.onExit(exit, text);
  }

  async #kill(): Promise<string> {
    const life = this.#life;
    this.#state = 'absent';
    this.#life = null;
    const failed = this.#failed;
    this.#failed = null;
    if (life !== null) {
      this.#dying = life;
      life.kill();
    }
    return (
      (await this.#bury(this.#timeoutsMs.change)) ??
      (failed === null ? this.#options.launcher.absence : `was gone already (${failed})`)
    );
  }

  /** Waits until a killed life is gone, and describes it. Null if there is none. */
  async #bury(within: number): Promise<string | null> {
    const life = this.#dying;
    if (life === null) return null;
    const deadline = performance.now() + within;
    const exit = await withTimeout(within, life.exited);
    const gone = await poll(Math.max(0, deadline - performance.now()), async () =>
      exit !== null && (await life.isGone()) ? true : null,
    );
    if (gone === null) {
      // Kill it again for the next attempt: the first signal may have been lost.
      life.kill();
      throw new HarnessError(`${this.name} is still there ${within} ms after SIGKILL`);
    }
    this.#dying = null;
    this.#note('was killed', downText);
    return life.killed;
  }

  async #stop(): Promise<string> {
    this.#state = 'stopped';
    const seen = (await this.#life?.stop(this.#timeoutsMs.change)) ?? null;
    if (seen === null) throw new HarnessError(`${this.name} was not stopped within ${this.#timeoutsMs.change} ms`);
    this.#note('was paused');
    return seen;
  }

  async #resume(): Promise<string> {
    const life = this.#life;
    this.#state = 'changing';
    const running = (await life?.resume(this.#timeoutsMs.change)) ?? null;
    if (running !== null) this.#note('runs again');
    let why = '';
    const answered = await poll(this.#timeoutsMs.change, () =>
      this.#options.answers(this.#lives).then(
        (answers) => ({ answers }),
        (error: unknown) => ((why = messageOf(error)), null),
      ),
    );
    if (running === null || answered === null) throw new HarnessError(`${this.name} did not continue: ${why}`);
    if (this.#life === life) this.#state = 'running';
    return answered.answers ? 'runs again and answers' : 'runs again';
  }

  #note(...texts: readonly string[]): void {
    noteInLog(this.#options.folder, this.#options.now(), this.name, ...texts);
  }
}
