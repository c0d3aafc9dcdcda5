/**
 * Generates a run of any length that resembles the register workload: 10 clients, 5 keys at a time, 5 nodes, unique
 * values, and about 1,000 operations per second. Every 10 seconds a node is killed for 2 seconds, and some of its
 * operations fail or are indeterminate.
 */
import type { HistoryEvent, Value } from 'knossos-ts';
import { type Random, seeded } from '../../src/core/random.ts';
import type { FaultReport } from '../../src/report/run-report.ts';
import { kill } from './faults.ts';
import { type Fixture, valid } from './runs.ts';

type Timed = Omit<HistoryEvent, 'index'>;

const second = 1e9;

export function longRun(count: number): Fixture {
  const random = seeded('long run');
  const registers = new Registers(random);
  const clients = Array.from({ length: 10 }, (_, process) => ({ process, free: process * 1e6 }));
  const events: Timed[] = [];
  for (let number = 0; number < count; number++) {
    const client = clients.reduce((one, other) => (other.free < one.free ? other : one));
    const { process, free: time } = client;
    const node = `n${(process % 5) + 1}`;
    const type = time % (10 * second) < 2 * second && killedAt(time) === node ? outcome(random) : 'ok';
    const { call, result } = registers.next(type !== 'fail');
    const end = time + (type === 'info' ? 5 * second : Math.round(3e5 * Math.exp(3 * random.unit())));
    events.push({ process, time, type: 'invoke', ...call });
    if (type === 'ok') events.push({ process, time: end, type, ...call, value: result, node });
    else events.push({ process, time: end, type, ...call, error: { code: null, text: `no answer from ${node}` } });
    if (type === 'info') client.process += clients.length;
    client.free = end + Math.round(16e6 * random.unit());
  }
  const history = events.toSorted((one, other) => one.time - other.time).map((event, index) => ({ index, ...event }));
  return { run: { ...valid().run, faults: killsUntil(history.at(-1)?.time ?? 0) }, history };
}

const killedAt = (time: number): string => `n${(Math.floor(time / (10 * second)) % 5) + 1}`;

const outcome = (random: Random): HistoryEvent['type'] =>
  random.chance(0.01) ? 'info' : random.chance(0.3) ? 'fail' : 'ok';

const killsUntil = (end: number): readonly FaultReport[] =>
  Array.from({ length: Math.ceil(end / (10 * second)) }, (_, id) => {
    const begunAt = id * 10 * second;
    const targets = killedAt(begunAt);
    return { ...kill, id, targets, nodes: [targets], begunAt, endedAt: begunAt + 2 * second };
  });

/** Five registers, each of which is replaced after 200 operations. */
class Registers {
  readonly #random: Random;
  readonly #all: { key: string; value: number | null; issued: number; left: number }[] = [];
  #keys = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  /** Returns the next operation. `happens` is whether it takes effect. */
  next(happens: boolean): { readonly call: Pick<HistoryEvent, 'f' | 'key' | 'value'>; readonly result: Value } {
    const random = this.#random;
    const slot = random.below(5);
    const old = this.#all[slot];
    const register =
      old !== undefined && old.left > 0 ? old : { key: `k${++this.#keys}`, value: null, issued: 0, left: 200 };
    this.#all[slot] = register;
    register.left--;
    const { key, value } = register;
    if (random.chance(0.5)) return { call: { f: 'read', key, value: null }, result: value };
    const issued = ++register.issued;
    if (value === null || random.chance(0.5)) {
      if (happens) register.value = issued;
      return { call: { f: 'write', key, value: issued }, result: issued };
    }
    const from = random.chance(0.2) ? 0 : value;
    const swapped = from === value;
    if (happens && swapped) register.value = issued;
    return {
      call: { f: 'cas', key, value: [from, issued] },
      result: swapped ? { swapped } : { swapped, current: value },
    };
  }
}
