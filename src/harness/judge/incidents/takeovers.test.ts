import type { Operation } from 'knossos-ts';
import { expect, test } from 'vitest';
import { deposedIn, hasTakeover } from './takeovers.ts';

/** `3 n1 leader 2`: at that time, the node takes that role, in that term. */
const roles = (...lines: readonly string[]) =>
  lines.map((line) => {
    const [at, node = '', role = '', term] = line.split(' ');
    return { at: Number(at), node, role, term: term === undefined ? null : Number(term), leads: role === 'leader' };
  });
const served = (invokedAt: number, node: string) => [{ invokedAt, node } as Operation];

test('a leader is deposed from the takeover until it steps down', () => {
  const failover = roles('0 n1 leader', '5 n2 leader', '9 n1 follower');
  expect([4, 6, 10].map((at) => deposedIn(served(at, 'n1'), failover))).toEqual([
    undefined,
    { node: 'n1', successor: 'n2', since: 5 },
    undefined,
  ]);
  expect(deposedIn(served(6, 'n2'), failover)).toBeUndefined();
});

test('a leader that restarts as one is still the old leader', () => {
  const restart = roles('0 n1 leader', '3 n1', '5 n2 leader', '7 n1 up', '8 n1 leader');
  expect(['n1', 'n2'].map((node) => deposedIn(served(9, node), restart)?.node)).toEqual(['n1', undefined]);
  expect(deposedIn(served(7.5, 'n1'), restart)?.node).toBe('n1');
});

test('a leader that wins a later term is not deposed', () => {
  expect(deposedIn(served(9, 'n1'), roles('0 n1 leader 1', '5 n2 leader 2', '8 n1 leader 3'))).toBeUndefined();
});

test('neither the first leader nor its return is a takeover', () => {
  const all = roles('1e9 n1 leader', '2e9 n1', '3e9 n1 leader', '9e9 n2 leader');
  expect([4e9, 8.5e9].map((to) => hasTakeover({ from: 0, to }, all))).toEqual([false, true]);
});
