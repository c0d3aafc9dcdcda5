import { expect, test } from 'vitest';
import { type NodeId, nodeNames } from '../core/ids.ts';
import { seeded } from '../core/random.ts';
import { ShiftClients } from './shift-clients.ts';
import { Sightings } from './shift-sightings.ts';
import { drawShiftStyle } from './shift-style.ts';
import { follower, leader } from './testing/view.ts';

const nodes = nodeNames(3);
const [n1, n2, n3] = nodes as [NodeId, NodeId, NodeId];

/** The reads after a write at n2, which has replaced n1 as the leader. */
function witnesses(away: readonly NodeId[], then: (sightings: Sightings) => void = () => {}): readonly string[] {
  const sightings = new Sightings(nodes);
  sightings.see(n1, leader(1));
  sightings.see(n2, leader(2));
  sightings.see(n3, follower);
  then(sightings);
  const style = { ...drawShiftStyle('led', seeded(1)), looks: 0 };
  const calls: string[] = [];
  new ShiftClients(sightings, () => away, style, seeded(1)).witness(
    { summon: (node, purpose, key) => void calls.push(`${node} ${purpose} ${key}`) },
    { f: 'write', key: 'k7', node: n2, result: 'changed' },
  );
  return calls;
}

test('a write is read at a leader that was replaced, for as long as it believes that it leads', () => {
  expect(witnesses([n1])).toEqual(['n1 look k7']);
  expect(witnesses([n1], (sightings) => sightings.see(n1, follower))).toEqual([]);
  expect(witnesses([n1], (sightings) => sightings.forget(n1))).toEqual([]);
});

test('a node that is away is asked only if its role has answered reads', () => {
  expect(witnesses([n3])).toEqual(['n1 look k7']);
  expect(witnesses([n3], (sightings) => sightings.noteRead(n3))).toEqual(['n1 look k7', 'n3 look k7']);
});
