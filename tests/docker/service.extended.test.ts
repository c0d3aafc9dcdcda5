/** Tests a third-party program in its own image, with the same deployment, faults and checks as built-in systems. */
import { copyFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { type NodeId, nodeNames } from '../../src/core/ids.ts';
import { UsageError } from '../../src/core/errors.ts';
import type { DockerCluster } from '../../src/environments/docker/docker-cluster.ts';
import { openDocker } from '../../src/environments/docker/docker.ts';
import { type Engine, whyNoLimit } from '../../src/environments/container-engine/engine.ts';
import { findProgram, withLibraries } from '../../src/environments/docker/images/host-programs.ts';
import type { Cluster, Environment } from '../../src/environments/environment.ts';
import type { Link } from '../../src/environments/faults.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { expand } from '../../src/run/plan/expand.ts';
import { defaultCheckLimits } from '../../src/run/judge/models/model-reports.ts';
import { run } from '../../src/run/run.ts';
import { catalogue } from '../../src/catalogue/built-in.ts';
import { redisIn } from '../fixtures/redis.ts';
import { TestCluster } from '../contract/test-cluster.ts';
import { ledgerNode } from '../local/programs.ts';
import { engine as possibleEngine, ledgers, whyNoEngine } from './engine.ts';
import { failuresOf } from '../../src/environments/testing/failures.ts';

const engine = possibleEngine as Engine;
const whyNoMemoryLimit = possibleEngine && (await whyNoLimit(possibleEngine, 'memory'));
const redisServer = await findProgram('redis-server');
if (redisServer === null)
  process.stderr.write(
    'Skipping the container service tests: redis-server is not installed. Run: apt-get install redis-server\n',
  );

const image = `harness-test-redis:${process.pid}`;
const system = redisIn(image);
const environment = ledgers as Environment;

/** Builds an image FROM scratch with this machine's redis-server and its libraries. */
beforeAll(async () => {
  if (possibleEngine === null || redisServer === null) return;
  const folder = mkdtempSync(join(tmpdir(), 'redis-'));
  try {
    for (const entry of await withLibraries([redisServer])) {
      if (entry.kind !== 'copy') continue;
      const target = join(folder, entry.from === redisServer ? '/usr/bin/redis-server' : entry.from);
      mkdirSync(dirname(target), { recursive: true });
      copyFileSync(entry.from, target);
    }
    const archive = join(folder, '..', `${process.pid}-redis.tar`);
    await execa('tar', ['-C', folder, '-cf', archive, '.']);
    const imported = await engine.docker.importImage(archive, { repo: image });
    await new Promise((resolve) => imported.on('end', resolve).resume());
    rmSync(archive);
  } finally {
    rmSync(folder, { recursive: true });
  }
});
afterAll(async () => {
  await engine?.docker
    .getImage(image)
    .remove({ force: true })
    .catch(() => null);
});

let cluster: Cluster | null = null;
afterEach(async () => {
  await cluster?.[Symbol.asyncDispose]();
  cluster = null;
});

const deploy = async (of = system, nodeCount = 1, within = environment): Promise<TestCluster> => {
  const options = { bug: null, values: {} };
  const deployment = { system: of, options, bug: null, nodes: nodeNames(nodeCount), seed: 1, directory: null };
  cluster = await within.deploy(deployment, new AbortController().signal);
  return new TestCluster(cluster);
};

/** Returns the command line of a process, or an empty string if it does not run on this machine. */
const readCommandLine = (pid: number): string => {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8');
  } catch {
    return '';
  }
};

