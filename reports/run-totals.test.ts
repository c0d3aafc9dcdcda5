import { expect, it } from 'vitest';
import type { RunReport } from '../src/report/run-report.ts';
import { summaryText } from './console.ts';
import { describeOutages, endsInOutage } from './run-totals.ts';
import { crashed } from './testing/incident-runs.ts';
import { violated } from './testing/runs.ts';

/** The faults of this run last from 18.1 to 28.1 s, from 33.1 to 38.1 s, and from 43.1 to 53.1 s. */
const { run } = violated();

const outage = (from: number, to: number, hasEnded: boolean) => ({
  from: from * 1e9,
  to: to * 1e9,
  hasEnded,
  failed: 30,
  error: 'refused',
});

function describe(outages: NonNullable<RunReport['outages']>) {
  const store = { ...run, versions: { ...run.versions, store: '1.0' }, outages };
  return `${endsInOutage(store) ? 'first' : 'last'}: ${describeOutages(store)}`;
}

it('leads with an outage of writes that never ended, although an earlier one was longer', () => {
  const longest = outage(19, 39, true);
  expect(describe({ all: longest, writes: longest, open: { writes: outage(55, 70, false) } })).toMatchInlineSnapshot(
    `"first: No write succeeded for 15 s, from 55 s until the clients stopped writing, 16.8 s after the last fault. This started while no fault was active. 30 calls failed, most often with: refused. The longest outage lasted 20 s: no operation succeeded from 19 s to 39 s. It started during “partition n1 (primary) n2 | n3 n4 n5”, and “kill n2 n5” followed."`,
  );
});

it('does not lead with an outage of writes that lasted only as long as the last fault', () => {
  const writes = outage(43.2, 54, false);
  expect(describe({ all: outage(43.3, 54, true), writes, open: { writes } })).toMatchInlineSnapshot(
    `"last: The longest outage lasted 10.7 s: no operation succeeded from 43.3 s to 54 s. It started during “pause n3 (primary)”."`,
  );
});

it('prints a crash besides the violation that leads the report', () => {
  const [crash] = crashed().run.incidents ?? [];
  const text = summaryText(
    { ...run, incidents: [...(run.incidents ?? []), ...(crash ? [crash] : [])] },
    { folder: null, colour: false },
  );
  expect(/^ {2}also .*/m.exec(text)?.[0]).toMatchInlineSnapshot(
    `"  also        n5 crashed 92 ms after it was restarted: entry 811 would be replaced, but all up to 811 are committed."`,
  );
});
