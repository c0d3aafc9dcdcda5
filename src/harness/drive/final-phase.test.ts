/** What must be true after all faults have healed: every key is served, and all nodes hold the same. */
import { expect, it } from 'vitest';
import { instant, seconds } from '../../core/time.ts';
import type { Claim } from '../../protocol/system.ts';
import type { Test } from '../plan/plan.ts';
import { Journal } from '../results/journal.ts';
import { marksOf } from '../results/marks.ts';
import { type FakeBehaviour, FakeCluster, serve } from '../testing/fake-cluster.ts';
import { fakeTest } from '../testing/fake-test.ts';
import { drive } from './drive.ts';
import { FinalPhase, type FinalPlan } from './final-phase.ts';

const simulated = { events: 1, hash: 'x' };
const within = seconds(9);

const promising = (more: Partial<Claim>): Test => {
  const test = fakeTest();
  const claims: Test['system']['claims'] = (...given) =>
    test.system.claims(...given).map((claim) => ({ ...claim, ...more }));
  return { ...test, system: { ...test.system, claims } };
};

async function findingsOf(test: Test, behaviour: FakeBehaviour): Promise<readonly string[]> {
  const journal = new Journal(null);
  const cluster = new FakeCluster({ trace: simulated, ...behaviour });
  await drive({ test, cluster, journal, signal: new AbortController().signal });
  expect(cluster.waiting).toBe(0);
  return marksOf(journal.events).flatMap(({ mark }) =>
    mark.mark === 'finding' && mark.kind !== 'client' ? [`${mark.kind}: ${mark.text}`] : [],
  );
}

/** Nobody can read the key any more from the middle of the run on. */
const locked = (): FakeBehaviour => {
  let reads = 0;
  return { serve: (body, state) => (body['type'] === 'read' && reads++ > 50 ? null : serve(body, state)) };
};

it('a key that nobody can read any more is a finding where recovery is promised', async () => {
  const [finding, ...others] = await findingsOf(promising({ recoversWithin: within }), locked());
  expect(finding).toMatch(
    /^liveness: For \d+ s after all faults had healed, no read of k succeeded\. The last error: /,
  );
  expect(others).toEqual([]);
  expect(await findingsOf(promising({}), locked())).toEqual([]);
});

const apart: FakeBehaviour = { peek: (node) => ({ ok: true, value: node === 'n3' ? 1 : 2 }) };

it('nodes that stay different are a finding where agreement is promised, and nothing elsewhere', async () => {
  const test = promising({ recoversWithin: within, agreesWithin: () => within });
  expect(await findingsOf(test, apart)).toMatchInlineSnapshot(`
    [
      "divergence: 9 s after the last operation, the nodes still differ: for k, n1 holds 2 and n3 1.",
    ]
  `);
  expect(await findingsOf(promising({ recoversWithin: within }), apart)).toEqual([]);
});

it('nodes that agree late, or do not answer, are no finding', async () => {
  const test = promising({ recoversWithin: within, agreesWithin: () => within });
  let begun = instant(0);
  const late: FakeBehaviour['peek'] = (node, now) => {
    if (begun === 0) begun = now;
    return { ok: true, value: node === 'n3' && now < begun + seconds(5) ? 1 : 2 };
  };
  expect(await findingsOf(test, { peek: late })).toEqual([]);
  const silent: FakeBehaviour['peek'] = (node) =>
    node === 'n3' ? { ok: false, error: 'it is down' } : { ok: true, value: node };
  expect(await findingsOf(test, { peek: silent })).toEqual([]);
});

it('a run with many keys has more time to read them all', () => {
  const limitFor = (count: number): number => {
    const operations = { keys: Array.from({ length: count }, String) };
    return new FinalPhase({ test: fakeTest(), operations, duty: null } as unknown as FinalPlan).limit / 1e9;
  };
  expect([limitFor(1_000), limitFor(101_000)]).toEqual([30, 2_030]);
});
