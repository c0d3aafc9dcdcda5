import { expect, test } from 'vitest';
import { nodeId } from '../../core/ids.ts';
import type { LoggedFault } from './fault-log.ts';
import { listLeftBehind, refusesNewerFormat } from './upgrades.ts';

const fault = { kind: 'kill', nodes: [nodeId('n1')], graceful: true, upgrade: true } as const;
const upgradeOfN1 = { begin: { fault }, active: { from: 10, to: 20 } } as unknown as LoggedFault;
const refusal = "exited with code 1\nCan't handle RDB format version 11";

test('old nodes are left behind only if another node was upgraded', () => {
  expect([[], [upgradeOfN1]].map((faults) => listLeftBehind(faults, ['n1', 'n2']))).toEqual([[], ['n2']]);
});

test.for([
  ['an old node beside a new one', 'n2', 30, refusal, true],
  ['an old node before any upgrade', 'n2', 15, refusal, false],
  ['a new node', 'n1', 30, refusal, false],
  ['an old node that panics', 'n2', 30, 'version 3.3\npanic: cannot find the entry', false],
] as const)('whether the exit of %s is excused', ([, node, at, text, isExcused]) => {
  expect(refusesNewerFormat([upgradeOfN1], { node, at, text })).toBe(isExcused);
});
