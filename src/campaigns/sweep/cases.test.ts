import { expect, test } from 'vitest';
import type { CallSite } from '../../core/disk-calls.ts';
import { type NodeId, nodeNames } from '../../core/ids.ts';
import { milliseconds, seconds } from '../../core/time.ts';
import { type Baseline, type ListedCall, schedule, withFaults } from './baseline.ts';
import { type SweepCase, planCases } from './cases.ts';

function call(node: string, ms: number, kind: CallSite['call'], file = 'log', previous = ''): ListedCall {
  const site = { call: kind, file, stack: kind, code: '', functions: [], previous };
  return { node: node as NodeId, at: milliseconds(ms), site, path: file, target: '', size: 0, start: 0, end: 5000 };
}

function plan(nodeCount: number, calls: readonly ListedCall[], keepsUnsynced = true): readonly SweepCase[] {
  const nodes = nodeNames(nodeCount);
  const killedAt = seconds(2);
  const request = withFaults({ system: 's', seed: 1 }, [schedule({ kind: 'kill', nodes }, killedAt, killedAt)], 4e9);
  const pace = { admin: milliseconds(500), recovery: seconds(1) };
  const baseline = { request, nodes, calls, killedAt, pace } as unknown as Baseline;
  return planCases(baseline, keepsUnsynced).toSorted((one, other) => one.rank - other.rank);
}

const name = ({ problem: { effect, persists, site } }: SweepCase): string =>
  `${persists === true ? 'persistent ' : ''}${effect} ${site.call}`;

const faultsOf = ({ request }: SweepCase): readonly string[] =>
  (request.schedule?.faults ?? []).map(
    ({ fault, nodes, at }) => `${fault.kind} ${nodes.join()} ${Math.round(at / 1e6)}`,
  );

test('a store that survives only kills gets no power loss and no fault that may fail a sync', () => {
  const cases = plan(1, [call('n1', 100, 'write'), call('n1', 101, 'sync'), call('n1', 102, 'rename')], false);
  expect(cases.map(name)).toEqual([
    'enospc write',
    'kill rename',
    'kill write',
    'persistent short write',
    'short write',
    'eio rename',
    'persistent enospc write',
    'eio write',
  ]);
});

test('a fault is injected after the previous call of its site, and counts the calls of the same instant', () => {
  const [first] = plan(1, [call('n1', 900, 'rename'), call('n1', 1000, 'rename'), call('n1', 1000, 'rename')]);
  expect([first?.problem.occurrence, faultsOf(first as SweepCase)]).toEqual([2, ['disk n1 900']]);
});

test('a call of the recovery keeps the kill before it, and a call of the first start comes last', () => {
  const kills = plan(1, [call('n1', -50, 'remove', 'a'), call('n1', 2500, 'remove', 'b')]).filter(
    ({ problem }) => problem.effect === 'kill',
  );
  expect(kills.map((one) => [one.problem.atStart, faultsOf(one)])).toEqual([
    [undefined, ['kill n1 2000', 'disk n1 2200']],
    [true, ['disk n1 0']],
  ]);
});

test('a site is tested on all nodes, then on one, then on a majority', () => {
  const calls = ['n3', 'n1', 'n2'].map((node, index) => call(node, 1000 + index, 'remove'));
  const kills = plan(3, calls).filter(({ problem }) => problem.effect === 'kill');
  expect(kills.map(faultsOf)).toEqual([['disk n1,n2,n3 700'], ['disk n2 702'], ['disk n1,n2 701']]);
});

test('calls with one stack are told apart by their previous call, as an interpreter needs', () => {
  const calls = [call('n1', 500, 'remove', 'a', 'sync a'), call('n1', 900, 'remove', 'a', 'write a')];
  const kills = plan(1, calls).filter(({ problem }) => problem.effect === 'kill');
  expect(kills.map(faultsOf)).toEqual([['disk n1 600'], ['disk n1 200']]);
});
