/** Problems with the host are reported as environment failures, not as findings about the system. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, mkdtempSync, openSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { type NodeId, nodeNames } from '../../src/core/ids.ts';
import type { Result, Fault } from '../../src/environments/faults.ts';
import { local } from '../../src/environments/local/local.ts';
import { buildNodeConfig } from '../../src/environments/real/build-node-config.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { clientId } from '../../src/protocol/wire.ts';
import { exitCodes } from '../../src/environments/real/node/exit-codes.ts';
import { ledger } from '../fixtures/ledger.ts';
import { SmallDisk, whyNoSmallDisk } from '../integration/small-disk.ts';
import { ledgerNode } from './programs.ts';
import { failuresOf } from '../../src/environments/testing/failures.ts';

const [n1] = nodeNames(1) as [NodeId];
let temporary = '';
beforeEach(() => {
  temporary = mkdtempSync(join(tmpdir(), 't-'));
  vi.stubEnv('TMPDIR', temporary);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(temporary, { recursive: true, force: true });
});

const deploymentIn = (directory: string | null) => ({
  system: ledger,
  options: { bug: null, values: {} },
  bug: null,
  nodes: [n1],
  seed: 1,
  directory,
});
const deploy = (directory: string | null) =>
  local(ledgerNode).deploy(deploymentIn(directory), new AbortController().signal);

/** Strips the trailing timestamp from each failure. */
const withoutTime = (failures: readonly string[] | undefined): string[] =>
  (failures ?? []).map((text) => text.replace(/ \([\d.]+ s into the run\)\.$/, ''));

test('a killed node does not restart if its data was deleted in the meantime', async () => {
  const directory = join(temporary, 'nodes');
  await using cluster = await deploy(directory);
  const kill: Fault = { kind: 'kill', nodes: [n1] };
  await new Promise<Result<string>>((resolve) => cluster.faults.inject(1, kill, resolve));
  rmSync(directory, { recursive: true });
  const ended = await new Promise<Result<string>>((resolve) => cluster.faults.heal(1, resolve));
  expect(ended.ok).toBe(false);
  expect(cluster.findings()).toEqual([]);
  expect(withoutTime(failuresOf(cluster))).toEqual([
    `n1 could not be started: The folder ${directory}/n1/data was deleted during the run. Keep it until the run has ended`,
  ]);
  expect(existsSync(directory)).toBe(false);
});

test('a node that runs out of disk space reports the disk, with advice', async ({ skip }) => {
  const whyNot = whyNoSmallDisk();
  skip(whyNot !== null, whyNot ?? '');
  using disk = new SmallDisk(256);
  await using cluster = await deploy(disk.path);
  disk.fill(0);
  const connection = cluster.world.connect(clientId(0), { reply: () => {}, undeliverable: () => {} });
  connection.request(1, n1, { type: 'enter', key: 'k', value: 'x'.repeat(10_000) });
  await expect.poll(() => failuresOf(cluster)).toHaveLength(1);
  expect(cluster.findings()).toEqual([]);
  expect(withoutTime(failuresOf(cluster))).toEqual([
    `n1 could not write to its disk: No space left on ${disk.path}. Free some space, or choose another folder with --store DIR`,
  ]);
});

test('deleting the socket folder is reported as a failure', async () => {
  await using cluster = await deploy(null);
  expect(failuresOf(cluster)).toEqual([]);
  rmSync(temporary, { recursive: true });
  expect(failuresOf(cluster)).toEqual([
    expect.stringMatching(
      /^The folder .*\/harness-run-\w+ was deleted during the run\. Keep it until the run has ended\.$/,
    ),
  ]);
});

test(
  'a node keeps running if its log cannot be written',
  needs(existsSync('/dev/full') ? null : 'There is no /dev/full.'),
  async () => {
    const socket = (name: string): string => `unix:${join(temporary, name)}`;
    const config = buildNodeConfig(deploymentIn(null), {
      self: n1,
      life: 1,
      epoch: Date.now(),
      listen: { peers: socket('peers'), clients: socket('clients') },
      peer: socket,
      directory: join(temporary, 'data'),
    });
    const full = openSync('/dev/full', 'w');
    const node = spawn(process.execPath, [fileURLToPath(ledgerNode), JSON.stringify(config)], {
      stdio: ['pipe', full, 'ignore'],
    });
    const ended = once(node, 'exit');
    closeSync(full);
    await expect.poll(() => existsSync(join(temporary, 'clients')) || node.exitCode !== null).toBe(true);
    node.stdin?.end();
    expect(await ended).toEqual([exitCodes.orphaned, null]);
  },
);
