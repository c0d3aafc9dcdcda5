import { beforeEach, expect, test } from 'vitest';
import { nodeId } from '../../src/core/ids.ts';
import type { QuorumRecord, Version } from './messages.ts';
import { Replica, SortedKeys } from './replica.ts';
import { parseSettings } from './settings.ts';

const settings = parseSettings({ bug: null, values: { compactEvery: 4 } }, 3);
const n2 = nodeId('n2');
const n3 = nodeId('n3');

const version = (key: string, counter: number, id = 'x'): Version => ({ key, stamp: { counter, id }, value: counter });

let disk: QuorumRecord[];
let compactions: number;
let replica: Replica;

const effects = {
  persist: (record: QuorumRecord) => void disk.push(record),
  compact: (records: readonly QuorumRecord[]) => {
    disk = [...records];
    compactions++;
  },
};

beforeEach(() => {
  disk = [];
  compactions = 0;
  replica = new Replica(settings, []);
});

test('the newest version wins in any arrival order, and only changes are persisted', () => {
  for (const [counter, id] of [
    [2, 'x'],
    [1, 'z'],
    [2, 'x'],
    [2, 'w'],
    [2, 'y'],
  ] as const)
    replica.store(version('a', counter, id), effects);

  expect(replica.get('a')?.stamp).toEqual({ counter: 2, id: 'y' });
  expect(disk).toHaveLength(2);
});

test('a repair does not replace a newer version', () => {
  replica.store(version('a', 2), effects);
  replica.storeRepair(version('a', 1), effects);
  replica.storeRepair(version('b', 1), effects);

  expect(['a', 'b'].map((key) => replica.get(key)?.value)).toEqual([2, 1]);
});

test('only the newest hint per node and key is kept, and acknowledging an older version does not drop it', () => {
  for (const counter of [1, 3, 2]) replica.addHint(n2, version('a', counter), effects);
  replica.store(version('a', 3), effects);
  replica.dropHint(n2, version('a', 2), effects);
  expect([replica.hintCount, replica.hintedVersions(n2, 9), replica.hintedVersions(n3, 9)]).toEqual([
    1,
    [version('a', 3)],
    [],
  ]);

  replica.dropHint(n2, version('a', 3), effects);
  replica.dropHint(n2, version('a', 3), effects);
  expect([replica.hintCount, disk.length]).toEqual([0, 4]);
});

test('the log is compacted after `compactEvery` obsolete records, and recovers to the same state', () => {
  const state = (of: Replica) => [
    ...['a', 'b'].map((key) => of.get(key)),
    ...[n2, n3].map((node) => of.hintedVersions(node, 9)),
    of.hintCount,
  ];
  const same = (): void => {
    expect(state(new Replica(settings, disk))).toEqual(state(replica));
    expect(disk.length).toBeLessThan(4 + 4);
  };
  replica.store(version('b', 1), effects);
  replica.addHint(n3, version('b', 1), effects);
  for (let counter = 1; counter <= 40; counter++) {
    replica.store(version('a', counter), effects);
    same();
    replica.addHint(n2, version('a', counter), effects);
    same();
    if (counter % 3 === 0) replica.dropHint(n2, version('a', counter), effects);
    same();
  }
  expect(compactions).toBeGreaterThan(10);
  expect(compactions).toBeLessThan(30);
});

test('a range excludes its lower bound and includes its upper bound, regardless of insertion order', () => {
  const keys = new SortedKeys(['d', 'b']);
  for (const key of ['e', 'a', 'c']) keys.add(key);

  expect(keys.between(null, null)).toEqual(['a', 'b', 'c', 'd', 'e']);
  expect(keys.between('b', 'd')).toEqual(['c', 'd']);
  expect(keys.between('bb', null, 2)).toEqual(['c', 'd']);
  expect(keys.between('e', null)).toEqual([]);
});
