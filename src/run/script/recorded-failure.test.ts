import { expect, it } from 'vitest';
import type { NodeId } from '../../core/ids.ts';
import type { RoleChange } from '../../core/inspection.ts';
import { seconds } from '../../core/time.ts';
import { inject, kill, scriptOf } from '../testing/scripts.ts';
import { checkFailovers, findTimingChanges, markFailed, neededFailovers } from './recorded-failure.ts';

const plan = { systemOptions: { lease: 500, reads: 'any' }, attemptTimeout: seconds(1), operationTimeout: seconds(5) };
const script = scriptOf({ actions: [inject(1, 1, kill('n3'))] });

const take = (at: number, role: string, ...nodes: string[]): RoleChange[] =>
  nodes.map((node) => ({ at, node: node as NodeId, role }));

it('a role must fail over again only if a fault disabled the one node that had it', () => {
  const chain = [...take(0, 'leader', 'n1'), ...take(0, 'middle', 'n2'), ...take(0, 'tail', 'n3')];
  const runs = [
    [...chain, ...take(9e9, 'tail', 'n2')],
    [...take(0, 'leader', 'n3'), ...take(9e9, 'leader', 'n1')],
    [...chain, ...take(9e9, 'leader', 'n2')],
    [...take(0, 'follower', 'n2', 'n3'), ...take(9e9, 'follower', 'n1')],
  ];
  const marked = runs.map((roles) => markFailed(script, plan, roles));
  expect(marked.map(neededFailovers)).toEqual([['tail'], ['leader'], [], []]);
  expect(runs.map((roles) => checkFailovers(marked[0], roles).hadFailover)).toEqual([true, false, false, false]);
});

it('a changed number is a change of timing, but another design or a new option is not', () => {
  const changed = { ...plan, systemOptions: { lease: 900, reads: 'tail', batch: 3 } };
  expect(findTimingChanges(markFailed(script, plan, []), changed)).toEqual(['lease is 900 instead of 500']);
});
