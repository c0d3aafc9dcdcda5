import { describe, expect, test } from 'vitest';
import { toColumns } from '../../operations/columns.ts';
import { writtenHistory } from '../../testing/written-history.ts';
import { type Filter, noFilter, applyFilter, relaxFilter } from './operation-filter.ts';

const { operations } = writtenHistory([
  { process: 1, f: 'write', key: 'x', input: 'Blue', from: 0, to: 1, node: 'n1' },
  { process: 2, f: 'read', key: 'x', output: 'Blue', from: 2, to: 3, node: 'n2' },
  { process: 1, f: 'read', key: 'blue', output: 7, from: 4, to: 5, node: 'n2' },
  { process: 2, f: 'write', key: 'y', input: 8, from: 6, to: 7, type: 'fail' },
  { process: 1, f: 'write', key: 'y', input: 9, from: 8, to: null },
]);
const ids = operations.map(({ id }) => id);
const columns = toColumns(
  operations,
  { impossible: new Set([ids[1]!]), stale: new Set([ids[1]!, ids[2]!]) },
  new Map([[ids[3]!, 'Disk is BLUE']]),
);
const found = (filter: Partial<Filter>): number[] => [...applyFilter(columns, { ...noFilter, ...filter })];

describe('a filter finds operations', () => {
  test.each<[string, Partial<Filter>, number[]]>([
    ['all of them', {}, [0, 1, 2, 3, 4]],
    ['by process', { process: 2 }, [1, 3]],
    ['by key', { key: 2 }, [3, 4]],
    ['by operation type', { f: 1 }, [1, 2]],
    ['by outcome: ok', { outcome: 'ok' }, [0, 1, 2]],
    ['by outcome: failed', { outcome: 'fail' }, [3]],
    ['by outcome: indeterminate', { outcome: 'info' }, [4]],
    ['by outcome: stale', { outcome: 'stale' }, [1, 2]],
    ['by outcome: impossible', { outcome: 'impossible' }, [1]],
    ['by text in values, keys and errors, ignoring case', { text: ' bLUE ' }, [0, 1, 2, 3]],
    ['by node', { text: 'n2' }, [1, 2]],
    ['by all of these at once', { process: 2, text: 'blue', outcome: 'fail' }, [3]],
    ['or none', { text: 'green' }, []],
  ])('%s', (_, filter, expected) => {
    expect(found(filter)).toEqual(expected);
  });
});

test('revealing an operation clears only the filters that hide it', () => {
  const filter: Filter = { process: 2, key: 0, f: null, outcome: 'ok', text: 'blue' };
  expect(relaxFilter(columns, filter, 2)).toEqual({ ...filter, process: null, key: null });
  expect(relaxFilter(columns, filter, 1)).toEqual(filter);
});
