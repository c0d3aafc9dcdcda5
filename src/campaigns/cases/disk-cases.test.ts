import { expect, test } from 'vitest';
import type { SweepCase } from './disk-cases.ts';
import { call, name, plan } from './testing/listed-calls.ts';

const faultsOf = ({ request }: SweepCase): readonly string[] =>
  (request.schedule?.faults ?? []).map(
    ({ fault, nodes, at }) => `${fault.kind} ${nodes.join()} ${Math.round(at / 1e6)}`,
  );

test('a store that survives only kills gets no power loss and no fault that may fail a sync', () => {
  const cases = plan(1, [call('n1', 100, 'write'), call('n1', 101, 'sync'), call('n1', 102, 'rename')], false);
  expect(cases.map(name)).toEqual([
    'enospc write',
    'short write, then enospc',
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

test('a call of the recovery keeps the kill before it, and a fault at the first start is injected at once', () => {
  const kills = plan(1, [call('n1', -50, 'remove', 'a'), call('n1', 2500, 'remove', 'b')]).filter(
    ({ problem }) => problem.effect === 'kill',
  );
  expect(kills.map((one) => [one.problem.atStart, faultsOf(one)])).toEqual([
    [true, ['disk n1 0']],
    [undefined, ['kill n1 2000', 'disk n1 2200']],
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

test('a crash gets a whole second recovery, a short write one more restart, and another error none', () => {
  const cases = plan(1, [call('n1', 900, 'write')]);
  const kinds = Object.fromEntries(cases.map(({ problem, request }) => [problem.effect, request.secondRecovery]));
  expect(kinds).toEqual({ kill: 'all', power: 'all', 'power-data': 'all', 'power-torn': 'all', short: 'restart' });
});

test("a hang hits a file's first sync, in a cluster whose replicas must then recover", () => {
  const calls = [call('n1', 900, 'sync'), call('n1', 1500, 'sync')];
  const hangsOf = (nodeCount: number) =>
    plan(nodeCount, calls).filter(({ problem }) => problem.effect === 'power-hung');
  expect(hangsOf(3).map((one) => [faultsOf(one), one.request.stallTime])).toEqual([[['disk n1 600'], 30]]);
  expect(hangsOf(1)).toEqual([]);
});
