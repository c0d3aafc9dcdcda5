import type { Counterexample, Operation, Peek } from 'knossos-ts';
import { expect, it } from 'vitest';
import { between } from '../../../nemesis/grudge.ts';
import { nodeId } from '../../../core/ids.ts';
import { instant } from '../../../core/time.ts';
import type { Fault } from '../../../environments/faults.ts';
import type { FindingReport, ModelReport } from '../../../report/run-report.ts';
import { type Mark, markEvent, marksOf } from '../../history/marks.ts';
import type { ReadLogs } from '../../history/node-logs.ts';
import { faultLog } from '../../facts/fault-log.ts';
import { buildTimeline } from '../../facts/timeline.ts';
import { call, fault as timedFault, mark as timedMark, timedHistory } from '../../testing/timed-history.ts';
import { commonWindow, groupByOverlap } from './episodes.ts';
import type { Failures } from './failures.ts';
import { findIdleIntervals } from './idle-intervals.ts';
import { findIncidents as find } from './incidents.ts';
import { findMissedWrites } from '../../facts/missed-writes.ts';
import type { Symptom } from './symptoms.ts';

const second = 1e9;

/** Builds an operation with times in seconds. `value` is the input of a write or the output of a read. */
const operation = (key: string, f: 'read' | 'write', value: number, from: number, to: number, node: string) =>
  ({
    id: Math.round(from * 100),
    process: 1,
    f,
    key,
    input: f === 'write' ? value : null,
    output: f === 'read' ? value : null,
    type: 'ok',
    called: from,
    returned: to,
    invokedAt: Math.round(from * second),
    completedAt: Math.round(to * second),
    node,
  }) satisfies Operation;

const stale = (...operations: Operation[]): Counterexample => ({
  key: operations[0]?.key ?? null,
  kind: 'stale-read',
  sentence: 'Process 1 read a stale value.',
  operations,
  impossible: operations.at(-1)?.id ?? -1,
  order: [],
  rejected: { operation: operations.at(-1)?.id ?? -1, why: '' },
  forced: [],
  alternatives: [],
  verified: true,
});

const violated = (counterexamples: readonly Counterexample[]): ModelReport => ({
  model: 'linearizable',
  claimed: true,
  judged: true,
  valid: false,
  summary: '',
  keys: { proven: 0, violated: counterexamples.length, undecided: 0 },
  counterexamples,
});

/** Returns the marks of a fault, with times in seconds. */
const faultMarks = (id: number, fault: Fault, targets: string, from: number, to: number): readonly [number, Mark][] => {
  const answer = { id, kind: fault.kind, held: true, text: '' };
  const nodes = 'nodes' in fault ? fault.nodes : ['n1'];
  return [
    [from, { mark: 'begin', id, nemesis: fault.kind, variant: 'one', targets, nodes, fault }],
    [from, { mark: 'begun', ...answer }],
    [to, { mark: 'end', id, kind: fault.kind }],
    [to, { mark: 'ended', ...answer }],
  ];
};

const failures = (
  counterexamples: readonly Counterexample[],
  faults: readonly (readonly [number, Mark])[],
  more: {
    findings?: readonly FindingReport[];
    readLogs?: ReadLogs;
    others?: readonly Operation[];
    peeks?: readonly Peek[];
  } = {},
) => {
  const events = faults.map(([at, mark], index) => ({ index, ...markEvent(instant(at * second), mark) }));
  const marks = marksOf(events);
  const operations = [...counterexamples.flatMap((one) => one.operations), ...(more.others ?? [])];
  return {
    models: counterexamples.length === 0 ? [] : [violated(counterexamples)],
    findings: more.findings ?? [],
    faults: faultLog(marks),
    operations: operations.toSorted((one, other) => one.called - other.called),
    marks,
    peeks: more.peeks ?? [],
    nodes: ['n1', 'n2', 'n3'],
    dataType: 'cas-register' as const,
    searchTime: 60_000,
    readLogs: more.readLogs ?? (async () => {}),
  };
};

