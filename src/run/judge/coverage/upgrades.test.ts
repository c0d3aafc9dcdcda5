import { expect, test } from 'vitest';
import { nodeId } from '../../../core/ids.ts';
import { instant } from '../../../core/time.ts';
import type { Test } from '../../plan/plan.ts';
import type { ReadLogs } from '../../history/node-logs.ts';
import type { LoggedFault } from '../../facts/fault-log.ts';
import { excuseRefusedStarts } from '../excuses/refused-starts.ts';
import { describeRefusal, listLeftBehind, refusesNewerFormat } from './upgrades.ts';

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
  [
    'an old node that panics while a peer is down',
    'n2',
    30,
    'cannot get the version of member 8e9e\npanic: boom',
    false,
  ],
  ['an old node that names the version first', 'n2', 30, 'data format 7 is not supported', true],
] as const)('whether the exit of %s is excused', ([, node, at, text, isExcused]) => {
  expect(refusesNewerFormat([upgradeOfN1], { node, at, text })).toBe(isExcused);
});

test('a remark quotes the refusal of an old node that keeps running', async () => {
  const readLogs: ReadLogs = async (onLine) => {
    for (const node of ['n1', 'n2', 'n2']) onLine({ node: nodeId(node), at: instant(30), text: 'Unknown format 11' });
  };
  expect(await describeRefusal([upgradeOfN1], readLogs)).toBe(
    'the old version on n2 refused a newer format (“Unknown format 11”)',
  );
});

test('a node that refused a newer format may stay down only until its own upgrade', () => {
  const upgradeOfN2 = { begin: { fault: { ...fault, nodes: ['n2'] } }, active: { from: 40, to: 50 } };
  const faults = [upgradeOfN1, upgradeOfN2 as unknown as LoggedFault];
  const exits = ['n2', 'n3'].map((node) => ({ kind: 'exit' as const, node, at: 30, text: refusal }));
  const run = { plan: { pattern: { kind: 'long' }, nodes: ['n1', 'n2', 'n3'] } } as unknown as Test;
  const { findings, refusedToStart } = excuseRefusedStarts(run, { faults, operations: [] }, exits);
  expect([findings, refusedToStart]).toEqual([[], ['n3']]);
});
