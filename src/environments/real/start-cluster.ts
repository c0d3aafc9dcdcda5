import { HarnessError, clauseOf, messageOf } from '../../core/errors.ts';
import type { RealCluster } from './real-cluster.ts';

/** Creates a cluster with `make` and starts it. Disposes of it if the start fails or is aborted. */
export async function startCluster<C extends RealCluster>(make: () => C, signal: AbortSignal): Promise<C> {
  signal.throwIfAborted();
  const cluster = make();
  const dispose = (): void => void cluster[Symbol.asyncDispose]().catch(() => null);
  signal.addEventListener('abort', dispose);
  try {
    await cluster.start(signal);
    signal.throwIfAborted();
    return cluster;
  } catch (error) {
    const left = await cluster[Symbol.asyncDispose]().then(() => null, messageOf);
    if (signal.aborted) throw signal.reason;
    // A cleanup failure is often just a consequence, and must not hide why the cluster did not start.
    if (left !== null && error instanceof HarnessError)
      throw new HarnessError(`${clauseOf(error)}. ${left}`, { cause: error });
    throw error;
  } finally {
    signal.removeEventListener('abort', dispose);
  }
}
