/**
 * The deadlines of a slow store. Simulated Raft with long timeouts stands in for one, because it needs no processes: the
 * driver treats any cluster with a timing as a store.
 */
import { type Operation, operationsIn } from 'knossos-ts';
import { expect, it } from 'vitest';
import { plainClaim } from '../../src/protocol/claim.ts';
import { asMeasured } from '../../src/run/facts/measured-timing.ts';
import { stores as systems } from '../../systems/stores/index.ts';
import { catalogue } from '../../src/catalogue/built-in.ts';
import { seconds } from '../../src/core/time.ts';
import type { Environment } from '../../src/environments/environment.ts';
import { simulation } from '../../src/environments/simulation/simulation.ts';
import { keepsMajorities } from '../../src/nemesis/bounds.ts';
import { StoreTiming } from '../../src/protocol/store-timing.ts';
import { faultLog } from '../../src/run/facts/fault-log.ts';
import { adviseMoreTime } from '../../src/run/judge/verdict/timing-advice.ts';
import { repeatCommand } from '../../src/run/plan/command.ts';
import { type PlanRequest, expand } from '../../src/run/plan/expand.ts';
import { type Test, derivableTimes, nodesByRole } from '../../src/run/plan/plan.ts';
import { withTiming } from '../../src/run/plan/timing.ts';
import { marksOf } from '../../src/run/history/marks.ts';
import { runTrial } from '../../src/campaigns/trial.ts';

const slow = { electionMin: 20_000, electionMax: 30_000, heartbeat: 2_000 };

async function runStore({ timing = {}, ...given }: Partial<PlanRequest>, fields: object = {}) {
  const sim = simulation();
  const request = { system: 'raft', nodeCount: 3, nemesis: ['partition', 'kill'], rate: 10, seed: 1, ...given };
  const planned = expand(request, { ...sim, reason: '' }, catalogue);
  const derived = derivableTimes.filter((name) => given[name] === undefined);
  const claims = () => [plainClaim('linearizable', planned.system.operations)];
  const open = { ...planned, system: { ...planned.system, claims, ...fields }, plan: { ...planned.plan, derived } };
  const test: Test = Object.keys(timing).length === 0 ? open : { ...open, plan: withTiming(open, timing) };
  const deploy: Environment['deploy'] = async (deployment, signal) => {
    const cluster = await sim.deploy(deployment, signal);
    Object.assign(cluster.world, { timing: new StoreTiming({ start: seconds(20), ...timing }) });
    return cluster;
  };
  const environment = { ...sim, deploy };
  const { report, history } = await runTrial({ test, environment, signal: new AbortController().signal });
  const marks = marksOf(history);
  const [main = 0, heal = 0] = marks.filter(({ mark }) => mark.mark === 'phase').map(({ at }) => at);
  const faults = faultLog(marks);
  const lengths = faults.map(({ begunAt, endedAt }) => ((endedAt ?? Infinity) - begunAt) / 1e9);
  return { test, report, history, marks, faults, lengths, main: (heal - main) / 1e9 };
}

it.each([1, 2])('a slow store gets a failover, and faults and a run that fit it (seed %i)', async (seed) => {
  const { report, faults, lengths, main } = await runStore({ set: slow, seed });
  const failover = report.timing?.failover ?? 0;
  expect(report.outcome).toMatchObject({ kind: 'valid' });
  expect(failover).toBeGreaterThan(15);
  expect(faults[0]?.begin.variant).toBe('primary');
  expect(lengths[0]).toBeGreaterThan(1.4 * failover);
  expect(faults[1]?.begunAt).toBeGreaterThan((faults[0]?.begunAt ?? 0) + seconds(failover));
  expect(lengths[1]).toBeGreaterThan(failover);
  expect(main).toBeGreaterThanOrEqual(8 * failover);
});

