import { expect, test } from 'vitest';
import type { Shrinkage } from '../src/report/shrinkage.ts';
import { shrinkageLines, shrinkageRow } from './shrinkage.ts';

const shrinkage: Shrinkage = {
  from: null,
  before: { faults: 70, disturbances: 0, operations: 2700, clients: 10, nodes: 5, seconds: 20 },
  after: { faults: 1, disturbances: 0, operations: 8, clients: 2, nodes: 3, seconds: 0.4321 },
  isComplete: true,
  neededFaults: [1],
  neededDisturbances: [],
};

test('shows the sizes before and after', () => {
  expect(shrinkageLines(shrinkage)).toEqual([
    'from 70 faults, 2,700 operations, 10 clients, 5 nodes',
    'to   1 fault, 8 operations, 2 clients, 3 nodes',
  ]);
});

test('counts disturbances if there were any, and says if shrinking is incomplete', () => {
  const before = { ...shrinkage.before, disturbances: 31 };
  expect(shrinkageLines({ ...shrinkage, before, isComplete: false })).toEqual([
    'from 70 faults, 31 network or clock events, 2,700 operations, 10 clients, 5 nodes',
    'to   1 fault, 0 network or clock events, 8 operations, 2 clients, 3 nodes',
    'shrinking is incomplete, so a smaller run may exist',
  ]);
});

test.each([
  [
    121,
    20,
    false,
    'shrunk',
    'partly, from 122 faults and 300 operations to 121 faults and 20 operations; a much smaller run may exist',
  ],
  [
    1,
    290,
    false,
    'shrunk',
    'partly, from 122 faults and 300 operations to 1 fault and 290 operations; a much smaller run may exist',
  ],
  [122, 300, false, 'not shrunk', '122 faults and 300 operations remain'],
  [9, 4, false, 'shrunk', 'from 122 faults and 300 operations to 9 faults and 4 operations; a smaller run may exist'],
  [1, 290, true, 'shrunk', 'from 122 faults and 300 operations to 1 fault and 290 operations'],
])('a result of %i faults and %i operations (complete: %s) is %s', (faults, operations, isComplete, ...row) => {
  const before = { ...shrinkage.before, faults: 122, operations: 300 };
  expect(shrinkageRow({ before, after: { ...before, faults, operations }, isComplete })).toEqual(row);
});

test('names both anomalies if shrinking changed it', () => {
  expect(shrinkageRow({ ...shrinkage, anomaly: { before: 'lost update', after: 'stale read' } })[1]).toBe(
    'from 70 faults and 2,700 operations to 1 fault and 8 operations. Anomaly: stale read (lost update in the original run).',
  );
});

test('counts commands if the sizes do', () => {
  const before = { ...shrinkage.before, unit: 'command' } as const;
  const sizes = { ...shrinkage, before, after: { ...before, faults: 0, operations: 1 } };
  expect(shrinkageRow(sizes)).toEqual(['shrunk', 'from 70 faults and 2,700 commands to 0 faults and 1 command']);
});