async function findIncidents(found: Omit<Failures, 'timeline'>) {
  const timeline = await buildTimeline({ ...found, environment: 'sim' });
  return { ...(await find({ ...found, timeline })), roles: timeline.roles };
}

const n1 = nodeId('n1');
const cut: Fault = { kind: 'partition', cut: between([[n1], [nodeId('n2')]]) };
const kill: Fault = { kind: 'kill', nodes: [n1] };

it('reports stale reads of several keys on one node as a single incident', async () => {
  const [one, other] = ['a', 'b'].map((key, index) =>
    stale(
      operation(key, 'write', 1, 1 + index / 10, 1.05 + index / 10, 'n1'),
      operation(key, 'write', 2, 4, 4.1, 'n2'),
      operation(key, 'read', 1, 6 + index, 6.1 + index, 'n1'),
    ),
  ) as [Counterexample, Counterexample];
  // The other nodes still see the newer value.
  const later = operation('a', 'read', 1, 8.2, 8.3, 'n1');
  const others = [operation('a', 'read', 2, 8, 8.1, 'n2'), operation('b', 'read', 2, 8, 8.1, 'n2'), later];
  const { incidents } = await findIncidents(failures([one, other], faultMarks(1, cut, 'n1 | n2', 2, 9), { others }));
  expect(incidents).toMatchObject([
    {
      sentence:
        'While n1 was cut off from n2, process 1 read a stale value. The read returned 100 ms after it was invoked.',
      promised: true,
      window: { from: 1.15 * second, to: 6.1 * second },
      keys: ['a', 'b'],
      nodes: ['n1'],
      faults: [{ id: 1, state: 'active' }],
      evidence: { impossible: one.impossible, alsoImpossible: [later] },
    },
  ]);
});

it('finds a later offending operation of the first incident, even if the time limit has run out', async () => {
  const first = stale(
    operation('a', 'write', 1, 1, 1.1, 'n1'),
    operation('a', 'write', 2, 4, 4.1, 'n2'),
    operation('a', 'read', 1, 6, 6.1, 'n1'),
  );
  const others = [7, 8].map((at) => operation('a', 'read', 1, at, at + 0.1, 'n1'));
  const { incidents } = await findIncidents({ ...failures([first], [], { others }), searchTime: 0 });
  expect(incidents).toMatchObject([{ evidence: { impossible: first.impossible, alsoImpossible: [others[0]] } }]);
});

it('lists the kill before the first wrong read, not a later kill that preceded another read', async () => {
  const lost = (key: string, seenAt: number, wrongAt: number): Counterexample =>
    stale(
      operation(key, 'write', 2, seenAt, seenAt + 0.1, 'n1'),
      operation(key, 'read', 1, wrongAt, wrongAt + 0.1, 'n2'),
    );
  const faults = [...faultMarks(1, kill, 'n1', 2, 3), ...faultMarks(2, { ...kill, nodes: [nodeId('n3')] }, 'n3', 5, 6)];
  const { incidents } = await findIncidents(failures([lost('early', 1.5, 3.5), lost('late', 1, 7)], faults));
  expect(incidents.map(({ keys, window, faults: blamed }) => ({ keys, window, blamed }))).toEqual([
    {
      keys: ['early', 'late'],
      window: { from: 1.6 * second, to: 3.6 * second },
      blamed: [{ id: 1, state: 'active' }],
    },
  ]);
});

it('reports the values of divergent nodes, even if every response was correct', async () => {
  const text = '9 s after the last operation, the nodes still differ: for a, n1 holds 1 and n2 2.';
  const peeks = [1, 2, 2].map((value, index) => ({ replica: `n${index + 1}`, key: 'a', value, time: 19 * second }));
  const { incidents } = await findIncidents(
    failures([], [], {
      findings: [{ kind: 'divergence', node: '', at: 20 * second, text }],
      others: [operation('a', 'write', 2, 9, 10, 'n2')],
      peeks,
    }),
  );
  expect(incidents).toMatchObject([
    {
      sentence: text,
      models: [],
      promised: true,
      window: { from: 10 * second, to: 19 * second },
      keys: ['a'],
      nodes: ['n1'],
      evidence: { kind: 'replicas', held: [{ node: 'n1', value: 1 }, { value: 2 }, { value: 2 }] },
    },
  ]);
});

