/** A realistic run for each verdict that a report can show. */
import type { Counterexample, HistoryEvent } from 'knossos-ts';
import type { ModelReport, Refutation, RunReport } from '../../src/report/run-report.ts';
import { lostWriteCounterexample, operation, staleReadCounterexample, written } from './counterexamples.ts';
import { kill, partition, servedFaults } from './faults.ts';
import { lostWriteIncident, roles, staleReadIncident } from './incidents.ts';
import { deriveIncidents } from '../../src/stored/report-incidents.ts';

export interface Fixture {
  readonly run: RunReport;
  readonly history: readonly HistoryEvent[];
}

const linearizable: ModelReport = {
  model: 'linearizable',
  claimed: true,
  judged: true,
  valid: true,
  summary: '51 of 51 keys are linearizable',
  keys: { proven: 51, violated: 0, undecided: 0 },
  counterexamples: [],
};

const noKeys = { proven: 0, violated: 0, undecided: 0 };

const command = 'harness test --system raft --nemesis partition,kill,pause --time-limit 60 --env local --seed 42';

const base: RunReport = {
  schema: 3,
  name: 'raft-register-partition+kill+pause/20261120T134502.123Z',
  startedAt: '2026-11-20T13:45:02.123Z',
  versions: { harness: '0.1.0', node: '20.20.0' },
  plan: {
    system: 'raft',
    bug: null,
    systemOptions: { heartbeat: 100, preVote: true },
    workload: 'register',
    workloadOptions: { keys: 5, reads: 0.5, writes: 0.3 },
    nemeses: ['partition', 'kill', 'pause'],
    environment: 'local',
    environmentReason: 'no Docker engine answered',
    nodes: ['n1', 'n2', 'n3', 'n4', 'n5'],
    concurrency: 10,
    rate: 160,
    timeLimit: 60,
    nemesisInterval: 10,
    seed: 42,
  },
  command,
  identity: { plan: '--system raft --nemesis partition,kill,pause --time-limit 60 --env local', set: '' },
  incidents: [],
  roles: [],
  disruptions: [],
  operationErrors: [],
  outcome: {
    kind: 'valid',
    exitCode: 0,
    headline: 'Raft passed: the history is linearizable.',
    reasons: ['All 51 keys have an order that explains them.', '3,615 operations succeeded while a fault was active.'],
  },
  models: [linearizable],
  counts: { operations: 9787, ok: 8182, fail: 1547, info: 58, okDuringFaults: 3615 },
  served: { reads: { ok: 3207, all: 3215 }, writes: { ok: 408, all: 639 } },
  functions: [
    { f: 'read', operations: 4893, ok: 4410, fail: 483, info: 0 },
    { f: 'write', operations: 2936, ok: 2360, fail: 540, info: 36 },
    { f: 'cas', operations: 1958, ok: 1412, fail: 524, info: 22 },
  ],
  coverage: [
    { name: 'read', met: true, text: '4,410 reads returned ok' },
    { name: 'write', met: true, text: '2,360 writes returned ok' },
    { name: 'cas', met: true, text: 'cas swapped 312 times' },
    { name: 'observed', met: true, text: '3,902 reads saw the write of another process' },
  ],
  faults: servedFaults,
  findings: [],
  durations: { setup: 4.2, run: 60, check: 0.09 },
  leaderChanges: 4,
  trace: null,
  files: [
    { path: 'test.json', summary: 'the expanded plan' },
    { path: 'history.jsonl', summary: '19,574 events' },
    { path: 'results.json', summary: 'verdicts, schema 1' },
    { path: 'nodes/n1/node.log', summary: 'log of n1' },
  ],
};

const violatedModel = (counterexamples: readonly Counterexample[]): ModelReport => ({
  ...linearizable,
  valid: false,
  summary: '21 of 51 keys are not linearizable',
  keys: { proven: 30, violated: 21, undecided: 0 },
  counterexamples,
});

