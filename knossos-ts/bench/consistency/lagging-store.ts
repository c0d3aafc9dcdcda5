/**
 * Simulates a store with one log and lagging readers, like a consensus store with local reads. The store is
 * sequentially consistent, but not linearizable. Each client has a log position that never decreases. A write or cas
 * appends to the log. A read takes place between the client's position and the end of the log. Operations of different
 * clients overlap in time. Some writes and cas operations end in `info`: they may or may not take effect, and their
 * process is retired.
 */
import type { HistoryEvent, Value } from '../../src/history/operation.ts';
import { below, pick, seeded, type Random } from '../../src/testing/seeded.ts';

export interface Lag {
  readonly operations: number;
  readonly clients: number;
  readonly keys: number;
  /** The fractions of cas operations, writes and indeterminate operations among all operations. */
  readonly cas: number;
  readonly writes: number;
  readonly info: number;
  /** Maximum number of log entries by which a reader lags behind. */
  readonly behind: number;
  readonly seed: number;
  /** The violation to inject, if any. It occurs once, in the last tenth of the history. */
  readonly violation: Violation | undefined;
}

/**
 * The violations that can be injected.
 *
 * - `read goes back`: a read goes back five versions. Usually the client has seen the newer version only through other
 *   keys.
 * - `two swaps from one value`: a cas succeeds from a value that another cas had already replaced.
 * - `write is lost`: a write is acknowledged, but its client then reads the old value, and no client ever sees the new
 *   one.
 * - `reads cross`: two clients have just written, and each reads a state without the other's write.
 */
export const violations = ['read goes back', 'two swaps from one value', 'write is lost', 'reads cross'] as const;
export type Violation = (typeof violations)[number];

interface Version {
  readonly at: number;
  readonly value: Value;
  readonly isSwap: boolean;
}

interface Event extends Omit<HistoryEvent, 'index'> {
  readonly order: number;
}

interface Client {
  process: number;
  /** The log position up to which the client has seen all entries. */
  at: number;
  /** The time at which the client's latest operation ended. */
  free: number;
}

/** An operation and its result. */
interface Step {
  readonly client: Client;
  readonly f: string;
  readonly key: number;
  readonly input: Value;
  readonly output: Value;
  readonly isIndeterminate: boolean;
}

export function laggingStore(lag: Lag): HistoryEvent[] {
  const store = new LaggingStore(lag);
  for (let made = 0; made < lag.operations; made++) store.operate(made);
  const events = store.events.toSorted((one, other) => one.time - other.time || one.order - other.order);
  return events.map(({ time, process, type, f, key, value }, index) => ({ index, time, process, type, f, key, value }));
}

class LaggingStore {
  readonly events: Event[] = [];
  readonly #lag: Lag;
  readonly #random: Random;
  /** The versions of each key, with the log position at which each was written. */
  readonly #versions: Version[][];
  #end = 0;
  readonly #clients: readonly Client[];
  /** The remaining steps of the injected violation. Undefined until the injection starts. */
  #violation: ((made: number) => Step)[] | undefined;

  constructor(lag: Lag) {
    this.#lag = lag;
    this.#random = seeded(lag.seed);
    this.#versions = Array.from({ length: lag.keys }, () => [{ at: 0, value: null, isSwap: false }]);
    this.#clients = Array.from({ length: lag.clients }, (_, process) => ({ process, at: 0, free: 0 }));
  }

