/** Generates the histories of a correct store under concurrent clients and timeouts, and plants anomalies in them. */
import type { HistoryEvent, Value } from 'knossos-ts';
import { type Random, seeded } from '../../src/core/random.ts';

/** Spells the opaque values and the keys, which the stores only know by number. Both functions are one to one. */
export interface Spelling {
  readonly value: (number: number) => Value;
  readonly key: (number: number) => Value;
}

export interface Call {
  readonly f: string;
  readonly key?: Value;
  readonly input?: Value;
  /** Applies the call to the store, and returns its result. */
  readonly apply: () => Value;
  /** Tells the client that its call was acknowledged. */
  readonly onOk?: (result: Value) => void;
  /** Default: drawn in the main phase, and otherwise `ok`. */
  readonly type?: 'ok' | 'fail' | 'info';
}

export interface Context extends Spelling {
  readonly random: Random;
  /** Returns a value that has not been used yet. */
  readonly fresh: () => Value;
}

export interface Store {
  /** Returns the next call of a process in the main phase. */
  next(process: number): Call;
  /** Calls that one client makes, one after the other, before the main phase and after it. */
  readonly first?: () => Iterable<Call>;
  readonly last?: () => Iterable<Call>;
  /** The reads of the final phase, which are 3 s apart. */
  readonly final?: () => Iterable<Call>;
  /** Each anomaly is a few calls that one client makes after `last`. They may also damage the store. */
  readonly anomalies: { readonly [name: string]: () => Iterable<Call> };
}

/** A call with a given result, which does not affect the store. */
export const claims = (f: string, key: Value, input: Value, result: Value, type: Call['type'] = 'ok'): Call => ({
  f,
  key,
  input,
  type,
  apply: () => result,
});

/** Timeouts can leave a correct history undecided, so a third of the seeds have none. */
export const hasTimeouts = (seed: number): boolean => seed % 3 !== 1;

const clients = 3;
const calls = 40;

/** `anomaly` is drawn from the store's anomalies if `isBroken` is set. */
export function generate(
  createStore: (context: Context) => Store,
  seed: number,
  spelling: Spelling,
  isBroken: boolean,
): { readonly events: readonly HistoryEvent[]; readonly anomaly: string | undefined } {
  const random = seeded(seed);
  const errors = hasTimeouts(seed) ? (['fail', 'info', 'info'] as const) : (['fail'] as const);
  let used = 0;
  const store = createStore({ ...spelling, random, fresh: () => spelling.value(++used) });
  const events: HistoryEvent[] = [];
  let time = 0;
  const record = (process: number, type: HistoryEvent['type'], { f, key = null }: Call, value: Value, more = {}) =>
    events.push({ index: events.length, time: (time += 1e6), process, type, f, key, value, ...more });
  let nextProcess = clients;
  const runAlone = (sequence: Iterable<Call> = [], isFinal = false): void => {
    let process = nextProcess++;
    for (const call of sequence) {
      const { type = 'ok', input = null } = call;
      record(process, 'invoke', call, input, isFinal ? { final: true } : {});
      const result = call.apply();
      record(process, type, call, type === 'ok' ? result : null);
      if (type === 'info') process = nextProcess++;
      if (isFinal) time += 3e9;
    }
  };

  runAlone(store.first?.());
  const processes = Array.from({ length: clients }, (_, thread) => thread);
  const open = new Map<number, { call: Call; type: 'ok' | 'fail' | 'info'; result?: { value: Value } }>();
  /** Calls that have timed out, and may still take effect. */
  const late: Call[] = [];
  for (let invoked = 0; invoked < calls || open.size > 0;) {
    if (random.chance(0.03)) late.shift()?.apply();
    const thread = random.below(clients);
    const process = processes[thread]!;
    const pending = open.get(thread);
    if (pending === undefined) {
      if (invoked++ >= calls) continue;
      const call = store.next(process);
      open.set(thread, {
        call,
        type: call.type ?? (random.chance(0.85) ? 'ok' : random.pick(errors)),
      });
      record(process, 'invoke', call, call.input ?? null);
    } else if (pending.type === 'ok' && pending.result === undefined) pending.result = { value: pending.call.apply() };
    else {
      const { call, type, result } = pending;
      open.delete(thread);
      record(process, type, call, result?.value ?? null);
      if (result !== undefined) call.onOk?.(result.value);
      if (type !== 'info') continue;
      processes[thread] = nextProcess++;
      if (random.chance(0.4)) call.apply();
      else late.push(call);
    }
  }
  runAlone(store.last?.());
  const anomaly = isBroken ? random.pick(Object.keys(store.anomalies)) : undefined;
  if (anomaly !== undefined) runAlone(store.anomalies[anomaly]!());
  time += 10e9;
  runAlone(store.final?.(), true);
  return { events, anomaly };
}
