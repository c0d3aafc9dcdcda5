/**
 * Cleans up after the harness exits. The harness registers its resources over a pipe. When the pipe closes, even through
 * a crash, this program releases the resources that are left, and exits.
 */
import { existsSync, rmSync, rmdirSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { identify, isDead, killProcess } from '../real/process-table.ts';
import { ignoreTerminationSignals } from '../real/termination-signals.ts';
import { poll } from '../os/timeouts.ts';
import type { JanitorMessage, Resource } from './janitor.ts';

type Of<Kind extends Resource['kind']> = Extract<Resource, { kind: Kind }>;

/**
 * The timeout for one call of a fault script. It also limits the wait for a call that the harness started and left
 * running.
 */
const scriptTimeoutMs = 60_000;

ignoreTerminationSignals();

const resources = new Map<string, Resource>();
for await (const line of createInterface({ input: process.stdin })) {
  const { name, resource } = JSON.parse(line) as JanitorMessage;
  if (resource === null) resources.delete(name);
  else resources.set(name, resource);
}

const left = <Kind extends Resource['kind']>(kind: Kind): readonly Of<Kind>[] =>
  [...resources.values()].filter((resource): resource is Of<Kind> => resource.kind === kind);

await Promise.all(left('process').map(kill));
for (const { path } of left('path')) rmSync(path, { recursive: true, force: true });
await Promise.all(left('cgroup').map(removeCgroup));
await Promise.all(left('containers').map(removeContainers));
// Heal partitions last, because a node that is down or paused may be unable to restore its links.
for (const isPartition of [false, true])
  await Promise.all(
    left('fault').flatMap((fault) => ((fault.args[1] === 'partition') === isPartition ? [heal(fault)] : [])),
  );

async function kill({ process: identity }: Of<'process'>): Promise<void> {
  for (let attempt = 0; attempt < 50 && !isDead(identity); attempt++) {
    killProcess(identity);
    await sleep(10);
  }
}

/**
 * Removes a cgroup with rmdir, because its files cannot be deleted. rmdir succeeds only once the kernel has released
 * the cgroup's last process.
 */
async function removeCgroup({ path }: Of<'cgroup'>): Promise<void> {
  for (let attempt = 0; attempt < 200 && existsSync(path); attempt++) {
    try {
      return rmdirSync(path);
    } catch {
      await sleep(10);
    }
  }
}

async function removeContainers({ run, location }: Of<'containers'>): Promise<void> {
  // Import lazily: loading these modules takes half a second of CPU time, which would slow down the cluster's start.
  const { probeEngine } = await import('../container-engine/engine.ts');
  const { removeRun } = await import('../container-engine/leftovers.ts');
  const engine = await probeEngine({ locations: [location] });
  if (!engine.available) return;
  // Repeat the removal, because resources that the engine was still creating when the harness died appear a little
  // later.
  for (let attempt = 0; attempt < 4; attempt++) {
    await removeRun(engine.docker, run).catch(() => null);
    await sleep(500);
  }
}

async function heal({ script, args, pid }: Of<'fault'>): Promise<void> {
  const { execa } = await import('execa');
  if (pid !== null) await poll(scriptTimeoutMs, () => (identify(pid) === null ? true : null));
  await execa(script, args, { stdio: 'ignore', reject: false, timeout: scriptTimeoutMs });
}
