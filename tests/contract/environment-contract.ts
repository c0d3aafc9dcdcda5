/** The contract that every environment must satisfy. */
import { describe, expect, test } from 'vitest';
import type { NodeId } from '../../src/core/ids.ts';
import { nodeId, nodeNames } from '../../src/core/ids.ts';
import { milliseconds } from '../../src/core/time.ts';
import type { Cluster, Environment } from '../../src/environments/environment.ts';
import type { Link } from '../../src/environments/faults.ts';
import { ok, clusterFixture } from './test-cluster.ts';

const [n1, n2, n3] = nodeNames(3) as [NodeId, NodeId, NodeId];

export function environmentContract(name: string, environment: () => Environment): void {
  const { deploy, run } = clusterFixture(environment);

  describe(`the ${name} environment`, () => {
    test('every node responds, stores values and can be inspected', async () => {
      await run(await deploy(), async (driver) => {
        for (const node of [n1, n2, n3]) {
          expect(await driver.inspect(node)).toEqual({ ok: true, value: { role: 'ledger', life: 1, entries: 0 } });
          expect(await driver.request(node, { type: 'enter', key: 'k', value: 7 })).toMatchObject({ type: 'enter_ok' });
          expect(await driver.peek(node, 'k')).toEqual({ ok: true, value: 7 });
          expect(await driver.peek(node, 'nobody wrote it')).toEqual({ ok: true, value: null });
        }
      });
    });

    test('messages reach every other node, and a one-way cut blocks only that direction', async () => {
      await run(await deploy(), async (driver) => {
        await driver.connected();
        const { id, result } = await driver.inject({ kind: 'partition', cut: [[n1, n2]] });
        expect(result).toEqual(ok(/^1 of 1 cut links dropped .*; 5 of 5 open links delivered/));
        expect(await driver.reachedFrom(n1)).toEqual([n3]);
        expect(await driver.reachedFrom(n2)).toEqual([n1, n3]);
        expect(await driver.heal(id)).toEqual(ok(/^1 of 1 links deliver again/));
        expect(await driver.reachedFrom(n1)).toEqual([n2, n3]);
      });
    });

    test('a link stays cut until both of two overlapping partitions are healed', async () => {
      await run(await deploy(), async (driver) => {
        await driver.connected();
        const isolate = (node: NodeId, others: readonly NodeId[]): readonly Link[] =>
          others.flatMap((other): Link[] => [
            [node, other],
            [other, node],
          ]);
        const first = await driver.inject({ kind: 'partition', cut: isolate(n1, [n2, n3]) });
        const second = await driver.inject({ kind: 'partition', cut: isolate(n2, [n1, n3]) });
        expect([first.result.ok, second.result.ok]).toEqual([true, true]);
        await driver.heal(first.id);
        expect(await driver.reachedFrom(n1)).toEqual([n3]);
        await driver.heal(second.id);
        expect(await driver.reachedFrom(n1)).toEqual([n2, n3]);
      });
    });

    test('a killed node refuses requests, and restarts with its durable state and a new random stream', async () => {
      await run(await deploy(), async (driver) => {
        await driver.request(n2, { type: 'enter', key: 'k', value: 'kept' });
        const before = await driver.request(n2, { type: 'drawn' });
        const { id, result } = await driver.inject({ kind: 'kill', nodes: [n2] });
        expect(result).toEqual(ok(/n2/));
        expect(await driver.request(n2, { type: 'drawn' })).toBe('undeliverable before');
        expect(await driver.inspect(n2)).toMatchObject({ ok: false });
        expect(await driver.heal(id)).toEqual(ok(/n2/));
        expect(await driver.peek(n2, 'k')).toEqual({ ok: true, value: 'kept' });
        const after = await driver.request(n2, { type: 'drawn' });
        expect(before).toMatchObject({ life: 1 });
        expect(after).toMatchObject({ life: 2 });
        expect((after as { drawn: number }).drawn).not.toBe((before as { drawn: number }).drawn);
      });
    });

    test('a request that is in progress when its node is killed has an unknown outcome', async () => {
      await run(await deploy(), async (driver) => {
        const open = driver.request(n3, { type: 'never' });
        await driver.sleep(50);
        const { id } = await driver.inject({ kind: 'kill', nodes: [n3] });
        expect(await open).toBe('undeliverable after');
        await driver.heal(id);
      });
    });

    test('a node killed by two faults restarts when both are healed', async () => {
      await run(await deploy(), async (driver) => {
        const first = await driver.inject({ kind: 'kill', nodes: [n1, n2] });
        const second = await driver.inject({ kind: 'kill', nodes: [n2] });
        await driver.heal(first.id);
        expect(await driver.inspect(n1)).toMatchObject({ ok: true });
        expect(await driver.inspect(n2)).toMatchObject({ ok: false });
        await driver.heal(second.id);
        expect(await driver.inspect(n2)).toMatchObject({ ok: true });
      });
    });

    test('a paused node is silent, and responds to pending requests when it resumes', async () => {
      await run(await deploy(), async (driver) => {
        await driver.request(n1, { type: 'drawn' });
        const { id, result } = await driver.inject({ kind: 'pause', nodes: [n1] });
        expect(result).toEqual(ok(/n1/));
        const sent = driver.request(n1, { type: 'drawn' }, 10_000);
        expect(await driver.request(n1, { type: 'drawn' }, 200)).toBe('silence');
        expect(await driver.heal(id)).toEqual(ok(/n1/));
        expect(await sent).toMatchObject({ type: 'drawn_ok', life: 1 });
      });
    });

    test('a node that is killed while paused is still paused after its restart', async () => {
      await run(await deploy(), async (driver) => {
        const pause = await driver.inject({ kind: 'pause', nodes: [n1] });
        const kill = await driver.inject({ kind: 'kill', nodes: [n1] });
        await driver.heal(kill.id);
        expect(await driver.request(n1, { type: 'drawn' }, 200)).toBe('silence');
        expect(await driver.heal(pause.id)).toEqual(ok(/n1/));
        expect(await driver.request(n1, { type: 'drawn' })).toMatchObject({ life: 2 });
      });
    });

    test('a timer never fires early', async () => {
      await run(await deploy(), async (driver) => {
        const sent = driver.cluster.world.now();
        expect(await driver.request(n1, { type: 'alarm', after: 40 })).toMatchObject({ type: 'alarm_ok' });
        expect(driver.cluster.world.now() - sent).toBeGreaterThanOrEqual(milliseconds(40));
      });
    });

    test('an exception in a step is a finding for that node, and the other nodes keep running', async () => {
      const cluster = await deploy();
      await run(cluster, async (driver) => {
        expect(await driver.request(n2, { type: 'break' })).toBe('undeliverable after');
        expect(await driver.request(n1, { type: 'drawn' })).toMatchObject({ type: 'drawn_ok' });
      });
      expect(cluster.findings()).toMatchObject([{ kind: 'crash', node: n2 }]);
      // Accept .js as well as .ts, because only the first compiled file in the test image has a source map.
      expect(cluster.findings()[0]?.text).toMatch(
        /^the ledger was asked to break \(tests\/fixtures\/ledger\.[jt]s:\d+:\d+\)$/m,
      );
    });

    test('an exception at startup is a finding for that node, and the other nodes serve', async () => {
      const cluster = await deploy({ values: { unfit: n2 } });
      await run(cluster, async (driver) => {
        expect(await driver.request(n1, { type: 'drawn' })).toMatchObject({ type: 'drawn_ok' });
        expect(await driver.inspect(n2)).toMatchObject({ ok: false });
      });
      expect(cluster.findings()).toMatchObject([{ kind: 'crash', node: n2 }]);
      expect(cluster.findings()[0]?.text).toMatch(
        /^the ledger was asked not to start \(tests\/fixtures\/ledger\.[jt]s:/,
      );
    });

    test('random draws differ between nodes, and between seeds', async () => {
      const drawn = async (cluster: Cluster, node: NodeId): Promise<number> => {
        let value = 0;
        await run(cluster, async (driver) => {
          value = ((await driver.request(node, { type: 'drawn' })) as { drawn: number }).drawn;
        });
        return value;
      };
      const one = await deploy();
      const all = [await drawn(one, n1), await drawn(one, n2), await drawn(await deploy({ seed: 2 }), n1)];
      expect(new Set(all).size).toBe(3);
      expect(await drawn(await deploy(), n1)).toBe(all[0]);
    });

    test('a fault on an unknown node fails without side effects', async () => {
      await run(await deploy(), async (driver) => {
        const { result } = await driver.inject({ kind: 'kill', nodes: [nodeId('n9')] });
        expect(result).toMatchObject({ ok: false, error: expect.stringContaining('n9') as unknown });
        expect(await driver.inspect(n1)).toMatchObject({ ok: true });
      });
    });
  });
}
