/**
 * Final reads run after every fault has healed, to find acknowledged writes that were lost. The newest keys and a
 * sample of older keys are read at every node. Every other key is read once, at one node. Failed reads are retried, up
 * to a budget. The generator learns the keys by observing the key rotation during the main phase. A workload with fixed
 * keys uses `readEverywhere` instead.
 */
import { type NodeId, noKey } from '../core/ids.ts';
import type { Call } from '../protocol/client.ts';
import type { Generator, GeneratorContext, GeneratorEvent, GeneratorStep, Thread } from './generator.ts';
import { keyName, keyNumber } from './key-rotation.ts';

export interface FinalReadsPlan {
  /** Number of the newest keys that are read at every node. */
  readonly newest: number;
  /** Number of older keys that are read at every node. */
  readonly sample: number;
  /** Maximum number of retries of failed reads, per node. */
  readonly repeats: number;
  /** The function that reads a key (default `read`). With `txn`, each key is read in a transaction of its own. */
  readonly f?: string;
}

export const finalReads = (plan: FinalReadsPlan): Generator => new KeyTracker(plan, 0);

/** Sends all of these calls to every node. They must be reads. */
export const readEverywhere = (calls: readonly Call[], repeats: number): Generator => ({
  next: (context) =>
    new KeyReader(
      homeNodes(context).map((node) => ({ node, calls, next: 0, repeats })),
      new Map(),
    ).next(context),
});

/** Sends each call once, to its node. */
export const readAt = (reads: readonly { readonly node: NodeId; readonly call: Call }[]): Generator =>
  new KeyReader(
    [...new Set(reads.map(({ node }) => node))].map((node) => ({
      node,
      calls: reads.flatMap((read) => (read.node === node ? read.call : [])),
      next: 0,
      repeats: 0,
    })),
    new Map(),
  );

/** Returns the key of a call, or the keys of all parts of a transaction. */
export const keysOfCall = ({ key, value }: Call): readonly string[] =>
  key === noKey && Array.isArray(value) ? value.map((part) => (part as readonly [f: string, key: string])[1]) : [key];

const homeNodes = ({ threads }: GeneratorContext): readonly NodeId[] => [
  ...new Set(threads.map((thread) => thread.home)),
];

/** Tracks the newest key during the main phase. */
class KeyTracker implements Generator {
  readonly #plan: FinalReadsPlan;
  readonly #newest: number;

  constructor(plan: FinalReadsPlan, newest: number) {
    this.#plan = plan;
    this.#newest = newest;
  }

  update(event: GeneratorEvent): Generator {
    if (event.kind !== 'invoke') return this;
    const number = Math.max(0, ...keysOfCall(event.call).map(keyNumber));
    return number > this.#newest ? new KeyTracker(this.#plan, number) : this;
  }

  next(context: GeneratorContext): GeneratorStep {
    return new KeyReader(this.#queues(context), new Map()).next(context);
  }

  #queues(context: GeneratorContext): readonly Queue[] {
    const { newest, sample, repeats, f = 'read' } = this.#plan;
    const makeRead = (key: string): Call =>
      f === 'txn' ? { f, key: noKey, value: [['read', key, null]] } : { f, key, value: null };
    const nodes = homeNodes(context);
    const known = Array.from({ length: this.#newest }, (_, index) => keyName(index + 1));
    const older = context.random.shuffle(known.slice(0, Math.max(0, known.length - newest)));
    const forAll = [...known.slice(-newest), ...older.slice(0, sample)];
    const once = older.slice(sample);
    return nodes.map((node, position) => ({
      node,
      calls: [...forAll, ...once.filter((_, index) => index % nodes.length === position)].map(makeRead),
      next: 0,
      repeats,
    }));
  }
}

interface Queue {
  readonly node: NodeId;
  readonly calls: readonly Call[];
  /** The index of the next call in `calls`. */
  readonly next: number;
  readonly repeats: number;
}

class KeyReader implements Generator {
  readonly #queues: readonly Queue[];
  /** Maps each thread to the index of the queue from which its current or last read came. */
  readonly #source: ReadonlyMap<number, number>;

  constructor(queues: readonly Queue[], source: ReadonlyMap<number, number>) {
    this.#queues = queues;
    this.#source = source;
  }

  next(context: GeneratorContext): GeneratorStep {
    for (const [position, queue] of this.#queues.entries()) {
      const call = queue.calls[queue.next];
      const thread = call === undefined ? null : pickThread(queue.node, context);
      if (call === undefined || thread === null) continue;
      const queues = this.#queues.with(position, { ...queue, next: queue.next + 1 });
      const rest = new KeyReader(queues, new Map(this.#source).set(thread.index, position));
      return { kind: 'call', process: thread.process, call, rest };
    }
    // Wait for the reads in flight before finishing, because they may still fail and need a retry.
    if (context.free.length < context.threads.length) return { kind: 'wait', until: 'event', rest: this };
    return { kind: 'done' };
  }

  update(event: GeneratorEvent): Generator {
    if (event.kind !== 'complete' || event.outcome.type === 'ok') return this;
    const position = this.#source.get(event.thread) ?? -1;
    const queue = this.#queues[position];
    if (queue === undefined || queue.repeats === 0) return this;
    const again = { ...queue, calls: [...queue.calls, event.call], repeats: queue.repeats - 1 };
    return new KeyReader(this.#queues.with(position, again), this.#source);
  }
}

/**
 * Returns the lowest-numbered free thread whose home node is `node`. If `node` is no longer the home of any thread, any
 * free thread qualifies.
 */
function pickThread(node: NodeId, { free, threads }: GeneratorContext): Thread | null {
  const hasThread = threads.some((thread) => thread.home === node);
  let best: Thread | null = null;
  for (const thread of free)
    if ((!hasThread || thread.home === node) && (best === null || thread.index < best.index)) best = thread;
  return best;
}
