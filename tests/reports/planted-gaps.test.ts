/**
 * Plants gaps of known lengths in a history, and requires those lengths in every place that shows a figure. The expected
 * values follow from the planted times alone, and share no definition with the code.
 */
import type { Value } from 'knossos-ts';
import { expect, it } from 'vitest';
import { summaryText } from '../../reports/console.ts';
import { page } from '../../reports/html/page.ts';
import { summarizeRun } from '../../reports/rows/summary.ts';
import { buildListing } from '../../reports/site/listing.ts';
import { indexPage } from '../../reports/site/page.ts';
import { formatMatrix } from '../../src/campaigns/matrix/table.ts';
import { nodeId } from '../../src/core/ids.ts';
import { analyze } from '../../src/run/analysis/analyze.ts';
import { defaultCheckLimits } from '../../src/run/judge/models/model-reports.ts';
import { fakeTest } from '../../src/run/testing/fake-test.ts';
import { type TimedEvent, call, fault, mark, timedHistory } from '../../src/run/testing/timed-history.ts';

type Calls = readonly TimedEvent[];

const read = (at: number, latency = 0.01): Calls => call(at, 'n1', 'read', 'k', null, { latency });

const write = (at: number, type: 'ok' | 'fail' = 'ok'): Calls => call(at, 'n1', 'write', `k${at}`, 1, { type });

function rejectedCas(at: number, latency = 0.01): Calls {
  const values: readonly Value[] = [[1, 2], { swapped: false, current: null }];
  return read(at, latency).map((event, index) => ({ ...event, f: 'cas', value: values[index] ?? null }));
}

/** One call every 100 ms, from `from` until before `to`. Each takes 10 ms. */
const every = (from: number, to: number, make: (at: number) => Calls): Calls =>
  Array.from({ length: Math.round(10 * (to - from)) }, (_, index) => make(from + index / 10)).flat();

/** Analyzes a run whose writes succeed until 1.91 s, and again from 5.01 s. Its kill is confirmed from 1.95 s, and healed at 4.95 s. */
async function analyzeWith(...planted: readonly Calls[]) {
  const healthy = [write, read].flatMap((make) => [every(0, 2, make), every(5, 6, make)]);
  const kill = fault(1, { kind: 'kill', nodes: [nodeId('n2')] }, 1.5, 4.95, 1.95);
  const end = mark(6, { mark: 'phase', phase: 'end' });
  const { events } = timedHistory(mark(0, { mark: 'phase', phase: 'main' }), ...healthy, kill, ...planted, end);
  const test = fakeTest();
  const versions = { harness: '1', node: '1' };
  const named = { name: 'raft/20270101T000000.000Z', startedAt: '2027-01-01T00:00:00.000Z', program: 'harness' };
  const report = await analyze({ ...named, test, versions, setup: 0, events, torn: false }, defaultCheckLimits);
  return { report, events };
}

it.each<[string, number, readonly Calls[]]>([
  ['every write fails', 3100, [every(2, 5, (at) => write(at, 'fail')), every(2, 5, read)]],
  ['the only pending write is a cas that ends up rejected', 2990, [rejectedCas(2, 2.9), every(2, 5, read)]],
  [
    'cas calls are rejected between the failed writes',
    3100,
    [every(2, 5, (at) => [...write(at, 'fail'), ...rejectedCas(at + 0.001)]), write(4.99, 'fail')],
  ],
  [
    'a cas blocks among others that are rejected at once',
    790,
    [every(2, 3, rejectedCas), rejectedCas(3, 0.7), every(3.8, 5, rejectedCas)],
  ],
  ['all clients are blocked in reads', 3100, [read(2, 2.98)]],
  ['every cas is rejected at once, which is no outage', 100, [every(2, 5, rejectedCas)]],
  ['the clients only read for a while, which is no outage', 100, [every(2, 5, read)]],
])('measures the write outage if %s', async (_, milliseconds, planted) => {
  const { report } = await analyzeWith(...planted);
  const lengths = [report.faults[0]?.impact?.writeGap?.length, summarizeRun(report).figures.writeOutage];
  expect(lengths).toEqual([milliseconds * 1e6, milliseconds * 1e6]);
});

it('shows the same figures in the console, the matrix, the index and the page', async () => {
  const { report, events } = await analyzeWith(
    every(2, 5, read),
    every(2, 3, rejectedCas),
    every(3, 5, (at) => write(at, 'fail')),
  );
  const run = { ...report, outcome: { ...report.outcome, kind: 'valid', exitCode: 0 } } as const;
  const rows = [summarizeRun(run)];
  const record = { schema: 1, id: '', startedAt: run.startedAt, seconds: 1, exitCode: 0, rows, skipped: [] } as const;
  const index = (command: 'test' | 'matrix'): string =>
    indexPage({ listing: buildListing([{ ...record, command }], () => true), store: 'store', version: '1' });
  const figures = ['66.7%', '2.1 s', '60 ms'];
  const counts = ['30 of 30 reads', '10 of 30 writes'];
  const consoles = [false, true].map((verbose) => summaryText(run, { folder: null, colour: false, verbose }));
  for (const text of [...consoles, page(run, events), index('test'), index('matrix')])
    expect([...figures, ...counts].filter((value) => !text.includes(value))).toEqual([]);
  expect(figures.filter((value) => !formatMatrix(record, String).includes(value))).toEqual([]);
});
