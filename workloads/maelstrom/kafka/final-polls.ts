/**
 * The final phase of the kafka workload: every log is polled from offset 0 at every node. The threads of a node divide
 * the keys among themselves, and poll a few at a time to keep each poll short. A program need not deliver a message
 * promptly, so polling continues until every acknowledged message has reached some client, or until a timeout.
 */
import { type Instant, milliseconds, plus, seconds, since } from '../../../src/core/time.ts';
import type { Generator, GeneratorContext, GeneratorEvent, GeneratorStep } from '../../../src/generators/generator.ts';
import type { Completions } from '../../../src/generators/settled-reads.ts';
import type { Call } from '../../../src/protocol/client.ts';
import type { Messages } from '../../log/logs.ts';
import { type Consumer, advanceConsumer, highestOffsets, listCall, newConsumer, pollCall } from './consumer.ts';

/** The time limit of the final polls. It matches Maelstrom, which waits for 10 s and then polls for 10 s. */
const timeout = seconds(20);
const backoff = milliseconds(200);
/**
 * If a poll is faster than this, the reader next polls `maxBatchSize` keys at once. Otherwise it polls one key at a
 * time, so that polls do not time out.
 */
const fastPoll = milliseconds(50);
const maxBatchSize = 8;

export const finalPolls = (completions: Completions | null = null): Generator => ({
  update: (event) => finalPolls(event.kind === 'complete' ? { event, before: completions } : completions),
  next: (context) => new FinalPolls(startPolls(completions, context)).next(context),
});

interface State {
  readonly deadline: Instant;
  /** The highest acknowledged offset of each key. */
  readonly ends: ReadonlyMap<string, number>;
  /** The keys that no client has polled to their end. */
  readonly undelivered: ReadonlySet<string>;
  /** The readers by thread. */
  readonly readers: readonly Reader[];
}

interface Reader {
  readonly consumer: Consumer;
  /** The keys that this reader has not started to poll. */
  readonly queue: readonly string[];
  /** The outcome of the last poll. `empty` means that it advanced no key's position. */
  readonly last: 'progress' | 'empty' | 'failure';
  readonly invokedAt: Instant;
  /** The number of keys to take next. */
  readonly batchSize: number;
}

const raise = (offsets: Map<string, number>, key: string, offset: number): unknown =>
  offsets.set(key, Math.max(offsets.get(key) ?? 0, offset));

function startPolls(completions: Completions | null, { now, threads }: GeneratorContext): State {
  const ends = new Map<string, number>();
  const polled = new Map<string, number>();
  for (let entry = completions; entry !== null; entry = entry.before) {
    const { call, outcome } = entry.event;
    if (outcome.type !== 'ok') continue;
    if (call.f === 'send') raise(ends, call.key, outcome.value as number);
    if (call.f === 'poll')
      for (const [key, offset] of highestOffsets(outcome.value as Messages)) raise(polled, key, offset);
  }
  const undelivered = new Set([...ends].flatMap(([key, end]) => ((polled.get(key) ?? -1) < end ? [key] : [])));
  // Poll the undelivered keys first, because a slow program may not serve all keys in time. If no send was
  // acknowledged, poll key 0, because the phase needs at least one call.
  const keys = ends.size === 0 ? ['0'] : [...new Set([...undelivered, ...ends.keys()])];
  const readers = threads.map((thread): Reader => {
    const peers = threads.filter(({ home }) => home === thread.home);
    const rank = peers.indexOf(thread);
    const queue = keys.filter((_, index) => index % peers.length === rank);
    return { consumer: newConsumer, queue, last: 'progress', invokedAt: now, batchSize: 1 };
  });
  return { deadline: plus(now, timeout), ends, undelivered, readers };
}

class FinalPolls implements Generator {
  readonly #state: State;

  constructor(state: State) {
    this.#state = state;
  }

  next({ now, free, threads }: GeneratorContext): GeneratorStep {
    let until: Instant | null = null;
    for (const { index, process } of free) {
      const reader = this.#state.readers[index] as Reader;
      const planned = this.#plan(reader);
      if (planned === null) continue;
      const due = planned.isRetry ? plus(reader.invokedAt, backoff) : now;
      if (due <= now)
        return { kind: 'call', process, call: planned.call, rest: this.#with(index, { ...reader, invokedAt: now }) };
      if (until === null || due < until) until = due;
    }
    if (until === null && free.length === threads.length) return { kind: 'done' };
    return { kind: 'wait', until: until ?? 'event', rest: this };
  }

  update(event: GeneratorEvent): Generator {
    if (event.kind !== 'complete') return this;
    const { call, outcome, thread } = event;
    const reader = this.#state.readers[thread] as Reader;
    const consumer = advanceConsumer(reader.consumer, call, outcome);
    if (outcome.type === 'info') {
      const queue = [...this.#unfinished(reader.consumer), ...reader.queue];
      return this.#with(thread, { ...reader, consumer, queue, last: 'failure' });
    }
    if (call.f === 'commit_offsets') return this.#with(thread, { ...reader, consumer });
    if (outcome.type === 'fail') return this.#with(thread, { ...reader, last: 'failure' });
    if (call.f === 'list_committed_offsets') {
      const queue = reader.queue.filter((key) => !consumer.positions.has(key));
      return this.#with(thread, { ...reader, consumer, queue, last: 'progress' });
    }
    const { ends, undelivered } = this.#state;
    const highest = highestOffsets(outcome.value as Messages);
    const advanced = highest.some(([key, offset]) => offset >= (reader.consumer.positions.get(key) ?? 0));
    const delivered = highest.filter(([key, offset]) => undelivered.has(key) && offset >= (ends.get(key) ?? -1));
    const remaining = delivered.length === 0 ? null : new Set(undelivered);
    for (const [key] of delivered) remaining?.delete(key);
    const batchSize = since(reader.invokedAt, event.at) < fastPoll ? maxBatchSize : 1;
    const last = advanced ? 'progress' : 'empty';
    return this.#with(thread, { ...reader, consumer, last, batchSize }, remaining ?? undelivered);
  }

  /** Returns the next call of a reader, or null if it has finished. */
  #plan({
    consumer,
    queue,
    last,
    invokedAt,
    batchSize,
  }: Reader): { readonly call: Call; readonly isRetry: boolean } | null {
    const { deadline, undelivered } = this.#state;
    if (consumer.commit !== null) return { call: consumer.commit, isRetry: false };
    const unfinished = this.#unfinished(consumer);
    const isNeeded = (key: string): boolean => undelivered.has(key);
    const isLate = invokedAt >= deadline;
    if (isLate && (last === 'failure' || !(unfinished.some(isNeeded) || queue.some(isNeeded)))) return null;
    const isRetry = last === 'failure';
    if (unfinished.length > 0 && last !== 'empty') return { call: pollCall(consumer), isRetry };
    if (queue.length > 0) return { call: listCall([...unfinished, ...queue.slice(0, batchSize)]), isRetry };
    return isLate || !unfinished.some(isNeeded) ? null : { call: pollCall(consumer), isRetry: true };
  }

  /** Returns the assigned keys that the consumer has not polled to their end. */
  #unfinished({ positions }: Consumer): readonly string[] {
    const { ends } = this.#state;
    return [...positions].flatMap(([key, position]) => (position <= (ends.get(key) ?? -1) ? [key] : []));
  }

  #with(thread: number, reader: Reader, undelivered = this.#state.undelivered): Generator {
    return new FinalPolls({ ...this.#state, undelivered, readers: this.#state.readers.with(thread, reader) });
  }
}
