import { expect, test } from 'vitest';
import type { FaultReport } from '../../src/report/run-report.ts';
import { partition } from '../testing/faults.ts';
import { latencyCaption, quantilesCaption, rateCaption } from './captions.ts';
import { plotted, read, write } from './testing/plotted.ts';

const operations = [
  read(1, 1, 1.002),
  read(2, 1, 1.004),
  read(3, 1, 1.006),
  write(4, 1, 1.01),
  write(5, 4, 4.5, 'fail'),
  write(6, 4, 9, 'info'),
  read(1, 5, 5.9),
];
const faults = [{ from: 4, to: 6, kind: 'partition', name: 'partition n1 | n2' }];
const nothing = plotted([read(1, 1, 2, 'fail')]);

test('latency: the median per operation type, and the number of indeterminate operations', () => {
  expect(latencyCaption(plotted(operations))).toMatchInlineSnapshot(
    `"Median latency: 4.00 ms for reads, 10.0 ms for writes. 1 operation was indeterminate."`,
  );
  expect(latencyCaption(nothing)).toBe('No operation succeeded.');
});

test('quantiles: compares the time without faults with the time in which they were confirmed', () => {
  const confirmedFrom = (from: number) => ({ faults: [{ ...partition, confirmed: { from, to: 6e9 } }] });
  expect(quantilesCaption(plotted(operations, { faults }), confirmedFrom(4.5e9))).toBe(
    'p99 latency: 10.0 ms without faults, 900 ms during faults.',
  );
  expect(quantilesCaption(plotted(operations, { faults }), confirmedFrom(5.5e9))).toBe('p99 latency: 900 ms.');
  expect(quantilesCaption(plotted(operations), { faults: [] })).toBe('p99 latency: 900 ms.');
  expect(quantilesCaption(nothing, { faults: [] })).toBe('No operation succeeded.');
});

test('rate: the worst kind of fault for writes, and the longest outage', () => {
  const withWrites = (ok: number, all: number) => ({
    ...partition,
    served: { ...partition.served, writes: { ok, all } },
  });
  const counts = { operations: 7, ok: 5, fail: 1, info: 1, okDuringFaults: 1 };
  const caption = (all: readonly FaultReport[], to = 9e9, ok = 5) =>
    rateCaption({
      counts: { ...counts, ok },
      faults: all,
      outages: { all: { from: 59e8, to, hasEnded: true, failed: 1 } },
    });
  expect(
    caption([withWrites(30, 40), { ...withWrites(60, 60), kind: 'kill' }, withWrites(1, 60)]),
  ).toMatchInlineSnapshot(
    `"31.0% of writes succeeded during partitions. The longest outage of all operations lasted 3.1 s, starting at 5.9 s."`,
  );
  const served = { reads: { ok: 0, all: 0 }, writes: { ok: 5, all: 50 } };
  expect(caption([{ ...withWrites(40, 40), served }])).toMatch(/^10.0 ?% of writes/);
  expect(caption([withWrites(0, 3)])).toMatchInlineSnapshot(
    `"The longest outage of all operations lasted 3.1 s, starting at 5.9 s."`,
  );
  expect(caption([], 6e9)).toMatchInlineSnapshot(`"Clients never waited more than 100 ms for the next success."`);
  expect(caption([], 9e9, 0)).toBe('No operation succeeded.');
});
