import type { Operation } from 'knossos-ts';
import { expect, test } from 'vitest';
import type { Incident } from '../../src/report/incident.ts';
import { valid } from '../testing/runs.ts';
import { writtenHistory } from '../testing/written-history.ts';
import { findMarks } from './marks.ts';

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
