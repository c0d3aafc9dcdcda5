import { expect, it } from 'vitest';
import type { Outage, RunReport } from '../src/report/run-report.ts';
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

it('describes the final outage once, although the longest outage of writes is another', () => {
  const all = outage(55, 120, false);
  const open = { all, writes: outage(55, 58, false) };
  expect(describe({ all, writes: outage(19, 29, true), open })).toMatchInlineSnapshot(
    `"first: No operation succeeded for 65 s, from 55 s until the run ended, 66.8 s after the last fault. This started while no fault was active. 30 calls failed, most often with: refused."`,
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

it('lists the outages that are nearly as long as the longest, or that started with a majority', () => {
  const longest = outage(19, 29, true);
  const short = outage(34, 36, true);
  const others = (...list: Outage[]) => describe({ all: longest, list: [longest, ...list] }).replace(/.*?”\. ?/, '');
  expect(others(short)).toBe('');
  expect(others(outage(43.2, 52, true), { ...short, majority: 'intact' })).toMatchInlineSnapshot(
    `"Other outages: No operation succeeded for 8.8 s from 43.2 s, starting during “pause n3 (primary)”. No operation succeeded for 2 s from 34 s, starting during “kill n2 n5”, although a majority was connected."`,
  );
});

it('keeps a short outage that no failover explains, although three failovers took longer', () => {
  const failovers = [19, 23, 34, 44].map((at): Outage => ({ ...outage(at, at + 3, true), majority: 'without-leader' }));
  expect(describe({ all: outage(19, 22, true), list: [...failovers, outage(5, 6.5, true)] })).toMatchInlineSnapshot(
    `"last: The longest outage lasted 3 s: no operation succeeded from 19 s to 22 s. It started during “partition n1 (primary) n2 | n3 n4 n5”. Other outages: No operation succeeded for 3 s from 23 s, starting during “partition n1 (primary) n2 | n3 n4 n5”, which left a majority connected. No operation succeeded for 3 s from 34 s, starting during “kill n2 n5”, which left a majority connected. No operation succeeded for 1.5 s from 5 s, starting while no fault was active. More outages are in results.json."`,
  );
});

it('names the fault that took the majority away, at the start of an outage or later', () => {
  const [first, second] = run.faults.map(({ id }) => id) as [number, number];
  const loss = (at: number, fault: number) => ({ majorityLoss: { at: at * 1e9, fault, otherFaults: [] } });
  expect(describe({ all: { ...outage(18.2, 29, true), ...loss(18.1, first) } })).toMatchInlineSnapshot(
    `"last: The longest outage lasted 10.8 s: no operation succeeded from 18.2 s to 29 s. It started when “partition n1 (primary) n2 | n3 n4 n5” took away the majority at 18.1 s."`,
  );
  expect(describe({ all: { ...outage(19, 39, true), ...loss(33.1, second) } })).toMatchInlineSnapshot(
    `"last: The longest outage lasted 20 s: no operation succeeded from 19 s to 39 s. It started during “partition n1 (primary) n2 | n3 n4 n5”. Then “kill n2 n5” took away the majority at 33.1 s."`,
  );
});

it('leads with a group that never served again', () => {
  const all = { ...outage(44, 70, false), group: 'shard2' };
  expect(
    describe({ all: outage(19, 21, true), byGroup: [{ group: 'shard2', all, open: { all } }] }),
  ).toMatchInlineSnapshot(
    `"first: No operation of shard2 succeeded for 26 s, from 44 s until the run ended, 16.8 s after the last fault. This started during “pause n3 (primary)”. 30 calls failed, most often with: refused."`,
  );
});
