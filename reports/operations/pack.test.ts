import type { Value } from 'knossos-ts';
import { expect, test } from 'vitest';
import { type WrittenOperation, writtenHistory } from '../testing/written-history.ts';
import { type OperationColumns, toColumns } from './columns.ts';
import { pack } from './pack.ts';
import type { RunOperations } from './run-operations.ts';
import { unpack } from './unpack.ts';

const none = new Set<number>();
const around: Omit<RunOperations, 'operations'> = {
  concurrency: 2,
  faults: [{ from: 0.123456789, to: null, kind: 'kill', name: 'kill n1' }],
  leaders: [{ from: 0.5, to: 0.75, node: 'n2', role: 'leader', term: 3 }],
};

const texts = ({ length, text, error }: OperationColumns): readonly string[] =>
  Array.from({ length }, (_, index) => `${text(index)}; ${error(index)}`);

test('packing round-trips a short run with exact times', async () => {
  const { operations } = writtenHistory([
    { process: 0, f: 'write', key: 'x', input: 17, from: 0.1234567, to: 0.1234592, node: 'n2' },
    { process: 1, f: 'cas', key: 'y', input: [3, 4], output: { swapped: false, current: 7 }, from: 0.2, to: 1.633333 },
    { process: 0, f: 'write', key: 'y', input: 9, from: 0.75, to: 0.75, type: 'fail', node: 'n1' },
    { process: 0, f: 'read', key: 'x', output: 17, from: 2000, to: 2009.996, node: 'n1' },
    { process: 1, f: 'write', key: 'z', input: 5, from: 2000.000004, to: null },
  ]);
  const marks = { impossible: new Set([6]), stale: new Set([2, 6]) };
  const columns = toColumns(operations, marks, new Map([[3, 'no leader for 431 ms']]));

  const { operations: read, ...rest } = await unpack(pack({ ...around, operations: columns }));

  expect(rest).toEqual(around);
  expect(texts(read)).toEqual([
    'write 17; ',
    'cas 3→4 found 7; ',
    'write 9; no leader for 431 ms',
    'read 17; ',
    'write 5; ',
  ]);
  expect({ ...read, text: columns.text, error: columns.error }).toEqual({
    ...columns,
    invoked: Float64Array.of(0.1234567, 0.2, 0.75, 2000, 2000.000004),
    latency: Float64Array.of(0.0000025, 1.433333, 0, 9.996, Infinity),
  });
});

test('packing round-trips arbitrary text', async () => {
  const values: readonly Value[] = [
    '007',
    '0',
    '1e3',
    '-5',
    '9'.repeat(15),
    '9'.repeat(16),
    '3f2504e0-4f89-11d3',
    '\0\ud800\u202e',
    '</script>',
    12345678901234567890n,
    -0.5,
    { ['__proto__']: 1 },
    [1, [2, null]],
    null,
    7,
    7,
  ];
  const written = values.map((value, at): WrittenOperation => ({
    process: at,
    f: at % 2 === 0 ? 'read' : '__proto__',
    key: at % 3 === 0 ? value : '__proto__',
    output: value,
    from: at,
    to: at + 0.5,
  }));
  const { operations } = writtenHistory(written);
  const columns = toColumns(operations, { impossible: none, stale: none }, new Map([[2, '\0 1 \ud800 02']]));

  const { operations: read } = await unpack(pack({ ...around, operations: columns }));

  expect(texts(read)).toEqual(texts(columns));
  expect([read.f, read.key]).toEqual([columns.f, columns.key]);
});

test('the times of a long run are rounded to 10 microseconds, and short latencies keep three digits', async () => {
  const [first] = writtenHistory([{ process: 0, f: 'read', key: 'x', from: 0, to: 1 }]).operations;
  const operations = Array.from({ length: 20_001 }, (_, id) => {
    const invokedAt = id * 1e6 + 123_456;
    return { ...first!, id, invokedAt, completedAt: invokedAt + (id === 0 ? 1_433_333_333 : 43_149) };
  });
  const columns = toColumns(operations, { impossible: none, stale: none });
  const { invoked, latency } = (await unpack(pack({ ...around, operations: columns }))).operations;
  expect([invoked[1], latency[0], latency[1]]).toEqual([0.00112, 1.43333, 0.0000431]);
});

test('a run without operations has empty columns', async () => {
  const operations = toColumns([], { impossible: none, stale: none });
  const { operations: read } = await unpack(pack({ ...around, operations }));
  expect(read).toMatchObject({ length: 0, f: { names: [] }, id: new Float64Array() });
});
