/**
 * Checks keys in worker threads. Each thread requests another batch of keys when it is ready, and reports each verdict
 * immediately. A thread may end early because of an abort, the deadline or lack of memory; the verdicts that it has
 * already reported are kept.
 */
import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import type { Verdict, UnknownReason } from '../verdict.ts';
import type { KeyHistory } from './key-history.ts';
import { unknown, notStarted, type Limits } from './key-task.ts';
import { defaultBudget, type CheckOptions } from './options.ts';
import {
  sharedClock,
  type NumberedHistory,
  type FromWorker,
  type NumberedPart,
  type ToWorker,
  type WorkerSetup,
} from './worker-protocol.ts';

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
  const runWorker = async (): Promise<void> => {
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
  const isDone = (): boolean => batches.length === 0 || options.signal?.aborted === true || left() === 0;
  if (!isDone()) await Promise.all(Array.from({ length: workers }, runWorker));
  // If threads died while batches were left, start replacement threads. Each replacement takes at least one batch, so
  // the loop terminates.
  while (!isDone()) await runWorker();
  if (options.signal?.aborted !== true) for (const { number } of batches.flat()) verdicts[number] = notStarted('time');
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

/** The entry point of the worker threads. Threads always run compiled code, even when this module runs from source. */
export const workerFile: URL = new URL(
  import.meta.url.endsWith('.ts') ? '../../dist/check/worker.js' : './worker.js',
  import.meta.url,
);

const operationsPerMessage = 4_000;

/**
 * A worker thread and the keys assigned to it. Histories are sent in small chunks, because copying a long history at
 * once would block the event loop.
 */
class PoolWorker {
  readonly #worker: Worker;
  readonly #nextBatch: () => readonly NumberedHistory[] | undefined;
  readonly #verdicts: (Verdict | undefined)[];
  readonly #deadline: number;
  readonly #assigned: number[] = [];
  #exitReason: readonly [UnknownReason, string] = ['error', 'the worker thread exited'];
  #hasExited = false;

  constructor(
    setup: WorkerSetup,
    nextBatch: () => readonly NumberedHistory[] | undefined,
    verdicts: (Verdict | undefined)[],
  ) {
    this.#deadline = setup.deadline;
    this.#nextBatch = nextBatch;
    this.#verdicts = verdicts;
    this.#worker = new Worker(workerFile, {
      workerData: setup,
      resourceLimits: { maxOldGenerationSizeMb: Math.ceil((setup.bytes / 2 ** 20) * 2) + 256 },
    });
  }

  /** Resolves when the thread has exited for any reason. By then every key assigned to it has a verdict. */
  async run(timeoutMs: number, signal: AbortSignal | undefined): Promise<void> {
    const exited = new Promise<void>((resolve) => void this.#worker.once('exit', () => resolve()));
    const abort = (): void => this.#end('aborted', 'stopped by the caller');
    const overdue = setTimeout(() => this.#end('time', 'the worker thread missed its deadline'), timeoutMs);
    signal?.addEventListener('abort', abort, { once: true });
    this.#worker.on('message', (message: FromWorker) => {
      if (message.kind === 'ready') void this.#feed();
      else this.#verdicts[message.number] = message.verdict;
    });
    this.#worker.on('error', (error: NodeJS.ErrnoException) => {
      this.#exitReason = [error.code === 'ERR_WORKER_OUT_OF_MEMORY' ? 'memory' : 'error', error.message];
    });
    void this.#feed();
    await exited;
    this.#hasExited = true;
    clearTimeout(overdue);
    signal?.removeEventListener('abort', abort);
    for (const number of this.#assigned) this.#verdicts[number] ??= unknown(...this.#exitReason);
  }

  #end(...why: readonly [UnknownReason, string]): void {
    this.#exitReason = why;
    this.#hasExited = true;
    void this.#worker.terminate();
  }

  async #feed(): Promise<void> {
    const batch = this.#nextBatch();
    if (batch === undefined) return this.#send({ kind: 'finish' });
    for (const { number } of batch) this.#assigned.push(number);
    try {
      for (const keys of inChunks(batch)) {
        this.#send({ kind: 'part', keys });
        await yieldToEventLoop();
        if (this.#hasExited) return;
        if (sharedClock() < this.#deadline) continue;
        // The deadline passed while the batch was being sent, so this batch will not be checked. Keys from earlier
        // batches still get their verdicts.
        this.#exitReason = ['time', 'not started'];
        this.#send({ kind: 'finish' });
        return;
      }
      this.#send({ kind: 'begin' });
    } catch (thrown) {
      this.#end('error', thrown instanceof Error ? thrown.message : String(thrown));
    }
  }

  #send(message: ToWorker): void {
    // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a thread has no origin
    this.#worker.postMessage(message);
  }
}

function* inChunks(batch: readonly NumberedHistory[]): Generator<NumberedPart[]> {
  let part: NumberedPart[] = [];
  let size = 0;
  for (const { number, history } of batch) {
    for (let from = 0; from < history.size;) {
      const operations = history.slice(from, Math.min(from + operationsPerMessage - size, history.size));
      part.push({ number, key: history.key, operations });
      from += operations.length;
      size += operations.length;
      if (size < operationsPerMessage) continue;
      yield part;
      part = [];
      size = 0;
    }
  }
  if (part.length > 0) yield part;
}