  /** Generates operation number `made`. Operations take effect in this order, each at a different time. */
  operate(made: number): void {
    const { clients, operations, violation } = this.#lag;
    const now = made * 1_000;
    if (violation !== undefined && made > operations * 0.9) this.#violation ??= this.#planViolation(violation);
    const { client, f, key, input, output, isIndeterminate } =
      this.#violation?.shift()?.(made) ?? this.#ordinary(made, now);
    const started = Math.max(client.free, now - this.#random() * clients * 300);
    const ended = Math.max(started, now) + this.#random() * clients * 300;
    const fields = { process: client.process, f, key };
    this.events.push({ ...fields, order: 2 * made, time: started, type: 'invoke', value: input });
    const type = isIndeterminate ? 'info' : 'ok';
    this.events.push({ ...fields, order: 2 * made + 1, time: ended, type, value: isIndeterminate ? null : output });
    client.free = ended;
    if (isIndeterminate) client.process += clients;
  }

  #ordinary(made: number, now: number): Step {
    const { keys, cas, writes, info } = this.#lag;
    const ready = this.#clients.filter(({ free }) => free < now);
    const client = ready.length === 0 ? this.#clients[0]! : pick(this.#random, ready);
    const key = below(this.#random, keys);
    const draw = this.#random();
    const f = draw < writes ? 'write' : draw < writes + cas ? 'cas' : 'read';
    if (f === 'read') {
      client.at = Math.max(client.at, this.#end - below(this.#random, this.#lag.behind));
      return this.#reads(client, key, this.#versionIndexAt(key, client.at));
    }
    const isIndeterminate = this.#random() < info / (writes + cas);
    const isLost = isIndeterminate && this.#random() < 0.5;
    const current = this.#versions[key]!.at(-1)!.value;
    const from = this.#random() < 0.7 ? current : -1;
    if (!isLost) {
      client.at = this.#end;
      if (f === 'write' || from === current) this.#append(client, key, made, f === 'cas');
    }
    const swapped = from === current ? { swapped: true } : { swapped: false, current };
    const [input, output]: [Value, Value] = f === 'write' ? [made, null] : [[from, made], swapped];
    return { client, f, key, input, output, isIndeterminate };
  }

  #append(client: Client, key: number, value: Value, isSwap: boolean): void {
    client.at = ++this.#end;
    this.#versions[key]!.push({ at: this.#end, value, isSwap });
  }

  #versionIndexAt(key: number, at: number): number {
    return this.#versions[key]!.findLastIndex((version) => version.at <= at);
  }

  #reads(client: Client, key: number, index: number): Step {
    return { client, f: 'read', key, input: null, output: this.#versions[key]![index]!.value, isIndeterminate: false };
  }

  /** Reads the latest version of a key. */
  #readsLast(client: Client, key: number): Step {
    client.at = this.#end;
    return this.#reads(client, key, this.#versions[key]!.length - 1);
  }

  #planViolation(violation: Violation): ((made: number) => Step)[] {
    const one = this.#clients[0]!;
    const other = this.#clients[1]!;
    const x = 0;
    const y = 1;
    const writes = (client: Client, key: number, value: number, isKept: boolean): Step => {
      if (isKept) this.#append(client, key, value, false);
      return { client, f: 'write', key, input: value, output: null, isIndeterminate: false };
    };
    const before = (key: number): number => this.#versions[key]!.length - 2;
    if (violation === 'read goes back') return [() => this.#reads(one, x, this.#versionIndexAt(x, one.at) - 5)];
    if (violation === 'two swaps from one value') {
      return [(made) => this.#swapsAgain(one, made)];
    }
    if (violation === 'write is lost') {
      return [() => this.#readsLast(one, x), (made) => writes(one, x, made, false), () => this.#readsLast(one, x)];
    }
    return [
      () => this.#readsLast(one, x),
      () => this.#readsLast(other, y),
      (made) => writes(one, x, made, true),
      (made) => writes(other, y, made, true),
      () => this.#reads(one, y, before(y)),
      () => this.#reads(other, x, before(x)),
    ];
  }

  #swapsAgain(client: Client, made: number): Step {
    const key = this.#versions.findIndex((versions) => versions.some(({ isSwap }) => isSwap));
    const index = this.#versions[key]!.findLastIndex(({ isSwap }) => isSwap) - 1;
    const input = [this.#versions[key]![index]!.value, made];
    return { client, f: 'cas', key, input, output: { swapped: true }, isIndeterminate: false };
  }
}
