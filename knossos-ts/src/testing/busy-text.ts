/**
 * Creates long legal histories of a simulated string under constant load. 40% of the operations are gets, and every put
 * or append has a unique input. An operation has three steps: it is invoked, takes effect and returns. At each tick,
 * one random client takes its next step.
 */
import type { HistoryEvent } from '../history/operation.ts';
import { below, type Random } from './seeded.ts';

export interface TextLoad {
  readonly operations: number;
  readonly clients: number;
  /** The fraction of puts and appends with an indeterminate outcome. Half of them take effect. */
  readonly info: number;
  readonly puts: number;
}

interface PendingOperation {
  readonly f: 'get' | 'put' | 'append';
  readonly input: string;
  readonly isInfo: boolean;
  /** The string after the operation took effect. Undefined until then. */
  seen: string | undefined;
}

export function busyText(random: Random, { operations, clients, info, puts }: TextLoad): HistoryEvent[] {
  const events: HistoryEvent[] = [];
  const open: (PendingOperation | undefined)[] = [];
  const processes = Array.from({ length: clients }, (_, client) => client);
  let text = '';
  let invoked = 0;
  let busy = 0;
  const emit = (client: number, type: HistoryEvent['type'], f: string, value: string | null): void => {
    const process = processes[client] as number;
    events.push({ index: events.length, time: events.length * 25_000, process, type, f, key: null, value });
  };
  while (invoked < operations || busy > 0) {
    const client = below(random, clients);
    const pending = open[client];
    if (pending === undefined) {
      if (invoked === operations) continue;
      const draw = random();
      const f = draw < 0.4 ? 'get' : draw < 0.4 + puts ? 'put' : 'append';
      open[client] = { f, input: `${invoked} `, isInfo: f !== 'get' && random() < info, seen: undefined };
      emit(client, 'invoke', f, f === 'get' ? null : `${invoked} `);
      invoked = invoked + 1;
      busy = busy + 1;
    } else if (pending.seen === undefined) {
      if (pending.f !== 'get' && !(pending.isInfo && random() < 0.5))
        text = pending.f === 'put' ? pending.input : text + pending.input;
      pending.seen = text;
    } else {
      emit(client, pending.isInfo ? 'info' : 'ok', pending.f, pending.f === 'get' ? pending.seen : null);
      if (pending.isInfo) processes[client] = (processes[client] as number) + clients;
      open[client] = undefined;
      busy--;
    }
  }
  return events;
}
