/** Calls a store's admin functions, on real and simulated nodes. */
import { clauseOf } from '../../core/errors.ts';
import { formatElapsed } from '../../core/time-format.ts';
import type { World } from '../environment.ts';
import { type Done, type Fault, combineResults, failure, success } from '../faults.ts';
import { Control } from './control.ts';

export class AdminCalls {
  readonly #world: World;
  /** A separate connection, because a status poll replaces a connection on which a request has waited for long. */
  readonly #control: Control;

  constructor(world: World) {
    this.#world = world;
    this.#control = new Control(world, { purpose: 'admin' });
  }

  inject({ nodes, name }: Extract<Fault, { kind: 'admin' }>, done: Done<string>): void {
    const start = this.#world.now();
    const calls = nodes.map((node) =>
      this.#control.admin(node, name).then(
        () => success(`${name} succeeded on ${node} after ${formatElapsed(this.#world.now() - start)}`),
        (error: unknown) => failure(clauseOf(error)),
      ),
    );
    void Promise.all(calls).then((results) => done(combineResults(results)));
  }

  heal(done: Done<string>): void {
    done(success('nothing to undo after an admin call'));
  }

  close(): void {
    this.#control.close();
  }
}