it('a fast store runs no longer than its default time limit, and repeats without --timing', async () => {
  const { test, report, marks, main } = await runStore({ set: { electionMin: 200, electionMax: 400, heartbeat: 50 } });
  expect([report.outcome.kind, main]).toEqual(['valid', 20]);
  const real = { ...test, plan: { ...test.plan, environment: 'local', timeLimit: seconds(60) } } as const;
  expect(asMeasured(real, marks)).toBe(real);
});

it('the repeat of a slow run on real nodes states the measurements, and not the times that follow', async () => {
  const { test, marks, report } = await runStore({ set: slow });
  const defaults = { timeLimit: seconds(60), nemesisInterval: seconds(5) };
  const real = asMeasured({ ...test, plan: { ...test.plan, ...defaults, environment: 'local' } }, marks);
  const command = repeatCommand(real, 'harness');
  expect(command).toContain(`failover=${report.timing?.failover}s`);
  expect(command).not.toMatch(/--time-limit|--nemesis-interval/);
  expect(real.plan.nemesisInterval).toBeGreaterThan(seconds(30));
});

it('given times win, and stay in the repeat command even if they equal the defaults', async () => {
  const { report, lengths, main } = await runStore({ set: slow, timeLimit: 20, nemesisInterval: 2 });
  expect(Math.max(...lengths)).toBeLessThan(7);
  expect(main).toBeLessThanOrEqual(41);
  expect(report.command).toContain('--time-limit 20 --nemesis-interval 2');
});

it('a given failover is not measured', async () => {
  const { report, main } = await runStore({ timing: { failover: seconds(9) } });
  expect([report.timing?.failover, main]).toEqual([9, 72]);
});

it('the first fault outlasts a given failover that is too short, until clients have written to the new leader', async () => {
  const { history, faults } = await runStore({ set: slow, nemesis: ['partition'], timing: { failover: seconds(3) } });
  const writes = operationsIn(history).filter((one) => one.type === 'ok' && one.f !== 'read');
  const { from = 0, to = 0 } = faults[0]?.active ?? {};
  expect(
    writes.filter(({ completedAt }) => completedAt > from + 1e9 && completedAt <= to).length,
  ).toBeGreaterThanOrEqual(10);
  expect(to - from).toBeLessThan(seconds(60));
});

it('no partition starts on nodes that are down', async () => {
  const given = { nemesis: ['partition:one', 'kill:one'], nemesisInterval: 2, timeLimit: 80, rate: 2 };
  const { faults } = await runStore(given);
  const [cuts = [], kills = []] = ['partition', 'kill'].map((name) =>
    faults.filter(({ begin }) => begin.nemesis === name),
  );
  const overlaps = cuts.flatMap((cut) =>
    kills
      .filter(({ requested, healRequested }) => requested < cut.requested && cut.requested < healRequested)
      .map(({ begin }) => begin.nodes[0] === cut.begin.nodes[0]),
  );
  expect(overlaps.length).toBeGreaterThan(3);
  expect(overlaps).not.toContain(true);
});

it('waits a bounded time for a failover that does not come', async () => {
  const set = { electionMin: 100_000, electionMax: 140_000, heartbeat: 5_000 };
  const { report, lengths } = await runStore({ set, nemesis: ['partition'], timing: { start: seconds(80) } });
  expect(report.timing?.failover).toBeNull();
  expect(Math.round(lengths[0] ?? 0)).toBe(60);
});

it('faults continue after a restart that has outlasted the default time limit', async () => {
  const { report, faults } = await runStore({ set: slow, nemesis: ['kill:all'], rate: 4 });
  expect(report.timing?.restart).toBeGreaterThan(20);
  expect(faults.length).toBeGreaterThan(1);
});

it('the timeout of a call follows the latency', async () => {
  const { report } = await runStore({ nemesis: ['none'], network: { client: 700 }, operationTimeout: 5 });
  expect(report.timing?.latency).toBeGreaterThan(1.3);
  expect(report.counts.ok / report.counts.operations).toBeGreaterThan(0.7);
});

