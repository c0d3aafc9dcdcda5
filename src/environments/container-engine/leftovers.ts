/**
 * Tracks who owns containers, networks, volumes and temporary folders, and removes those whose owner has died.
 *
 * Every resource of a run is labeled with the run's name and its owner: PID, start time, machine, boot and PID
 * namespace. A temporary folder records its owner in a file. Another process may remove a resource only if the owner is
 * known to be dead.
 */
import { existsSync, lstatSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type Docker from 'dockerode';
import * as v from 'valibot';
import { messageOf } from '../../core/errors.ts';
import { groupBy } from '../../core/group-by.ts';
import {
  type Liveness,
  type PidScope,
  type ProcessIdentity,
  compareScopes,
  checkLiveness,
  ownIdentity,
  pidScope,
} from '../real/process-table.ts';
import { makeTemporary, temporaryError } from '../os/temporary-folder.ts';
import type { Engine } from './engine.ts';

export interface Owner {
  readonly process: ProcessIdentity;
  readonly scope: PidScope;
  /** The host name, for messages. */
  readonly host: string;
}

export type Labels = { readonly [name: string]: string };

const prefix = 'harness.owner.';

/** The label that holds the run's name. Resources without it are never removed. */
const runLabel = 'harness.run';

/** Returns the `Owner` record that identifies this process. */
export const currentOwner = (): Owner => ({ process: ownIdentity(), scope: pidScope(), host: hostname() });

export const runLabels = (run: string, { process: { pid, startedAt }, scope, host }: Owner): Labels => ({
  [runLabel]: run,
  [`${prefix}pid`]: String(pid),
  [`${prefix}started`]: startedAt,
  [`${prefix}machine`]: scope.machine,
  [`${prefix}boot`]: scope.boot,
  [`${prefix}namespace`]: scope.namespace,
  [`${prefix}host`]: host,
});

/** Reads the owner from a resource's labels. Returns null if a label is missing. */
export function parseOwner(labels: Labels): Owner | null {
  const of = (name: string): string => labels[`${prefix}${name}`] ?? '';
  const pid = Number(of('pid'));
  const [startedAt, boot, namespace] = ['started', 'boot', 'namespace'].map(of);
  // A machine without an ID is identified by its host name. Version 0.1.0 left the label empty in that case.
  const machine = labels[`${prefix}machine`] === '' ? of('host') : of('machine');
  if (!Number.isInteger(pid) || pid < 2 || !startedAt || !machine || !boot || !namespace) return null;
  return { process: { pid, startedAt }, scope: { machine, boot, namespace }, host: of('host') };
}

/** The viewpoint of the process that checks whether an owner is alive. */
export interface Observer {
  readonly scope: PidScope;
  /**
   * Whether the engine is on another host. A remote engine may be shared with clones of this virtual machine, which
   * have the same machine ID.
   */
  readonly remote: boolean;
}

/**
 * Checks whether an owner is alive. Returns `unknown` if it belongs to another machine or PID namespace, or if the
 * process table cannot be read.
 */
export function checkOwner(owner: Owner | null, { scope: here, remote }: Observer): Liveness {
  if (owner === null) return 'unknown';
  const scope = compareScopes(owner.scope, here);
  // A different boot ID normally means that the owner died in a reboot. With a remote engine, however, the owner may be
  // alive on a clone of this machine.
  if (scope === 'rebooted') return remote ? 'unknown' : 'dead';
  return scope === 'same' ? checkLiveness(owner.process) : 'unknown';
}

/** The names or IDs of all resources that belong to one run. */
export interface RunResources {
  readonly run: string;
  readonly owner: Owner | null;
  readonly fate: Liveness;
  readonly containers: readonly string[];
  readonly networks: readonly string[];
  readonly volumes: readonly string[];
}

export interface Resource {
  readonly kind: 'containers' | 'networks' | 'volumes';
  readonly name: string;
  readonly labels: Labels;
}

/** Finds the resources of all runs on the engine, including active runs. */
export async function findRuns({ docker, facts }: Engine): Promise<readonly RunResources[]> {
  const here = { scope: pidScope(), remote: facts.remote };
  const runs = groupBy(await findAll(docker, runLabel), ({ labels }) => labels[runLabel] ?? '');
  return [...runs].map(([run, found]) => groupResources(run, found, here));
}

export function groupResources(run: string, found: readonly Resource[], here: Observer): RunResources {
  const owners = found.map(({ labels }) => parseOwner(labels));
  const fates = owners.map((owner) => checkOwner(owner, here));
  // A run's resources may have different owners, or lack one. Take the most cautious result for the whole run: it
  // counts as dead only if every owner is dead.
  const fate = (['alive', 'unknown', 'dead'] as const).find((each) => fates.includes(each)) ?? 'unknown';
  const named = (kind: Resource['kind']): readonly string[] =>
    found.filter((each) => each.kind === kind).map(({ name }) => name);
  return {
    run,
    // The owner whose state decided `fate`.
    owner: owners[fates.indexOf(fate)] ?? null,
    fate,
    containers: named('containers'),
    networks: named('networks'),
    volumes: named('volumes'),
  };
}

async function findAll(docker: Docker, label: string): Promise<readonly Resource[]> {
  const filters = { label: [label] };
  const [containers, networks, { Volumes: volumes }] = await Promise.all([
    docker.listContainers({ all: true, filters }),
    docker.listNetworks({ filters }),
    docker.listVolumes({ filters }),
  ]);
  return [
    ...containers.map(({ Id, Labels }): Resource => ({ kind: 'containers', name: Id, labels: Labels })),
    ...networks.map(({ Id, Labels }): Resource => ({ kind: 'networks', name: Id, labels: Labels ?? {} })),
    ...(volumes ?? []).map(({ Name, Labels }): Resource => ({ kind: 'volumes', name: Name, labels: Labels ?? {} })),
  ];
}

/** The delay before each removal attempt. Later attempts catch resources that were busy or still being created. */
const retryDelaysMs = [0, 0, 200, 500, 1_000, 2_000];

/** Removes all resources of a run, whatever their state. Returns an error message for each one that remains. */
export async function removeRun(
  docker: Docker,
  run: string,
  pauses: readonly number[] = retryDelaysMs,
): Promise<readonly string[]> {
  let failures: readonly string[] = [];
  for (const pause of pauses) {
    await sleep(pause);
    const found = await findAll(docker, `${runLabel}=${run}`);
    if (found.length === 0) return [];
    failures = await removeAll(docker, found);
  }
  return failures;
}

/**
 * Removes the containers first, then the networks and volumes. Podman allows removing a network before its containers,
 * but then fails to remove their interfaces and firewall rules.
 */
async function removeAll(docker: Docker, found: readonly Resource[]): Promise<readonly string[]> {
  const failures: string[] = [];
  const attempt = (kind: Resource['kind'], remove: (name: string) => Promise<unknown>): Promise<unknown> =>
    Promise.all(
      found
        .filter((each) => each.kind === kind)
        .map(({ name }) =>
          remove(name).catch(
            (error: unknown) => isGone(error) || failures.push(`${kind.slice(0, -1)} ${name}: ${messageOf(error)}`),
          ),
        ),
    );
  await attempt('containers', (id) => docker.getContainer(id).remove({ force: true, v: true }));
  if (failures.length > 0) return failures;
  await Promise.all([
    attempt('networks', (id) => docker.getNetwork(id).remove()),
    attempt('volumes', (name) => docker.getVolume(name).remove({ force: true })),
  ]);
  return failures;
}

/** Reports whether the error means that the resource no longer exists or is already being removed. */
function isGone(error: unknown): boolean {
  const { statusCode } = error as { readonly statusCode?: number };
  return statusCode === 404 || (statusCode === 409 && messageOf(error).includes('already in progress'));
}

export interface CleanupResult {
  readonly removed: readonly RunResources[];
  readonly left: readonly RunResources[];
  readonly failures: readonly string[];
  /** The temporary folders that were removed from this machine. */
  readonly folders: readonly string[];
}

/** Removes the resources whose owner is dead, and nothing else. The call is cheap if there are no such resources. */
export async function reapDeadRuns(engine: Engine): Promise<CleanupResult> {
  const folders = reapFolders();
  const runs = await findRuns(engine);
  const removed = runs.filter(({ fate }) => fate === 'dead');
  const failures = await Promise.all(removed.map(({ run }) => removeRun(engine.docker, run)));
  return { removed, left: runs.filter(({ fate }) => fate !== 'dead'), failures: failures.flat(), folders };
}

/** Matches the names of the harness's temporary folders. Other folders are never removed. */
const folderPattern = /^harness-(?:docker|debian)-[A-Za-z0-9]{6}$/;
const ownerFile = 'owner.json';

const nonEmpty = v.pipe(v.string(), v.minLength(1));
const ownerSchema = v.object({
  process: v.object({ pid: v.pipe(v.number(), v.safeInteger(), v.minValue(2)), startedAt: nonEmpty }),
  // A machine without an ID is identified by its host name. Version 0.1.0 wrote an empty string in that case.
  scope: v.object({ machine: v.string(), boot: nonEmpty, namespace: nonEmpty }),
  host: nonEmpty,
});

/**
 * Creates a temporary folder that records its owner. If both the harness and its janitor are killed, the next start of
 * the harness can then remove the folder.
 */
export function temporaryFolder(
  kind: 'docker' | 'debian',
  parent: string = tmpdir(),
  owner: Owner = currentOwner(),
): string {
  const folder = makeTemporary(parent, `harness-${kind}-`);
  try {
    writeFileSync(join(folder, ownerFile), JSON.stringify(owner));
    return folder;
  } catch (error) {
    rmSync(folder, { recursive: true, force: true });
    throw temporaryError(error, parent);
  }
}

/** Removes the folders of dead owners and returns their paths. */
export function reapFolders(parent: string = tmpdir(), here: PidScope = pidScope()): readonly string[] {
  const folders = listFolder(parent)
    .filter((each) => folderPattern.test(each))
    .map((each) => join(parent, each));
  return folders.filter((folder) => {
    try {
      const stat = lstatSync(folder);
      if (!stat.isDirectory() || stat.uid !== process.getuid?.()) return false;
      const stored = v.parse(ownerSchema, JSON.parse(readFileSync(join(folder, ownerFile), 'utf8')));
      const owner = { ...stored, scope: { ...stored.scope, machine: stored.scope.machine || stored.host } };
      if (checkOwner(owner, { scope: here, remote: false }) !== 'dead' || isMounted(folder)) return false;
      rmSync(folder, { recursive: true, force: true });
      return true;
    } catch {
      // Another process has already removed the folder, or its owner is unknown.
      return false;
    }
  });
}

function listFolder(parent: string): readonly string[] {
  try {
    return readdirSync(parent);
  } catch (error) {
    throw temporaryError(error, parent);
  }
}

/** Reports whether /proc is mounted inside the folder. A killed debootstrap may leave /proc and /sys mounted. */
const isMounted = (folder: string): boolean => existsSync(join(systemFolder(folder), 'proc', 'self'));

/** Returns the subfolder in which debootstrap builds the Debian system. It sits next to the owner file. */
export const systemFolder = (folder: string): string => join(folder, 'system');
