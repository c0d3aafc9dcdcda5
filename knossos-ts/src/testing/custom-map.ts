/** A get/put/append map as a user would define it, and histories for it. */
import { Rejection, type DataType } from '../data-types/data-type.ts';
import type { HistoryEvent } from '../history/operation.ts';
import { busyText, type TextLoad } from './busy-text.ts';
import type { Random } from './seeded.ts';

/** The data type with only its required members. */
export const customMap: DataType<string> = {
  name: 'map',
  init: '',
  step: (state, { f, type, input, output }) => {
    if (f !== 'get') return (f === 'put' ? '' : state) + (input as string);
    return type !== 'ok' || output === state ? state : new Rejection(() => `the value is "${state}"`);
  },
  key: (state) => state,
  describe: (state) => `"${state}"`,
};

export const hintedMap: DataType<string> = {
  ...customMap,
  readOnly: ({ f }) => f === 'get',
  total: ({ f }) => f !== 'get',
  blind: ({ f }) => f === 'put',
};

export interface KeyLoad extends TextLoad {
  /** Which of the key's gets returns a value that was never written, as an index among those gets. Default: none. */
  readonly corruptGet?: number;
}

/** Returns a history in which the keys 0, 1, 2 and so on are used one after another, each with its own load. */
export function mapHistory(random: Random, loads: readonly KeyLoad[]): HistoryEvent[] {
  const events = loads.flatMap((load, key) => {
    let gets = 0;
    return busyText(random, load).map((event) => ({
      ...event,
      key,
      process: (event.process as number) * loads.length + key,
      value: event.f === 'get' && event.type === 'ok' && gets++ === load.corruptGet ? 'corrupt' : event.value,
    }));
  });
  return events.map((event, index) => ({ ...event, index, time: index * 1e6 }));
}
