import { expect, test } from 'vitest';
import { type NodeId, nodeNames } from '../core/ids.ts';
import { nanoseconds } from '../core/time.ts';
import { calls } from './calls.ts';
import { sequence, limit } from './combinators.ts';
import { finalReads, type FinalReadsPlan } from './final-reads.ts';
import type { Generator } from './generator.ts';
import { homeOf } from './interpreter.ts';
import { keyName } from './key-rotation.ts';
import { fail, invoked, ok, play, type PlayOptions } from './testing/play.ts';

/** Writes each of k1 to k`count` once. */
const writes = (count: number): Generator =>
  sequence(
    ...Array.from({ length: count }, (_, index) =>
      limit(
        1,
        calls(() => ({ f: 'write', key: keyName(index + 1), value: 1 })),
      ),
    ),
  );

const nodes = nodeNames(3);

/** Returns the keys read at each node, in order. */
function readAt(keys: number, plan: FinalReadsPlan, options: Partial<PlayOptions> = {}): ReadonlyMap<NodeId, string[]> {
  const events = invoked(
    play({ main: writes(keys), final: finalReads(plan), nodeCount: 3, concurrency: 6, ...options }),
  ).filter(({ phase }) => phase === 'final');
  for (const { call } of events) expect(call).toEqual({ f: 'read', key: call.key, value: null });
  return new Map(
    nodes.map((node) => [
      node,
      events.filter(({ process }) => homeOf(process, nodes) === node).map(({ call }) => call.key),
    ]),
  );
}

test('the newest keys and the same sample are read at every node, and every key is read at least once', () => {
  const byNode = readAt(20, { newest: 4, sample: 3, repeats: 0 });

  const everywhere = (byNode.get(nodes[0] as NodeId) ?? []).filter((key) =>
    nodes.every((node) => byNode.get(node)?.includes(key)),
  );
  expect(everywhere).toHaveLength(7);
  for (const keys of byNode.values()) expect(keys).toEqual(expect.arrayContaining(['k17', 'k18', 'k19', 'k20']));
  const all = [...byNode.values()].flat();
  expect(all).toHaveLength(3 * 7 + 13);
  expect(new Set(all).size).toBe(20);
});

test('with few keys, each key is read once at every node', () => {
  const byNode = readAt(2, { newest: 4, sample: 3, repeats: 0 });

  for (const keys of byNode.values()) expect(keys).toEqual(['k1', 'k2']);
});

test('without keys there is nothing to read', () => {
  expect([...readAt(0, { newest: 4, sample: 3, repeats: 0 }).values()].flat()).toEqual([]);
});

test("a failed read is retried at the same node until that node's retry budget is used up", () => {
  const byNode = readAt(
    2,
    { newest: 4, sample: 0, repeats: 3 },
    {
      latency: (_, random) => nanoseconds(1 + random.below(9)),
      answer: (call, process) => (call.f === 'read' && homeOf(process, nodes) === 'n2' ? fail : ok(1)),
    },
  );

  expect(nodes.map((node) => byNode.get(node)?.length)).toEqual([2, 5, 2]);
});
