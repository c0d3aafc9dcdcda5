/** Tests behavior specific to clusters of containers. The contract tests cover the rest. */
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { messageOf } from '../../src/core/errors.ts';
import type { NodeId } from '../../src/core/ids.ts';
import { nodeNames } from '../../src/core/ids.ts';
import { logReader } from '../../src/core/logs/log-lines.ts';
import { seconds } from '../../src/core/time.ts';
import type { DockerCluster } from '../../src/environments/docker/docker-cluster.ts';
import { openDocker } from '../../src/environments/docker/docker.ts';
import type { Engine } from '../../src/environments/container-engine/engine.ts';
import { requireEngine } from '../../src/environments/container-engine/engine.ts';
import type { Deployment, Environment } from '../../src/environments/environment.ts';
import type { Result, Fault, Link } from '../../src/environments/faults.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { ledger } from '../fixtures/ledger.ts';
import { ledgerNode } from '../local/programs.ts';
import { engine as possibleEngine, ledgers, whyNoEngine } from './engine.ts';
import { failuresOf } from '../../src/environments/testing/failures.ts';

const engine = possibleEngine as Engine;
const [n1, n2, n3] = nodeNames(3) as [NodeId, NodeId, NodeId];

let directory = '';
let closing: (() => unknown)[] = [];
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'containers-'));
});
afterEach(async () => {
  for (const close of closing) await close();
  closing = [];
  rmSync(directory, { recursive: true });
});

const deploy = async (
  changes: Partial<Deployment> = {},
  environment = ledgers as Environment,
): Promise<DockerCluster> => {
  const options = { bug: null, values: {} };
  const deployment = { system: ledger, options, bug: null, nodes: nodeNames(3), seed: 1, directory, ...changes };
  const cluster = (await environment.deploy(deployment, new AbortController().signal)) as DockerCluster;
  closing.push(() => cluster[Symbol.asyncDispose]());
  return cluster;
};

const inject = (cluster: DockerCluster, id: number, fault: Fault): Promise<Result<string>> =>
  new Promise((resolve) => cluster.faults.inject(id, fault, resolve));
const heal = (cluster: DockerCluster, id: number): Promise<Result<string>> =>
  new Promise((resolve) => cluster.faults.heal(id, resolve));

const isolated = (node: NodeId): readonly Link[] =>
  [n1, n2, n3].filter((other) => other !== node).flatMap((other): Link[] => [[node, other], [other, node]]); // prettier-ignore

const container = (cluster: DockerCluster, name: string) =>
  engine.docker.getContainer(`harness-${cluster.runName}-${name}`);