/** Gives a run the simplest incidents that its counterexamples and findings imply. */
export const withIncidents = (run: RunReport): RunReport => ({ ...run, incidents: deriveIncidents(run) });

export const valid = (): Fixture => ({ run: base, history: written.events });

/** Returns a run with a violation and no planted bug. The report must present it as a real failure. */
export const violated = (): Fixture => ({
  run: {
    ...base,
    incidents: [staleReadIncident(), lostWriteIncident()],
    roles,
    outcome: {
      kind: 'violated',
      exitCode: 1,
      headline: 'Raft violated linearizability.',
      reasons: ['21 of 51 keys have reads that no order can explain.'],
    },
    models: [
      violatedModel([staleReadCounterexample(), lostWriteCounterexample()]),
      { ...linearizable, model: 'sequential', claimed: false, summary: 'one order explains all 51 keys' },
    ],
  },
  history: written.events,
});

/** Returns the `violated` run with one incident for all keys, and without node logs or roles. */
export function bare(): Fixture {
  const { run, history } = violated();
  return {
    run: withIncidents({ ...run, roles: [], faults: run.faults.map(({ sides: _sides, ...fault }) => fault) }),
    history,
  };
}

/** Returns the `violated` run with a planted bug, so the violation is expected. */
export function planted(): Fixture {
  const { run, history } = violated();
  return { run: { ...run, plan: { ...run.plan, bug: 'stale-read' } }, history };
}

/** Returns a run in which the planted bug was not detected. */
export function missed(): Fixture {
  const { run, history } = valid();
  const reasons = ['Raft with the bug stale-read passed: the history is linearizable.'];
  const outcome = { ...run.outcome, headline: 'The planted bug stale-read was not found.', reasons };
  return { run: { ...run, outcome, plan: { ...run.plan, bug: 'stale-read' } }, history };
}

export const unknown = (): Fixture => ({
  run: {
    ...base,
    outcome: {
      kind: 'unknown',
      exitCode: 2,
      headline: 'Undecided: key 17 could not be checked within 2 GB.',
      reasons: ['50 of 51 keys are linearizable.', 'Key 17 has 23 operations without a response.'],
    },
    models: [
      {
        ...linearizable,
        valid: 'unknown',
        summary: '50 of 51 keys are linearizable; key 17 undecided: memory',
        keys: { proven: 50, violated: 0, undecided: 1 },
      },
    ],
  },
  history: written.events,
});

export const inconclusive = (): Fixture => ({
  run: {
    ...base,
    outcome: {
      kind: 'inconclusive',
      exitCode: 2,
      headline: 'Inconclusive: the second fault was never confirmed.',
      reasons: ['The history is linearizable, but coverage was too low.'],
    },
    operationErrors: [
      { type: 'fail', text: 'connect ECONNREFUSED <address>', count: 1361 },
      { type: 'info', text: 'no response in time', count: 58 },
    ],
    coverage: [
      ...base.coverage.slice(0, 2),
      { name: 'cas', met: false, text: 'no cas swapped; raise --time-limit or the fraction of cas' },
      { name: 'fault 3', met: false, text: 'kill n2 n5 was never confirmed: no probe answered within 2 s' },
    ],
    faults: [
      partition,
      {
        ...kill,
        endedAt: null,
        proof: { held: false, text: 'no probe answered within 2 s' },
        healed: { held: false, text: 'the run ended before it was healed' },
      },
    ],
  },
  history: written.events,
});

export const finding = (): Fixture => ({
  run: withIncidents({
    ...base,
    outcome: {
      kind: 'finding',
      exitCode: 1,
      headline: 'The history is linearizable, but n3 crashed without a fault.',
      reasons: ['A step of n3 threw at 12.30 s.'],
    },
    findings: [
      {
        kind: 'crash',
        node: 'n3',
        at: 12.3041e9,
        text: 'Invariant broken: commit index 811 beyond the last entry 809\n    at Raft.step (raft/protocol.ts:211:9)\n    at Host.take (protocol/host.ts:88:7)',
      },
    ],
  }),
  history: written.events,
});

