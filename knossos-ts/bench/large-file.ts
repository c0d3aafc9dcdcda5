/**
 * Streams a register history of any size to a file. It is legal by construction: 100 clients, with an indeterminate
 * outcome for 5% of the writes and cas operations.
 */
import { closeSync, openSync, writeSync } from 'node:fs';

interface PendingOperation {
  readonly f: 'read' | 'write' | 'cas';
  readonly key: number;
  readonly input: number | readonly [number | null, number] | null;
  result: string;
  isDone: boolean;
  readonly isInfo: boolean;
}

const clients = 100;

export function writeLargeFile(path: string, operations: number, keys: number): void {
  const file = openSync(path, 'w');
  let page = '';
  let index = 0;
  let written = 0;
  let invoked = 0;
  let busy = 0;
  let draws = 1;
  const random = (): number => (draws = (draws * 1664525 + 1013904223) % 2 ** 32) / 2 ** 32;
  const state = new Map<number, number>();
  const processes = Array.from({ length: clients }, (_, client) => client);
  const open: (PendingOperation | undefined)[] = Array.from({ length: clients });
  const emit = (process: number, type: string, f: string, key: number, value: string): void => {
    page += `{"index":${index},"time":${index * 1_000},"process":${process},"type":"${type}","f":"${f}","key":${key},"value":${value}}\n`;
    index++;
    if (page.length > 2 ** 20) {
      writeSync(file, page);
      page = '';
    }
  };
  while (invoked < operations || busy > 0) {
    const client = Math.floor(random() * clients);
    const one = open[client];
    if (one === undefined) {
      if (invoked === operations) continue;
      const operation = drawOperation(Math.floor(random() * keys));
      open[client] = operation;
      invoked = invoked + 1;
      busy = busy + 1;
      emit(processes[client] ?? 0, 'invoke', operation.f, operation.key, JSON.stringify(operation.input));
    } else if (!one.isDone) apply(one);
    else {
      emit(processes[client] ?? 0, one.isInfo ? 'info' : 'ok', one.f, one.key, one.isInfo ? 'null' : one.result);
      if (one.isInfo) processes[client] = (processes[client] ?? 0) + clients;
      open[client] = undefined;
      busy--;
    }
  }
  writeSync(file, page);
  closeSync(file);

  function drawOperation(key: number): PendingOperation {
    const draw = random();
    const f = draw < 0.5 ? 'read' : draw < 0.8 ? 'write' : 'cas';
    const from = state.get(key) ?? null;
    const input = f === 'read' ? null : f === 'write' ? ++written : ([from, ++written] as const);
    return { f, key, input, result: 'null', isDone: false, isInfo: f !== 'read' && random() < 0.05 };
  }

  function apply(one: PendingOperation): void {
    one.isDone = true;
    const current = state.get(one.key) ?? null;
    if (one.isInfo && random() < 0.5) return;
    if (one.f === 'read') one.result = String(current);
    else if (typeof one.input === 'number') state.set(one.key, one.input);
    else if (one.input !== null && one.input[0] === current) {
      state.set(one.key, one.input[1]);
      one.result = '{"swapped":true}';
    } else one.result = `{"swapped":false,"current":${current}}`;
  }
}