it('reports an exited node once, with its last error', async () => {
  const text = 'n1 exited with code 1: Error: boom at commit\nIts log ends with\n    Error: boom at commit';
  const { incidents } = await findIncidents(
    failures([], [], { findings: [{ kind: 'exit', node: 'n1', at: 5 * second, text }] }),
  );
  expect(incidents).toMatchObject([{ sentence: 'n1 exited with code 1: Error: boom at commit', nodes: ['n1'] }]);
});

it('traces unreadable data back to the fault at a disk call, although a kill followed it', async () => {
  const atCall: Fault = { kind: 'disk', nodes: [n1], trouble: { type: 'call', occurrence: 1, effect: 'short' } };
  const cutWrite = faultMarks(1, atCall, 'n1', 1, 2).map(([time, mark]): [number, Mark] => [
    time,
    mark.mark === 'begun' ? { ...mark, effects: [{ kind: 'affected-call', node: n1 }] } : mark,
  ]);
  const { incidents } = await findIncidents(
    failures([], [...cutWrite, ...faultMarks(2, kill, 'n1', 3, 4)], {
      findings: [{ kind: 'unreadable', node: '', at: 124 * second, text: 'The data of a was unreadable.' }],
    }),
  );
  expect(incidents).toMatchObject([{ window: { from: second }, faults: [{ id: 2 }, { id: 1 }] }]);
});

it('merges repeats of a crash, and includes the source location and the log', async () => {
  const text = 'an entry is missing (systems/raft/log.ts:40:7)';
  const crash = (node: string, at: number): FindingReport => ({ kind: 'crash', node, at: at * second, text });
  const readLogs: ReadLogs = async (take) => {
    for (const [at, node, line] of [
      [1, 'n1', 'too early'],
      [4.5, 'n2', '[leader, term 2, leads]'],
      [4.2, 'n1', 'cuts its log'],
    ] as const)
      take({
        at: instant(at * second),
        node: nodeId(node),
        text: line,
        ...(line.startsWith('[') ? { role: { role: 'leader', term: 2, leads: true } } : {}),
      });
  };
  const { incidents, roles } = await findIncidents(
    failures([], faultMarks(1, kill, 'n1', 4, 8), {
      findings: [crash('n1', 5), crash('n2', 5.5), crash('n1', 7)],
      readLogs,
    }),
  );
  expect(incidents).toMatchObject([
    {
      sentence: `n1 crashed: ${text}`,
      anomaly: 'crash',
      count: 3,
      nodes: ['n1', 'n2'],
      window: { from: 4 * second, to: 5 * second },
      log: [
        { at: 4.2 * second, node: 'n1', text: 'cuts its log' },
        { at: 4.5 * second, node: 'n2', text: '[leader, term 2, leads]' },
      ],
      evidence: { kind: 'crash', line: 'systems/raft/log.ts:40:7' },
    },
  ]);
  expect(roles.filter(({ node }) => node === 'n2')).toEqual([
    { at: 4.5 * second, node: 'n2', role: 'leader', term: 2, leads: true },
  ]);
});

it('names the nodes that made no progress, but not the other healthy nodes', async () => {
  const text = 'With n1 healthy, a write never succeeded.';
  const { incidents } = await findIncidents(
    failures([], [], { findings: [{ kind: 'liveness', node: '', at: 9 * second, text, nodes: ['n2'] }] }),
  );
  expect(incidents).toMatchObject([{ sentence: text, nodes: ['n2'], evidence: { kind: 'progress' } }]);
});

it('omits the violations of unclaimed models on request', async () => {
  const given = failures(
    [stale(operation('a', 'write', 2, 4, 4.1, 'n2'), operation('a', 'read', 1, 6, 6.1, 'n1'))],
    [],
  );
  const models = given.models.map((model) => ({ ...model, claimed: false, judged: false }));
  const count = async (more: object) => (await findIncidents({ ...given, ...more })).incidents.length;

  expect(await count({ models })).toBe(1);
  expect(await count({ models, onlyClaims: true })).toBe(0);
  expect(await count({ onlyClaims: true })).toBe(1);
});

