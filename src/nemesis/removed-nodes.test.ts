import { expect, test } from 'vitest';
import { seconds } from '../core/time.ts';
import type { Nemesis, NemesisView, PlannedFault } from './nemesis.ts';
import { run } from './testing/schedule-run.ts';

/** How often a pause and a removal met at the first node. */
function meetings(stopsRemoved: boolean): number {
  let count = 0;
  const always = (name: 'pause' | 'membership'): Nemesis => {
    const plan = ({ nodes }: NemesisView): PlannedFault => {
      const hit = nodes.slice(0, 1);
      return {
        fault: name === 'pause' ? { kind: name, nodes: hit } : { kind: name, node: hit[0]! },
        targets: '',
        nodes: hit,
      };
    };
    return { name, summary: '', needs: [name], variants: [{ name: 'first', summary: '', minimumNodes: 1, plan }] };
  };
  const active = new Set<number>();
  const { changes } = run({ nemeses: [always('pause'), always('membership')], stopAt: seconds(200), stopsRemoved });
  for (const { change, fault } of changes) {
    if (change === 'ended') active.delete(fault.id);
    else active.add(fault.id);
    if (active.size > 1) count++;
  }
  return count;
}

test('a node that is stopped while it is no member is not paused meanwhile, since nobody could prove that', () => {
  expect(meetings(false)).toBeGreaterThan(0);
  expect(meetings(true)).toBe(0);
});
