/**
 * Speeds up repeated runs in a sandbox by starting each cluster from a copy of already initialized data folders, if
 * that is much faster than a first start. For example, PostgreSQL spends most of its first start in `initdb`. To the
 * nodes, it looks like a restart after a graceful stop.
 */
import { rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { UsageError } from '../../../core/errors.ts';
import type { Deployment } from '../../environment.ts';
import type { RealCluster } from '../../real/real-cluster.ts';
import type { NodePorts } from '../store-platform.ts';

/**
 * Starts a cluster. `ports` is set if the folders are copies. The nodes must reuse those ports, which their data may
 * refer to.
 */
type Start = (deployment: Deployment, ports?: NodePorts) => Promise<{ cluster: RealCluster; ports: NodePorts }>;

interface Copy {
  readonly folder: string;
  readonly ports: NodePorts;
}

/** A store that starts faster than this is never copied, because making and timing a copy costs two more starts. */
const minSlowStartMs = 2_000;
const minSpeedup = 2;

/**
 * The initialized folders by node count, or null if copying is not used. A sandbox runs only one store with one set of
 * options, so the count is enough as a key.
 */
const copies = new Map<number, Copy | null>();

/** All clusters use this folder, because a store may have written its path into its files. */
const directory = join(tmpdir(), 'nodes');

const copyFolder = async (from: string, to: string): Promise<void> => void (await execa('cp', ['-a', from, to]));

async function startFrom(copy: Copy | null, deployment: Deployment, start: Start): ReturnType<Start> {
  rmSync(directory, { recursive: true, force: true });
  if (copy === null) return await start({ ...deployment, directory });
  await copyFolder(copy.folder, directory);
  return await start({ ...deployment, directory }, copy.ports);
}

export async function startInitialized(deployment: Deployment, start: Start): Promise<RealCluster> {
  const { nodes } = deployment;
  const known = copies.get(nodes.length);
  const firstAt = performance.now();
  const { cluster, ports } = await startFrom(known ?? null, deployment, start);
  const firstMs = performance.now() - firstAt;
  if (known !== undefined) return cluster;
  copies.set(nodes.length, null);
  if (firstMs < minSlowStartMs) return cluster;

  await new Promise((done) => cluster.faults.inject(1, { kind: 'kill', nodes, graceful: true }, done));
  await cluster[Symbol.asyncDispose]();
  const copy = { folder: `${directory}-${nodes.length}`, ports };
  await copyFolder(directory, copy.folder);
  const secondAt = performance.now();
  const second = await startFrom(copy, deployment, start).catch((error: unknown) =>
    error instanceof UsageError ? null : Promise.reject(error),
  );
  if (second !== null && minSpeedup * (performance.now() - secondAt) <= firstMs) {
    copies.set(nodes.length, copy);
    return second.cluster;
  }
  await second?.cluster[Symbol.asyncDispose]();
  rmSync(copy.folder, { recursive: true });
  return (await startFrom(null, deployment, start)).cluster;
}
