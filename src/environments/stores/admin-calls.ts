/** Calls a store's admin functions, on real and simulated nodes. */
import { clauseOf } from '../../core/errors.ts';
import { formatElapsed } from '../../core/time-format.ts';
import type { World } from '../environment.ts';
import { type Done, type Fault, combineResults, failure, success } from '../faults.ts';
import { Control } from './control.ts';

export class AdminCalls {
  readonly #world: World;
  /** The connections of the calls in progress. Each call has its own, because a restart of the node closes an older one. */
  readonly #open = new Set<Control>();
  #calls = 0;

  constructor(world: World) {
    this.#world = world;
  }

  inject({ nodes, name }: Extract<Fault, { kind: 'admin' }>, done: Done<string>): void {
    const start = this.#world.now();
    const control = new Control(this.#world, { purpose: `admin-${++this.#calls}` });
    this.#open.add(control);
    const calls = nodes.map((node) =>
      control.admin(node, name).then(
        () => success(`${name} succeeded on ${node} after ${formatElapsed(this.#world.now() - start)}`),
        (error: unknown) => failure(clauseOf(error)),
      ),
    );
    void Promise.all(calls).then((results) => {
      if (this.#open.delete(control)) control.close();
      done(combineResults(results));
    });
  }

  heal(done: Done<string>): void {
    done(success('nothing to undo after an admin call'));
  }

  close(): void {
    for (const control of this.#open) control.close();
    this.#open.clear();
  }
}