it("passes the model, functions and faults to the system's likelyCause hook", async () => {
  const one = stale(operation('a', 'write', 2, 4, 4.1, 'n2'), operation('a', 'read', 1, 6, 6.1, 'n1'));
  const faults = [...faultMarks(1, cut, 'n1 | n2', 2, 9), ...faultMarks(2, kill, 'n1', 20, 21)];
  const { incidents } = await findIncidents({
    ...failures([one], faults),
    likelyCause: (violation) => JSON.stringify(violation),
  });
  expect(incidents.map(({ likelyCause }) => likelyCause)).toEqual([
    '{"model":"linearizable","functions":["write","read"],"faults":["partition"],"failover":false,"valuesRead":[1],"garbageRead":[1],"anomaly":"read of a value never written"}',
  ]);
});

it('names a deposed leader and the fault that deposed it, even if the violation shows much later', async () => {
  const lost = stale(operation('a', 'write', 2, 30, 30.1, 'n1'), operation('a', 'read', 1, 31, 31.1, 'n2'));
  const again = stale(operation('b', 'write', 2, 35, 35.1, 'n1'), operation('b', 'read', 1, 36, 36.1, 'n2'));
  const faults = [...faultMarks(1, cut, 'n1 | n2', 4, 10), ...faultMarks(2, kill, 'n1', 20, 24)];
  const readLogs: ReadLogs = async (take) => {
    for (const [at, node] of [
      [0, n1],
      [6, nodeId('n2')],
    ] as const)
      take({ at: instant(at * second), node, text: '[leader, leads]', role: { role: 'leader', leads: true } });
  };
  const { incidents } = await findIncidents(failures([lost, again], faults, { readLogs }));
  expect(incidents).toMatchObject([
    {
      sentence: 'Process 1 read a stale value. The read returned 100 ms after it was invoked.',
      nodes: ['n1'],
      keys: ['a', 'b'],
      deposed: { node: 'n1', successor: 'n2', since: 6 * second },
      window: { from: 4 * second },
      faults: [{ id: 1 }, { id: 2 }],
    },
  ]);
});

const oldRead = (from: number, to: number): Counterexample =>
  stale(
    operation('a', 'write', 1, 0.5, 0.6, 'n1'),
    operation('a', 'write', 2, 1, 1.1, 'n1'),
    operation('a', 'read', 1, from, to, 'n1'),
  );

it('does not list a fault that started after the offending operation was invoked', async () => {
  const { incidents } = await findIncidents(failures([oldRead(2, 2.01)], faultMarks(1, kill, 'n1', 2.005, 3)));
  expect(incidents).toMatchObject([
    { sentence: 'Process 1 read a stale value.', anomaly: 'stale read', onset: 2 * second, faults: [] },
  ]);
  expect(incidents[0]).not.toHaveProperty('cause');
});

it('says that a read returned only after an outage', async () => {
  const { incidents } = await findIncidents(failures([oldRead(2, 5.4)], faultMarks(1, kill, 'n1', 1.5, 5)));
  expect(incidents.map(({ sentence }) => sentence)).toEqual([
    'Process 1 read a stale value. The read returned 3.4 s after it was invoked, once the outage had ended.',
  ]);
});

it('names a lost write if the replicas ended with the old value', async () => {
  const peek: Mark = { mark: 'peek', round: 1, node: 'n1', values: { a: 1 } };
  const { incidents } = await findIncidents(failures([oldRead(2, 2.01)], [[9, peek]]));
  expect(incidents).toMatchObject([{ anomaly: 'lost write' }]);
});

