/** Catches the errors of callbacks that the harness passes to a cluster. */
import type { Duration } from '../../core/time.ts';
import type { Cluster, World } from '../../environments/environment.ts';
import type { Done, Faults } from '../../environments/faults.ts';

/**
 * Wraps a callback that the harness passes to the cluster (a timer, a reply, a response of the environment). The first
 * error is passed to `failed`, which ends the run. No wrapped callback runs after that.
 */
export type Guard = <Args extends readonly unknown[]>(callback: (...args: Args) => void) => (...args: Args) => void;

export function guard(failed: (error: unknown) => void): Guard {
  let broken = false;
  return (callback) =>
    (...args) => {
      if (broken) return;
      try {
        callback(...args);
      } catch (error) {
        broken = true;
        failed(error);
      }
    };
}

export const guardedWorld = ({ world }: Cluster, safe: Guard): World => ({
  now: () => world.now(),
  after: (delay: Duration, fire, isCounted) => world.after(delay, safe(fire), isCounted),
  connect: (client, receiver) =>
    world.connect(client, {
      reply: safe((attempt, body) => receiver.reply(attempt, body)),
      undeliverable: safe((attempt, when, why) => receiver.undeliverable(attempt, when, why)),
    }),
});

export const guardedFaults = ({ faults }: Cluster, safe: Guard): Faults => {
  const answer = <T>(done: Done<T>): Done<T> => safe(done);
  return {
    kinds: faults.kinds,
    version: (node, done) => faults.version?.(node, answer(done)),
    inject: (id, fault, done) => faults.inject(id, fault, answer(done)),
    heal: (id, done) => faults.heal(id, answer(done)),
    watchExpiry: (done) => faults.watchExpiry?.(safe(done)),
    inspect: (node, done) => faults.inspect(node, answer(done)),
    peek: (node, key, done) => faults.peek(node, key, answer(done)),
    awaitInput: (random, done) => faults.awaitInput?.(random, safe(done)),
    watchTriggers: (favoured, done) => faults.watchTriggers?.(favoured, safe(done)),
    watchStalls: (watch) => faults.watchStalls?.(watch && { ...watch, done: safe(watch.done) }),
    countSteps: (countdown) => faults.countSteps?.(countdown),
  };
};
