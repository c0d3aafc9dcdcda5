import { describe, expect, it } from 'vitest';
import { nodeId, nodeNames } from '../../core/ids.ts';
import { milliseconds, seconds } from '../../core/time.ts';
import type { Fault } from '../../environments/faults.ts';
import type { Claim } from '../../protocol/claim.ts';
import { kill, partition, scriptOf } from '../testing/scripts.ts';
import type { ScriptedDisturbance } from './script.ts';
import { isLivenessClaimed, scriptAllowsProgress } from './script-progress.ts';

const nodes = nodeNames(3);

describe('disturbances', () => {
  const vote = { from: 'n1', to: 'n2', type: 'vote', at: 2000 };
  const lost = { kind: 'lost', ...vote } as const;
  const delayed = (delay: number, from = 'n1'): ScriptedDisturbance => ({ kind: 'delayed', ...vote, from, delay });
  const repeat = <T>(count: number, item: T): T[] => Array.from({ length: count }, () => item);
  /** `normal` votes arrive in time after the main phase, and any number of other messages. */
  const allows = (disturbances: readonly ScriptedDisturbance[], normal = 0): boolean => {
    const draws = { 'n1>n2 vote': repeat(normal, [2000, 1]).flat(), 'n1>n2 append': repeat(999, [2000, 1]).flat() };
    const plan = { nodes, concurrency: 3, network: { latest: seconds(1) } };
    return scriptAllowsProgress(scriptOf({ disturbances, draws }), plan, 1);
  };

  it('may lose any number of messages during the main phase', () => {
    expect(allows(repeat(100, { ...lost, at: 999 }))).toBe(true);
  });

  it('may lose about a tenth of the messages of each route afterwards', () => {
    expect([allows(repeat(2, lost)), allows(repeat(3, lost))]).toEqual([true, false]);
    expect([allows(repeat(12, lost), 88), allows(repeat(30, lost), 70)]).toEqual([true, false]);
  });

  it('count a very slow message as lost, and may slow down only some messages', () => {
    expect([400, 401].map((delay) => allows(repeat(30, delayed(milliseconds(delay))), 70))).toEqual([true, false]);
    expect(allows(repeat(90, delayed(milliseconds(400))), 10)).toBe(false);
  });

  it('may delay requests as long as the network profile does', () => {
    expect([1, 2].map((delay) => allows(repeat(10, delayed(seconds(delay), 'c1'))))).toEqual([true, false]);
  });
});

describe('a liveness ending', () => {
  const majority: Claim = {
    model: 'linearizable',
    operations: ['read', 'write'],
    assumes: {},
    live: (healthy, all) => (2 * healthy.length > all.length ? ['read'] : []),
  };
  const isClaimed = (healthy: string, fault: Fault, { f = 'read', claim = majority } = {}): boolean =>
    isLivenessClaimed(
      { healthy: healthy.split(' ').map(nodeId), required: [{ node: null, f }], faults: [{ fault, nodes: [] }] },
      [claim],
      nodes,
    );

  it('is claimed if the other nodes are down or cut off', () => {
    expect(isClaimed('n1 n2', kill('n3'))).toBe(true);
    expect(isClaimed('n1 n2', partition('n1>n3', 'n3>n1', 'n2>n3', 'n3>n2'))).toBe(true);
  });

  it('is not claimed for too few nodes, or for another function', () => {
    expect(isClaimed('n1 n1', kill('n2', 'n3'))).toBe(false);
    expect(isClaimed('n1 n2', kill('n3'), { f: 'write' })).toBe(false);
    expect(isClaimed('n1 n2', kill('n3'), { claim: { ...majority, assumes: { maxDown: 0 } } })).toBe(false);
  });

  it('is not claimed if a fault affects the healthy nodes', () => {
    expect(isClaimed('n1 n2', kill('n2'))).toBe(false);
    expect(isClaimed('n1 n2', partition('n1>n2'))).toBe(false);
    expect(isClaimed('n1 n2', partition('n1>n3', 'n2>n3'))).toBe(false);
    expect(isClaimed('n1 n2', { kind: 'membership', node: nodeId('n3') })).toBe(false);
  });
});
