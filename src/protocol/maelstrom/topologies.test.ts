import { describe, expect, it } from 'vitest';
import { nodeId } from '../../core/ids.ts';
import { type TopologyName, buildTopology, topologyNames } from './topologies.ts';

const build = (name: TopologyName, count: number) =>
  buildTopology(
    name,
    Array.from({ length: count }, (_, index) => nodeId(String.fromCodePoint(97 + index))),
  );

describe('buildTopology', () => {
  // The neighbours are in Maelstrom's order: below, above, right and left in a grid, and the parent first in a tree.
  it.each<[TopologyName, number, string]>([
    ['grid', 5, 'a:db b:eca c:b d:ae e:bd'],
    ['grid', 9, 'a:db b:eca c:fb d:gae e:hbfd f:ice g:dh h:eig i:fh'],
    ['line', 4, 'a:b b:ac c:bd d:c'],
    ['total', 3, 'a:bc b:ac c:ab'],
    ['tree', 6, 'a:bc b:ade c:af d:b e:b f:c'],
    ['tree2', 6, 'a:bc b:ade c:af d:b e:b f:c'],
    ['tree3', 8, 'a:bcd b:aefg c:ah d:a e:b f:b g:b h:c'],
    ['tree4', 7, 'a:bcde b:afg c:a d:a e:a f:b g:b'],
  ])("builds Maelstrom's %s of %i nodes", (name, count, expected) => {
    const entries = Object.entries(build(name, count)).map(([node, neighbours]) => `${node}:${neighbours.join('')}`);
    expect(entries.join(' ')).toBe(expected);
  });

  it.each(topologyNames)('connects every cluster with symmetric links in a %s', (name) => {
    for (let count = 1; count <= 26; count++) {
      const topology = build(name, count);
      const reached = new Set(['a']);
      for (const node of reached)
        for (const neighbour of topology[node] ?? []) {
          expect(neighbour !== node && topology[neighbour]?.includes(nodeId(node))).toBe(true);
          reached.add(neighbour);
        }
      expect(reached.size).toBe(count);
    }
  });
});
