/**
 * Checks keys in worker threads. The threads fetch batches as they go, and each verdict is returned as soon as it is
 * known. If a thread ends early (an abort, its deadline, its memory), only the keys that it had not decided are lost.
 */
import type { Verdict } from '../verdict.ts';
import { PoolWorker } from './pool-worker.ts';
import type { KeyHistory } from './key-history.ts';
import { defaultBudget, type CheckOptions } from './options.ts';
import { notBegun, type Limits } from './rounds.ts';
import { sharedClock, type NumberedHistory } from './worker-protocol.ts';

const operationsPerBatch = 4_000;

/** Returns the grace period in milliseconds between a thread's deadline and its termination. */
const grace = (milliseconds: number): number => Math.max(400, milliseconds * 0.06);

/**
 * Returns the verdicts in the order of `keys`. A verdict is undefined if the check was aborted before its key started.
 */
export async function checkInPool(
  keys: readonly KeyHistory[],
  options: CheckOptions,
  limits: Limits,
  workers: number,
): Promise<(Verdict | undefined)[]> {
  const verdicts: (Verdict | undefined)[] = keys.map(() => undefined);
  const batches = inBatches(keys);
  const left = (): number => Math.max(limits.deadline - limits.clock(), 0);
  const total = options.budget?.milliseconds ?? defaultBudget.milliseconds;
  const hire = async (): Promise<void> => {
    const worker = new PoolWorker(
      {
        model: options.model,
        initial: options.initial ?? null,
        deadline: sharedClock() + left(),
        bytes: limits.bytes / workers,
        witness: options.witness ?? false,
      },
      () => (left() > 0 ? batches.shift() : undefined),
      verdicts,
    );
    await worker.run(left() + grace(total), options.signal);
  };
  const isOver = (): boolean => batches.length === 0 || options.signal?.aborted === true || left() === 0;
  if (!isOver()) await Promise.all(Array.from({ length: workers }, hire));
  // If threads died with batches left, start replacements. Each takes at least one batch, so the loop ends.
  while (!isOver()) await hire();
  if (options.signal?.aborted !== true) for (const { number } of batches.flat()) verdicts[number] = notBegun('time');
  return verdicts;
}

/** Batches the keys, longest history first, so that no thread is left with a long history at the end. */
function inBatches(keys: readonly KeyHistory[]): NumberedHistory[][] {
  const numbered = keys.map((history, number) => ({ number, history }));
  const batches: NumberedHistory[][] = [];
  let size = Infinity;
  for (const one of numbered.toSorted((some, other) => other.history.size - some.history.size)) {
    if (size + one.history.size > operationsPerBatch) {
      batches.push([]);
      size = 0;
    }
    batches.at(-1)?.push(one);
    size += one.history.size;
  }
  return batches;
}
