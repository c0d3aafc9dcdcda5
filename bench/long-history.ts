/**
 * Generates a valid register history of any length, one event at a time: 10 clients, 1,000 operations per second and 5
 * keys at a time. One node is down for 2 of every 10 seconds, during which some operations fail or are indeterminate.
 */
import { type HistoryEvent, type Value, formatJsonLine } from 'knossos-ts';
import { nodeNames } from '../src/core/ids.ts';
import { type Random, seeded } from '../src/core/random.ts';
import { instant } from '../src/core/time.ts';
import { type Mark, markEvent } from '../src/run/history/marks.ts';

type Entry = Omit<HistoryEvent, 'index'>;

const second = 1e9;
const nodes = nodeNames(5);
const operationsPerKey = 200;

interface Register {
  readonly key: string;
  value: number | null;
  issued: number;
  used: number;
}

const createRegister = (number: number): Register => ({ key: `k${number}`, value: null, issued: 0, used: 0 });

interface Client {
  process: number;
  /** The time of the client's next event. */
  at: number;
  open: { readonly register: Register; readonly f: 'read' | 'write'; readonly value: number | null } | null;
}

export class LongHistory {
  readonly #random: Random = seeded('long history');
  /** All registers. The first five are in use. */
  readonly #registers: Register[] = Array.from({ length: 5 }, (_, index) => createRegister(index + 1));
  readonly #clients: readonly Client[] = Array.from({ length: 10 }, (_, process) => ({
    process,
    at: process * 1e6,
    open: null,
  }));

  /** Yields the history as JSON lines. */
  *lines(operations: number): Generator<string> {
    let index = 0;
    for (const entry of this.#entries(operations)) yield formatJsonLine({ index: index++, ...entry });
  }

  *#entries(operations: number): Generator<Entry> {
    const main = { mark: 'phase', phase: 'main' } as const;
    yield markEvent(instant(0), main);
    const faults = faultsUntil((operations / 1000) * second);
    let fault = faults.next().value;
    let now = 0;
    for (let invoked = 0; invoked < operations || this.#clients.some(({ open }) => open !== null);) {
      const busy = invoked < operations ? this.#clients : this.#clients.filter(({ open }) => open !== null);
      const client = busy.reduce((one, other) => (other.at < one.at ? other : one));
      now = client.at;
      for (; fault !== undefined && fault.time <= now; fault = faults.next().value) yield fault;
      if (client.open === null) invoked++;
      yield client.open === null ? this.#invoke(client) : this.#complete(client, client.open);
    }
    for (; fault !== undefined; fault = faults.next().value) yield fault;
    yield* this.#final(now + 20 * second);
  }

  #invoke(client: Client): Entry {
    const random = this.#random;
    const register = this.#draw();
    const f = random.chance(0.3) ? 'write' : 'read';
    const value = f === 'write' ? ++register.issued : null;
    const { process, at: time } = client;
    client.open = { register, f, value };
    client.at += 1e6 + random.below(4e6);
    return { time, process, type: 'invoke', f, key: register.key, value };
  }

  #complete(client: Client, { register, f, value }: NonNullable<Client['open']>): Entry {
    const random = this.#random;
    const { process, at: time } = client;
    const isDown = time % (10 * second) > 8 * second;
    const failure = random.chance(0.2) ? 'info' : 'fail';
    const type: HistoryEvent['type'] = isDown && random.chance(0.05) ? failure : 'ok';
    if (type === 'ok' && f === 'write') register.value = value;
    if (type === 'info') client.process += this.#clients.length;
    client.open = null;
    client.at += random.below(13e6);
    const operation = { time, process, type, f, key: register.key };
    const node = nodes[process % nodes.length] ?? '';
    if (type === 'ok') return { ...operation, value: register.value, node };
    return { ...operation, value, error: { code: null, text: `no answer from ${node}` } };
  }

  #draw(): Register {
    const index = this.#random.below(5);
    const current = this.#registers[index] as Register;
    if (current.used++ < operationsPerKey) return current;
    const next = createRegister(this.#registers.push(current) + 1);
    this.#registers[index] = next;
    return next;
  }

  /** Yields the final phase: a read of every key, then two rounds of peeks at every node. */
  *#final(from: number): Generator<Entry> {
    let now = instant(from);
    const values: { [key: string]: Value } = {};
    yield markEvent(now, { mark: 'phase', phase: 'quiesce' });
    yield markEvent(now, { mark: 'phase', phase: 'final' });
    const process = this.#clients[0]?.process ?? 0;
    for (const { key, value } of this.#registers) {
      const read = { process, f: 'read', key } as const;
      yield { time: now, ...read, type: 'invoke', value: null };
      now = instant(now + 1e6);
      yield { time: now, ...read, type: 'ok', value, node: 'n1' };
      values[key] = value;
    }
    for (const round of [1, 2])
      for (const node of nodes) yield markEvent(now, { mark: 'peek', round, node, values } as Mark);
    yield markEvent(now, { mark: 'phase', phase: 'end', interrupted: false, trace: null });
  }
}

function* faultsUntil(end: number): Generator<Entry, undefined> {
  for (let id = 1; (10 * id + 1) * second < end; id++) {
    const node = nodes[id % nodes.length] as (typeof nodes)[number];
    const at = (tenths: number): ReturnType<typeof instant> => instant(10 * id * second - 2e9 + tenths * 1e8);
    const fault = { kind: 'kill', nodes: [node] } as const;
    const details = { id, nemesis: 'kill', variant: 'one', targets: node, nodes: [node], fault };
    yield markEvent(at(0), { mark: 'begin', ...details });
    yield markEvent(at(1), { mark: 'begun', id, kind: 'kill', held: true, text: `${node} is down` });
    yield markEvent(at(19), { mark: 'end', id, kind: 'kill' });
    yield markEvent(at(20), { mark: 'ended', id, kind: 'kill', held: true, text: `${node} was restarted` });
  }
}
