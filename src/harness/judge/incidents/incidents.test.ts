import type { Counterexample, Operation, Peek } from 'knossos-ts';
import { expect, it } from 'vitest';
import { nodeId } from '../../../core/ids.ts';
import { instant } from '../../../core/time.ts';
import type { Fault } from '../../../environments/faults.ts';
import type { FindingReport, ModelReport } from '../../../report/run-report.ts';
import { type Mark, markEvent, marksOf } from '../../results/marks.ts';
import type { ReadLogs } from '../../results/node-logs.ts';
import { faultLog } from '../fault-log.ts';
import { findIncidents, commonWindow, groupByOverlap, findIdleIntervals } from './incidents.ts';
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

const n1 = nodeId('n1');
const cut: Fault = { kind: 'partition', cut: [[n1, nodeId('n2')]] };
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
      sentence: 'While n1 was cut off from n2, process 1 read a stale value.',
      promised: true,
      window: { from: 1.15 * second, to: 6.1 * second },
      keys: ['a', 'b'],
      nodes: ['n1'],
      faults: [{ id: 1, state: 'active' }],
      evidence: { impossible: one.impossible, alsoImpossible: [later] },
    },
  ]);
});

it('blames the kill that lost a write, not a later kill that preceded the read', async () => {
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

it('merges simultaneous crashes, and includes the source location and the log', async () => {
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
      sentence: `While n1 was down after a kill, n1 crashed: ${text}`,
      nodes: ['n1', 'n2'],
      window: { from: 4 * second, to: 5 * second },
      log: [
        { at: 4.2 * second, node: 'n1', text: 'cuts its log' },
        { at: 4.5 * second, node: 'n2', text: '[leader, term 2, leads]' },
      ],
      evidence: { kind: 'crash', line: 'systems/raft/log.ts:40:7' },
    },
    { nodes: ['n1'], window: { to: 7 * second } },
  ]);
  expect(roles).toEqual([{ at: 4.5 * second, node: 'n2', role: 'leader', term: 2, leads: true }]);
});

it('names the nodes that made no progress, but not the other healthy nodes', async () => {
  const text =
    'With only n1, n2 healthy for 9 s, these operations never succeeded: write at n2. Last error: no leader.';
  const { incidents } = await findIncidents(
    failures([], [], { findings: [{ kind: 'liveness', node: '', at: 9 * second, text }] }),
  );
  expect(incidents).toMatchObject([{ sentence: text, nodes: ['n2'], evidence: { kind: 'progress' } }]);
});

it("passes the model, functions and faults to the system's likelyCause hook", async () => {
  const one = stale(operation('a', 'write', 2, 4, 4.1, 'n2'), operation('a', 'read', 1, 6, 6.1, 'n1'));
  const faults = [...faultMarks(1, cut, 'n1 | n2', 2, 9), ...faultMarks(2, kill, 'n1', 20, 21)];
  const { incidents } = await findIncidents({
    ...failures([one], faults),
    likelyCause: (violation) => JSON.stringify(violation),
  });
  expect(incidents.map(({ likelyCause }) => likelyCause)).toEqual([
    '{"model":"linearizable","functions":["write","read"],"faults":["partition"],"failover":false}',
  ]);
});

it('blames a deposed leader and the fault that deposed it, even if the violation shows much later', async () => {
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
      sentence: 'After n1 had been cut off from n2, process 1 read a stale value.',
      nodes: ['n1'],
      keys: ['a', 'b'],
      deposed: { node: 'n1', successor: 'n2', since: 6 * second },
      window: { from: 4 * second },
      faults: [{ id: 1 }, { id: 2 }],
    },
  ]);
});

const symptom = (key: string, from: number, to: number): Symptom => ({
  sentence: key,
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
