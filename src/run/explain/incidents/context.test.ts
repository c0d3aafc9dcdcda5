import type { Operation } from 'knossos-ts';
import { expect, test } from 'vitest';
import type { LoggedFault } from '../../facts/fault-log.ts';
import { findNearbyFaults, findDeposed, hasTakeover } from './context.ts';

const second = 1e9;
const cut = (name: string, begunAt: number, endedAt: number): LoggedFault =>
  ({
    begunAt: begunAt * second,
    endedAt: endedAt * second,
    begin: { targets: name, fault: { kind: 'kill', nodes: ['n1'] } },
  }) as unknown as LoggedFault;

test('finds the active faults, or else faults that ended up to ten seconds earlier', () => {
  const window = { from: 20 * second, to: 21 * second };
  const nearby = (...faults: readonly LoggedFault[]) =>
    findNearbyFaults(window, ['n1'], faults).map(({ begin }) => begin.targets);
  const old = cut('old', 1, 9);
  const earlier = cut('earlier', 9, 14);
  const recent = cut('recent', 15, 19);
  const active = cut('active', 19, 30);
  expect(nearby(old, earlier, recent, active)).toEqual(['active']);
  expect(nearby(old, earlier, recent)).toEqual(['recent']);
  expect(nearby(old, earlier)).toEqual(['earlier']);
  expect(nearby(old)).toEqual([]);
});

/** Parses role changes. `3 n1 leader 2` means that at time 3, n1 becomes leader in term 2. */
const roles = (...lines: readonly string[]) =>
  lines.map((line) => {
    const [at, node = '', role = '', term] = line.split(' ');
    return { at: Number(at), node, role, term: term === undefined ? null : Number(term), leads: role === 'leader' };
  });
const served = (invokedAt: number, node: string) => [{ invokedAt, node } as Operation];

test('a leader is deposed from the takeover until it steps down', () => {
  const failover = roles('0 n1 leader', '5 n2 leader', '9 n1 follower');
  expect([4, 6, 10].map((at) => findDeposed(served(at, 'n1'), failover))).toEqual([
    undefined,
    { node: 'n1', successor: 'n2', since: 5 },
    undefined,
  ]);
  expect(findDeposed(served(6, 'n2'), failover)).toBeUndefined();
});

test('a node that restarts as leader is still the deposed leader', () => {
  const restart = roles('0 n1 leader', '3 n1', '5 n2 leader', '7 n1 up', '8 n1 leader');
  expect(['n1', 'n2'].map((node) => findDeposed(served(9, node), restart)?.node)).toEqual(['n1', undefined]);
  expect(findDeposed(served(7.5, 'n1'), restart)?.node).toBe('n1');
});

test('a leader that wins a later term is not deposed', () => {
  expect(findDeposed(served(9, 'n1'), roles('0 n1 leader 1', '5 n2 leader 2', '8 n1 leader 3'))).toBeUndefined();
});

test('neither the first leader nor its return is a takeover', () => {
  const all = roles('1e9 n1 leader', '2e9 n1', '3e9 n1 leader', '9e9 n2 leader');
  expect([4e9, 8.5e9].map((to) => hasTakeover({ from: 0, to }, all))).toEqual([false, true]);
});
