import { type HistoryEvent, operationsIn } from 'knossos-ts';
import { expect, it } from 'vitest';
import type { RoleChange } from '../../../report/incident.ts';
import type { LoggedFault } from '../../facts/fault-log.ts';
import { GroupHistory } from '../../facts/group-history.ts';
import { Aftermaths } from './extent.ts';
import { findMissedWrites } from '../../facts/missed-writes.ts';
import { findSplitBrain } from './split-brain.ts';

/** Each step is a node, a function and a value, as in `n1 write 1`, and may end with a key. The steps are a second apart. */
function analyze(
  steps: string,
  leaders: readonly RoleChange[] = [leads('n1'), leads('n2')],
  faults: readonly LoggedFault[] = [],
) {
  const events = steps.split(', ').flatMap((step, at) => {
    const [node, f, text, key = 'k'] = step.split(' ') as [string, string, string, string?];
    const value = JSON.parse(text) as number;
    const call = { process: at, f, key, node };
    return [
      {
        ...call,
        index: 2 * at,
        time: at * 1e9,
        type: 'invoke',
        value: f === 'read' || f === 'elements' ? null : value,
      },
      { ...call, index: 2 * at + 1, time: at * 1e9 + 1, type: 'ok', value: f === 'cas' ? { swapped: true } : value },
    ] as HistoryEvent[];
  });
  const operations = operationsIn(events);
  const missed = findMissedWrites(operations, [], faults);
  return {
    ...missed,
    operations,
    splitBrain: findSplitBrain(missed.stale, { operations, leaders }),
  };
}

const leads = (node: string, is = true): RoleChange => ({
  at: 0,
  node,
  role: is ? 'leader' : 'follower',
  term: null,
  leads: is,
});

/** Each node writes a value, and then reads its own value although the other has written since. */
const missWrites = (one: number) => `n1 write ${one}, n2 read ${one - 1}, n2 write ${one + 1}, n1 read ${one}`;
const split = `n2 write 0, ${[1, 3, 5].map(missWrites).join(', ')}`;

it('finds two leaders that keep acknowledging writes which the other does not show', () => {
  const sides = [
    { node: 'n1', writes: 2 },
    { node: 'n2', writes: 2 },
  ];
  expect(analyze(split).splitBrain).toEqual({ from: 3e9 + 1, to: 9e9 + 1, sides });
});

it.each([
  ['one of them reports being a follower', split, [leads('n1'), leads('n2', false)]],
  [
    'a node also shows a write of the other, as if it forwarded',
    split.replace('n1 read 3', 'n1 read 3, n1 read 4'),
    undefined,
  ],
  [
    'the old leader stops writing first',
    'n1 write 1, n2 read null, n1 write 2, n2 read null, n2 write 3, n1 read 2, n2 write 4, n1 read 2',
    undefined,
  ],
])('finds none if %s', (_, steps, leaders) => {
  const { stale, splitBrain } = analyze(steps, leaders);
  expect([stale.length > 3, splitBrain]).toEqual([true, undefined]);
});

it('counts no write as lost that its own side of a split brain still shows', () => {
  expect(analyze(split).lost).toEqual([]);
});

it('finds every read of a set that misses an acknowledged element', () => {
  const { stale } = analyze('n1 add 1, n2 elements [], n1 add 2, n2 elements [1], n1 elements [1,2]');
  expect(stale.map(({ read, write }) => [read.output, write.input])).toEqual([
    [[], 1],
    [[1], 2],
  ]);
});

it('counts a missed write as lost only if the node that continued without it was not lagging', () => {
  const continued = 'n1 write 3, n2 read 2, n2 cas [2,4]';
  expect(analyze(`n2 write 2, ${continued}`).lost.map(({ write }) => write.input)).toEqual([3]);
  expect(analyze(`n2 write 0, n1 write 1, n2 read 0, n1 read 1, n2 write 2, ${continued}`).lost).toEqual([]);
});

const kill = (node: string, at: number) =>
  ({
    begin: { nodes: [node], fault: { kind: 'kill', nodes: [node] } },
    begunAt: at,
    endedAt: at + 1,
  }) as unknown as LoggedFault;

it('finds none if the two nodes lead one after the other', () => {
  const roles = [leads('n1'), { ...leads('n1', false), at: 4e9 }, { ...leads('n2'), at: 5e9 }];
  expect(analyze(split, roles).splitBrain).toBeUndefined();
});

it('keeps a split brain whole when another fault starts during it', () => {
  const { operations, ...missed } = analyze(`n2 write 0, ${[1, 3, 5, 7, 9, 11, 13].map(missWrites).join(', ')}`);
  const input = { operations, leaders: [leads('n1'), leads('n2')], shards: new GroupHistory([]) };
  const { all } = new Aftermaths(missed, { ...input, faults: [kill('n5', 13e9)] });
  expect(all.map(({ splitBrain }) => splitBrain)).toEqual([missed.splitBrain]);
});

it('counts a write as lost if its node misses it after a restart, although the next write hides that', () => {
  const steps = 'n1 write 1, n1 write 9 other, n1 read null, n1 write 2, n1 read 2';
  expect([[kill('n1', 5e8)], []].map((faults) => analyze(steps, [], faults).lost.length)).toEqual([1, 0]);
});

it('does not count a write as lost if its node has acknowledged no write since the restart', () => {
  const { stale, lost } = analyze('n1 write 1, n1 read null, n1 write 2, n1 read 2', [], [kill('n1', 5e8)]);
  expect([stale.length, lost.length]).toEqual([1, 0]);
});

it('does not count a write as lost if a later read shows a cas that built on it', () => {
  const steps = 'n1 write 1, n1 cas [1,2], n1 cas [2,3], n1 write 9 other, n1 read null, n1 read 3';
  const { operations } = analyze(steps);
  const pending = operations.map((one) =>
    one.f === 'cas' ? { ...one, type: 'info' as const, returned: Infinity, completedAt: Infinity } : one,
  );
  const { stale, lost } = findMissedWrites(pending, [], [kill('n1', 25e8)]);
  expect([stale.length, lost.length]).toEqual([1, 0]);
});
