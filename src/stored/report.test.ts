import { expect, test } from 'vitest';
import {
  type Fixture,
  finding,
  valid,
  violated,
  weakerClaim,
  weakerClaimViolated,
} from '../../reports/testing/runs.ts';
import type { RunReport } from '../report/run-report.ts';
import { upgradeReport } from './report.ts';

const upgrade = (report: object) => upgradeReport({ ...report }) as unknown as RunReport;

const summarize = ({ run }: Fixture) =>
  upgrade({ ...run, incidents: undefined }).incidents.map(({ evidence, models, promised, nodes, faults, keyCount }) => [
    evidence.kind,
    models,
    promised,
    nodes,
    faults,
    keyCount,
  ]);

test('returns the stored incidents unchanged', () => {
  const { run } = violated();
  expect(upgrade(run).incidents).toBe(run.incidents);
});

test('derives an incident for each violated claim in an older report, with the faults at that time', () => {
  const during = [{ id: 2, state: 'active' }];
  expect(summarize(violated())).toEqual([['key', ['linearizable'], true, ['n1'], during, 21]]);
  expect(summarize(weakerClaimViolated())).toEqual([['cycle', ['sequential'], true, ['n1'], during, 0]]);
  expect(summarize(valid())).toEqual([]);
});

test('names the most recent fault if none was active', () => {
  expect(summarize(finding())).toEqual([['crash', [], true, ['n3'], [], 0]]);
  const { run, history } = finding();
  const late = { ...run.findings[0]!, at: 30e9 };
  expect(summarize({ run: { ...run, findings: [late] }, history })).toEqual([
    ['crash', [], true, ['n3'], [{ id: 2, state: 'ended' }], 0],
  ]);
});

test('a violation of an unclaimed model is an incident only if every claim holds', () => {
  expect(summarize(weakerClaim())).toEqual([
    ['key', ['linearizable'], false, ['n1'], [{ id: 2, state: 'active' }], 21],
  ]);
});

test.each([
  [
    String.raw`npx harness test --system ./my.mjs --set keys=10 --set 'note=a '\''b'\'' c' --env sim --seed 7 --store 'my store'`,
    String.raw`--system ./my.mjs --set keys=10 --set 'note=a '\''b'\'' c' --env sim`,
    "keys=10, note=a 'b' c",
  ],
  ['harness test --system quorum --set system.read=1 --seed 7', '--system quorum --set system.read=1', 'read=1'],
  [
    'harness test --system raft --strikes 1 --shifts 4 --seed 7',
    '--system raft --fault-pattern churn,timeout=1,changes=4',
    '',
  ],
  ['harness test --system raft --fault-bursts 1 --seed 7', '--system raft --fault-pattern bursts,timeout=1', ''],
  [
    'harness test --system raft --fault-pattern mixed --fault-bursts 2 --seed 7',
    '--system raft --fault-pattern mixed,timeout=2',
    '',
  ],
])('a report without an identity gets one from its command: %s', (command, plan, set) => {
  expect(upgrade({ ...valid().run, identity: undefined, command }).identity).toEqual({ plan, set });
});

test('a report gets the current names of its claim and its options', () => {
  const { run } = valid();
  const { plan } = upgrade({
    ...run,
    plan: { ...run.plan, promise: 'sequential', workloadOptions: { 'hot-key-share': 1 } },
  });
  expect(plan).toEqual({ ...run.plan, claim: 'sequential', workloadOptions: { 'hot-key-fraction': 1 } });
});

test('the flags that a planted bug implies are no part of the identity', () => {
  const { run } = valid();
  const command = 'harness test --system raft --bug b --node-count 3 --set reads=lease --set keys=2 --env sim --seed 1';
  const plan = { ...run.plan, bug: 'b', bugDefaults: ['--node-count 3', '--set reads=lease'] };
  expect(upgrade({ ...run, identity: undefined, plan, command }).identity).toEqual({
    set: 'keys=2',
    plan: '--system raft --bug b --set keys=2 --env sim',
  });
});
