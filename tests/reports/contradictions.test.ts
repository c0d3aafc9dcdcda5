/**
 * Reports agree with their histories, and each check notices a report that does not. The extended tests have more runs.
 */
import { readdirSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { LostWrites } from '../../src/report/incident.ts';
import type { FaultImpact, Outage, RunReport } from '../../src/report/run-report.ts';
import { findContradictions } from './contradictions.ts';
import type { RecordedRun } from './recorded-facts.ts';
import { simulateProtocol } from './simulations.ts';
import { recheckFixture } from './stored-runs.ts';

it.each(readdirSync(new URL('../fixtures/stored-runs', import.meta.url)))(
  'the report of the stored run %s agrees with its history',
  async (name) => {
    expect(findContradictions(await recheckFixture(name))).toEqual([]);
  },
);

it.each([
  [{ system: 'spanner', seed: 2 }, 'saved'],
  [{ system: 'primary-backup', seed: 3 }, 'unsaved'],
  [{ system: 'raft', bug: 'stale-read', seed: 4 }, 'unsaved'],
  [{ system: 'two-phase-commit', bug: 'ack-before-decision', seed: 5 }, 'saved'],
])('the report of the simulation %j, %s, agrees with its history', async (request, saving) => {
  expect(findContradictions(await simulateProtocol(request, saving === 'saved'))).toEqual([]);
});

type Change = (report: RunReport) => Partial<RunReport>;

const second = 1e9;

/** Returns the contradictions that a change adds to a run's report. */
function tamper(run: RecordedRun, change: Change): readonly string[] {
  const before = findContradictions(run);
  const after = findContradictions({ ...run, report: { ...run.report, ...change(run.report) } });
  return after.filter((one) => !before.includes(one));
}

const changeLoss =
  (change: (lost: LostWrites) => Partial<LostWrites>): Change =>
  ({ incidents }) => ({
    incidents: incidents.map(({ lostWrites: lost, ...incident }) =>
      lost === undefined ? incident : { ...incident, lostWrites: { ...lost, ...change(lost) } },
    ),
  });

const changeImpact =
  (change: Partial<FaultImpact>): Change =>
  ({ faults }) => ({
    faults: faults.map((fault) => (fault.impact ? { ...fault, impact: { ...fault.impact, ...change } } : fault)),
  });

const changeOutage =
  (change: (outage: Outage) => Partial<Outage>): Change =>
  ({ outages }) =>
    outages?.all === undefined ? {} : { outages: { ...outages, all: { ...outages.all, ...change(outages.all) } } };

const changes: readonly (readonly [title: string, expected: RegExp, change: Change])[] = [
  [
    'a node is down for as long as its fault lasts',
    /^silence: n2 is down/,
    ({ disruptions }) => ({
      disruptions: disruptions.map((one) => (one.fault === 4 ? { ...one, to: 78 * second } : one)),
    }),
  ],
  [
    'a node that answers is paused',
    /^silence: n1 is paused/,
    () => ({ disruptions: [{ node: 'n1', state: 'paused', from: 5 * second, to: 9 * second, fault: 1 }] }),
  ],
  ['a kill is missing', /^downtime: the confirmed kill/, () => ({ disruptions: [] })],
  [
    'a disruption starts before its fault',
    /^downtime: .* outside the time of fault/,
    ({ disruptions }) => ({ disruptions: disruptions.map((one) => ({ ...one, from: one.from - 5 * second })) }),
  ],
  [
    'a deposed leader keeps its role',
    /^leaders: n3 .* its claim ended/,
    ({ roles }) => ({ roles: roles.filter(({ node, leads }) => node !== 'n3' || leads) }),
  ],
  [
    'a leader keeps its role across a kill',
    /^restarts: n2 went down/,
    ({ roles }) => ({
      roles: roles.map((one) =>
        one.node === 'n2' && one.role === 'up' ? { ...one, role: 'leader', leads: true } : one,
      ),
    }),
  ],
  ['the total of lost writes is too low', /^totals: the sum of the incidents/, () => ({ losses: { count: 1 } })],
  [
    'the groups do not add up',
    /^totals: the sum of losses.byGroup/,
    ({ losses }) => ({ losses: { count: losses?.count ?? 0, byGroup: [{ group: 'shard1', count: 1 }] } }),
  ],
  [
    'two incidents share a write',
    /^totals: .* lost twice/,
    ({ incidents }) => ({ incidents: [...incidents, ...incidents] }),
  ],
  ['a function is missing', /^totals: the sum of functions/, ({ functions }) => ({ functions: functions.slice(1) })],
  [
    'a failure counts as a success',
    /^counts: counts.ok/,
    ({ counts }) => ({ counts: { ...counts, ok: counts.ok + 1, fail: counts.fail - 1 } }),
  ],
  [
    'a row counts only a part of its time',
    /^confirmed time: the served reads/,
    ({ faults }) => ({
      faults: faults.map((one) => ({ ...one, served: { ...one.served, reads: { ok: 0, all: 8 } } })),
    }),
  ],
  [
    'a write gap is too long',
    /^fault rows: the write gap/,
    changeImpact({ writeGap: { length: 30 * second, hasEnded: true } }),
  ],
  ['an outage includes a success', /^outages: .* succeeded$/, changeOutage(({ to }) => ({ to: to + 5 * second }))],
  ['a longer outage is left out', /^outages: .* for longer$/, changeOutage(({ from }) => ({ to: from + second }))],
  ['an outage that ended is open', /^outages: .*hasEnded/, changeOutage(() => ({ hasEnded: false }))],
  [
    'a write gap is shorter than the outage',
    /^fault rows: the write gap/,
    changeImpact({ writeGap: { length: second, hasEnded: true } }),
  ],
  [
    'an outage without a majority has one',
    /^outages: .* the faults left none/,
    changeOutage(({ from }) => ({ from: from + second, majority: 'intact' })),
  ],
  [
    'the majority is lost to a partition of one node',
    /^outages: .* faults that leave one/,
    changeOutage(({ from }) => ({ majorityLoss: { at: from, fault: 3, otherFaults: [] } })),
  ],
  [
    'the majority is lost before the fault',
    /^outages: .* outside the time of fault 4/,
    changeOutage(() => ({ majorityLoss: { at: second, fault: 4, otherFaults: [] } })),
  ],
  ['an outage has no failures', /^outages: .*failed/, changeOutage(() => ({ failed: 0 }))],
  [
    'a lost write was never acknowledged',
    /^lost writes: .* not an acknowledged write/,
    changeLoss(({ operations }) => ({ operations: operations.map((one) => ({ ...one, id: one.id + 1 })) })),
  ],
  [
    'a loss is dated without a read',
    /^lost writes: the loss on key/,
    changeLoss(() => ({ between: { from: second, to: 2 * second } })),
  ],
  ['a loss counts for no fault', /^lost writes: .* counts for fault/, changeImpact({ lostWrites: 0 })],
  [
    'the total during faults differs from the table',
    /^served: counts.okDuringFaults/,
    ({ counts }) => ({ counts: { ...counts, okDuringFaults: counts.okDuringFaults - 1 } }),
  ],
  [
    'a fault has calls from outside its time',
    /^confirmed time: the served writes/,
    ({ faults }) => ({
      faults: faults.map((one) => ({
        ...one,
        served: { ...one.served, writes: { ok: one.served.writes.ok + 9, all: 9999 } },
      })),
    }),
  ],
  [
    'a recovery is too fast',
    /^confirmed time: the recovery time/,
    ({ faults }) => ({ faults: faults.map((one) => ({ ...one, recovery: 1 })) }),
  ],
  ['a leader change is missing', /^run figures: leaderChanges/, () => ({ leaderChanges: 0 })],
  [
    'stale reads are missing',
    /^run figures: staleness.stale/,
    ({ staleness }) => (staleness ? { staleness: { ...staleness, stale: 0 } } : {}),
  ],
  ['a success counts as rejected', /^rejections: /, ({ counts }) => ({ counts: { ...counts, rejected: 1 } })],
];

const shardChanges: typeof changes = [
  [
    'the outages of the shards are left out',
    /^outages: outages.shard3.all .* for longer$/,
    ({ outages }) => ({ outages: { ...outages, byGroup: [] } }),
  ],
  [
    'an outage is that of another shard',
    /^outages: outages.list.* succeeded$/,
    ({ outages }) => ({
      outages: { ...outages, list: (outages?.list ?? []).map((one) => ({ ...one, group: 'shard1' })) },
    }),
  ],
  [
    'a fault has the losses of another shard',
    /^fault groups: the lost writes of fault 2/,
    changeImpact({ lostWrites: 1 }),
  ],
  [
    'a fault has the leader of another shard',
    /^fault groups: fault 1 .* leader n4/,
    changeImpact({ newLeaders: ['n4'] }),
  ],
  [
    'a fault is counted in another shard',
    /^fault groups: fault 1 is not counted/,
    changeImpact({ groups: ['shard3'] }),
  ],
  ['the losses of a fault do not add up', /^fault groups: the sum/, changeImpact({ lostByGroup: [] })],
];

describe('a contradiction is found if', () => {
  it.each(shardChanges)('%s', async (_, expected, change) => {
    expect(tamper(await recheckFixture('redis-cluster-shards'), change)).toContainEqual(
      expect.stringMatching(expected),
    );
  });

  it.each(changes)('%s', async (_, expected, change) => {
    expect(tamper(await recheckFixture('redis-ha-wipe'), change)).toContainEqual(expect.stringMatching(expected));
  });

  it('the roles differ from the logs', async () => {
    const run = await simulateProtocol({ system: 'raft', seed: 1 }, true);
    expect(findContradictions(run)).toEqual([]);
    const found = tamper(run, ({ roles }) => ({ roles: roles.filter(({ leads }) => leads) }));
    for (const expected of [/^downtime: .* logged that it was down/, /^leaders: .* claim ended/, /^restarts: /])
      expect(found).toContainEqual(expect.stringMatching(expected));
  });
});
