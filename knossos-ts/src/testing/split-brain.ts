/**
 * Creates histories of a register that splits into two replicas. Even clients then use one replica, and odd clients the
 * other. Values repeat and some updates time out. At each tick, one random client invokes an operation, has it take
 * effect, or receives its result.
 */
import type { HistoryEvent, Value } from '../history/operation.ts';
import { below, type Random } from './seeded.ts';

export interface SplitLoad {
  /** The numbers of operations before and after the split. */
  readonly before: number;
  readonly after: number;
  readonly clients: number;
  readonly values: number;
  /** The fraction of updates with an indeterminate outcome. Half of them take effect. */
  readonly info: number;
  /** The fraction of updates among the operations after the split. */
  readonly updates: number;
}

type Event = Pick<HistoryEvent, 'type' | 'f' | 'value'>;

export function splitBrain(random: Random, load: SplitLoad): HistoryEvent[] {
  const { before, after, clients, values, info, updates } = load;
  const events: HistoryEvent[] = [];
  // Until the split, the second replica lags one value behind the first.
  const replicas: [Value, Value] = [null, null];
  let invoked = 0;
  const apply = (client: number, f: string, from: number, to: number): Event => {
    const isSplit = invoked > before;
    const side = isSplit && client % 2 === 1 ? 1 : 0;
    if (f === 'read') return { type: 'ok', f, value: replicas[side] };
    const isInfo = random() < info;
    const succeeds = (f === 'write' || replicas[side] === from) && !(isInfo && random() < 0.5);
    if (succeeds && !isSplit && to !== replicas[0]) replicas[1] = replicas[0];
    if (succeeds) replicas[side] = to;
    if (isInfo || !succeeds) return { type: isInfo ? 'info' : 'fail', f, value: null };
    return { type: 'ok', f, value: f === 'cas' ? { swapped: true } : null };
  };
  function* run(client: number): Generator<void> {
    let process = client;
    const emit = (event: Event): number =>
      events.push({ index: events.length, time: events.length * 1e6, process, key: null, ...event });
    while (invoked < before + after) {
      const f = random() >= (invoked++ < before ? 2 / 3 : updates) ? 'read' : random() < 0.5 ? 'write' : 'cas';
      const from = below(random, values);
      const to = below(random, values);
      emit({ type: 'invoke', f, value: f === 'read' ? null : f === 'write' ? to : [from, to] });
      yield;
      const completion = apply(client, f, from, to);
      yield;
      emit(completion);
      if (completion.type === 'info') process += clients;
      yield;
    }
  }
  const running = Array.from({ length: clients }, (_, client) => run(client));
  while (running.length > 0) {
    const index = below(random, running.length);
    if (running[index]?.next().done === true) running.splice(index, 1);
  }
  return events;
}
