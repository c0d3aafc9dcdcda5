import { expect, it } from 'vitest';
import { nodeId } from '../../../core/ids.ts';
import type { Fault } from '../../../environments/faults.ts';
import type { LoggedFault } from '../../facts/fault-log.ts';
import type { MarkEvent } from '../../history/marks.ts';
import type { Test } from '../../plan/plan.ts';
import { fakeTest } from '../../testing/fake-test.ts';
import { judgeAssertions } from './assertions.ts';

const nodes = [nodeId('n1')];
const diskError = { kind: 'disk', nodes, trouble: { type: 'full' } } as Fault;
const corruption = { kind: 'corrupt', nodes } as unknown as Fault;
const kill: Fault = { kind: 'kill', nodes };

interface Case {
  readonly node?: string;
  readonly fault?: Partial<LoggedFault>;
  readonly survives?: string;
  readonly claims?: readonly object[];
  readonly failOn?: readonly string[];
}

/** The fault begins at the time 10, and the assertion fails at 20. */
function judge(fault: Fault, { node = 'n1', fault: logged, survives, claims = [], failOn }: Case = {}) {
  const base = fakeTest({ nemesis: ['none'] });
  const test = {
    ...base,
    system: { ...base.system, kind: 'store', survives: () => survives, claims: () => claims },
    plan: { ...base.plan, failOn },
  };
  const observation = { kind: 'failed-assertion', node, at: 20, id: 'a', message: 'a', type: 'always' };
  const marks = [{ index: 0, at: 20, mark: { mark: 'observation', observation } }] as MarkEvent[];
  const faults = [{ begin: { fault }, begunAt: 10, ...logged }] as LoggedFault[];
  const conditions = { nodes: base.plan.nodes, falseSuspicions: [], clockError: undefined };
  const { findings, excused } = judgeAssertions(test as unknown as Test, { ...conditions, marks, faults });
  return findings.length === 1 ? 'fails' : excused[0]?.text;
}

it('excuses a failed assertion after a disk error, but only on that node and until it has recovered', () => {
  expect(judge(diskError)).toBe('After a disk error, n1 failed the assertion "a".');
  expect(judge(diskError, { node: 'n2' })).toBe('fails');
  expect(judge(diskError, { fault: { begunAt: 30 } })).toBe('fails');
  expect(judge(diskError, { fault: { recoveries: [{ node: 'n1', at: 15 }] } })).toBe('fails');
});

it('excuses it on every node after a corruption, or after a crash that the data need not survive', () => {
  expect(judge(corruption, { node: 'n2' })).toMatch(/^After .*corrupted, n2 failed/);
  expect(judge(kill, { node: 'n2', survives: 'nothing' })).toMatch(/^After a fault .*, n2 failed/);
});

it('excuses it after a fault that exceeds the assumptions of every claim', () => {
  const fault = { requested: 1, healConfirmed: 2 };
  const fragile = { model: 'linearizable', operations: ['read'], assumes: { noCrash: true } };
  expect(judge(kill, { fault, claims: [fragile] })).toMatch(/^After a fault /);
  expect(judge(kill, { fault, claims: [fragile, { ...fragile, assumes: {} }] })).toBe('fails');
});

it('excuses nothing after other faults, or with --fail-on crash', () => {
  expect(judge(kill)).toBe('fails');
  expect(judge({ kind: 'pause', nodes })).toBe('fails');
  expect(judge(diskError, { failOn: ['crash'] })).toBe('fails');
});
