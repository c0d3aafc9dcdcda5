import type { Operation } from 'knossos-ts';
import { expect, test } from 'vitest';
import type { RoleChange, Incident } from '../../src/report/incident.ts';
import { kill, partition } from '../testing/faults.ts';
import { valid } from '../testing/runs.ts';
import { writtenHistory } from '../testing/written-history.ts';
import { runOperations, findMarks } from './run-operations.ts';

const change = (at: number, node: string, role: string, leads: boolean): RoleChange => ({
  at: at * 1e9,
  node,
  role,
  term: at < 5 ? null : at,
  leads,
});

test('includes errors, faults and leaders, with times in seconds', () => {
  const { events } = writtenHistory([
    { process: 1, f: 'write', key: 'x', input: 1, from: 1, to: 2, type: 'fail' },
    { process: 2, f: 'read', key: 'x', output: null, from: 1.5, to: 3 },
  ]);
  const run = {
    ...valid().run,
    faults: [{ ...kill, endedAt: null }, partition],
    roles: [
      change(1, 'n1', 'head', true),
      change(2, 'n2', 'follower', false),
      change(6, 'n2', 'leader', true),
      change(7, 'n1', '', false),
      change(8, 'n2', 'leader', true),
    ],
  };

  const { operations, pick, ...rest } = runOperations(run, events);

  expect([operations.error(0), operations.error(1)]).toEqual(['no leader', '']);
  expect([...pick(Uint32Array.of(1)).id]).toEqual([1]);
  expect(rest).toEqual({
    concurrency: 10,
    faults: [
      { from: 18.062, to: 28.096, kind: 'partition', name: 'partition n1 (primary) n2 | n3 n4 n5' },
      { from: 33.12, to: null, kind: 'kill', name: 'kill n2 n5' },
    ],
    leaders: [
      { from: 1, to: 7, node: 'n1', role: 'head', term: null },
      { from: 6, to: 8, node: 'n2', role: 'leader', term: 6 },
      { from: 8, to: null, node: 'n2', role: 'leader', term: 8 },
    ],
  });
});

const { operations } = writtenHistory([
  { process: 1, f: 'write', key: 'x', input: 1, from: 1, to: 2 },
  { process: 1, f: 'write', key: 'x', input: 2, from: 3, to: 4 },
  { process: 2, f: 'read', key: 'x', output: 1, from: 5, to: 6 },
  { process: 2, f: 'read', key: 'x', output: 7, from: 7, to: 8 },
  { process: 2, f: 'read', key: 'x', output: 2, from: 9, to: 10 },
]);
const [, , stale, thinAir] = operations as [Operation, Operation, Operation, Operation];

const about: Omit<Incident, 'evidence'> = {
  sentence: '',
  models: [],
  promised: true,
  window: { from: 0, to: 0 },
  quiet: [],
  keys: [],
  keyCount: 0,
  nodes: [],
  faults: [],
  log: [],
  logLeftOut: 0,
};

test('every impossible operation of an incident is marked, and every stale read', () => {
  const evidence = { operations, impossible: stale.id, alsoImpossible: [thinAir], reasons: [], verified: true };
  const incidents: readonly Incident[] = [
    { ...about, evidence: { kind: 'cycle', ...evidence } },
    { ...about, evidence: { kind: 'crash', text: 'out of memory', line: null } },
  ];
  expect(findMarks({ ...valid().run, incidents }, operations)).toEqual({
    impossible: new Set([stale.id, thinAir.id]),
    stale: new Set([stale.id]),
  });
});

test('a stale read is impossible if the run violated a claim of linearizability', () => {
  const { run } = valid();
  const impossible = (claimed: boolean): ReadonlySet<number> => {
    const models = [{ ...run.models[0]!, model: 'linearizable', valid: false, claimed }];
    return findMarks({ ...run, incidents: [], models }, operations).impossible;
  };
  expect([impossible(true), impossible(false)]).toEqual([new Set([stale.id]), new Set()]);
});
