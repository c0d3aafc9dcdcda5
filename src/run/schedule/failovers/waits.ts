/**
 * The waits that scenarios share. A scenario is a generator function that yields a `Wait` whenever time must pass, so
 * that it reads as a sequence of steps while the scheduler stays synchronous.
 */
import type { NodeId } from '../../../core/ids.ts';
import { logUniform } from '../../../core/random.ts';
import type { Instant } from '../../../core/time.ts';
import type { FailoverCluster } from './cluster.ts';

export interface Wait {
  readonly until: Instant;
  /** Ends the wait early. It is checked whenever an operation completes, or a fault starts or ends. */
  readonly isOver?: () => boolean;
  /** Ends the wait early once `nodes` have together made `count` disk calls of this kind. */
  readonly diskCalls?: { readonly kind: 'write' | 'sync'; readonly nodes: readonly NodeId[]; readonly count: number };
}

/** A `yield` returns the node whose disk call has ended the wait, or null. */
export type Steps<Result = void> = Generator<Wait, Result, NodeId | null>;

/** In multiples of the pace. `writeTimeout` is how long a connected majority gets to accept a write. */
const times = { writeTimeout: 10, firstRetry: 0.15, maxRetry: 1 };

/** After this many answered updates, `fillLog` adds another concurrent write. */
const updatesPerWriter = 8;

/** After this many refusals in a row, the keys are taken to accept no more updates, as with put-if-absent. */
const maxRefusals = 6;

/** Waits for a time from `min` to `max` paces. Every order of magnitude is equally likely. */
export const waitBetween = (cluster: FailoverCluster, min: number, max: number): Wait => ({
  until: cluster.after(logUniform(min, max, cluster.random)),
});

/** Sends writes until one succeeds that started after the last change. Returns false if the cluster seems stalled. */
export function* awaitWrite(cluster: FailoverCluster): Steps<boolean> {
  const deadline = cluster.after(times.writeTimeout);
  for (let retry = times.firstRetry; !cluster.hasWritten && !cluster.isStalled; retry *= 1.3) {
    if (cluster.refusals >= maxRefusals) {
      cluster.moment.effects.replaceKeys?.();
      cluster.refusals = 0;
    }
    cluster.sendWrites(cluster.random.pick(cluster.present), 1);
    yield { until: cluster.after(Math.min(retry, times.maxRetry)), isOver: () => cluster.hasWritten };
    cluster.isStalled = !cluster.hasWritten && cluster.now >= deadline;
  }
  return cluster.hasWritten;
}

/** Sends writes to the present nodes, each after the previous one has been answered, until about `count` are answered. */
export function* fillLog(cluster: FailoverCluster, count: number, deadline: Instant): Steps {
  const first = cluster.updates;
  while (cluster.updates < first + count && cluster.now < deadline) {
    const seen = cluster.updates;
    cluster.sendWrites(cluster.findLeader(), (seen - first + 1) % updatesPerWriter === 0 ? 2 : 1);
    const until = Math.min(deadline, cluster.after(2 * times.firstRetry)) as Instant;
    yield { until, isOver: () => cluster.updates > seen };
  }
}
