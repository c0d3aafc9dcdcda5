/**
 * The final phase of the log workload. The threads of each node divide the logs among themselves, and poll each one from
 * its start until a poll is empty. A node that lacks known messages is polled again until `catchUpTime` has passed.
 */
import { type Instant, plus, seconds } from '../../src/core/time.ts';
import type { Generator, GeneratorContext, GeneratorEvent, GeneratorStep } from '../../src/generators/generator.ts';
import { keyName } from '../../src/generators/key-rotation.ts';
import type { Completion, Completions } from '../../src/generators/settled-reads.ts';
import { catchUpTime } from './anomalies.ts';
import type { OffsetMessage } from './logs.ts';

const backoff = seconds(1);

/** Returns the offset of an acknowledged send, or that of the last message of a successful poll. */
export function lastOffset(event: GeneratorEvent): number | undefined {
  if (event.kind !== 'complete' || event.outcome.type !== 'ok') return undefined;
  const { value } = event.outcome;
  return typeof value === 'number' ? value : (value as readonly OffsetMessage[]).at(-1)?.[0];
}

export const readLogs = (completions: Completions | null = null): Generator => ({
  update: (event) => readLogs(event.kind === 'complete' ? { event, before: completions } : completions),
  next(context) {
    const { now, threads } = context;
    // The phase needs at least one call.
    const ends = new Map([[keyName(1), -1]]);
    for (let entry = completions; entry !== null; entry = entry.before) {
      const { key } = entry.event.call;
      ends.set(key, Math.max(ends.get(key) ?? -1, lastOffset(entry.event) ?? -1));
    }
    const queues = threads.map((thread) => {
      const peers = threads.filter(({ home }) => home === thread.home);
      const own = [...ends].filter((_, index) => peers[index % peers.length] === thread);
      return own.map(([key, end]) => ({ key, end, from: 0, due: now }));
    });
    // The margin covers a delay before the first poll, from which the checker counts.
    return new LogReaders(queues, plus(plus(now, catchUpTime), backoff)).next(context);
  },
});

/** The next poll of a log. */
interface Cursor {
  readonly key: string;
  /** The highest offset that the main phase has seen, or -1. */
  readonly end: number;
  readonly from: number;
  readonly due: Instant;
}

class LogReaders implements Generator {
  /** The unfinished logs of each thread. A poll in flight belongs to the first. */
  readonly #queues: readonly (readonly Cursor[])[];
  readonly #deadline: Instant;

  constructor(queues: readonly (readonly Cursor[])[], deadline: Instant) {
    this.#queues = queues;
    this.#deadline = deadline;
  }

  next({ now, free, threads }: GeneratorContext): GeneratorStep {
    let until: Instant | null = null;
    for (const { index, process } of free) {
      const [cursor] = this.#queues[index] ?? [];
      if (cursor === undefined) continue;
      if (cursor.due <= now)
        return { kind: 'call', process, call: { f: 'poll', key: cursor.key, value: cursor.from }, rest: this };
      if (until === null || cursor.due < until) until = cursor.due;
    }
    if (until === null && free.length === threads.length) return { kind: 'done' };
    return { kind: 'wait', until: until ?? 'event', rest: this };
  }

  update(event: GeneratorEvent): Generator {
    if (event.kind !== 'complete') return this;
    return new LogReaders(this.#queues.with(event.thread, this.#advance(event)), this.#deadline);
  }

  #advance(event: Completion): readonly Cursor[] {
    const [cursor, ...others] = this.#queues[event.thread] ?? [];
    const isOk = event.outcome.type === 'ok';
    if (cursor === undefined || (!isOk && event.at >= this.#deadline)) return [];
    const last = lastOffset(event) ?? -Infinity;
    if (last >= cursor.from) return [{ ...cursor, from: last + 1 }, ...others];
    if (isOk && (cursor.from > cursor.end || cursor.due >= this.#deadline)) return others;
    return [...others, { ...cursor, due: plus(event.at, backoff) }];
  }
}
