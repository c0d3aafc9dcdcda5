/** When the harness dies, it leaves nothing behind and does not disturb other harness processes. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { nodeNames } from '../../src/core/ids.ts';
import type { Cluster } from '../../src/environments/environment.ts';
import { local } from '../../src/environments/local/local.ts';
import { identify } from '../../src/environments/real/process-table.ts';
import { ledger } from '../fixtures/ledger.ts';
import { clusterDriver, ledgerNode } from './programs.ts';

let temporary = '';
let closing: (() => unknown)[] = [];
beforeEach(() => {
  temporary = mkdtempSync(join(tmpdir(), 't-'));
});
afterEach(async () => {
  for (const close of closing) await close();
  closing = [];
  rmSync(temporary, { recursive: true });
});

interface Harness {
  readonly pid: number;
  /** The PIDs of its nodes, the first of which is paused, and of its janitor. */
  readonly pids: readonly number[];
  readonly kill: () => Promise<void>;
}

/** Starts another harness process that uses this test's temporary folder. */
const harness = async (): Promise<Harness> => {
  const child = execa(process.execPath, [fileURLToPath(clusterDriver)], { env: { TMPDIR: temporary }, reject: false });
  closing.push(() => child.kill('SIGKILL'));
  let output = '';
  child.stdout.on('data', (chunk: Buffer) => (output += chunk.toString()));
  await expect.poll(() => output).toContain('\n');
  const { pids, answer } = JSON.parse(output) as { pids: number[]; answer: unknown };
  expect(answer).toEqual({ ok: true, value: 'n1: is stopped (state T)' });
  const kill = async (): Promise<void> => {
    child.kill('SIGKILL');
    await child;
  };
  return { pid: child.pid as number, pids, kill };
};

const alive = (pids: readonly number[]): readonly number[] => pids.filter((pid) => identify(pid) !== null);

/** Lists child processes with `ps`, which is portable. */
const findChildren = (parent: number): readonly number[] =>
  execFileSync('ps', ['-A', '-o', 'ppid=,pid='], { encoding: 'utf8' })
    .trim()
    .split('\n')
    .map((line) => line.trim().split(/\s+/).map(Number))
    .flatMap(([ppid, pid]) => (ppid === parent && pid !== undefined ? [pid] : []));

const leftoverFiles = (): readonly string[] =>
  readdirSync(temporary).flatMap((name) =>
    name.startsWith('harness-owners') ? readdirSync(join(temporary, name)) : [name],
  );

const deploy = async (): Promise<Cluster> => {
  const options = { bug: null, values: {} };
  const deployment = { system: ledger, options, bug: null, nodes: nodeNames(3), seed: 1, directory: null };
  const cluster = await local(ledgerNode).deploy(deployment, new AbortController().signal);
  closing.push(() => cluster[Symbol.asyncDispose]());
  return cluster;
};

const inspectAll = async (cluster: Cluster): Promise<unknown> =>
  await Promise.all(
    cluster.nodes.map((node) => new Promise((resolve) => cluster.faults.inspect(node, (answer) => resolve(answer)))),
  );

const healthy = Array.from({ length: 3 }, () => ({ ok: true, value: { role: 'ledger', life: 1, entries: 0 } }));

/** Reports whether the process handles SIGHUP, the lowest bit of the signal mask. By default, Node does not. */
const catchesHangups = (pid: number): boolean =>
  Number.parseInt(
    execFileSync('ps', ['-o', 'caught=', '-p', String(pid)], { encoding: 'utf8' })
      .trim()
      .slice(-1),
    16,
  ) %
    2 ===
  1;

test('a harness that is killed while a node is stopped leaves no process and no file after five seconds', async () => {
  const { pids, kill } = await harness();
  expect(alive(pids)).toHaveLength(4);
  await kill();
  await expect.poll(() => alive(pids)).toEqual([]);
  expect(leftoverFiles()).toEqual([]);
});

test('if the janitor is killed too, the next start cleans up without disturbing other runs', async () => {
  vi.stubEnv('TMPDIR', temporary);
  closing.push(() => vi.unstubAllEnvs());
  const neighbor = await deploy();
  const { pid, pids, kill } = await harness();
  const janitor = pids.at(-1) as number;
  // Stop the harness first, so that it cannot start another janitor.
  process.kill(pid, 'SIGSTOP');
  process.kill(janitor, 'SIGKILL');
  await kill();
  // The paused node cannot notice that its harness is gone.
  await expect.poll(() => alive(pids)).toEqual([pids[0]]);

  const next = await deploy();
  await expect.poll(() => alive(pids)).toEqual([]);
  expect(await inspectAll(neighbor)).toEqual(healthy);
  expect(await inspectAll(next)).toEqual(healthy);
  await neighbor[Symbol.asyncDispose]();
  expect(await inspectAll(next)).toEqual(healthy);
  await next[Symbol.asyncDispose]();
  expect(leftoverFiles()).toEqual([]);
});

test('a janitor ignores termination signals and still cleans up', async () => {
  const { pid, pids, kill } = await harness();
  const janitor = pids.at(-1) as number;
  await expect.poll(() => catchesHangups(janitor)).toBe(true);
  // Stop the harness first, so that it cannot start another janitor.
  process.kill(pid, 'SIGSTOP');
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.kill(janitor, signal);
  await kill();
  await expect.poll(() => alive(pids)).toEqual([]);
  expect(leftoverFiles()).toEqual([]);
});

test('a janitor that dies is replaced by one with the same state', async () => {
  const { pid, pids, kill } = await harness();
  const first = pids.at(-1) as number;
  process.kill(first, 'SIGKILL');
  await expect.poll(() => findChildren(pid).filter((child) => !pids.includes(child))).toHaveLength(1);
  const second = findChildren(pid).filter((child) => !pids.includes(child));
  await kill();
  await expect.poll(() => alive([...pids, ...second])).toEqual([]);
  expect(leftoverFiles()).toEqual([]);
});