it('a derived timeout of a call stays within a given --operation-timeout, so that the repeat command is valid', () => {
  const timing = { latency: seconds(1) };
  const local = { ...simulation(), name: 'local', reason: '' } as const;
  const request = { system: 'etcd', seed: 1, operationTimeout: 2 };
  const stores = { ...catalogue, systems };
  const measured = withTiming(expand(request, local, stores), timing);
  const repeated = expand({ ...request, timing }, local, stores).plan;
  expect([measured.attemptTimeout, repeated.attemptTimeout]).toEqual([seconds(2), seconds(2)]);
});

it('a run that ends too early names the limit, and a command that raises it', async () => {
  const given = { set: slow, nemesis: ['kill:all'], timeLimit: 60, nemesisInterval: 59 };
  const reasons = (await runStore({ ...given, timing: { start: seconds(1) } })).report.outcome.reasons.join('\n');
  expect(reasons).toContain('The cluster was not ready when the run started (15 s)');
  expect(reasons).toMatch(/^To give the store more time: .* --timing \S*restart=15s/m);
  expect((await runStore({ ...given, timing: { restart: seconds(15) } })).report.outcome.kind).toBe('valid');
});

it('a store that stays down after losing most nodes gets a command that kills only minorities', async () => {
  const { test, report, history, marks, faults } = await runStore({ nemesis: ['kill'], timeLimit: 120, rate: 2 });
  const lostAt = faults.find(({ begin }) => begin.variant === 'all')?.begunAt ?? 0;
  const advise = (operations: readonly Operation[]) =>
    adviseMoreTime(
      { ...report.outcome, exitCode: 2, reasons: [] },
      { test, program: 'harness', coverage: [], operations, marks },
    ).reasons;
  const operations = operationsIn(history);
  expect(advise(operations)).toEqual([]);
  expect(advise(operations.filter(({ invokedAt }) => invokedAt < lostAt))).toEqual([
    {
      kind: 'rerun',
      change: 'minority-kills',
      command: expect.stringContaining(' --nemesis kill:one,kill:minority ') as string,
    },
  ]);
});

it('some faults leave a majority of every role, also with a given interval', async () => {
  const roles = { roleOf: (node: string) => (node < 'n4' ? 'data' : 'manager'), roles: ['data', 'manager'] };
  const given = { nodeCount: 6, nemesis: ['kill', 'pause', 'partition'], nemesisInterval: 2, timeLimit: 40, rate: 2 };
  const { test, faults } = await runStore(given, roles);
  const isSpared = faults.map(({ begunAt, endedAt }) =>
    faults
      .filter((one) => one.begunAt >= begunAt && one.begunAt < (endedAt ?? Infinity))
      .every(({ begunAt: at }) => {
        const active = faults.filter((one) => one.begunAt <= at && at < (one.endedAt ?? Infinity));
        return keepsMajorities(
          active.map(({ begin }) => begin.fault),
          test.plan.nodes,
          nodesByRole(test),
        );
      }),
  );
  expect(isSpared.filter(Boolean).length).toBeGreaterThanOrEqual(faults.length / 2);
  expect(isSpared).toContain(false);
});

it('the measurements leave every nemesis its turn', async () => {
  const nemesis = ['kill', 'pause', 'clock', 'disk'];
  const set = { electionMin: 3_000, electionMax: 6_000, heartbeat: 300 };
  const { faults } = await runStore({ set, nodeCount: 1, rate: 5, seed: 4, nemesis });
  expect(new Set(faults.map(({ begin }) => begin.nemesis))).toEqual(new Set(nemesis));
});

it('a store with failover=none gets no advice to wait for one', async () => {
  const given = { timing: { failover: null }, nemesisInterval: 3, timeLimit: 20 };
  const { report: paused } = await runStore({ ...given, set: slow, nemesis: ['pause:primary'] });
  expect(paused.outcome.reasons).toContainEqual(expect.stringMatching(/^Failover was not tested.*failover=none\)\.$/));
});
