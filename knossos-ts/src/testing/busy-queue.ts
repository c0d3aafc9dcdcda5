/**
 * Creates long legal histories of a simulated FIFO queue under constant load. Each value is enqueued only once. An
 * operation has three steps: it is invoked, takes effect and returns. At each tick, one random client takes its next
 * step.
 */
import type { HistoryEvent, Value } from '../history/operation.ts';
import { below, type Random } from './seeded.ts';

export interface QueueLoad {
  readonly operations: number;
  readonly clients: number;
  /** The fraction of operations with an indeterminate outcome. Half of these operations take effect. */
  readonly info: number;
  /** The fraction of operations that are enqueues. If it is below one half, the queue is often empty. */
  readonly enqueues: number;
}

interface PendingOperation {
  readonly f: 'enqueue' | 'dequeue';
  readonly isInfo: boolean;
  value: Value;
  isDone: boolean;
}

export function busyQueue(random: Random, { operations, clients, info, enqueues }: QueueLoad): HistoryEvent[] {
  const queue: Value[] = [];
  const events: HistoryEvent[] = [];
  const open: (PendingOperation | undefined)[] = [];
  const processes = Array.from({ length: clients }, (_, client) => client);
  let invoked = 0;
  let written = 0;
  let busy = 0;
  const emit = (client: number, type: HistoryEvent['type'], f: string, value: Value): void => {
    const process = processes[client] as number;
    events.push({ index: events.length, time: events.length * 25_000, process, type, f, key: null, value });
  };
  while (invoked < operations || busy > 0) {
    const client = below(random, clients);
    const pending = open[client];
    if (pending === undefined) {
      if (invoked === operations) continue;
      const f = random() < enqueues ? 'enqueue' : 'dequeue';
      const next = { f, value: f === 'enqueue' ? ++written : null, isInfo: random() < info, isDone: false } as const;
      open[client] = { ...next };
      invoked = invoked + 1;
      busy = busy + 1;
      emit(client, 'invoke', f, next.value);
    } else if (!pending.isDone) {
      pending.isDone = true;
      if (pending.isInfo && random() < 0.5) continue;
      if (pending.f === 'enqueue') queue.push(pending.value);
      else pending.value = queue.shift() ?? null;
    } else {
      emit(
        client,
        pending.isInfo ? 'info' : 'ok',
        pending.f,
        pending.isInfo || pending.f === 'enqueue' ? null : pending.value,
      );
      if (pending.isInfo) processes[client] = (processes[client] as number) + clients;
      open[client] = undefined;
      busy--;
    }
  }
  return events;
}
