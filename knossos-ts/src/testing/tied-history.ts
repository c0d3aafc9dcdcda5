/**
 * Generates small random histories with many equal timestamps (ties), and checks them by brute force with ties treated
 * as concurrent. The brute-force check numbers the ties itself, so it does not depend on the code under test.
 */
import { checkSync } from '../check/check.ts';
import { hasLegalOrder } from '../explain/brute-force.ts';
import { pairOperations } from '../intake/pair-operations.ts';
import type { HistoryEvent, Operation, Value } from '../history/operation.ts';
import { dataTypes, type DataTypeName } from '../data-types/catalogue.ts';
import { must, mustBeLegalOrder } from './legal-order.ts';
import { randomHistory } from './random-history.ts';
import { below, pick, type Random } from './seeded.ts';

/** The data types to test: one for each engine, including both single-key and multi-key types. */
const tiedModels: readonly DataTypeName[] = ['cas-register', 'key-value', 'list-append', 'fifo-queue'];

export interface TiedHistory {
  readonly name: DataTypeName;
  readonly initial: Value;
  readonly events: readonly HistoryEvent[];
}

/**
 * Generates a random history as a list of events. The events keep their order, but get new timestamps, many of them
 * equal.
 */
export function tiedHistory(random: Random, names: readonly DataTypeName[] = tiedModels): TiedHistory {
  const name = pick(random, names);
  const { initial, operations } = randomHistory(name, random);
  const still = pick(random, [0.2, 0.5, 0.9]);
  const back = pick(random, [0, 0.1]);
  const ends = operations.flatMap((operation, process) => [
    { operation, process, at: operation.called, isEnd: false },
    ...(operation.returned === Infinity ? [] : [{ operation, process, at: operation.returned, isEnd: true }]),
  ]);
  ends.sort((one, other) => one.at - other.at || Number(one.isEnd) - Number(other.isEnd));
  const events: HistoryEvent[] = [];
  // Time sometimes steps backward. Start high enough that it never reaches -1, which marks an event without a time.
  let time = ends.length;
  for (const { operation, process, isEnd } of ends) {
    const draw = random();
    time += draw < still ? 0 : draw < still + back ? -1 : 1;
    if (below(random, 20) === 0) {
      const cut = { index: events.length, time: -1, process: 'nemesis', type: 'info', f: 'cut' } as const;
      events.push({ ...cut, key: null, value: null });
    }
    const { f, key, input, output } = operation;
    const type = isEnd ? operation.type : 'invoke';
    events.push({ index: events.length, time, process, type, f, key, value: isEnd ? output : input });
  }
  return { name, initial, events };
}

/**
 * Pairs the events into operations, and renumbers their positions so that tied events are concurrent. Consecutive
 * events with the same timestamp form a group. Within a group, all calls come before all returns.
 */
export function byTies({ events }: TiedHistory): Operation[] {
  const ties = new Map<number, number>();
  let tie = 0;
  let last = Number.NaN;
  for (const [index, { process, time }] of events.entries()) {
    if (process === 'nemesis') continue;
    if (time !== last) tie++;
    last = time;
    ties.set(index, tie);
  }
  return pairOperations(events).map((operation) => ({
    ...operation,
    called: 2 * (ties.get(operation.called) as number),
    returned: operation.returned === Infinity ? Infinity : 2 * (ties.get(operation.returned) as number) + 1,
  }));
}

/** Compares `check` with brute force on one history and returns the outcome. Throws if they disagree. */
export function tryTies(random: Random): string {
  const history = tiedHistory(random);
  const { name, initial, events } = history;
  const dataType = dataTypes[name](initial);
  const legal = hasLegalOrder(dataType, byTies(history));
  const shown = (): string => JSON.stringify(history);
  const { verdict, keys } = checkSync(events, { model: name, initial, witness: true });
  must(verdict.valid === legal, () => `check returned ${verdict.valid}, but brute force returned ${legal}: ${shown()}`);
  const streamed = checkSync(stream(events), { model: name, initial, witness: true });
  const same = JSON.stringify({ verdict, keys }) === JSON.stringify({ verdict: streamed.verdict, keys: streamed.keys });
  must(same, () => `the result differs when the history is streamed: ${shown()}`);
  if (verdict.valid === false) {
    const explained = byTies(history).filter(({ id }) =>
      verdict.counterexample.operations.some((one) => one.id === id),
    );
    must(
      verdict.counterexample.cut !== undefined || !hasLegalOrder(dataType, explained),
      () => `the counterexample has a legal order: ${shown()}`,
    );
    for (const { before, after } of verdict.counterexample.forced.filter(({ rule }) => rule === 'real-time')) {
      const find = (id: number): Operation => explained.find((one) => one.id === id) as Operation;
      must(find(before).returned < find(after).called, () => `${before} need not be before ${after}: ${shown()}`);
    }
  } else if (verdict.valid === true && keys.length === 1 && verdict.witness !== undefined) {
    const all = byTies(history);
    const order = verdict.witness.map((id) => all.find((one) => one.id === id) as Operation);
    mustBeLegalOrder(dataType, all, order);
  }
  const strict = hasLegalOrder(dataType, pairOperations(events));
  return legal === strict ? (legal ? 'legal' : 'illegal') : 'legal by ties';
}

function* stream(events: readonly HistoryEvent[]): Generator<HistoryEvent> {
  for (const event of events) yield structuredClone(event);
}
