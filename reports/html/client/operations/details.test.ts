import { expect, test } from 'vitest';
import { toColumns } from '../../../operations/columns.ts';
import type { RunOperations } from '../../../operations/run-operations.ts';
import { writtenHistory } from '../../../testing/written-history.ts';
import { describeOperation } from './details.ts';

test('the details of an operation include its node, the leader, the faults and the error', () => {
  const { operations } = writtenHistory([
    { process: 7, f: 'read', key: '17', output: 41, from: 18.934, to: 18.9362, node: 'n1' },
    { process: 3, f: 'txn', key: null, input: [['r', 'x', null]], from: 30, to: null },
    { process: 4, f: 'write', key: '17', input: 5, from: 40, to: 40.5, type: 'fail' },
  ]);
  const [read, , write] = operations.map(({ id }) => id);
  const run: RunOperations = {
    operations: toColumns(
      operations,
      { impossible: new Set(), stale: new Set([read!]) },
      new Map([[write!, 'no leader']]),
    ),
    concurrency: 10,
    faults: [
      { from: 18, to: 28, kind: 'partition', name: 'partition n1 | n2' },
      { from: 18.5, to: null, kind: 'kill', name: 'kill n3' },
    ],
    leaders: [{ from: 0, to: 20, node: 'n1', role: 'leader', term: 2 }],
  };
  expect([0, 1, 2].map((index) => describeOperation(run, index))).toEqual([
    'process 7 · n1, leader in term 2 · key 17 · read 41 · invoked at 18.9340 s · 2.20 ms · stale · during partition n1 | n2 and kill n3',
    'process 3 · txn read x · invoked at 30.0000 s · no response · indeterminate · during kill n3',
    'process 4 · key 17 · write 5 · invoked at 40.0000 s · 500 ms · failed: no leader · during kill n3',
  ]);
});
