/**
 * Runs a store's `afterRestart` function, in every environment. The function is retried for as long as the incarnation
 * lives, because the node may not listen yet, or may be paused or cut off from its peers.
 */
import type { ObservationOf } from '../../core/observed/observations.ts';
import { clauseOf } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { type Instant, milliseconds } from '../../core/time.ts';
import type { StoreSystem } from '../../protocol/system.ts';
import type { World } from '../environment.ts';
import { Control } from './control.ts';

const retryInterval = milliseconds(200);

interface Restart {
  /** A separate connection, because a status poll replaces a connection on which a request has waited for long. */
  readonly control: Control;
  readonly since: Instant;
  error: string;
}

export class RestartHook {
  readonly #world: World;
  readonly #isAlive: (node: NodeId) => boolean;
  readonly #pending = new Map<NodeId, Restart>();
  #restarts = 0;
  #isEnabled = false;

  constructor(world: World, isAlive: (node: NodeId) => boolean) {
    this.#world = world;
    this.#isAlive = isAlive;
  }

  /** Must be called after the store's setup. Earlier starts are ignored, because the function may need the setup. */
  enable(system: Pick<StoreSystem, 'afterRestart'>): void {
    this.#isEnabled = system.afterRestart !== undefined;
  }

  /** Must be called whenever a node starts. Abandons the call for its previous incarnation. */
  started(node: NodeId): void {
    if (!this.#isEnabled) return;
    const previous = this.#pending.get(node);
    previous?.control.close();
    const control = new Control(this.#world, { purpose: `restart-${++this.#restarts}` });
    const restart = { control, since: previous?.since ?? this.#world.now(), error: 'it has not returned' };
    this.#pending.set(node, restart);
    void this.#run(node, restart);
  }

  pending(): readonly ObservationOf<'pending-restart'>[] {
    return [...this.#pending].flatMap(([node, { since, error }]) =>
      this.#isAlive(node) ? { kind: 'pending-restart', node, since, error } : [],
    );
  }

  close(): void {
    this.#isEnabled = false;
    for (const { control } of this.#pending.values()) control.close();
    this.#pending.clear();
  }

  async #run(node: NodeId, restart: Restart): Promise<void> {
    const isCurrent = (): boolean => this.#pending.get(node) === restart;
    do {
      try {
        await restart.control.afterRestart(node);
        if (isCurrent()) this.#pending.delete(node);
      } catch (error) {
        restart.error = clauseOf(error);
        await new Promise<void>((resume) => void this.#world.after(retryInterval, resume, true));
      }
    } while (isCurrent() && this.#isAlive(node));
    restart.control.close();
  }
}
