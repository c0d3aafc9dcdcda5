import { describe, expect, it } from 'vitest';
import { nodeNames, type NodeId } from '../../../core/ids.ts';
import type { Inspection } from '../../../core/inspection.ts';
import type { Faults } from '../../../environments/faults.ts';
import { LeaderWatch, CounterTotals } from './leader-watch.ts';

/** Polls once. A node whose inspection is null does not respond. */
function watching(...inspections: readonly (Inspection | null)[]) {
  const nodes = nodeNames(inspections.length);
  const faults = {
    inspect: (node: string, done: (answer: unknown) => void) => {
      const value = inspections[nodes.indexOf(node as never)] ?? null;
      done(value === null ? { ok: false, error: 'silent' } : { ok: true, value });
    },
  } as unknown as Faults;
  const seen: string[] = [];
  const watch = new LeaderWatch(nodes, faults, ({ node, term }) => void seen.push(`${node} ${term}`));
  watch.poll();
  return { watch, seen };
}

const leader = (term: number): Inspection => ({ role: 'leader', term });
const follower = (term: number): Inspection => ({ role: 'follower', term });

describe('cluster readiness', () => {
  it('is reached when all nodes are in the term of the leader', () => {
    expect(watching(leader(2), follower(2)).watch.ready()).toEqual({ ready: true });
  });

  it('suspects undeclared shards only if several nodes lead without a group', () => {
    const grouped = { role: 'leader', groups: [{ name: 'a', leads: true }] };
    const clusters = [
      [leader(1), leader(2)],
      [leader(1), follower(2)],
      [grouped, grouped],
    ];
    expect(clusters.map((cluster) => watching(...cluster).watch.hasUngroupedLeaders)).toEqual([true, false, false]);
  });

  it('names the roles if the configuration of the term is not active', () => {
    const inactive = (role: string): Inspection => ({ role, term: 2, leads: false, active: false });
    expect(watching(inactive('head'), inactive('tail')).watch.ready()).toEqual({
      ready: false,
      why: 'the configuration of term 2 is not active (n1 is head, n2 is tail)',
      nodes: ['n1', 'n2'],
    });
  });

  it('is not reached while a node is behind, unresponsive or ahead', () => {
    const why = (...inspections: readonly (Inspection | null)[]) => watching(...inspections).watch.ready();
    expect(why(leader(2), follower(1))).toMatchInlineSnapshot(`
      {
        "ready": false,
        "why": "not all nodes have reached term 2",
      }
    `);
    expect(why(leader(2), null)).toEqual({ ready: false, why: 'n2 did not respond', nodes: ['n2'], isSilent: true });
    expect(why(leader(2), follower(3))).toMatchInlineSnapshot(`
      {
        "ready": false,
        "why": "term 3 has no leader",
      }
    `);
  });

  it('is not reached while two nodes without terms claim leadership', () => {
    const without = { role: 'leader' };
    expect(watching(without, without).watch.ready()).toEqual({
      ready: false,
      why: 'n1 and n2 each claim to be the leader',
      nodes: ['n1', 'n2'],
    });
  });

  it('lists three nodes that claim leadership with commas', () => {
    const without = { role: 'leader' };
    expect(watching(without, without, without).watch.ready()).toEqual({
      ready: false,
      why: 'n1, n2 and n3 each claim to be the leader',
      nodes: ['n1', 'n2', 'n3'],
    });
  });

  it('ignores responses from before a reset', () => {
    const { watch } = watching(leader(1), follower(1));
    watch.reset();
    expect(watch.ready()).toEqual({ ready: false, why: 'n1, n2 did not respond', nodes: ['n1', 'n2'], isSilent: true });
  });
});

describe('a leader', () => {
  it('is reported once per term, and ignored if its term is old', () => {
    const { watch, seen } = watching(leader(2), leader(1));
    watch.poll();
    expect(seen).toEqual(['n1 2']);
  });

  it('is reported once without terms, even if another node still claims leadership', () => {
    const { watch, seen } = watching({ role: 'leader' }, { role: 'leader' });
    watch.poll();
    watch.poll();
    expect(seen).toEqual(['n1 null', 'n2 null']);
  });
});

const [n1, n2] = nodeNames(2) as [NodeId, NodeId];

it('sums the counters of all nodes without totals repeated reports twice', () => {
  const totals = new CounterTotals();
  expect(totals.sums).toBeNull();

  totals.observe(n1, { role: 'scribe', counters: { lines: 3 } });
  totals.observe(n1, { role: 'scribe', counters: { lines: 5, blots: 1 } });
  totals.observe(n2, { role: 'scribe', counters: { lines: 10 } });
  totals.observe(n2, { role: 'scribe' });

  expect(totals.sums).toEqual({ lines: 15, blots: 1 });
});

it('keeps counting when nodes restart from zero', () => {
  const totals = new CounterTotals();

  totals.observe(n1, { role: 'scribe', counters: { lines: 5, blots: 2 } });
  totals.observe(n1, { role: 'scribe', counters: { lines: 2, blots: 2 } });
  totals.observe(n1, { role: 'scribe', counters: { lines: 4, blots: 2 } });

  expect(totals.sums).toEqual({ lines: 9, blots: 4 });
});
