import { expect, test } from 'vitest';
import { nodeNames, type NodeId } from '../src/core/ids.ts';
import type { Inspection } from '../src/core/inspection.ts';
import type { Fault, Link } from '../src/environments/faults.ts';
import { makeView } from '../src/nemesis/testing/view.ts';
import type { NemesisView, PlannedFault } from '../src/nemesis/nemesis.ts';
import { disk } from './disk.ts';

const [n1, n2, n3] = nodeNames(3) as [NodeId, NodeId, NodeId];

const plan = (name: string, seed: number, active: readonly Fault[] = [], nodeCount = 3): PlannedFault | null =>
  disk.variants.find((it) => it.name === name)?.plan(makeView(nodeCount, { seed, active })) ?? null;

const targetsOf = (name: string, active: readonly Fault[] = [], nodeCount = 3): Set<string> =>
  new Set(Array.from({ length: 100 }, (_, seed) => plan(name, seed, active, nodeCount)?.nodes.join(' ') ?? 'nothing'));

const writeFaults = disk.variants.filter(({ kind }) => kind === undefined);
const names = writeFaults.map(({ name }) => name);

test('has the expected variants', () => {
  expect(names).toEqual(['torn', 'sync-error', 'full', 'slow', 'call', 'nearly-full']);
});

test.for(names)('%s affects one node or a minority', (name) => {
  expect(plan(name, 1)?.fault).toMatchObject({ kind: 'disk', trouble: { type: name } });
  expect(targetsOf(name)).toEqual(new Set(['n1', 'n2', 'n3']));
  expect(Math.max(...[...targetsOf(name, [], 5)].map((nodes) => nodes.split(' ').length))).toBe(2);
  expect(targetsOf(name, [], 1)).toEqual(new Set(['n1']));
});

test('a slow disk takes 20 to 500 ms per sync, which the targets report', () => {
  const texts = Array.from({ length: 100 }, (_, seed) => plan('slow', seed)?.targets.split(': ')[1]);
  expect(new Set(texts)).toEqual(new Set(['20 ms per sync', '100 ms per sync', '500 ms per sync']));
});

test.for(['torn', 'sync-error', 'full'])('%s skips nodes that may not write for a long time', (name) => {
  const cut: readonly Link[] = [
    [n1, n2],
    [n1, n3],
  ];
  expect(targetsOf(name, [{ kind: 'partition', cut }])).toEqual(new Set(['n2', 'n3']));
  expect(targetsOf(name, [{ kind: 'pause', nodes: [n3] }])).toEqual(new Set(['n1', 'n2']));
  expect(targetsOf(name, [{ kind: 'disk', nodes: [n3], trouble: { type: 'torn' } }])).toEqual(new Set(['n1', 'n2']));
  expect(targetsOf(name, [{ kind: 'kill', nodes: [n2, n3] }])).toEqual(new Set(['nothing']));
});

test.for(writeFaults)('$name skips diskless nodes', (variant) => {
  const inspections = new Map([n1, n3].map((node) => [node, { role: 'cache', diskless: true }]));
  const targets = Array.from({ length: 30 }, (_, seed) => variant.plan({ ...makeView(3, { seed }), inspections }));
  expect(new Set(targets.map((planned) => planned?.nodes.join()))).toEqual(new Set(['n2']));
});

const targetsIn = (name: string, view: (seed: number) => NemesisView): Set<string | undefined> =>
  new Set(
    Array.from({ length: 100 }, (_, seed) =>
      disk.variants
        .find((it) => it.name === name)
        ?.plan(view(seed))
        ?.nodes.join(),
    ),
  );

test.for(['torn', 'sync-error', 'full'])('%s skips nodes that have not been writing or did not respond', (name) => {
  const inspections = { n1: { role: 'replica', idleDisk: true }, n2: { role: 'replica' } };
  expect(targetsIn(name, (seed) => ({ ...makeView(3, { seed, inspections }), unresponsive: [n3] }))).toEqual(
    new Set(['n2']),
  );
});

test('a leader that cannot be replaced is the only target of its fault', () => {
  const withLeader = (leader: Inspection) =>
    [...targetsIn('torn', (seed) => makeView(5, { seed, inspections: { n1: leader } }))].filter((nodes) =>
      nodes?.includes('n1'),
    );
  expect(withLeader({ role: 'directory', leads: true })).toEqual(['n1']);
  expect(withLeader({ role: 'leader', term: 1 })).toContain('n1,n3');
});