describe('in containers', needs(whyNoEngine), () => {
  test('a partition is confirmed for killed and paused nodes, survives their restart, and heals', async () => {
    const cluster = await deploy();
    await inject(cluster, 1, { kind: 'kill', nodes: [n2] });
    await inject(cluster, 2, { kind: 'pause', nodes: [n3] });
    expect(await inject(cluster, 3, { kind: 'partition', cut: isolated(n2) })).toEqual({
      ok: true,
      value: '4 of 4 cut links dropped their probes; no link was left open to compare',
    });
    await heal(cluster, 2);
    expect(await heal(cluster, 1)).toEqual({ ok: true, value: 'n2: started (incarnation 2) and responding' });
    expect(await inject(cluster, 4, { kind: 'partition', cut: isolated(n2) })).toEqual({
      ok: true,
      value: '4 of 4 cut links dropped their probes; 2 of 2 open links delivered theirs',
    });
    await heal(cluster, 3);
    expect(await heal(cluster, 4)).toEqual({ ok: true, value: '4 of 4 links deliver again' });
    expect(cluster.findings()).toEqual([]);
  });

  test('a partition that is removed externally is not confirmed', async () => {
    const cluster = await deploy();
    await inject(cluster, 1, { kind: 'partition', cut: [[n1, n2]] });
    const flush = await container(cluster, 'n2-net').exec({ Cmd: ['iptables-nft', '-F', 'HARNESS'] });
    await flush.start({});
    await expect.poll(async () => (await flush.inspect()).ExitCode).toBe(0);
    expect(await heal(cluster, 1)).toEqual({
      ok: false,
      error: 'the fault ended early: 1 of 1 cut links still delivered a probe',
    });
  });

  test('a node that is killed or removed externally is an environment failure, not a finding', async () => {
    const cluster = await deploy();
    await container(cluster, 'n3').kill();
    await container(cluster, 'n2').remove({ force: true });
    await expect.poll(() => failuresOf(cluster)).toHaveLength(2);
    const [removed, killed] = failuresOf(cluster).toSorted();
    expect(removed).toMatch(/^n2 (?:exited|was|could no longer be monitored)/);
    expect(killed).toMatch(/^n3 exited with code 137 after an external SIGKILL sent through the engine \(/);
    expect(cluster.findings()).toEqual([]);
  });

  test('a node whose port is taken while it is down is an environment failure, not a finding', async () => {
    const cluster = await deploy();
    await inject(cluster, 1, { kind: 'kill', nodes: [n2] });
    const sidecar = await container(cluster, 'n2-net').inspect();
    const { Image: image } = (await container(cluster, 'n2').inspect()).Config;
    const squatter = await engine.docker.createContainer({
      Image: image,
      Entrypoint: ['/usr/local/bin/node', '-e'],
      Cmd: ['require("net").createServer().listen(7001, () => console.log("taken"))'],
      HostConfig: { NetworkMode: `container:${sidecar.Id}`, AutoRemove: true },
      Labels: sidecar.Config.Labels,
    });
    await squatter.start();
    const output = async (): Promise<string> => String(await squatter.logs({ stdout: true }));
    await expect.poll(output).toContain('taken');
    expect(await heal(cluster, 1)).toMatchObject({ ok: false });
    expect(cluster.findings()).toEqual([]);
    expect(failuresOf(cluster)).toEqual([
      expect.stringMatching(/^Harness could not start n2, through no fault of the system: [^]*EADDRINUSE[^]*7001/),
    ]);
  });

  test('a sidecar that is killed externally is an environment failure, not a finding', async () => {
    const cluster = await deploy({ directory: null });
    await container(cluster, 'n2-net').kill();
    await expect.poll(() => failuresOf(cluster)).toHaveLength(1);
    expect(failuresOf(cluster)).toEqual([
      'The network sidecar of n2 has exited: its container was stopped externally.',
    ]);
    expect(await inject(cluster, 1, { kind: 'kill', nodes: [n2] })).toMatchObject({ ok: true });
    expect(await heal(cluster, 1)).toMatchObject({ ok: false });
    expect(failuresOf(cluster)).toHaveLength(2);
    expect(failuresOf(cluster)[1]).toMatch(
      /^n2 could not be started: The network sidecar \S+ has exited \(\d+\.\d s into the run\)\.$/,
    );
    expect(cluster.findings()).toEqual([]);
  });

  test('a node that restarts with a skewed wall clock logs the true time, and its data is saved', async () => {
    const cluster = await deploy();
    await inject(cluster, 1, { kind: 'clock', nodes: [n1], skew: { type: 'bump', by: seconds(-100) } });
    await inject(cluster, 2, { kind: 'kill', nodes: [n1] });
    const killed = cluster.world.now();
    await heal(cluster, 2);
    const lines = readFileSync(join(directory, 'n1/node.log'), 'utf8').trimEnd().split('\n').map(logReader(n1, 0));
    const restart = lines.find(({ text }) => text.startsWith('incarnation 2'));
    expect(restart?.at).toBeGreaterThan(killed);
    expect(restart?.at).toBeLessThan(cluster.world.now());
    await cluster[Symbol.asyncDispose]();
    expect(existsSync(join(directory, 'n1/data/log'))).toBe(true);
  });

  test('a node has no capabilities, a read-only root, and no exposed ports', async () => {
    const cluster = await deploy({ nodes: [n1] });
    const { HostConfig: node } = await container(cluster, 'n1').inspect();
    const { HostConfig: sidecar } = await container(cluster, 'n1-net').inspect();
    expect(node).toMatchObject({
      CapDrop: ['ALL'],
      SecurityOpt: ['no-new-privileges'],
      ReadonlyRootfs: true,
      Privileged: false,
    });
    expect(node.CapAdd ?? []).toEqual([]);
    const network = await engine.docker.getNetwork(`harness-${cluster.runName}`).inspect();
    expect(network).toMatchObject({ Internal: true });
    expect(sidecar).toMatchObject({ CapDrop: ['ALL'], CapAdd: ['NET_ADMIN'], ReadonlyRootfs: true, Privileged: false });
    for (const { PortBindings: bindings } of [node, sidecar])
      for (const published of Object.values((bindings ?? {}) as { [port: string]: { HostIp: string }[] }).flat())
        expect(published.HostIp).toBe('127.0.0.1');
  });

  test('a node gets the requested resource limits, unless the user is told that the engine lacks them', async () => {
    const limits = { memory: 128 * 2 ** 20, cpus: 0.5 };
    const lines: string[] = [];
    const open = (cpus: number | null) =>
      openDocker(engine, ledgerNode, { limits: { ...limits, cpus }, progress: (line) => lines.push(line) });
    const {
      MemoryLimit: hasMemory,
      CpuCfsQuota: hasCpus,
      PidsLimit: hasPids,
    } = (await engine.docker.info()) as { [name: string]: boolean };
    const refusal = await open(limits.cpus).then(() => null, messageOf);
    const cluster = await deploy({ nodes: [n1] }, await open(hasCpus ? limits.cpus : null));
    const { HostConfig: node } = await container(cluster, 'n1').inspect();

    expect(refusal?.includes('Remove --node-cpus')).toBe(hasCpus ? undefined : true);
    expect(lines.join().includes('without the limit of --node-memory')).toBe(!hasMemory);
    expect(node).toMatchObject({
      Memory: hasMemory ? limits.memory : 0,
      NanoCpus: hasCpus ? 5e8 : 0,
      ...(hasPids && { PidsLimit: 4_096 }),
    });
  });

  test('a deployment rejects with the log tail of a node that exits on startup', async () => {
    await expect(deploy({ system: { ...ledger, name: 'unheard-of' } })).rejects.toThrow(
      /^n\d did not start: it exited with code 64: Unknown system unheard-of\.\nIts log ends with\n {4}Unknown system unheard-of\.$/m,
    );
  });

  test("a deployment rejects with the engine's error if its sidecars cannot start", async () => {
    const other = await requireEngine();
    const modem = other.docker.modem as {
      dial(question: { readonly path: string }, done: (error: unknown) => void): void;
    };
    const dial = modem.dial.bind(modem);
    modem.dial = (question, done) =>
      /\/start/.test(question.path) ? done(new Error('no address is left')) : dial(question, done);
    await expect(deploy({}, await openDocker(other, ledgerNode))).rejects.toThrow(/^no address is left$/);
  });
});
