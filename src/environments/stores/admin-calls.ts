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
  readonly #shared: Control | null;
  #calls = 0;

  /** The plans of version 1.0 need `sharesConnection`, which gives all calls one connection, to replay exactly. */
  constructor(world: World, sharesConnection = false) {
    this.#world = world;
    this.#shared = sharesConnection ? new Control(world, { purpose: 'admin' }) : null;
  }

  inject({ nodes, name }: Extract<Fault, { kind: 'admin' }>, done: Done<string>): void {
    const start = this.#world.now();
    const control = this.#shared ?? new Control(this.#world, { purpose: `admin-${++this.#calls}` });
    if (control !== this.#shared) this.#open.add(control);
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
    this.#shared?.close();
  }
}
