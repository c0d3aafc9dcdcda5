import { describe, expect, it } from 'vitest';
import type { Fault, Link } from '../../environments/faults.ts';
import { instant } from '../../core/time.ts';
import type { NodeId } from '../../core/ids.ts';
import type { Claim } from '../../protocol/claim.ts';
import { strictestAssumptions } from '../plan/assumptions.ts';
import { findExceededAssumption } from './assumptions.ts';
import { faultLog } from '../facts/fault-log.ts';
import { type Mark, markEvent, marksOf } from '../history/marks.ts';

const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'] as NodeId[];
const begin = (id: number, fault: Fault): Mark => ({
  mark: 'begin',
  id,
  nemesis: 'x',
  variant: 'x',
  targets: '',
  nodes: [],
  fault,
});
const ended = (id: number): Mark => ({ mark: 'ended', id, kind: 'kill', held: true, text: '' });
const kill = (...names: string[]): Fault => ({ kind: 'kill', nodes: names as NodeId[] });
const isolate = (name: string): Fault => ({
  kind: 'partition',
  cut: nodes.filter((node) => node !== name).map((node) => [name, node] as unknown as Link),
});

const worst = (maxDown: number | undefined, ...marks: Mark[]): string | null =>
  beyond(maxDown === undefined ? {} : { maxDown }, ...marks);

const beyond = (assumes: Claim['assumes'], ...marks: Mark[]): string | null => {
  const claim = { model: 'linearizable', operations: [], assumes, live: () => [] } as const;
  const events = marks.map((mark, index) => ({ index, ...markEvent(instant(index), mark) }));
  return findExceededAssumption(claim, { nodes, faults: faultLog(marksOf(events)), falseSuspicions: [] });
};

describe('the assumptions of a claim', () => {
  it('are exceeded when too many nodes are down or cut off at once', () => {
    expect(worst(1, begin(1, kill('n1')))).toBe(null);
    expect(worst(1, begin(1, kill('n1', 'n2')))).toMatchInlineSnapshot(
      `"2 nodes were down or cut off at once, and the claim assumes at most 1"`,
    );
  });

  it('add up overlapping faults, but not consecutive faults', () => {
    expect(worst(1, begin(1, kill('n1')), begin(2, isolate('n2')))).toContain('2 nodes');
    expect(worst(1, begin(1, kill('n1')), ended(1), begin(2, isolate('n2')))).toBe(null);
    expect(worst(1, begin(1, kill('n1')), begin(2, kill('n1')))).toBe(null);
  });

  it('count a one-way isolation as cut off, but not a ring partition', () => {
    expect(worst(0, begin(1, isolate('n3')))).toContain('1 node was');
    const ring: Fault = {
      kind: 'partition',
      cut: [
        ['n1', 'n3'],
        ['n2', 'n4'],
        ['n3', 'n5'],
      ] as unknown as Link[],
    };
    expect(worst(0, begin(1, ring))).toBe(null);
  });

  it('are exceeded by overlapping clock drifts, but not by consecutive drifts', () => {
    const drift = (rate: number): Fault => ({ kind: 'clock', nodes: nodes.slice(0, 2), skew: { type: 'drift', rate } });
    expect(beyond({ maxDrift: 0.05 }, begin(1, drift(0.05)), ended(1), begin(2, drift(-0.05)))).toBe(null);
    expect(beyond({ maxDrift: 0.05 }, begin(1, drift(0.05)), begin(2, drift(0.05)))).toMatchInlineSnapshot(
      `"a clock drifted by 10.25%, and the claim assumes at most 5%"`,
    );
    expect(beyond({ maxDown: 5 }, begin(1, drift(0.5)))).toBe(null);
  });

  it('combine to the strictest limits of several claims', () => {
    expect(strictestAssumptions([{ assumes: { maxDown: 2 } }, { assumes: { maxDown: 1, maxDrift: 0.1 } }])).toEqual({
      maxDown: 1,
      maxDrift: 0.1,
    });
    expect(strictestAssumptions([{ assumes: {} }])).toEqual({ maxDown: null, maxDrift: null });
  });

  it('are never exceeded if the claim assumes nothing', () => {
    expect(worst(undefined, begin(1, kill(...nodes)))).toBe(null);
  });
});