it('lists the needed faults of a shrunk run first, whenever they started, and only in its first incident', async () => {
  const size = { faults: 2, disturbances: 0, operations: 3, clients: 1, nodes: 3, seconds: 9 };
  const shrunk = {
    from: null,
    before: size,
    after: size,
    isComplete: false,
    neededFaults: [2],
    neededDisturbances: [],
  };
  const faults = [...faultMarks(1, cut, 'n1 | n2', 1.5, 9), ...faultMarks(2, kill, 'n1', 2.001, 2.005)];
  const findings = [{ kind: 'crash', node: 'n1', at: 8 * second, text: 'boom' }];
  const { incidents } = await findIncidents({ ...failures([oldRead(2, 2.01)], faults, { findings }), shrunk });
  expect(incidents.map(({ cause, faults: listed }) => ({ cause, listed }))).toEqual([
    {
      cause: 'The failure needs a kill of n1. Shrinking did not test 1 other fault.',
      listed: [
        { id: 2, state: 'active', needed: true },
        { id: 1, state: 'active' },
      ],
    },
    { cause: undefined, listed: [2, 1].map((id) => ({ id, state: 'active' })) },
  ]);
});

it('dates a stall from the first operation that did not succeed, and lists no later fault', async () => {
  const phase = (at: number, name: 'quiesce' | 'final'): [number, Mark] => [at, { mark: 'phase', phase: name }];
  const marks = [
    ...faultMarks(1, cut, 'n1 | n2', 3, 4),
    ...faultMarks(2, kill, 'n1', 8, 9),
    phase(10, 'quiesce'),
    phase(20, 'final'),
  ];
  const others: Operation[] = [
    operation('a', 'write', 1, 2, 2.5, 'n1'),
    { ...operation('a', 'write', 2, 3, 5, 'n1'), type: 'info' },
    operation('a', 'read', 1, 8.5, 9, 'n1'),
    { ...operation('a', 'read', 1, 20, 22, 'n1'), type: 'fail' },
  ];
  const findings = [
    { kind: 'liveness', node: '', at: 20 * second, text: 'No leader.' },
    { kind: 'liveness', node: '', at: 50 * second, text: 'No read succeeded.' },
  ];
  const { incidents } = await findIncidents(failures([], marks, { findings, others }));
  expect(incidents).toMatchObject([
    {
      sentence: 'No leader. No read succeeded.',
      anomaly: 'stalled',
      onset: 3.5 * second,
      window: { from: 2.5 * second, to: 20 * second },
      faults: [{ id: 1 }],
    },
  ]);
});

/** Returns the incident of a stall in which no write succeeds after 9 s. Before that, a third of the writes to `a` fail. */
async function findStallIncident(faults: readonly [number, Mark][], failedOnB: readonly number[] = []) {
  const fail = (key: string, at: number): Operation => ({
    ...operation(key, 'write', 1, at, at + 0.01, 'n1'),
    type: 'fail',
  });
  const others = [
    operation('b', 'write', 1, 1, 1.01, 'n1'),
    ...[2, 3, 5, 6, 8, 8.99].map((at) => operation('a', 'write', 1, at, at + 0.01, 'n1')),
    ...[2.5, 4, 7, 9.01, 15].map((at) => fail('a', at)),
    ...[...failedOnB, 16].map((at) => fail('b', at)),
  ].toSorted((one, other) => one.invokedAt - other.invokedAt);
  const findings = [{ kind: 'liveness', node: '', at: 20 * second, text: 'No leader.' }];
  const marks: [number, Mark][] = [...faults, [12, { mark: 'phase', phase: 'liveness' }]];
  const { incidents } = await findIncidents(failures([], marks, { findings, others }));
  return { from: (incidents[0]?.window.from ?? 0) / second, faults: incidents[0]?.faults.map(({ id }) => id) };
}

it.each([
  ['was active at the last success', 8, 10, [2]],
  ['started just after the last success', 9.5, 10, [2]],
  ['had just ended', 7, 8, [2]],
  ['had ended while the cluster kept serving', 6, 6.5, []],
  ['started long after the last success', 11, 11.5, []],
])('relates a stall to no fault but those at its start: one that %s', async (_, from, to, faults) => {
  const marks = [...faultMarks(1, kill, 'n1', 2, 3), ...faultMarks(2, kill, 'n1', from, to)];
  expect(await findStallIncident(marks, [2.6])).toEqual({ from: 9, faults });
});