/** Returns a run without faults or operations. */
export const faultFree = (): Fixture => ({
  run: {
    ...base,
    plan: { ...base.plan, nemeses: [], bug: null },
    counts: { ...base.counts, okDuringFaults: 0 },
    served: { reads: { ok: 0, all: 0 }, writes: { ok: 0, all: 0 } },
    faults: [],
    leaderChanges: null,
    trace: { events: 1_204_511, hash: '9f2c61d04be7a3180c55d6e2' },
  },
  history: [],
});

/**
 * Returns a run that satisfies its weaker claim. It violates a model that the system does not claim, which the report
 * must not present as a failure.
 */
export const weakerClaim = (): Fixture => ({
  run: withIncidents({
    ...base,
    outcome: { ...base.outcome, headline: 'Raft passed: the history is sequentially consistent.' },
    models: [
      { ...violatedModel([staleReadCounterexample()]), claimed: false, judged: false },
      { ...linearizable, model: 'sequential', summary: 'no anomalies found', keys: noKeys },
      {
        ...linearizable,
        model: 'pram',
        claimed: false,
        judged: false,
        summary: 'follows from sequential',
        keys: noKeys,
      },
    ],
    consistency: { holds: ['sequential'], breaks: ['linearizable'] },
    staleness: {
      reads: 4410,
      stale: 380,
      undecided: 0,
      writes: {
        p50: 0,
        p99: 3,
        max: 9,
        histogram: [4030, 250, 80, 40, 7, 3].map((of, bin) => ({ upTo: bin === 0 ? 0 : 2 ** (bin - 1), count: of })),
      },
      delta: { kind: 'delta', nanoseconds: 187.5e6 },
      age: {
        p50: 0,
        p99: 44.2e6,
        max: 165e6,
        histogram: [
          { upTo: 0, count: 4030 },
          { upTo: 2 ** 25, count: 330 },
          { upTo: 2 ** 26, count: 40 },
          { upTo: 2 ** 27, count: 0 },
          { upTo: 2 ** 28, count: 10 },
        ],
      },
    },
    convergence: { valid: true, keys: 10, nodes: 5, agreed: 10, after: 202e6, lost: 0 },
  }),
  history: written.events,
});

/** Returns a run that also violates the weaker claim, and even read-your-writes. */
export function weakerClaimViolated(): Fixture {
  const { run, history } = weakerClaim();
  const write = operation(0);
  const read = operation(2);
  const refutation: Refutation = {
    sentence: 'Process 7 read 41 from key 17, although the same process had already read 42.',
    operations: [write, read],
    cycle: [
      { from: write.id, to: read.id, rule: 'reads-from', why: 'process 7 read what process 1 wrote', because: [] },
      { from: read.id, to: write.id, rule: 'session', why: 'process 7 did one after the other', because: [] },
    ],
    verified: true,
  };
  const broken = { valid: false, refutation, keys: noKeys, counterexamples: [] } as const;
  const models: readonly ModelReport[] = [
    ...run.models.slice(0, 1),
    {
      model: 'sequential',
      claimed: true,
      judged: true,
      ...broken,
      summary: 'read-your-writes is violated',
      impliedBy: 'read-your-writes',
    },
    { model: 'read-your-writes', claimed: false, judged: false, ...broken, summary: 'violated by 2 operations' },
  ];
  const outcome = {
    kind: 'violated',
    exitCode: 1,
    headline: 'Raft violated sequential consistency.',
    reasons: [],
  } as const;
  return {
    run: withIncidents({ ...run, models, outcome, consistency: { holds: [], breaks: ['read-your-writes'] } }),
    history,
  };
}
