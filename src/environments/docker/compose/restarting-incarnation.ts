import { setTimeout as sleep } from 'node:timers/promises';
import { type Duration, inMilliseconds } from '../../../core/time.ts';
import type { Exit } from '../../real/exit.ts';
import type { Incarnation, NodeState } from '../../real/real-node.ts';
import { poll } from '../../os/timeouts.ts';

/** Returns the delay before the restart, or the exit to report if the container stays down. */
type Decide = (exit: Exit) => Duration | Exit;

/** An incarnation that lasts through the restarts that its policy allows. */
export class RestartingIncarnation implements Incarnation {
  readonly started: Promise<unknown>;
  readonly exited: Promise<Exit>;
  #current: Incarnation;
  #isKilled = false;

  constructor(launch: () => Incarnation, decide: Decide) {
    this.#current = launch();
    this.started = Promise.resolve(this.#current.started);
    this.exited = this.#supervise(launch, decide);
  }

  async #supervise(launch: () => Incarnation, decide: Decide): Promise<Exit> {
    for (;;) {
      const exit = await this.#current.exited;
      const isExternal = exit.isInterruption === true || (exit.isEnvironmentFailure === true && exit.code !== 0);
      const decision = this.#isKilled || isExternal ? exit : decide(exit);
      if (typeof decision !== 'number') return decision;
      await sleep(inMilliseconds(decision));
      if (this.#isKilled) return exit;
      this.#current = launch();
    }
  }

  get killed(): string {
    return this.#current.killed;
  }

  kill(): void {
    this.#isKilled = true;
    this.#current.kill();
  }

  terminate(): ReturnType<Incarnation['terminate']> {
    this.#isKilled = true;
    return this.#current.terminate();
  }

  isGone(): boolean | Promise<boolean> {
    return this.#current.isGone();
  }

  /** Retries, because the container may be between an exit and its restart. */
  stop(within: number): Promise<string | null> {
    return poll(within, () => this.#current.stop(within));
  }

  resume(within: number): Promise<true | null> {
    return this.#current.resume(within);
  }

  observe(): NodeState | Promise<NodeState> {
    return this.#current.observe();
  }
}
