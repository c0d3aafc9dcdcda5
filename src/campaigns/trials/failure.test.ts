import { expect, test } from 'vitest';
import { matches } from '../../report/failure-id.ts';
import { findFailure } from '../../run/facts/failure-identity.ts';
import { describeFailure } from './failure.ts';

const violating = (model: string, judged = true) => ({
  models: [{ model, judged, valid: false }],
  findings: [],
  incidents: [],
});
const finding = (kind: string, text = '') => ({
  models: [],
  incidents: [],
  findings: [{ kind, node: '', at: 1, text }],
});
const crash = (text: string) => finding('crash', text);
const showing = (anomaly: string) => ({
  ...violating('linearizable'),
  incidents: [{ promised: true, models: ['linearizable'], anomaly }],
});
const changing = (anomaly: string) => ({ ...showing(anomaly), commandTally: {} });
const main = (report: object) => findFailure(report as never);

test('a violated claim comes before the findings, and the earliest finding before the others', () => {
  const findings = [
    { kind: 'divergence', node: '', at: 9, text: '' },
    { kind: 'liveness', node: '', at: 3, text: '' },
  ];
  expect(main({ ...violating('sequential'), findings })).toEqual({ kind: 'violation', claim: 'sequential' });
  expect(main({ ...violating('sequential', false), findings })).toEqual({ kind: 'finding', finding: 'liveness' });
  expect(
    main({ models: [{ model: 'linearizable', judged: true, valid: 'unknown' }], findings: [], incidents: [] }),
  ).toBeNull();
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
  ['a failed restart for an exit', finding('exit'), finding('no-restart'), true],
  ['a stale read for a lost write', showing('lost write'), showing('stale read'), false],
  ['a lost write for a stale read', showing('stale read'), showing('lost write'), true],
  ['an aborted read for a stale read', showing('stale read'), showing('aborted read'), false],
  ['another change of the data', changing('data changed (list items)'), changing('data changed (set items)'), false],
  ['the same change of the data', changing('data changed (list items)'), changing('data changed (list items)'), true],
  ['an exit for a crash', crash('x'), finding('exit', 'x'), false],
])('%s', (_name, original, other, isSame) => {
  expect(main(other) !== null && matches(main(other)!, main(original)!, 'harm')).toBe(isSame);
});

test('names each kind of failure', () => {
  const reports = [violating('linearizable'), finding('divergence'), crash('x (a.ts:1:2)'), finding('exit')];
  expect(reports.map((report) => describeFailure(main(report)!))).toEqual([
    'a violation of linearizability',
    'diverged replicas',
    'a crash at a.ts:1:2',
    'an unexpected exit',
  ]);
});
