/** Packet faults that the engine's kernel supports are confirmed. Others are rejected before the run starts. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { NodeId } from '../../src/core/ids.ts';
import { nodeNames } from '../../src/core/ids.ts';
import { milliseconds } from '../../src/core/time.ts';
import { openDocker } from '../../src/environments/docker/docker.ts';
import type { Environment } from '../../src/environments/environment.ts';
import type { Fault, PacketInterference } from '../../src/environments/faults.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { failed, ok, type TestCluster, clusterFixture } from '../contract/test-cluster.ts';
import { TempProject } from '../integration/temp-project.ts';
import { ledgerNode } from '../local/programs.ts';
import { engine, whyNoEngine } from './engine.ts';

const [n1, n2, n3] = nodeNames(3) as [NodeId, NodeId, NodeId];

const environment = (
  engine === null ? null : await openDocker(engine, ledgerNode, { tryPackets: true })
) as Environment;
let project: TempProject;
beforeAll(() => {
  project = new TempProject();
});
afterAll(() => project[Symbol.dispose]());

const { deploy, run } = clusterFixture(() => environment);

/** Returns a packet fault on the link from n1 to n2 only. */
const packetFault = (how: PacketInterference): Fault => ({ kind: 'packets', links: [[n1, n2]], weather: how });

/** Makes n1 broadcast a note of `length` characters, and returns the nodes that have it after `within` milliseconds. */
async function reached(testCluster: TestCluster, length: number, within: number): Promise<readonly NodeId[]> {
  const text = `${length} ${'x'.repeat(length)}`;
  await testCluster.request(n1, { type: 'note', text });
  await testCluster.sleep(within);
  const has = async (node: NodeId): Promise<boolean> => {
    const { notes } = (await testCluster.request(node, { type: 'notes' })) as { notes: readonly string[] };
    return notes.includes(`${n1} ${text}`);
  };
  return [...((await has(n2)) ? [n2] : []), ...((await has(n3)) ? [n3] : [])];
}

describe('packets between containers', needs(whyNoEngine), () => {
  test('a rate limit is confirmed, throttles only its own link, and heals', async () => {
    expect(environment.faults.has('packets')).toBe(true);
    await run(await deploy(), async (testCluster) => {
      await testCluster.connected();
      expect(await reached(testCluster, 40_000, 200)).toEqual([n2, n3]);
      const { id, result } = await testCluster.inject(packetFault({ type: 'rate', bytesPerSecond: 20_000 }));
      expect(result).toEqual(ok(/n1>n2 took (?:\d{3} ms|[\d.]+ s).* \d{4,5} bytes/));
      expect(await reached(testCluster, 40_001, 200)).toEqual([n3]);
      expect(await testCluster.reachedFrom(n2)).toEqual([n1, n3]);
      expect(await testCluster.heal(id)).toEqual(ok(/n1>n2 took [\d.]+ ms/));
      await testCluster.connected();
      expect(await reached(testCluster, 40_002, 200)).toEqual([n2, n3]);
    });
  });

  test('a rate limit on a busy link is confirmed by its throughput', async () => {
    await run(await deploy(), async (testCluster) => {
      await testCluster.connected();
      const injected = testCluster.inject(packetFault({ type: 'rate', bytesPerSecond: 20_000 }));
      for (let length = 40_003; length < 40_015; length++) await reached(testCluster, length, 50);
      const { id, result } = await injected;
      expect(result).toMatchObject({ ok: true });
      expect(await testCluster.heal(id)).toMatchObject({ ok: true });
    });
  });

  test('a rate limit on a cut link is confirmed once the partition heals', async () => {
    await run(await deploy(), async (testCluster) => {
      await testCluster.connected();
      const cut = await testCluster.inject({ kind: 'partition', cut: [[n1, n2]] });
      const injected = testCluster.inject(packetFault({ type: 'rate', bytesPerSecond: 20_000 }));
      await testCluster.sleep(1_000);
      expect(await testCluster.heal(cut.id)).toMatchObject({ ok: true });
      const { id, result } = await injected;
      expect(result).toEqual(ok(/over n1>n2 took/));
      expect(await testCluster.heal(id)).toMatchObject({ ok: true });
    });
  });

  const why = engine === null ? undefined : environment.limitations?.get('packets:delay');
  if (why === undefined)
    test('a delay and its healing are confirmed', async () => {
      await run(await deploy(), async (testCluster) => {
        await testCluster.connected();
        const delay = { type: 'delay', delay: milliseconds(200), jitter: milliseconds(20) } as const;
        const { id, result } = await testCluster.inject(packetFault(delay));
        expect(result).toEqual(ok(/n1>n2 took [2-4]\d\d ms$/));
        expect(await testCluster.heal(id)).toMatchObject({ ok: true });
      });
    });
  else
    test('a delay is rejected with the reason if the kernel lacks netem', async () => {
      const { code, err } = await project.harness(
        ...'test --env docker --system raft --nemesis packets:delay --seed 1'.split(' '),
      );
      expect({ code, err }).toEqual({ code: 254, err: why });
    });

  test('a schedule of packet faults runs without --nemesis', async () => {
    const flags = 'test --env docker --system raft --node-count 3 --time-limit 4 --seed 1'.split(' ');
    await project.harness(...flags, '--nemesis', 'packets:rate', '--nemesis-interval', '1');
    const { out, err } = await project.harness(...flags, '--schedule', 'store/latest/schedule.json');
    expect(out + err).toMatch(/faults: \d injected.*packets (?:once|\d times)/);
  });

  test.each(['loss', 'duplicate', 'reorder', 'hold'])('packets:%s is rejected with the reason', async (name) => {
    const { code, out, err } = await project.harness(
      ...`test --env docker --system raft --nemesis packets:${name}`.split(' '),
    );
    expect({ code, out }).toEqual({ code: 254, out: '' });
    expect(err).toContain(`packets:${name}`);
    expect(err).toContain('Use --env sim.');
  });

  test('injecting an unsupported packet fault fails with the reason', async () => {
    await run(await deploy({ count: 2 }), async (testCluster) => {
      const { result } = await testCluster.inject(packetFault({ type: 'loss', share: 0.5 }));
      expect(result).toEqual(failed(/only delays and rate limits/));
    });
  });
});
