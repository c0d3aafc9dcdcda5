import { expect, test } from 'vitest';
import { nodeNames } from '../../src/core/ids.ts';
import { pbft } from './system.ts';

const claims = (nodes: number, values = {}) => pbft.claims({ bug: null, values }, nodeNames(nodes));

test.each([
  { nodes: 4, f: 1, quorum: 3 },
  { nodes: 5, f: 1, quorum: 4 },
  { nodes: 6, f: 1, quorum: 4 },
  { nodes: 7, f: 2, quorum: 5 },
])('$nodes replicas tolerate $f, and are live with $quorum', ({ nodes, f, quorum }) => {
  const [claim] = claims(nodes, { byzantine: f });
  expect([quorum - 1, quorum].map((count) => claim?.live(nodeNames(count), nodeNames(nodes)))).toEqual([
    [],
    pbft.operations,
  ]);
  expect(claims(nodes, { byzantine: f + 1 })).toEqual([]);
});

test.each([
  [3, {}, 'at least 4 nodes'],
  [4, { byzantine: 4 }, 'byzantine must be less'],
  [4, { viewTimeout: 100 }, 'statusInterval must be shorter'],
])('%i nodes with %j are rejected', (nodes, values, text) => {
  expect(() => claims(nodes, values)).toThrow(text);
});

test.each([
  { views: [2, 2, 3], active: 2, summary: undefined },
  { views: [2, 3, 3], active: 1, summary: '2 correct replicas are changing views' },
  { views: [2, 2, 3], active: 3, summary: 'the correct replicas are in different views' },
])('atRest reports $summary for views $views, of which $active are active', ({ views, active, summary }) => {
  const inspections = new Map(
    nodeNames(3).map((node, index) => [node, { role: 'backup', term: views[index] ?? 0, active: index < active }]),
  );
  expect(pbft.atRest?.(inspections, { bug: null, values: {} })?.summary).toBe(summary);
});

test('two Byzantine replicas are the likely cause of a violation among 6 replicas, but not among 7', () => {
  const violation = { model: 'linearizable', functions: ['read'], faults: [], failover: false };
  const hint = (nodes: number) =>
    pbft.likelyCause?.(violation, { bug: null, values: { byzantine: 2 } }, nodeNames(nodes));
  expect([hint(6), hint(7)]).toEqual([expect.stringContaining('more than f Byzantine'), undefined]);
});
