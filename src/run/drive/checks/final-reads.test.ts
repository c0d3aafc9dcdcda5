/** Tests the checks after all faults have healed: every key must be served, and all replicas must agree. */
import { expect, it } from 'vitest';
import { instant, seconds } from '../../../core/time.ts';
import { readAt } from '../../../generators/final-reads.ts';
import type { Claim } from '../../../protocol/claim.ts';
import type { Test } from '../../plan/plan.ts';
import { Journal } from '../../history/journal.ts';
import { marksOf } from '../../history/marks.ts';
import { type FakeBehaviour, FakeCluster, serve } from '../../testing/fake-cluster.ts';
import { fakeTest } from '../../testing/fake-test.ts';
import { drive } from '../driver.ts';
import { FinalReads, type FinalReadsOptions } from './final-reads.ts';

const simulated = { events: 1, hash: 'x' };
const within = seconds(9);

const withClaim = (more: Partial<Claim>): Test => {
  const test = fakeTest();
  const claims: Test['system']['claims'] = (...given) =>
    test.system.claims(...given).map((claim) => ({ ...claim, ...more }));
  return { ...test, system: { ...test.system, claims } };
};

async function runForFindings(test: Test, behaviour: FakeBehaviour): Promise<readonly string[]> {
  const journal = new Journal(null);
  const cluster = new FakeCluster({ trace: simulated, ...behaviour });
  await drive({ test, cluster, journal, signal: new AbortController().signal });
  expect(cluster.waiting).toBe(0);
  return marksOf(journal.events).flatMap(({ mark }) =>
    mark.mark === 'finding' && mark.kind !== 'client' ? [`${mark.kind}: ${mark.text}`] : [],
  );
}

/** Reads get no response after the first 50 or so. */
const locked = (): FakeBehaviour => {
  let reads = 0;
  return { serve: (body, state) => (body['type'] === 'read' && reads++ > 50 ? null : serve(body, state)) };
};

it('a key that stays unreadable is a finding if recovery is guaranteed', async () => {
  const [finding, ...others] = await runForFindings(withClaim({ recoversWithin: within }), locked());
  expect(finding).toMatch(
    /^liveness: For \d+ s after the final reads started, no read of k succeeded\. The error was: /,
  );
  expect(others).toEqual([]);
  expect(await runForFindings(withClaim({}), locked())).toEqual([]);
});

const divergent: FakeBehaviour = { peek: (node) => ({ ok: true, value: node === 'n3' ? 1 : 2 }) };

it('divergent replicas are a finding only if agreement is guaranteed', async () => {
  const test = withClaim({ recoversWithin: within, agreesWithin: () => within });
  expect(await runForFindings(test, divergent)).toMatchInlineSnapshot(`
    [
      "divergence: 9 s after the last operation, the nodes still differ: for k, n1 holds 2 but n3 holds 1.",
    ]
  `);
  expect(await runForFindings(withClaim({ recoversWithin: within }), divergent)).toEqual([]);
});

it('nodes that agree late or do not respond are not a finding', async () => {
  const test = withClaim({ recoversWithin: within, agreesWithin: () => within });
  let startedAt = instant(0);
  const late: FakeBehaviour['peek'] = (node, now) => {
    if (startedAt === 0) startedAt = now;
    return { ok: true, value: node === 'n3' && now < startedAt + seconds(5) ? 1 : 2 };
  };
  expect(await runForFindings(test, { peek: late })).toEqual([]);
  const silent: FakeBehaviour['peek'] = (node) =>
    node === 'n3' ? { ok: false, error: 'it is down' } : { ok: true, value: node };
  expect(await runForFindings(test, { peek: silent })).toEqual([]);
});

it('a run with many keys has more time to read them all', () => {
  const limitFor = (count: number): number => {
    const operations = { keys: Array.from({ length: count }, String) };
    return new FinalReads({ test: fakeTest(), operations, ruling: {} } as unknown as FinalReadsOptions).limit / 1e9;
  };
  expect([limitFor(1_000), limitFor(101_000)]).toEqual([30, 2_030]);
});

it('the leader of a program serves the final reads that only followers were asked for', async () => {
  const base = fakeTest();
  const reads = base.plan.nodes.map((node) => ({ node, call: { f: 'read', key: `at ${node}`, value: null } }));
  const test: Test = {
    ...base,
    plan: { ...base.plan, stallTime: within },
    workload: { ...base.workload, mayFailOften: true, final: () => readAt(reads) },
  };
  const journal = new Journal(null);
  const cluster = new FakeCluster({ trace: simulated, refuses: (node) => node !== 'n1' });
  await drive({ test, cluster, journal, signal: new AbortController().signal });
  const served = journal.events.filter(({ type, key }) => type === 'ok' && key !== 'k');
  expect(served.map(({ key }) => key)).toEqual(['at n1', 'at n2', 'at n3']);
});
