/** The contract that every environment must satisfy. */
import { describe, expect, test } from 'vitest';
import type { NodeId } from '../../src/core/ids.ts';
import { nodeId, nodeNames } from '../../src/core/ids.ts';
import { milliseconds } from '../../src/core/time.ts';
import type { Cluster, Environment } from '../../src/environments/environment.ts';
import type { Link } from '../../src/environments/faults.ts';
import { ok, clusterFixture } from './stage.ts';

const [n1, n2, n3] = nodeNames(3) as [NodeId, NodeId, NodeId];

export function environmentContract(name: string, environment: () => Environment): void {
  const { deploy, run: play } = clusterFixture(environment);

  describe(`the ${name} environment`, () => {
    test('every node responds, stores values and can be inspected', async () => {
      await play(await deploy(), async (stage) => {
        for (const node of [n1, n2, n3]) {
          expect(await stage.inspect(node)).toEqual({ ok: true, value: { role: 'ledger', life: 1, entries: 0 } });
          expect(await stage.request(node, { type: 'enter', key: 'k', value: 7 })).toMatchObject({ type: 'enter_ok' });
          expect(await stage.peek(node, 'k')).toEqual({ ok: true, value: 7 });
          expect(await stage.peek(node, 'nobody wrote it')).toEqual({ ok: true, value: null });
        }
      });
    });

    test('messages reach every other node, and a one-way cut blocks only that direction', async () => {
      await play(await deploy(), async (stage) => {
        await stage.connected();
        const { id, answer } = await stage.inject({ kind: 'partition', cut: [[n1, n2]] });
        expect(answer).toEqual(ok(/^1 of 1 cut links dropped .*; 5 of 5 open links delivered/));
        expect(await stage.reachedFrom(n1)).toEqual([n3]);
        expect(await stage.reachedFrom(n2)).toEqual([n1, n3]);
        expect(await stage.heal(id)).toEqual(ok(/^1 of 1 links deliver again/));
        expect(await stage.reachedFrom(n1)).toEqual([n2, n3]);
      });
    });

    test('a link stays cut until both of two overlapping partitions are healed', async () => {
      await play(await deploy(), async (stage) => {
        await stage.connected();
        const isolate = (node: NodeId, others: readonly NodeId[]): readonly Link[] =>
          others.flatMap((other): Link[] => [
            [node, other],
            [other, node],
          ]);
        const first = await stage.inject({ kind: 'partition', cut: isolate(n1, [n2, n3]) });
        const second = await stage.inject({ kind: 'partition', cut: isolate(n2, [n1, n3]) });
        expect([first.answer.ok, second.answer.ok]).toEqual([true, true]);
        await stage.heal(first.id);
        expect(await stage.reachedFrom(n1)).toEqual([n3]);
        await stage.heal(second.id);
        expect(await stage.reachedFrom(n1)).toEqual([n2, n3]);
      });
    });

    test('a killed node refuses requests, and restarts with its durable state and a new random stream', async () => {
      await play(await deploy(), async (stage) => {
        await stage.request(n2, { type: 'enter', key: 'k', value: 'kept' });
        const before = await stage.request(n2, { type: 'drawn' });
        const { id, answer } = await stage.inject({ kind: 'kill', nodes: [n2] });
        expect(answer).toEqual(ok(/n2/));
        expect(await stage.request(n2, { type: 'drawn' })).toBe('undeliverable before');
        expect(await stage.inspect(n2)).toMatchObject({ ok: false });
        expect(await stage.heal(id)).toEqual(ok(/n2/));
        expect(await stage.peek(n2, 'k')).toEqual({ ok: true, value: 'kept' });
        const after = await stage.request(n2, { type: 'drawn' });
        expect(before).toMatchObject({ life: 1 });
        expect(after).toMatchObject({ life: 2 });
        expect((after as { drawn: number }).drawn).not.toBe((before as { drawn: number }).drawn);
      });
    });

    test('a request that is in progress when its node is killed has an unknown outcome', async () => {
      await play(await deploy(), async (stage) => {
        const open = stage.request(n3, { type: 'never' });
        await stage.sleep(50);
        const { id } = await stage.inject({ kind: 'kill', nodes: [n3] });
        expect(await open).toBe('undeliverable after');
        await stage.heal(id);
      });
    });

    test('a node killed by two faults restarts when both are healed', async () => {
      await play(await deploy(), async (stage) => {
        const first = await stage.inject({ kind: 'kill', nodes: [n1, n2] });
        const second = await stage.inject({ kind: 'kill', nodes: [n2] });
        await stage.heal(first.id);
        expect(await stage.inspect(n1)).toMatchObject({ ok: true });
        expect(await stage.inspect(n2)).toMatchObject({ ok: false });
        await stage.heal(second.id);
        expect(await stage.inspect(n2)).toMatchObject({ ok: true });
      });
    });

    test('a paused node is silent, and responds to pending requests when it resumes', async () => {
      await play(await deploy(), async (stage) => {
        await stage.request(n1, { type: 'drawn' });
        const { id, answer } = await stage.inject({ kind: 'pause', nodes: [n1] });
        expect(answer).toEqual(ok(/n1/));
        const sent = stage.request(n1, { type: 'drawn' }, 10_000);
        expect(await stage.request(n1, { type: 'drawn' }, 200)).toBe('silence');
        expect(await stage.heal(id)).toEqual(ok(/n1/));
        expect(await sent).toMatchObject({ type: 'drawn_ok', life: 1 });
      });
    });

    test('a node that is killed while paused is still paused after its restart', async () => {
      await play(await deploy(), async (stage) => {
        const pause = await stage.inject({ kind: 'pause', nodes: [n1] });
        const kill = await stage.inject({ kind: 'kill', nodes: [n1] });
        await stage.heal(kill.id);
        expect(await stage.request(n1, { type: 'drawn' }, 200)).toBe('silence');
        expect(await stage.heal(pause.id)).toEqual(ok(/n1/));
        expect(await stage.request(n1, { type: 'drawn' })).toMatchObject({ life: 2 });
      });
    });

    test('a timer never fires early', async () => {
      await play(await deploy(), async (stage) => {
        const sent = stage.cluster.world.now();
        expect(await stage.request(n1, { type: 'alarm', after: 40 })).toMatchObject({ type: 'alarm_ok' });
        expect(stage.cluster.world.now() - sent).toBeGreaterThanOrEqual(milliseconds(40));
      });
    });

    test('an exception in a step is a finding for that node, and the other nodes keep running', async () => {
      const cluster = await deploy();
      await play(cluster, async (stage) => {
        expect(await stage.request(n2, { type: 'break' })).toBe('undeliverable after');
        expect(await stage.request(n1, { type: 'drawn' })).toMatchObject({ type: 'drawn_ok' });
      });
      expect(cluster.findings()).toMatchObject([{ kind: 'crash', node: n2 }]);
      // The test image contains several compiled files, and only the first has a source map.
      expect(cluster.findings()[0]?.text).toMatch(
        /^the ledger was asked to break \(tests\/fixtures\/ledger\.[jt]s:\d+:\d+\)$/m,
      );
    });

    test('an exception at startup is a finding for that node, and the other nodes serve', async () => {
      const cluster = await deploy({ values: { unfit: n2 } });
      await play(cluster, async (stage) => {
        expect(await stage.request(n1, { type: 'drawn' })).toMatchObject({ type: 'drawn_ok' });
        expect(await stage.inspect(n2)).toMatchObject({ ok: false });
      });
      expect(cluster.findings()).toMatchObject([{ kind: 'crash', node: n2 }]);
      expect(cluster.findings()[0]?.text).toMatch(
        /^the ledger was asked not to start \(tests\/fixtures\/ledger\.[jt]s:/,
      );
    });

    test('random draws differ between nodes, and between seeds', async () => {
      const drawn = async (cluster: Cluster, node: NodeId): Promise<number> => {
        let value = 0;
        await play(cluster, async (stage) => {
          value = ((await stage.request(node, { type: 'drawn' })) as { drawn: number }).drawn;
        });
        return value;
      };
      const one = await deploy();
      const all = [await drawn(one, n1), await drawn(one, n2), await drawn(await deploy({ seed: 2 }), n1)];
      expect(new Set(all).size).toBe(3);
      expect(await drawn(await deploy(), n1)).toBe(all[0]);
    });

    test('a fault on an unknown node fails without side effects', async () => {
      await play(await deploy(), async (stage) => {
        const { answer } = await stage.inject({ kind: 'kill', nodes: [nodeId('n9')] });
        expect(answer).toMatchObject({ ok: false, error: expect.stringContaining('n9') as unknown });
        expect(await stage.inspect(n1)).toMatchObject({ ok: true });
      });
    });
  });
}
