import { expect, test } from 'vitest';
import { crashed, diverged, stuck, transactions } from '../../testing/incident-runs.ts';
import { type Fixture, violated } from '../../testing/runs.ts';
import type { Lane, Scene } from './scene.ts';
import { buildScene } from './build-scene.ts';

const sceneIn = ({ run, history }: Fixture): Scene => buildScene(run.incidents[0]!, run, history).scene;

/** Formats a lane as `name: items`, with impossible items in capitals. */
const formatLane = ({ name, items }: Lane): string =>
  `${name}: ${items.map(({ look, label }) => (look === 'impossible' ? label.toUpperCase() : label)).join(' | ')}`;

test('a key violation shows its processes and the roles of all nodes', () => {
  const { lanes, arrows, faults } = sceneIn(violated());
  expect(lanes.map(formatLane)).toEqual([
    'process 1: write 41',
    'process 3: write 42',
    'process 7: READ 41',
    'n1: leader, term 2',
    'n2: follower, term 1',
    'n3: follower, term 1 | candidate, term 3 | leader, term 3',
    'n4: follower, term 1',
    'n5: follower, term 1',
  ]);
  expect(arrows.map(({ label }) => label)).toEqual(['before', 'before', 'read by']);
  expect(faults).toMatchObject([{ label: 'partition n1 n2 | n3 n4 n5', starts: true, ends: false, from: 18.062 }]);
});

test('a crashed node is marked at the time of the crash', () => {
  const { lanes } = sceneIn(crashed());
  expect(lanes.filter(({ offending }) => offending).map(formatLane)).toEqual([
    'n5: down | follower, term 3 | down | CRASHED',
  ]);
});

test('transactions are labeled by id, and their edges by dependency', () => {
  const { lanes, arrows } = sceneIn(transactions());
  expect(lanes.map(formatLane).slice(0, 3)).toEqual([
    'process 3: transaction #0',
    'process 6: TRANSACTION #2',
    'process 8: transaction #3',
  ]);
  expect(arrows.map(({ before, after, label }) => [before, after, label])).toEqual([
    [0, 3, 'wr'],
    [3, 2, 'rw'],
    [2, 0, 'rw'],
  ]);
});

test('diverged replicas show each final value and its write', () => {
  expect(sceneIn(diverged()).lanes.map(formatLane)).toEqual([
    'process 4: write 105',
    'process 8: write 106',
    'n1: HOLDS 105',
    'n2: HOLDS 105',
    'n3: holds 106',
    'n4: holds 106',
    'n5: holds 106',
  ]);
});

test('a lost write is marked instead of the replicas if they agree', () => {
  const { run, history } = diverged();
  const [incident] = run.incidents;
  const { evidence } = incident!;
  if (evidence.kind !== 'replicas') throw new Error('Expected evidence about replicas');
  const held = evidence.held.map((one) => ({ ...one, value: 105 }));
  const lost = { id: 99, process: 8, f: 'write', key: 'k5', input: 106, type: 'ok', output: null } as const;
  const operation = { ...lost, called: 99, returned: 100, invokedAt: 27.91e9, completedAt: 27.92e9 };
  const { scene } = buildScene({ ...incident!, evidence: { ...evidence, held, lost: operation } }, run, history);
  expect(scene.lanes.map(formatLane).slice(0, 3)).toEqual([
    'process 4: write 105',
    'process 8: WRITE 106',
    'n1: holds 105',
  ]);
  expect(scene.lanes[1]?.items[0]?.note).toBe('lost');
});

test('a stall shows when operations last succeeded', () => {
  const [write, read] = sceneIn(stuck()).lanes.map(formatLane);
  expect([write, read]).toEqual(['write: 6 successes | NONE SINCE 32.30 S', 'read: 13 successes | NONE SINCE 33.12 S']);
});

test('the role of a Byzantine node says so', () => {
  const { run, history } = violated();
  const lanes = sceneIn({ run: { ...run, byzantine: ['n2'] }, history }).lanes.map(formatLane);
  expect(lanes.filter((lane) => lane.includes('Byzantine'))).toEqual(['n2: Byzantine follower, term 1']);
});

test('a fault band starts with the downtime that it causes, and ends as in the story', () => {
  const { run, history } = violated();
  const { id } = run.incidents[0]!.faults[0]!;
  const roles = [{ at: 18_061_999_900, node: 'n1', role: '', term: null, leads: false }];
  const messageTrace = {
    window: { from: 0, to: 0 },
    messages: [],
    leftOut: 0,
    story: [],
    faultEnds: [{ id, at: 18.1e9 }],
  };
  const { faults } = buildScene(run.incidents[0]!, { ...run, roles, messageTrace }, history).scene;
  expect(faults).toMatchObject([{ from: 18.0619999, to: 18.1, ends: true }]);
});