it('dates a stall from an earlier one of a key, if that key failed too often for chance', async () => {
  const failed = [2.6, 3.5, 4.5, 5.5, 6.5, 7.5, 8.5];
  expect(await findStallIncident(faultMarks(1, kill, 'n1', 2, 3), failed)).toEqual({ from: 1.01, faults: [1] });
});

it('names the fault after which a node first failed to start, and not a later one', async () => {
  const log = { 1: 'follower', 2: 'down', 3: 'up', 3.1: 'down', 4: 'up', 4.1: 'down', 6: 'up', 6.1: 'down' };
  const readLogs: ReadLogs = async (take) => {
    for (const [at, role] of Object.entries(log).toSorted(([one], [other]) => Number(one) - Number(other)))
      take({ at: instant(Number(at) * second), node: n1, text: `[${role}]`, role: { role, leads: false } });
  };
  const findings = [{ kind: 'no-restart', node: 'n1', at: 20 * second, text: 'n1 did not start again.' }];
  const marks = [...faultMarks(1, kill, 'n1', 2, 3), ...faultMarks(2, kill, 'n1', 5, 6)];
  expect((await findIncidents(failures([], marks, { findings, readLogs }))).incidents).toMatchObject([
    {
      sentence: 'n1 did not start again. This happened first at 3.1 s, following “kill n1” at 2 s.',
      faults: [{ id: 1 }],
    },
  ]);
});

it('does not date a stall before a fault that it needs', async () => {
  const size = { faults: 1, disturbances: 0, operations: 1, clients: 1, nodes: 3, seconds: 4 };
  const shrunk = { from: null, before: size, after: size, isComplete: true, neededFaults: [1], neededDisturbances: [] };
  const others: Operation[] = [{ ...operation('a', 'write', 1, 2, 5, 'n1'), type: 'info' }];
  const findings = [{ kind: 'liveness', node: '', at: 20 * second, text: 'No leader.' }];
  const found = failures([], faultMarks(1, kill, 'n1', 3, 4), { findings, others });
  expect((await findIncidents({ ...found, shrunk })).incidents).toMatchObject([
    { sentence: 'No leader. No write has succeeded since 2.00 s.', onset: 20 * second },
  ]);
});

it('counts every key that the operations of a cycle share', async () => {
  const operations = [
    operation('a', 'write', 1, 1, 2, 'n1'),
    operation('c', 'write', 1, 2, 3, 'n1'),
    operation('b', 'write', 1, 3, 4, 'n1'),
    operation('b', 'read', 1, 5, 6, 'n2'),
    operation('a', 'read', 0, 7, 8, 'n2'),
  ];
  const refutation = { sentence: 'A cycle.', operations, cycle: [], verified: true };
  const models = [{ ...violated([]), model: 'causal', refutation }];
  const { incidents } = await findIncidents({ ...failures([], [], { others: operations }), models });
  expect(incidents).toMatchObject([{ keys: ['a', 'b'], keyCount: 2 }]);
});

it('reports diverged replicas that no claim forbids, after the violated claims', async () => {
  const peeks = [1, 2].map((value) => ({ replica: `n${value}`, key: 'a', value, time: 19 * second }));
  const { incidents } = await findIncidents({
    ...failures([oldRead(2, 2.01)], [], { peeks }),
    divergence: 'They differ.',
  });
  expect(incidents).toMatchObject([
    { promised: true },
    { sentence: 'They differ.', anomaly: 'diverged replicas', promised: false },
  ]);
});

it('quotes neither logs nor roles from the teardown', async () => {
  const readLogs: ReadLogs = async (take) => {
    const role = { role: 'down', leads: false };
    take({ at: instant(4.5 * second), node: n1, text: '[down]', role });
    take({ at: instant(5 * second), node: nodeId('n2'), text: 'was killed with its cluster' });
    take({ at: instant(5 * second), node: nodeId('n2'), text: '[down]', role });
    take({ at: instant(5.1 * second), node: nodeId('n3'), text: '[up]', role: { role: 'up', leads: false } });
  };
  const findings = [{ kind: 'liveness', node: '', at: 5 * second, text: 'No leader.' }];
  const { incidents, roles } = await findIncidents(
    failures([], [[5, { mark: 'phase', phase: 'end' }]], { findings, readLogs }),
  );
  expect([incidents[0]?.log, roles].map((all) => all?.map(({ node }) => node))).toEqual([['n1'], ['n1']]);
});

