/** Builds the lanes for an incident without progress: when operations of each type succeeded, and when they stopped. */
import type { HistoryEvent } from 'knossos-ts';
import { printable } from 'knossos-ts';
import { pluralize } from '../../../src/core/format.ts';
import type { Stretch } from '../../../src/report/incident.ts';
import { clip, duration, moment } from '../../wording.ts';
import { functionClass } from '../marks.ts';
import { placeAt } from './place-at.ts';
import type { Item, Lane } from './scene.ts';

const mostLanes = 4;
/** Successes further apart than this fraction of the drawing get separate bars. */
const gapShare = 0.04;

interface Served {
  readonly from: number;
  readonly to: number;
  readonly count: number;
}

const endOf = (times: readonly number[]): number => times.at(-1) ?? 0;

/** Returns a lane per operation type, starting with the type that has gone longest without a success. */
export function serviceLanes(history: readonly HistoryEvent[], drawn: Stretch): readonly Lane[] {
  const successes = new Map<string, number[]>();
  for (let place = placeAt(history, drawn.from); place < history.length; place++) {
    const { time, process, type, f } = history[place] as HistoryEvent;
    if (time > drawn.to) break;
    if (process === 'nemesis') continue;
    const times = successes.get(f) ?? [];
    if (type === 'ok') times.push(time);
    successes.set(f, times);
  }
  return [...successes]
    .toSorted(([, one], [, other]) => endOf(one) - endOf(other))
    .slice(0, mostLanes)
    .map(([f, times], index) => laneOf(f, times, drawn, index === 0));
}

function laneOf(f: string, times: readonly number[], drawn: Stretch, first: boolean): Lane {
  const stretches: Served[] = [];
  for (const time of times) {
    const last = stretches.at(-1);
    if (last !== undefined && time - last.to < (drawn.to - drawn.from) * gapShare)
      stretches[stretches.length - 1] = { ...last, to: time, count: last.count + 1 };
    else stretches.push({ from: time, to: time, count: 1 });
  }
  const name = clip(printable(f), 16);
  const served = stretches.map(({ from, to, count }): Item => {
    const text = pluralize(count, 'success', 'successes');
    const lines = [`${name}: ${text}`, `${moment(from)} to ${moment(to)}`];
    const look = { look: 'operation', colour: functionClass(f), operation: null, open: false, verdict: '' } as const;
    return { ...look, from: from / 1e9, to: to / 1e9, label: text, lines };
  });
  const since = times.at(-1) ?? drawn.from;
  const stalled: Item = {
    from: since / 1e9,
    to: drawn.to / 1e9,
    look: 'impossible',
    operation: null,
    open: false,
    colour: '',
    label: `none in ${duration(drawn.to - since)}`,
    verdict: '',
    lines: [`${name}: no success for ${duration(drawn.to - since)}`, `since ${moment(since)}`],
  };
  const matters = first || drawn.to - since > (drawn.to - drawn.from) * gapShare;
  return {
    kind: 'operations',
    name,
    offending: false,
    more: 'all clients',
    items: matters ? [...served, stalled] : served,
  };
}