describe(
  'a service in a container',
  needs(whyNoEngine ?? (redisServer === null ? 'redis-server is not installed.' : null)),
  () => {
    const [n1] = nodeNames(1) as [ReturnType<typeof nodeNames>[number]];

    test('speaks its own protocol, and keeps acknowledged writes after a kill', async () => {
      const testCluster = await deploy();
      expect(await testCluster.inspect(n1)).toEqual({ ok: true, value: { role: 'leader' } });
      expect(await testCluster.request(n1, { type: 'write', key: 'k', value: 7 })).toEqual({ type: 'write_ok' });
      const { id, result } = await testCluster.inject({ kind: 'kill', nodes: [n1] });
      expect(result).toMatchObject({ ok: true });
      expect(await testCluster.request(n1, { type: 'read', key: 'k' })).toBe('undeliverable before');
      expect(await testCluster.heal(id)).toEqual({ ok: true, value: 'n1: started (incarnation 2)' });
      await expect
        .poll(() => testCluster.request(n1, { type: 'read', key: 'k' }))
        .toEqual({ type: 'read_ok', value: 7 });
      await expect.poll(() => testCluster.peek(n1, 'k')).toEqual({ ok: true, value: 7 });
    });

    test('does not respond while paused, and completes pending requests once resumed', async () => {
      const testCluster = await deploy();
      const { id } = await testCluster.inject({ kind: 'pause', nodes: [n1] });
      const asked = testCluster.request(n1, { type: 'write', key: 'k', value: 1 }, 10_000);
      expect(await testCluster.request(n1, { type: 'read', key: 'k' }, 200)).toBe('silence');
      expect(await testCluster.heal(id)).toEqual({ ok: true, value: 'n1: resumed' });
      expect(await asked).toEqual({ type: 'write_ok' });
    });

    test('that is stopped through the engine is an environment failure, not a finding', async () => {
      await deploy();
      const { runName } = cluster as DockerCluster;
      await engine.docker.getContainer(`harness-${runName}-n1`).stop();
      await expect.poll(() => failuresOf(cluster)).toHaveLength(1);
      expect(failuresOf(cluster)[0]).toMatch(/^n1 .*external SIGTERM/);
      expect(cluster?.findings()).toEqual([]);
    });

    test('that exits cleanly on a direct SIGTERM is an environment failure, not a finding', async ({ skip }) => {
      await deploy();
      const { runName } = cluster as DockerCluster;
      const { State: state } = await engine.docker.getContainer(`harness-${runName}-n1`).inspect();
      const isHere = readCommandLine(state.Pid).includes('redis-server');
      skip(!isHere, "the engine's processes do not run on this machine");
      skip(process.getuid?.() !== 0, "Only root can signal a container's process.");
      process.kill(state.Pid, 'SIGTERM');
      await expect.poll(() => failuresOf(cluster)).toHaveLength(1);
      expect(failuresOf(cluster)[0]).toMatch(/^n1 .*stopped externally/);
      expect(cluster?.findings()).toEqual([]);
    });

    test('that exceeds its memory limit is a finding that states the limit', needs(whyNoMemoryLimit), async () => {
      const memory = 64 * 2 ** 20;
      const testCluster = await deploy(system, 1, await openDocker(engine, ledgerNode, { limits: { memory } }));
      const asked = testCluster.request(n1, { type: 'write', key: 'k', value: 'x'.repeat(2 * memory) }, 30_000);
      expect(await asked).toBe('undeliverable after');
      await expect.poll(() => cluster?.findings()).toHaveLength(1);
      expect(cluster?.findings()[0]?.text).toMatch(/^n1 .*--node-memory.*64 MiB/);
      expect(failuresOf(cluster)).toEqual([]);
    });

    test('is partitioned even on established connections, and recovers after healing', async () => {
      const testCluster = await deploy(system, 2);
      const [, n2] = nodeNames(2) as [NodeId, NodeId];
      // n2 has connected to n1, and receives the writes of n1 on that connection.
      const write = (value: number): Promise<unknown> => testCluster.request(n1, { type: 'write', key: 'k', value });
      const copied = (): Promise<unknown> => testCluster.peek(n2, 'k');
      await write(1);
      await expect.poll(copied).toEqual({ ok: true, value: 1 });
      const cut: readonly Link[] = [[n1, n2], [n2, n1]]; // prettier-ignore
      expect(await testCluster.inject({ kind: 'partition', cut: cut.slice(0, 1) })).toMatchObject({
        result: {
          ok: false,
          error: expect.stringMatching(/one-way partitions/) as string,
        },
      });
      const { id, result } = await testCluster.inject({ kind: 'partition', cut });
      expect(result).toMatchObject({ ok: true });
      expect(await write(2)).toEqual({ type: 'write_ok' });
      await testCluster.sleep(1_000);
      expect(await copied()).toEqual({ ok: true, value: 1 });
      expect(await testCluster.heal(id)).toMatchObject({ ok: true });
      await expect.poll(copied).toEqual({ ok: true, value: 2 });
    });

    test('whose image does not exist is rejected with advice', async () => {
      await expect(deploy(redisIn('harness-test-nowhere:1'))).rejects.toThrow(UsageError);
      await expect(deploy(redisIn('harness-test-nowhere:1'))).rejects.toThrow(/has no image harness-test-nowhere:1/);
    });

    test('is run and checked like any other system', async () => {
      const request = {
        system: 'redis',
        nodeCount: 1,
        nemesis: ['kill'],
        timeLimit: 8,
        nemesisInterval: 2,
        seed: 1,
        set: { cas: 0 },
      };
      const known = { ...catalogue, systems: { redis: system } };
      const planned = expand(request, { ...environment, reason: 'tests' }, known);
      const settings = {
        test: planned,
        environment,
        resultsFolder: null,
        version: '0',
        program: 'harness',
        limits: defaultCheckLimits,
      };
      const { report } = await run({ ...settings, signal: new AbortController().signal });
      expect({ ...report.outcome, reasons: report.outcome.reasons }).toMatchObject({ exitCode: 0 });
      expect(() => expand({ ...request, nemesis: ['clock'] }, { ...environment, reason: '' }, known)).toThrow(
        /clocks of redis/,
      );
    });
  },
);
