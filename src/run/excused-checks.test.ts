/** Tests that an excuse removes only its finding: the run still makes its final reads, and compares its replicas. */
import { describe, expect, it } from 'vitest';
import { nodeId, nodeNames } from '../core/ids.ts';
import type { NodeExit } from '../core/observed/exits.ts';
import type { Observation } from '../core/observed/observations.ts';
import { instant, seconds } from '../core/time.ts';
import type { Environment } from '../environments/environment.ts';
import { type Fault, failure, success } from '../environments/faults.ts';
import type { Generator } from '../generators/generator.ts';
import type { WorkloadPlan } from '../generators/workload.ts';
import type { Excuse } from '../report/notices.ts';
import { marksOf } from './history/marks.ts';
import type { RunPlan, Test } from './plan/plan.ts';
import { run } from './run.ts';
import { type FakeBehaviour, FakeCluster, fakeEnvironment, serve } from './testing/fake-cluster.ts';
import { fakeTest } from './testing/fake-test.ts';
import { call, heal, inject, kill, scriptOf } from './testing/scripts.ts';

interface Case {
  readonly system?: object;
  readonly plan?: Partial<RunPlan>;
  /** A fault that is active from 1 s to 2 s. The main phase lasts for 5 s. */
  readonly fault?: Fault;
  readonly behaviour?: FakeBehaviour;
  /** Whether the cluster refuses all calls from the end of the main phase until the liveness phase has timed out. */
  readonly stalls?: boolean;
}

const n3 = nodeId('n3');
const clock: Fault = { kind: 'clock', nodes: [n3], skew: { type: 'bump', by: seconds(3600) } };
const panic: NodeExit = { kind: 'assertion', status: 2, circumstances: ['restart'] };
const unstarted = { kind: 'unstarted', node: n3, exits: 3, isClientStuck: false, state: 'It exited.' } as const;
const observing = (...observations: readonly Observation[]): Case => ({ behaviour: { observations } });

/** A stall needs failed calls on every node, and the fake workload would use only its first idle client. */
const onAllClients = (generator: Generator): Generator => ({
  next(context) {
    const step = generator.next({ ...context, free: context.random.shuffle(context.free) });
    return step.kind === 'call' ? { ...step, rest: onAllClients(step.rest) } : step;
  },
});

function toTest({ system, plan, fault }: Case): Test {
  const base = fakeTest({ nemesis: ['none'], operationTimeout: 0.2, attemptTimeout: 0.1 });
  const description = { nemesis: fault?.kind, variant: 'one', targets: 'n3', nodes: [n3] };
  const faults = fault === undefined ? [] : [{ ...description, fault, at: seconds(1), until: seconds(2) }];
  return {
    ...base,
    workload: { ...base.workload, generator: (given: WorkloadPlan) => onAllClients(base.workload.generator(given)) },
    system: { ...base.system, kind: 'store', origin: { kind: 'service' }, peek: async () => null, ...system },
    plan: {
      ...base.plan,
      stallTime: seconds(2),
      pattern: { kind: 'schedule', schedule: { file: 'faults.json', timesFrom: 'main-phase', faults } },
      ...plan,
    },
  } as unknown as Test;
}

/** `afterHealing` adds behavior once the faults have healed. The control run of a clock fault has a correct cluster. */
async function runCase(given: Case, afterHealing: FakeBehaviour = {}) {
  let phase = 'setup';
  let deployments = 0;
  const hasHealed = (): boolean => phase === 'quiesce' || phase === 'final';
  const own: FakeBehaviour = {
    refuses: (...request) =>
      (given.stalls === true && phase === 'liveness') || (hasHealed() && afterHealing.refuses?.(...request) === true),
    serve: (...request) => (hasHealed() ? (afterHealing.serve ?? serve) : serve)(...request),
    ...given.behaviour,
  };
  const environment: Environment = {
    ...fakeEnvironment(),
    deploy: async () =>
      new FakeCluster({ trace: { hash: '', events: 0 }, recovering: () => [], ...(deployments++ === 0 && own) }),
  };
  const { report, history } = await run({
    test: toTest(given),
    environment,
    resultsFolder: null,
    version: '9.9.9',
    program: 'harness',
    limits: { milliseconds: 10_000, bytes: 2 ** 28, workers: 0, onlyClaims: true },
    signal: new AbortController().signal,
    onProgress: (progress) => void (phase = progress.phase),
  });
  const phases = marksOf(history).flatMap(({ mark }) => (mark.mark === 'phase' ? mark.phase : []));
  return { ...report, phases };
}

const cases: Record<Excuse['kind'], Case> = {
  'clock-delay': { fault: clock, stalls: true },
  'untolerated-fault': { system: { mayNeedRepair: true }, fault: kill('n3'), stalls: true },
  down: {
    system: { mayNeedRepair: true },
    fault: kill('n3'),
    behaviour: {
      recovering: () => [unstarted],
      inspect: (node, now) =>
        node === n3 && now > seconds(1)
          ? failure('It is down.')
          : success({ role: node === 'n1' ? 'leader' : 'follower', term: 1 }),
    },
  },
  crash: observing({ kind: 'exit', node: n3, at: instant(0), text: 'n3 exited.', exit: panic }),
  assertion: {
    ...observing({
      kind: 'failed-assertion',
      node: n3,
      at: seconds(2),
      id: 'sorted',
      message: 'sorted',
      type: 'always',
    }),
    system: { survives: () => 'nothing' },
    fault: kill('n3'),
  },
  'unread-assertions': observing({ kind: 'cut-assertion', node: n3 }),
  status: {
    behaviour: {
      inspect: (node, now) => ({
        ok: true,
        value: { role: node === (now < 2e9 ? 'n1' : 'n2') ? 'leader' : 'follower', term: 1 },
      }),
    },
  },
  warning: observing({
    kind: 'node-warning',
    warning: { kind: 'double-vote', at: 0, nodes: [n3], term: 1, text: 'n3 voted twice.' },
  }),
  'unserving-majority': observing({ kind: 'unserving-majority', leader: n3, waited: seconds(5) }),
  'unserving-group': observing({
    kind: 'unserving-group',
    group: 'g1',
    calls: ['read'],
    down: [n3],
    waited: seconds(5),
    error: 'refused',
  }),
  'differing-replicas': { behaviour: { peek: (node) => ({ ok: true, value: node }) } },
};