it('keeps a log for each key of an incident', async () => {
  const other = stale(operation('b', 'write', 2, 1.2, 1.3, 'n1'), operation('b', 'read', 1, 3, 3.01, 'n1'));
  const first = stale(operation('a', 'write', 2, 1, 1.1, 'n1'), operation('a', 'read', 1, 2, 2.01, 'n1'));
  const readLogs: ReadLogs = async (take) => {
    for (const text of ['stores a', 'stores b']) take({ at: instant(1.95 * second), node: n1, text });
  };
  const { incidents } = await findIncidents(failures([first, other], [], { readLogs }));
  expect(incidents).toMatchObject([
    {
      log: [{ text: 'stores a' }],
      keyLogs: [{ key: 'b', window: { to: 3.01 * second }, log: [{ text: 'stores b' }] }],
    },
  ]);
});

const symptom = (key: string, from: number, to: number): Symptom => ({
  sentence: key,
  anomaly: undefined,
  onset: to,
  models: ['linearizable'],
  promised: true,
  window: { from, to },
  keys: [key],
  nodes: ['n1'],
  evidence: { kind: 'progress', text: '' },
  at: to,
});

it('groups symptoms into as few causes as possible, including a key that was read much later', () => {
  const groups = groupByOverlap([
    symptom('late', 5, 60),
    symptom('second', 8, 15),
    symptom('other', 30, 40),
    symptom('first', 2, 10),
  ]);
  expect(groups.map((group) => [group.map(({ sentence }) => sentence), commonWindow(group)])).toEqual([
    [['first', 'second', 'late'], { from: 8, to: 10 }],
    [['other'], { from: 30, to: 40 }],
  ]);
});

const moment = (at: number) => ({ from: at, to: at });

it('skips long idle intervals, but keeps a margin around events', () => {
  const busy = [{ from: 0, to: 10 }, moment(12), moment(90)];
  expect(findIdleIntervals({ from: 0, to: 100 }, busy)).toEqual([{ from: 19.8, to: 82.2 }]);
});

it('skips nothing if events are frequent', () => {
  const busy = [0, 10, 20, 30, 40, 50, 60, 70, 80, 90].map(moment);
  expect(findIdleIntervals({ from: 0, to: 100 }, busy)).toEqual([]);
});

it('ignores events outside the window', () => {
  expect(findIdleIntervals({ from: 100, to: 110 }, [moment(50), { from: 100, to: 200 }])).toEqual([]);
});

const inShard = (at: number, node: string, name: string, leads: boolean, term: number): [number, Mark] => [
  at,
  { mark: 'groups', node, groups: [{ name, leads, term }] },
];

it('names the shard of lost writes, and ignores the faults, failovers and warnings of other shards', async () => {
  const lose = (key: string, node: string, at: number) =>
    stale(
      operation(key, 'write', 1, at, at + 0.1, node),
      operation(key, 'write', 2, at + 1, at + 1.1, node),
      operation(key, 'read', 1, at + 4, at + 4.1, node),
    );
  const warning = { kind: 'multiple-leaders', nodes: [], term: 2, group: 'b' } as const;
  const marks: readonly (readonly [number, Mark])[] = [
    inShard(0, 'n1', 'a', true, 1),
    inShard(0, 'n2', 'b', true, 1),
    ...faultMarks(1, { kind: 'pause', nodes: [nodeId('n2')] }, 'n2 (primary of b)', 3, 7),
    inShard(4, 'n3', 'b', true, 2),
    [9, { mark: 'peek', round: 1, node: 'n1', values: { x: 1, y: 1 } }],
    [9, { mark: 'warning', warning: { ...warning, at: 4 * second, text: 'Earlier.' } }],
    [9, { mark: 'warning', warning: { ...warning, at: 8 * second, text: 'Later.' } }],
  ];

  const { incidents } = await findIncidents({
    ...failures([lose('x', 'n1', 1), lose('y', 'n2', 1.2)], marks),
    likelyCause: ({ failover }) => `Failover: ${failover}.`,
  });

  expect(incidents).toMatchObject([
    {
      group: 'a',
      faults: [],
      likelyCause: 'Failover: false.',
      lostWrites: { count: 1, operations: [{ key: 'x', input: 2 }] },
    },
    {
      group: 'b',
      faults: [{ id: 1 }],
      likelyCause: expect.stringMatching(/^Failover: true. Leaders of /) as string,
      warning: { text: 'Earlier.' },
    },
  ]);
  expect(incidents.map(({ deposed }) => deposed?.successor)).toEqual([undefined, 'n3']);
});

