import { expect, test } from 'vitest';
import { type Verdicts, describeFailure, showsFailure } from './failure.ts';
import type { FailureId } from '../../report/failure-id.ts';
import { findFailure } from '../../run/facts/failure-identity.ts';

const violating = (model: string, judged = true): Verdicts => ({
  models: [{ model, judged, valid: false }],
  findings: [],
});
const finding = (kind: string, text = ''): Verdicts => ({ models: [], findings: [{ kind, node: '', at: 1, text }] });
const crash = (text: string): Verdicts => finding('crash', text);

test('a violated claim comes before the findings, and the earliest finding before the others', () => {
  const findings = [
    { kind: 'divergence', node: '', at: 9, text: '' },
    { kind: 'liveness', node: '', at: 3, text: '' },
  ];
  expect(findFailure({ ...violating('sequential'), findings })).toEqual({ kind: 'violation', model: 'sequential' });
  expect(findFailure({ ...violating('sequential', false), findings })).toEqual({ kind: 'stall' });
  expect(findFailure({ models: [{ model: 'linearizable', judged: true, valid: 'unknown' }], findings: [] })).toBeNull();
});

test.each([
  ['the same claim', violating('linearizable'), violating('linearizable'), true],
  ['another claim', violating('linearizable'), violating('sequential'), false],
  ['a claim outside its assumptions', violating('linearizable'), violating('linearizable', false), false],
  ['a crash for a violation', violating('linearizable'), crash('x'), false],
  ['another stall', finding('liveness', 'no leader'), finding('liveness', 'no reads'), true],
  ['divergence for a stall', finding('liveness'), finding('divergence'), false],
  ['the same location', crash('no vote (a.ts:1:2)\nstack'), crash('no log (a.ts:1:2)'), true],
  ['other numbers', crash('n1 has 1,200 entries (a.ts:1:2)'), crash('n3 has 7 entries (b.ts:3:4)'), true],
  ['another location and message', crash('no vote (a.ts:1:2)'), crash('no log (a.ts:9:2)'), false],
  ['another message without locations', crash('no vote'), crash('no log'), false],
  ['another exit code', finding('exit', 'exited with code 1'), finding('exit', 'exited with code 2'), false],
  ['an exit for a crash', crash('x'), finding('exit', 'x'), false],
])('%s', (_name, original, other, isSame) => {
  expect(showsFailure(other, findFailure(original) as FailureId)).toBe(isSame);
});

test('names each kind of failure', () => {
  const reports = [violating('linearizable'), finding('divergence'), crash('x (a.ts:1:2)'), finding('exit')];
  expect(reports.map((report) => describeFailure(findFailure(report) as FailureId))).toEqual([
    'a violation of linearizability',
    'diverged replicas',
    'a crash at a.ts:1:2',
    'an unexpected exit',
  ]);
});