describe.each(Object.entries(cases))('a run with the excuse %s', (kind, given) => {
  it('passes after its final reads and the comparison of its replicas', async () => {
    const { outcome, excuses, phases } = await runCase(given);
    expect([outcome.kind, excuses?.map((one) => one.kind), phases.slice(-3)]).toEqual([
      'valid',
      [kind],
      ['final', 'converge', 'end'],
    ]);
  });

  it('fails if its final reads show that the writes were lost', async () => {
    expect((await runCase(given, { serve: () => [null] })).outcome.kind).toBe('violated');
  });

  it('does not pass if its final reads fail', async () => {
    expect((await runCase(given, { refuses: () => true })).outcome.exitCode).not.toBe(0);
  });
});

it.each([
  { because: 'malformed', count: 1, problem: 'it is not one JSON object', example: 'oops' },
  { because: 'flood', limit: 2 ** 26 },
  { because: 'native-library' },
] as const)('a run with unread assertions is inconclusive: $because', async (why) => {
  const { outcome, excuses } = await runCase(observing({ kind: 'unread-assertions', node: n3, ...why }));
  expect([outcome.kind, outcome.reasons, excuses]).toEqual([
    'inconclusive',
    [expect.stringMatching(/^n3 /)],
    undefined,
  ]);
});

describe('a store that never serves again after a clock fault', () => {
  const refuses = { refuses: () => true };

  it('is inconclusive', async () => {
    const { outcome, coverage } = await runCase(cases['clock-delay'], refuses);
    const gaps = coverage.flatMap(({ name, met }) => (met ? [] : name));
    expect([outcome.kind, gaps]).toEqual(['inconclusive', ['served after healing']]);
  });

  it.each([
    ['liveness', true],
    ['unreadable', false],
  ])('fails with --fail-on clock, with the finding %s', async (kind, stalls) => {
    const { findings } = await runCase({ fault: clock, stalls, plan: { failOn: ['clock'] } }, refuses);
    expect(findings).toMatchObject([{ kind }]);
  });
});

it.each([
  ['valid', 'succeed'],
  ['inconclusive', 'fail'],
])('a script with an excused stall is %s if its final reads %s', async (kind, result) => {
  const nodes = nodeNames(3);
  const writes = Array.from({ length: 30 }, (_, index) =>
    call(seconds(7.1 + index / 20), 'write', index, { client: index % 3, key: 'k' }),
  );
  const script = scriptOf({
    actions: [inject(seconds(1), 1, clock), heal(seconds(2), 1), ...writes],
    end: { at: instant(seconds(5)) },
    ending: { kind: 'liveness', healthy: nodes, required: [{ node: null, f: 'write' }], faults: [] },
  });
  const given = { stalls: true, plan: { pattern: { kind: 'script', script } } } as const;
  const { outcome, excuses } = await runCase(given, { refuses: () => result === 'fail' });
  expect([outcome.kind, excuses]).toMatchObject([kind, [{ kind: 'clock-delay' }]]);
});

it('replicas that differ are still reported after a stall that a clock fault has excused', async () => {
  const { excuses = [] } = await runCase({ ...cases['clock-delay'], ...cases['differing-replicas'] });
  expect(excuses.map(({ kind }) => kind)).toEqual(['clock-delay', 'differing-replicas']);
});

it('a stall that nothing excuses ends the run', async () => {
  const { findings, phases } = await runCase({ stalls: true });
  expect([findings, phases]).toMatchObject([[{ kind: 'liveness' }], ['main', 'liveness', 'heal', 'end']]);
});

it.each([
  ['ends the run if nothing excuses that', [], ['quiesce', 'end']],
  [
    'lets the run go on if a refused system call excuses that',
    [{ kind: 'refused-call', node: n3, call: 'splice', at: 0 }],
    ['converge', 'end'],
  ],
] as const)('a node that does not start again %s', async (_name, observations, last) => {
  const { phases } = await runCase({ fault: kill('n3'), behaviour: { observations, recovering: () => [unstarted] } });
  expect(phases.slice(-2)).toEqual(last);
});

it('a node program whose run ends at an excused exit is inconclusive', async () => {
  const exit = { kind: 'error', status: 1, circumstances: [] } as const;
  const { outcome, refusedToStart } = await runCase({
    system: { kind: 'program' },
    fault: { kind: 'disk', nodes: [n3], trouble: { type: 'full' } },
    behaviour: {
      refuses: (node, now) => node === n3 && now > seconds(1),
      findings: [{ kind: 'exit', node: n3, at: instant(seconds(3)), text: 'n3 exited.', exit }],
    },
  });
  expect([outcome.kind, refusedToStart]).toEqual(['inconclusive', ['n3']]);
});
