/** Set KNOSSOS_SEED to reproduce a run. */
import { expect, test } from 'vitest';
import { dataTypes } from '../data-types/catalogue.ts';
import type { HistoryEvent, Operation, Value } from '../history/operation.ts';
import { pairOperations } from '../intake/pair-operations.ts';
import { mustBeLegalOrder } from '../testing/legal-order.ts';
import { sampleSize } from '../testing/sample-size.ts';
import { below, seeded, type Random } from '../testing/seeded.ts';
import { checkSync } from './check.ts';

const seed = Number(process.env['KNOSSOS_SEED'] ?? Date.now() % 2 ** 31);
const clients = 10;

/** Simulates a store that executes each transaction atomically between its invocation and its return. */
function serialStore(random: Random, count: number, isList: boolean): readonly HistoryEvent[] {
  const events: HistoryEvent[] = [];
  const state = new Map<number, Value>();
  const running: (Value[][] | undefined)[] = Array.from({ length: clients }, () => undefined);
  const isDone = running.map(() => false);
  let unique = 0;
  const add = (process: number, type: HistoryEvent['type'], value: Value): void => {
    const index = events.length;
    events.push({ index, time: index * 1e6, process, type, f: 'txn', key: null, value });
  };
  const execute = ([f = null, key = null, element = null]: readonly Value[]): Value[] => {
    const value = state.get(Number(key)) ?? (isList ? [] : null);
    if (f === 'r') return [f, key, value];
    state.set(Number(key), isList ? [...(value as readonly Value[]), element] : element);
    return [f, key, element];
  };
  while (events.length < 2 * count) {
    const client = below(random, clients);
    const parts = running[client];
    if (parts === undefined) {
      const asked = Array.from({ length: 1 + below(random, 3) }, (): Value[] => {
        const key = below(random, 5) + 5 * Math.floor(unique / 60);
        return random() < 0.5 ? ['r', key, null] : [isList ? 'append' : 'w', key, ++unique];
      });
      running[client] = asked;
      isDone[client] = false;
      add(client, 'invoke', asked);
    } else if (isDone[client] === false) {
      running[client] = parts.map(execute);
      isDone[client] = true;
    } else {
      running[client] = undefined;
      add(client, 'ok', parts);
    }
  }
  return events;
}

const models = ['list-append', 'key-value'] as const;

test.each(models.flatMap((model) => [false, true].map((isStreamed) => ({ model, isStreamed }))))(
  `$model: transactions of ${clients} clients get a legal order without a search (streamed: $isStreamed, seed ${seed})`,
  ({ model, isStreamed }) => {
    for (let run = 0; run < sampleSize(10, 60, 100); run++) {
      const events = serialStore(seeded(seed + run), 300, model === 'list-append');

      const { keys } = checkSync(isStreamed ? events.values() : events, { model, ties: 'ordered', witness: true });

      const operations = new Map(pairOperations(events).map((one) => [one.id, one]));
      const proved = new Set<Operation | undefined>();
      for (const { verdict, engine } of keys) {
        expect(verdict.valid).toBe(true);
        expect(engine).not.toBe('search');
        const order = (verdict.valid === true ? (verdict.witness ?? []) : []).map(
          (id) => operations.get(id) as Operation,
        );
        for (const one of order) proved.add(one);
        if (keys.length === 1) mustBeLegalOrder(dataTypes[model](null), [...operations.values()], order);
      }
      expect(proved).not.toContain(undefined);
      const done = [...operations.values()].filter(({ type }) => type === 'ok');
      expect(done.filter((one) => !proved.has(one))).toEqual([]);
    }
  },
);
