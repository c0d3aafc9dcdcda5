/** Drives the workload `register` on a fake store with two shards: n1 and n2 hold the even keys, and n3 and n4 the odd ones. */
import { expect, it } from 'vitest';
import { seconds } from '../../src/core/time.ts';
import { drive } from '../../src/run/drive/driver.ts';
import { Journal } from '../../src/run/history/journal.ts';
import { marksOf, observationsIn } from '../../src/run/history/marks.ts';
import { expand } from '../../src/run/plan/expand.ts';
import type { Test } from '../../src/run/plan/plan.ts';
import { type FakeBehaviour, FakeCluster } from '../../src/run/testing/fake-cluster.ts';
import { fakeCatalogue, fakeEnvironmentChoice } from '../../src/run/testing/fake-test.ts';
import { register } from '../../workloads/register.ts';

const shardOf = (node: string) => (node < 'n3' ? 'even' : 'odd');

/** Tells whether a shard refuses a call. `disabled` is the shard that has a member down in the liveness phase. */
type IsStuck = (call: { shard: string; time: number; f: string; disabled: string | undefined }) => boolean;

/** Runs a main phase of 5 s, and a liveness phase with a recovery time of 20 s. */
async function run(isStuck: IsStuck, { liveness = false, anyMajorityServes = false, keys = 4 } = {}) {
  const set = { keys, 'operations-per-key': 100 };
  const request = {
    system: 'ledger',
    nemesis: ['cut'],
    nodeCount: 4,
    timeLimit: 5,
    operationTimeout: 1,
    seed: 1,
    liveness,
    set,
  };
  const base = expand(request, fakeEnvironmentChoice, { ...fakeCatalogue, workloads: { register } });
  const system = { ...base.system, kind: 'store', anyMajorityServes };
  const test = { ...base, system, plan: { ...base.plan, stallTime: seconds(20) } } as unknown as Test;
  const journal = new Journal(null);
  const behaviour: FakeBehaviour = {
    inspect: (node) => {
      const leads = node === 'n1' || node === 'n3';
      return { ok: true, value: { role: leads ? 'leader' : 'follower', groups: [{ name: shardOf(node), leads }] } };
    },
    refuses: (node, now, active, { type, key }) => {
      const shard = /[02468]"/.test(JSON.stringify(key)) ? 'even' : 'odd';
      const [down] = active.flatMap((fault) =>
        fault.kind === 'partition' && fault.cut.length > 1 ? (fault.cut[0] ?? []) : [],
      );
      return shard !== shardOf(node) || isStuck({ shard, time: now / 1e9, f: type, disabled: down && shardOf(down) });
    },
  };
  await drive({ test, cluster: new FakeCluster(behaviour, 4), journal, signal: new AbortController().signal });
  const marks = marksOf(journal.events);
  return {
    stalls: marks.flatMap(({ mark }) => (mark.mark === 'finding' ? mark.text : [])),
    excused: observationsIn(marks).filter(({ kind }) => kind === 'unserving-group').length,
  };
}

const clean = { stalls: [], excused: 0 };

it('a shard that stays stuck has stalled, although the other one serves', async () => {
  expect(await run(({ shard, time }) => shard === 'odd' && time > 3)).toEqual({
    stalls: [expect.stringMatching(/^With all nodes healthy for 32 s, the group odd served no read/)],
    excused: 0,
  });
});

it('a shard that serves only reads has stalled', async () => {
  expect((await run(({ shard, time, f }) => shard === 'odd' && time > 3 && f !== 'read')).stalls).toEqual([
    'With all nodes healthy for 32 s, the group odd served no update, although another group did. Last error: refused.',
  ]);
});

it('a shard that recovers just in time passes', async () => {
  expect(await run(({ shard, time }) => shard === 'odd' && time > 3 && time < 25)).toEqual(clean);
});

it('a shard without a key in use passes', async () => {
  expect(await run(() => false, { keys: 1 })).toEqual(clean);
});

const neverFailsOver: IsStuck = ({ shard, disabled }) => shard === disabled;

it('an outage with a member down is excused, unless the store promises the failover', async () => {
  expect(await run(neverFailsOver, { liveness: true })).toEqual({ stalls: [], excused: 1 });
  expect(await run(neverFailsOver, { liveness: true, anyMajorityServes: true })).toMatchObject({
    stalls: { length: 1 },
    excused: 0,
  });
});

it('a member that is down does not excuse another shard', async () => {
  const { stalls } = await run(({ shard, disabled = shard }) => shard !== disabled, { liveness: true });
  expect(stalls).toHaveLength(1);
});

it('a store that refuses all updates while one shard is missing is excused', async () => {
  let allowed = 1;
  const needsAll: IsStuck = ({ shard, f, disabled }) =>
    disabled !== undefined && (f === 'read' ? shard === disabled : shard !== disabled || allowed-- <= 0);
  expect(await run(needsAll, { liveness: true })).toEqual({ stalls: [], excused: 2 });
});
