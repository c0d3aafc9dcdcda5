import { expect, test } from 'vitest';
import { toColumns } from '../../../operations/columns.ts';
import { writtenHistory } from '../../../testing/written-history.ts';
import { Clients } from './clients.ts';

const none = new Set<number>();

test('a client waits from invocation to completion, and continues as a new process after an indeterminate operation', () => {
  const { operations } = writtenHistory([
    { process: 0, f: 'write', key: 'x', from: 0, to: 2.5 },
    { process: 1, f: 'write', key: 'x', from: 1, to: 5, type: 'info' },
    { process: 2, f: 'read', key: 'x', from: 2, to: 2.1 },
    { process: 0, f: 'read', key: 'x', from: 3, to: 3.5 },
    { process: 4, f: 'read', key: 'x', from: 6, to: 7 },
  ]);
  const clients = new Clients(toColumns(operations, { impossible: none, stale: none }), 3);
  const rows = [0, 1, 2, 3, 6].map((time, index) =>
    clients.during('operation', index, time, [1, 2, 3, 6, Infinity][index]!),
  );
  const drawn = rows.map((row) =>
    row.map((waiting) =>
      waiting === null
        ? '-'
        : `${waiting.operation}${waiting.starts ? ' starts' : ''}${waiting.continues ? ' continues' : ''}`,
    ),
  );
  expect(drawn).toEqual([
    ['0 starts continues', '-', '-'],
    ['0 continues', '1 starts continues', '-'],
    ['0', '1 continues', '2 starts'],
    ['3 starts', '1', '-'],
    ['-', '4 starts', '-'],
  ]);
  expect(clients.during('event', 3, 4, 6)).toEqual([null, { operation: 1, starts: false, continues: false }, null]);
});
