/** Builds the lanes for an incident without progress: when operations of each type succeeded, and when they stopped. */
import type { HistoryEvent } from 'knossos-ts';
import { printable } from 'knossos-ts';
import { pluralize } from '../../../src/core/format.ts';
import type { Stretch } from '../../../src/report/incident.ts';
import { clip, duration, moment } from '../../wording.ts';
import { functionClass } from '../marks.ts';
import { firstEventAt } from './place-at.ts';
import type { Item, Lane } from './scene.ts';

const maxLanes = 4;
/** Successes further apart than this fraction of the drawing get separate bars. */
const gapFraction = 0.04;

interface Streak {
  readonly from: number;
  readonly to: number;
  readonly count: number;
}

const lastTime = (times: readonly number[]): number => times.at(-1) ?? 0;

/** Returns a lane per operation type, starting with the type that has gone longest without a success. */
export function progressLanes(history: readonly HistoryEvent[], drawn: Stretch): readonly Lane[] {
  const successes = new Map<string, number[]>();
  for (let index = firstEventAt(history, drawn.from); index < history.length; index++) {
    const { time, process, type, f } = history[index] as HistoryEvent;
    if (time > drawn.to) break;
    if (process === 'nemesis') continue;
    const times = successes.get(f) ?? [];
    if (type === 'ok') times.push(time);
    successes.set(f, times);
  }
  return [...successes]
    .toSorted(([, one], [, other]) => lastTime(one) - lastTime(other))
    .slice(0, maxLanes)
    .map(([f, times], index) => progressLane(f, times, drawn, index === 0));
}

function progressLane(f: string, times: readonly number[], drawn: Stretch, first: boolean): Lane {
  const streaks: Streak[] = [];
  for (const time of times) {
    const last = streaks.at(-1);
    if (last !== undefined && time - last.to < (drawn.to - drawn.from) * gapFraction)
      streaks[streaks.length - 1] = { ...last, to: time, count: last.count + 1 };
    else streaks.push({ from: time, to: time, count: 1 });
  }
  const name = clip(printable(f), 16);
  const served = streaks.map(({ from, to, count }): Item => {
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
  const matters = first || drawn.to - since > (drawn.to - drawn.from) * gapFraction;
  return {
    kind: 'operations',
    name,
    offending: false,
    subtitle: 'all clients',
    items: matters ? [...served, stalled] : served,
  };
}
