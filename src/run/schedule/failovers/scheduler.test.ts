import { expect, test } from 'vitest';
import { milliseconds, seconds } from '../../core/time.ts';
import { failure, success } from '../../environments/faults.ts';
import type { Nemesis } from '../../nemesis/nemesis.ts';
import { shortFaultStyles } from './short-fault-style.ts';
import { nemesis, nodes, run } from './testing/schedule-run.ts';

const partition = nemesis('partition', ['any']);
const admin: Nemesis = { ...nemesis('admin', ['transfer']), needs: ['admin'], ofAdmin: () => partition.variants[0]! };

/** n2 is the leader throughout. */
const runFailovers = (clientsPerNode: number, more: Partial<Parameters<typeof run>[0]> = {}) =>
  run({
    nemeses: [partition],
    shortFaults: { pace: seconds(1), within: seconds(1), style: shortFaultStyles.store, failovers: { clientsPerNode } },
    inspect: milliseconds(0),
    respond: (node) => success({ role: node === 'n2' ? 'leader' : 'follower', leader: node === 'n2' }),
    stopAt: seconds(60),
    ...more,
  });

const acknowledgments = Array.from(
  { length: 100 },
  (_, index) => ({ at: milliseconds(1000 + index), f: 'write', key: 'k', result: 'write-ok' }) as const,
);

test('the leader is cut off and flooded, and returns after the others have acknowledged fewer writes', () => {
  const { faults, clientRequests, finishedAt } = runFailovers(100, { completed: acknowledgments });
  const flood = clientRequests.filter(({ node }) => node === 'n2');
  const majority = clientRequests.filter(({ node }) => node !== 'n2');
  expect(faults.map(({ targets }) => targets)).toEqual(['n2 | n1 n3']);
  expect(new Set(flood.map(({ at }) => at))).toEqual(new Set([faults[0]?.startAt]));
  expect(flood.length).toBeGreaterThanOrEqual(60);
  expect(majority.length).toBeGreaterThan(10);
  expect(majority.length).toBeLessThan(flood.length);
  expect(faults[0]?.endAt).toBeLessThan(seconds(2.4));
  expect(finishedAt).toBeLessThan(seconds(3.3));
});

test('the partition heals even if the others never acknowledge a write', () => {
  const { faults } = runFailovers(4);
  expect(faults[0]?.endAt).toBeGreaterThan(seconds(6));
  expect(faults[0]?.endAt).toBeLessThan(seconds(8));
});

test('an admin call that times out is repeated, and then its node is cut off', () => {
  const { faults } = runFailovers(4, { nemeses: [partition, admin], start: seconds(1), result: failure('timeout') });
  expect(faults.map(({ targets }) => targets)).toEqual([
    expect.stringMatching(/^n[13] \| /),
    'transfer on n2',
    'transfer on n2',
    'n2 | n1 n3',
  ]);
});

/** Returns the faults that precede the first admin call of each of 30 seeds. */
const listCutsForCalls = (more: Partial<Parameters<typeof run>[0]>): Set<string> =>
  new Set(
    Array.from({ length: 30 }, (_, seed) => {
      const targets = runFailovers(4, { nemeses: [partition, admin], seed, ...more }).faults.map((one) => one.targets);
      return targets.slice(0, Math.max(0, targets.indexOf('transfer on n2'))).join();
    }).filter((cuts) => !cuts.startsWith('n2')),
  );

test('admin calls are made with either follower cut off, or with none', () => {
  expect(listCutsForCalls({})).toEqual(new Set(['n1 | n2 n3', 'n3 | n1 n2', '']));
});

test('after a thread has stalled, admin calls leave the leader with only the stalled follower', () => {
  const fault = { kind: 'pause', nodes: nodes.slice(2), thread: { call: 'log', text: '', functions: [] } } as const;
  expect(listCutsForCalls({ stalls: [{ at: milliseconds(100), fault }] })).toEqual(new Set(['n1 | n2 n3', '']));
});

test('the leader gets a call of every admin function before another node gets one', () => {
  const both: Nemesis = { ...admin, variants: nemesis('admin', ['transfer', 'snapshot']).variants };
  const { faults } = runFailovers(4, { nemeses: [partition, both] });
  const calls = faults.filter((one) => one.nemesis === 'admin').map(({ targets }) => targets);
  expect(new Set(calls.slice(0, 2))).toEqual(new Set(['transfer on n2', 'snapshot on n2']));
  expect(calls[2]).toMatch(/ on n[13]$/);
});
