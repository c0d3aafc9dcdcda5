/** Tests behavior specific to clusters of local processes. The contract tests cover the rest. */
import {
  appendFileSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { type NodeId, nodeId, nodeNames } from '../../src/core/ids.ts';
import type { Deployment } from '../../src/environments/environment.ts';
import type { Result, Fault, Link } from '../../src/environments/faults.ts';
import { local, type LocalCluster } from '../../src/environments/local/local.ts';
import { identify } from '../../src/environments/real/process-table.ts';
import { raft } from '../../systems/raft/system.ts';
import { ledger } from '../fixtures/ledger.ts';
import { bundle, ledgerNode } from './programs.ts';
import { failuresOf } from '../../src/environments/testing/failures.ts';

const [n1, n2, n3] = nodeNames(3) as [NodeId, NodeId, NodeId];

let temporary = '';
let closing: (() => unknown)[] = [];
beforeEach(() => {
  temporary = mkdtempSync(join(tmpdir(), 't-'));
  vi.stubEnv('TMPDIR', temporary);
});
afterEach(async () => {
  for (const close of closing) await close();
  closing = [];
  vi.unstubAllEnvs();
  rmSync(temporary, { recursive: true });
});

const makeDeployment = (changes: Partial<Deployment> = {}): Deployment => ({
  system: ledger,
  options: { bug: null, values: {} },
  bug: null,
  nodes: nodeNames(3),
  seed: 1,
  directory: null,
  ...changes,
});

const deploy = async (changes?: Partial<Deployment>, signal = new AbortController().signal): Promise<LocalCluster> => {
  const cluster = (await local(ledgerNode).deploy(makeDeployment(changes), signal)) as LocalCluster;
  closing.push(() => cluster[Symbol.asyncDispose]());
  return cluster;
};

const inject = (cluster: LocalCluster, id: number, fault: Fault): Promise<Result<string>> =>
  new Promise((resolve) => cluster.faults.inject(id, fault, resolve));
const heal = (cluster: LocalCluster, id: number): Promise<Result<string>> =>
  new Promise((resolve) => cluster.faults.heal(id, resolve));
const inspect = (cluster: LocalCluster, node: NodeId): Promise<Result<unknown>> =>
  new Promise((resolve) => cluster.faults.inspect(node, resolve));

const isolated = (node: NodeId): readonly Link[] =>
  [n1, n2, n3].flatMap((other): Link[] =>
    other === node
      ? []
      : [
          [node, other],
          [other, node],
        ],
  );

const leftoverFolders = (): readonly string[] =>
  readdirSync(temporary).filter((name) => name.startsWith('harness-run-'));

describe('faults on local processes', () => {
  test('report evidence when they are injected and healed', async () => {
    const cluster = await deploy();
    const pid = cluster.pids().get(n2) as number;
    expect(await inject(cluster, 1, { kind: 'kill', nodes: [n2] })).toMatchInlineSnapshot(`
      {
        "ok": true,
        "value": "n2: left the process table after SIGKILL",
      }
    `);
    expect(identify(pid)).toBeNull();
    expect(await inject(cluster, 2, { kind: 'pause', nodes: [n1, n2, n3] })).toMatchInlineSnapshot(`
      {
        "ok": true,
        "value": "n1, n3: is stopped (state T); n2: is not in the process table",
      }
    `);
    expect(await inject(cluster, 3, { kind: 'pause', nodes: [n2] })).toMatchInlineSnapshot(`
      {
        "error": "cannot pause n2: already killed by another fault",
        "ok": false,
      }
    `);
    expect(await heal(cluster, 3)).toMatchObject({ ok: true });
    expect(await heal(cluster, 2)).toMatchInlineSnapshot(`
      {
        "ok": true,
        "value": "n1, n3: resumed and responding; n2: is not in the process table",
      }
    `);
    expect(await heal(cluster, 1)).toEqual({ ok: true, value: 'n2: started (incarnation 2) and responding' });
    expect(await heal(cluster, 1)).toEqual({ ok: false, error: 'fault 1 is not active' });
    expect(cluster.findings()).toEqual([]);
  });

  test('are not confirmed if they end early, but are still healed', async () => {
    const cluster = await deploy();
    await inject(cluster, 1, { kind: 'pause', nodes: [n1, n2] });
    process.kill(cluster.pids().get(n2) as number, 'SIGCONT');
    expect(await heal(cluster, 1)).toMatchInlineSnapshot(`
      {
        "error": "the fault ended early: n2 was running again before it was healed",
        "ok": false,
      }
    `);
    expect(await inject(cluster, 2, { kind: 'pause', nodes: [n1, n2] })).toMatchObject({ ok: true });
    expect(await heal(cluster, 2)).toMatchObject({ ok: true });
  });

  test('confirm a partition at the link proxy if its nodes are paused or killed', async () => {
    const cluster = await deploy();
    await inject(cluster, 1, { kind: 'kill', nodes: [n2] });
    await inject(cluster, 2, { kind: 'pause', nodes: [n3] });
    expect(await inject(cluster, 3, { kind: 'partition', cut: isolated(n2) })).toMatchInlineSnapshot(`
      {
        "ok": true,
        "value": "4 of 4 cut links dropped their probes; no link was left open to compare",
      }
    `);
    expect(await heal(cluster, 3)).toMatchInlineSnapshot(`
      {
        "ok": true,
        "value": "4 links reopened to or from a node that is down or paused",
      }
    `);
    await heal(cluster, 2);
    expect(await inject(cluster, 4, { kind: 'partition', cut: isolated(n2) })).toMatchInlineSnapshot(`
      {
        "ok": true,
        "value": "4 of 4 cut links dropped their probes; 2 of 2 open links delivered theirs",
      }
    `);
    await heal(cluster, 1);
    expect(await heal(cluster, 4)).toEqual({ ok: true, value: '4 of 4 links deliver again' });
  });

  test('heal a partition that outlasts the idle timeout of a link', async () => {
    const cluster = await deploy();
    await inject(cluster, 1, { kind: 'partition', cut: isolated(n1) });
    await new Promise((resolve) => setTimeout(resolve, 2_500));
    expect(await heal(cluster, 1)).toEqual({ ok: true, value: '4 of 4 links deliver again' });
  });
});

describe('a local node', () => {
  test('runs the program as it was when the environment was opened, even after a recompile', async () => {
    const program = join(temporary, 'node-bundle.js');
    copyFileSync(bundle, program);
    const environment = local(pathToFileURL(program));
    writeFileSync(program, "throw new Error('half-written');\n");

    const deployment = makeDeployment({ system: raft });
    const cluster = (await environment.deploy(deployment, new AbortController().signal)) as LocalCluster;
    closing.push(() => cluster[Symbol.asyncDispose]());
    await inject(cluster, 1, { kind: 'kill', nodes: [n2] });
    expect(await heal(cluster, 1)).toEqual({ ok: true, value: 'n2: started (incarnation 2) and responding' });
  });

  test('that is killed externally is an environment failure that states the signal, not a finding', async () => {
    const cluster = await deploy();
    const signals = ['SIGTERM', 'SIGHUP', 'SIGKILL'] as const;
    for (const [index, pid] of [...cluster.pids().values()].entries()) process.kill(pid, signals[index]);
    await expect.poll(() => failuresOf(cluster)).toHaveLength(3);
    const texts = failuresOf(cluster).map((text) => text.replace(/\d+\.\d/, 'T'));
    expect(texts.toSorted()).toEqual(
      signals.map(
        (signal, index) => `n${index + 1} was killed by ${signal}, which harness did not send (T s into the run).`,
      ),
    );
    expect(cluster.findings()).toEqual([]);
    expect(await inject(cluster, 1, { kind: 'pause', nodes: [n1] })).toMatchInlineSnapshot(`
      {
        "error": "n1 is not running: it was killed by SIGTERM, which harness did not send",
        "ok": false,
      }
    `);
  });

  test('that is paused externally is an environment failure once it times out, unlike one paused by harness', async () => {
    const cluster = await deploy();
    await inject(cluster, 1, { kind: 'pause', nodes: [n1] });
    process.kill(cluster.pids().get(n2) as number, 'SIGSTOP');
    expect(await Promise.all([n1, n2].map((node) => inspect(cluster, node)))).toMatchObject([
      { ok: false },
      { ok: false },
    ]);
    await expect.poll(() => failuresOf(cluster)).toHaveLength(1);
    expect(failuresOf(cluster)[0]).toMatch(
      /^n2 was paused by something other than harness \(\d+\.\d s into the run\)\.$/,
    );
    expect(await heal(cluster, 1)).toMatchObject({ ok: true });
    expect(cluster.findings()).toEqual([]);
  });

  test('that crashes is a finding with its log tail, regardless of signals sent to other nodes', async () => {
    const cluster = await deploy({ directory: join(temporary, 'kept') });
    const signals = ['SIGSEGV', 'SIGABRT', 'SIGTERM'] as const;
    for (const [index, pid] of [...cluster.pids().values()].entries()) process.kill(pid, signals[index]);
    await expect.poll(() => [...cluster.findings(), ...failuresOf(cluster)]).toHaveLength(3);
    const findings = cluster.findings().toSorted((one, other) => (one.node < other.node ? -1 : 1));
    expect(findings).toMatchObject([
      {
        kind: 'exit',
        node: n1,
        text: expect.stringMatching(/^n1 crashed with SIGSEGV\.\nIts log ends with\n[^]* n1 ready$/) as string,
      },
      { kind: 'exit', node: n2, text: expect.stringMatching(/^n2 crashed with SIGABRT\.\n/) as string },
    ]);
  });

  test('whose address is taken while it is down fails to restart, which is an environment failure', async () => {
    const cluster = await deploy();
    await inject(cluster, 1, { kind: 'kill', nodes: [n1] });
    const [folder] = leftoverFolders() as [string];
    const address = join(temporary, folder, 'n1.clients');
    rmSync(address);
    mkdirSync(join(address, 'taken'), { recursive: true });
    expect(await heal(cluster, 1)).toMatchObject({ ok: false });
    expect(cluster.findings()).toEqual([]);
    expect(failuresOf(cluster)).toEqual([
      expect.stringMatching(
        /^Harness could not start n1, through no fault of the system: n1 exited with code 64\.\nIts log ends with\n[^]* exit 64: .*n1\.clients/,
      ),
    ]);
  });

  test('whose log is corrupt fails to restart, which is an environment failure', async () => {
    const directory = join(temporary, 'kept');
    const cluster = await deploy({ directory });
    await inject(cluster, 1, { kind: 'kill', nodes: [n1] });
    appendFileSync(join(directory, 'n1/data/log'), '1 1 x\n1 1 y\n');
    const ended = await heal(cluster, 1);
    expect(ended).toMatchObject({ ok: false });
    expect((ended as { error: string }).error).toMatch(
      /n1 did not start: it exited with code 71[^]*does not match its checksum/,
    );
    expect(cluster.findings()).toEqual([]);
    expect(failuresOf(cluster)).toEqual([
      expect.stringMatching(
        /^The disk failed: n1 exited with code 71\.\nIts log ends with\n[^]*does not match its checksum/,
      ),
    ]);
  });

  test("keeps its data in the deployment's folder across incarnations", async () => {
    const directory = join(temporary, 'kept');
    const cluster = await deploy({ directory });
    await inject(cluster, 1, { kind: 'kill', nodes: [n1] });
    await heal(cluster, 1);
    await cluster[Symbol.asyncDispose]();
    expect(existsSync(join(directory, 'n1/data/log'))).toBe(true);
  });
});

describe('a deployment', () => {
  test('rejects with the log tail of a node that exits on startup, and leaves nothing behind', async () => {
    const deployed = deploy({ system: { ...ledger, name: 'unheard-of' } });
    await expect(deployed).rejects.toThrow(
      /^n\d did not start: it exited with code 64: Unknown system unheard-of\.\nIts log ends with\n {4}Unknown system unheard-of\.$/m,
    );
    expect(leftoverFolders()).toEqual([]);
  });

  test.each([0, 30, 150])(
    'that is aborted after %i ms rejects with the reason and leaves nothing behind',
    async (after) => {
      const abort = new AbortController();
      const deployed = deploy({}, abort.signal);
      setTimeout(() => abort.abort(new Error('enough')), after);
      await expect(deployed).rejects.toThrow('enough');
      expect(leftoverFolders()).toEqual([]);
    },
  );

  test('can be disposed of twice with its nodes in any state, and leaves no process behind', async () => {
    const cluster = await deploy();
    const pids = [...cluster.pids().values(), cluster.janitor as number];
    await inject(cluster, 1, { kind: 'pause', nodes: [n1] });
    await inject(cluster, 2, { kind: 'kill', nodes: [n2] });
    const ending = heal(cluster, 2);
    await Promise.all([cluster[Symbol.asyncDispose](), cluster[Symbol.asyncDispose]()]);
    expect(await ending).toMatchObject({ ok: false });
    expect(pids.filter((pid) => identify(pid) !== null)).toEqual([]);
    expect(leftoverFolders()).toEqual([]);
    expect(await inspect(cluster, n1)).toMatchObject({ ok: false });
    expect(await inject(cluster, 3, { kind: 'partition', cut: [[n1, nodeId('n2')]] })).toMatchObject({ ok: false });
  });
});