it.each([
  [3, 'true'],
  [5, 'undefined'],
])('tells likelyCause whether the missed write followed a power loss at %i s', async (at, expected) => {
  const one = stale(operation('a', 'write', 2, 4, 4.1, 'n2'), operation('a', 'read', 1, 6, 6.1, 'n1'));
  const faults = faultMarks(1, kill, 'n1', at, 5.5).map(([time, mark]): [number, Mark] => [
    time,
    mark.mark === 'begin' ? { ...mark, nemesis: 'power' } : mark,
  ]);
  const { incidents } = await findIncidents({
    ...failures([one], faults),
    likelyCause: ({ writtenAfterPowerLoss }) => String(writtenAfterPowerLoss),
  });
  expect(incidents[0]?.likelyCause).toBe(expected);
});

/** n1 and n2 both lead during a partition, and miss each other's writes of `k`. A later kill loses the `lost` keys. */
async function explainSplitBrainAndKill(lost: readonly string[]) {
  const missedWrites = [11, 15, 19].flatMap((at) => [
    call(at, 'n1', 'write', 'k', at),
    call(at + 1, 'n2', 'read', 'k', at - 2),
    call(at + 2, 'n2', 'write', 'k', at + 2),
    call(at + 3, 'n1', 'read', 'k', at),
  ]);
  const values = { a: 1, b: 1, c: 1, k: 21 };
  const run = timedHistory(
    call(1, 'n2', 'write', 'k', 9),
    timedFault(1, cut, 10, 30),
    ...missedWrites,
    ...['a', 'b', 'c'].map((key) => call(16.5, 'n2', 'write', key, 1)),
    call(35, 'n2', 'read', 'k', 21),
    timedFault(2, kill, 40, 41),
    timedMark(50, { mark: 'phase', phase: 'final' }),
    ...Object.entries(values).map(([key, value]) => call(51, 'n2', 'read', key, lost.includes(key) ? null : value)),
  );
  const found = { ...failures([], []), ...run, models: [violated([])] };
  const roles = ['n1', 'n2'].map((node) => ({ at: 0, node, role: 'leader', term: null, leads: true }));
  const timeline = { ...(await buildTimeline({ ...found, environment: 'sim' })), roles };
  const { incidents } = await find({
    ...found,
    timeline,
    missed: findMissedWrites(run.operations, run.marks, run.faults),
  });
  return incidents.map(({ splitBrain, lostWrites }) => ({
    isSplitBrain: splitBrain !== undefined,
    wipe: lostWrites?.wipe,
    lost: lostWrites?.count,
  }));
}

it('reports a wipe before an earlier split brain, and attributes the lost writes of both to it', async () => {
  expect(await explainSplitBrainAndKill(['a', 'b', 'c', 'k'])).toEqual([
    { isSplitBrain: false, lost: 10, wipe: { keys: 4, emptyKeys: 4 } },
    { isSplitBrain: true },
  ]);
});

it('charges a split brain with the loss of its writes if no wipe follows it', async () => {
  expect(await explainSplitBrainAndKill(['a', 'b'])).toEqual([{ isSplitBrain: true, lost: 2 }]);
});
