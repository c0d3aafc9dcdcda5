import { expect, it } from 'vitest';
import { nodeId } from '../../core/ids.ts';
import { between } from '../../nemesis/grudge.ts';
import { measureImpacts } from './fault-impact.ts';
import { type TimedEvent, call, fault, mark, timedHistory } from '../testing/timed-history.ts';
import { GroupHistory } from './group-history.ts';
import { measureServices } from './outages.ts';
import { Aftermaths } from '../explain/incidents/extent.ts';
import { assessLosses } from './losses.ts';
import { findMissedWrites } from './missed-writes.ts';

const n1 = nodeId('n1');
const n2 = nodeId('n2');
const kill = (id: number, at: number) => fault(id, { kind: 'kill', nodes: [n2] }, at, at + 1);

function analyze(parts: readonly (readonly TimedEvent[])[], isFromDeposed = false) {
  const run = timedHistory(...parts, mark(90, { mark: 'phase', phase: 'final' }));
  const missed = findMissedWrites(run.operations, run.marks, run.faults);
  const lost = assessLosses(missed.lost, { ...run, isFromDeposed: () => isFromDeposed });
  const services = measureServices(run.operations, new Map(), run.marks, Infinity);
  return {
    lost: lost.map(
      ({ write, from, to, wasStable }) =>
        `${write.key as string} ${from / 1e9}-${to / 1e9}${wasStable ? ' stable' : ''}`,
    ),
    charged: measureImpacts({ ...run, services, missed: { ...missed, lost } }).map(({ lostWrites }) => lostWrites),
    wipe: lost.find(({ wipe }) => wipe)?.wipe,
  };
}

const finalRead = (key: string, value: number | null = null) => call(91, n2, 'read', key, value);

it('charges a loss only to the faults after the data was last seen, even if a later write had replaced the value', () => {
  const key = [call(1, n1, 'write', 'a', 1), call(20, n1, 'write', 'a', 2), call(30, n1, 'read', 'a', 2)];
  expect(analyze([...key, kill(1, 10), kill(2, 40), finalRead('a')])).toEqual({
    lost: ['a 30-91.01 stable', 'a 30-91.01 stable'],
    charged: [0, 2],
    wipe: undefined,
  });
});

it('keeps the latest write of a deposed primary apart from a later wipe, although that primary still shows it', () => {
  const partition = fault(1, { kind: 'partition', cut: between([[n1], [n2]]) }, 10, 30);
  const deposed = [call(11, n1, 'write', 'c', 1), call(15, n2, 'read', 'c', null), call(25, n1, 'read', 'c', 1)];
  const stable = [call(1, n1, 'write', 'a', 1), call(2, n1, 'write', 'b', 1), call(35, n2, 'read', 'b', 1)];
  const { lost, charged } = analyze([
    partition,
    ...deposed,
    ...stable,
    kill(2, 40),
    ...['a', 'b', 'c'].map((key) => finalRead(key)),
  ]);
  expect([lost, charged]).toEqual([
    ['c 11-15.01', 'a 35-91.01', 'b 35-91.01 stable'],
    [1, 2],
  ]);
});

it('takes data for stable only if it was seen after seconds without a fault, and not on a deposed primary', () => {
  const parts = (killAt: number) => [
    call(5, n1, 'write', 'a', 1),
    call(8, n1, 'read', 'a', 1),
    kill(1, killAt),
    finalRead('a'),
  ];
  const neverSeen = [call(5, n1, 'write', 'a', 1), kill(1, 9), finalRead('a')];
  const runs = [analyze(parts(9)), analyze(parts(6)), analyze(parts(9), true), analyze(neverSeen)];
  expect(runs.flatMap(({ lost }) => lost)).toEqual(['a 8-91.01 stable', 'a 8-91.01', 'a 8-91.01', 'a 5-91.01']);
});

it('finds a wipe only if no key kept its value, however late it was written', () => {
  const written = [call(1, n1, 'write', 'a', 1), call(1, n1, 'write', 'b', 1), call(9, n1, 'write', 'c', 1)];
  const rest = [call(5, n1, 'read', 'a', 1), kill(1, 10), finalRead('a'), finalRead('b')];
  const wipe = (last: number | null) => analyze([...written, ...rest, finalRead('c', last)]).wipe;
  expect([wipe(null), wipe(1)]).toEqual([{ keys: 3, emptyKeys: 3 }, undefined]);
});

it('does not count the read that reveals a loss as a stale read after a later fault', () => {
  const parts = [call(9.5, n1, 'write', 'a', 1), kill(1, 10), kill(2, 40), finalRead('a')];
  const run = timedHistory(...parts, mark(90, { mark: 'phase', phase: 'final' }));
  const missed = findMissedWrites(run.operations, run.marks, run.faults);
  const aftermaths = new Aftermaths(missed, { ...run, leaders: [], shards: new GroupHistory([]) });
  const shown = aftermaths.all.filter((one) => !aftermaths.onlyRevealsLosses(one));
  expect(shown.map(({ since, lost }) => [since / 1e9, lost.length])).toEqual([[10, 1]]);
});
