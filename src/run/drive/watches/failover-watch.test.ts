import { expect, test } from 'vitest';
import { type NodeId, nodeNames } from '../../../core/ids.ts';
import type { Inspection } from '../../../core/inspection.ts';
import { instant } from '../../../core/time.ts';
import { FailoverWatch } from './failover-watch.ts';

const [n1, n2, n3] = nodeNames(3) as [NodeId, NodeId, NodeId];
const leader = (term: number): Inspection => ({ role: 'leader', term });
const shardLeader = (name: string): Inspection => ({ role: 'leader', groups: [{ name, leads: true }] });

test.each([
  ['a deposed leader', leader(2), leader(1), leader(3)],
  ['the leader of another group', shardLeader('a'), shardLeader('b'), shardLeader('a')],
])('%s does not end a failover', (_title, lost, other, successor) => {
  const watch = new FailoverWatch();
  watch.inspected(n1, lost);
  watch.inspected(n2, other);
  const failover = watch.expect(instant(0), [n2, n3]);
  expect(failover && watch.isOver(failover)).toBe(false);
  watch.inspected(n3, successor);
  expect(failover && watch.isOver(failover)).toBe(true);
});

test('a fault that spares the leader causes no failover', () => {
  const watch = new FailoverWatch();
  watch.inspected(n1, leader(1));
  expect(watch.expect(instant(0), [n1, n2])).toBeNull();
});
