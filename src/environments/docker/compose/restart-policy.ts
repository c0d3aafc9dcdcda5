/**
 * Carries out a service's restart policy. Some stores exit by design, for example when a peer is not up yet, and rely
 * on being restarted. The engine cannot do this during a run, because the harness must see every exit.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { RestartPolicy } from '../../../protocol/compose-project.ts';
import type { Exit } from '../../real/exit.ts';
import type { Incarnation, NodeState } from '../../real/real-node.ts';
import { poll } from '../../os/timeouts.ts';

const restartDelayMs = 100;

/** An incarnation that lasts through the restarts that its policy allows. */
export class RestartingIncarnation implements Incarnation {
  readonly started: Promise<unknown>;
  readonly exited: Promise<Exit>;
  #current: Incarnation;
  #isKilled = false;

  constructor(launch: () => Incarnation, policy: RestartPolicy, onRestart: (exit: Exit) => void) {
    this.#current = launch();
    this.started = Promise.resolve(this.#current.started);
    this.exited = this.#supervise(launch, policy, onRestart);
  }

  async #supervise(launch: () => Incarnation, policy: RestartPolicy, onRestart: (exit: Exit) => void): Promise<Exit> {
    for (let restarts = 0; ; restarts++) {
      const exit = await this.#current.exited;
      const isCovered = exit.code === 0 ? policy.afterSuccess : exit.isEnvironmentFailure !== true;
      if (this.#isKilled || !isCovered || exit.isInterruption === true || restarts >= policy.maxRestarts) return exit;
      onRestart(exit);
      await sleep(restartDelayMs);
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
