/**
 * Gives a run its own volumes, and its own copy of every file or folder that a service could change through a bind
 * mount. Folders are copied into volumes, because the user may be unable to delete what a container has written.
 */
import {
  chmodSync,
  chownSync,
  copyFileSync,
  existsSync,
  lstatSync,
  readdirSync,
  realpathSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { create as createArchive } from 'tar';
import { UsageError, clauseOf, isUsageError } from '../../../core/errors.ts';
import type { ComposeMount, ComposeProject } from '../../../protocol/compose-project.ts';
import type { RunContext } from '../node-containers.ts';
import { type MountModel, projectModel, serviceModel } from './model.ts';

const maxBytes = 2 ** 30;
const maxFiles = 200_000;

export interface RunMounts {
  /** The names of the volumes that were created. */
  readonly volumes: readonly string[];
  /** The mounts of each service by its `name`, including its configs and secrets. */
  readonly byService: ReadonlyMap<string, readonly MountModel[]>;
}

type Source = Required<Pick<MountModel, 'type' | 'source'>>;

/** @throws UsageError if a bind mount is too large, cannot be read, or changes while it is copied. */
export async function createMounts(context: RunContext, project: ComposeProject): Promise<RunMounts> {
  const mounts = project.services.flatMap((service) => service.mounts);
  const copied = new Set(mounts.flatMap((mount) => (mount.kind === 'bind' && needsCopy(mount) ? [mount.source] : [])));
  const before = new Map([...copied].map((path) => [path, lastChange(path)]));
  const sources = new Map<string, Source>();
  for (const mount of mounts) {
    if (sources.has(sourceKey(mount)) || (mount.kind === 'bind' && !copied.has(mount.source))) continue;
    const source = await createSource(context, project, mount, `harness-${context.run}-mount-${sources.size}`);
    if (source !== null) sources.set(sourceKey(mount), source);
  }
  // Copies of a running store's files would be inconsistent, and the store would be blamed for that.
  const changed = [...copied].find((path) => lastChange(path) !== before.get(path));
  if (changed !== undefined)
    throw new UsageError(
      `${changed} changed while harness copied it for the test. Stop the project that writes to it, or mount it read-only.`,
    );
  const byService = project.services.map((service) => {
    const { volumes = [] } = serviceModel(project, service);
    const byTarget = new Map(volumes.map((mount) => [mount.target, mount]));
    for (const mount of service.mounts) {
      if (mount.kind === 'tmpfs') continue;
      const { target } = mount;
      const file = {
        type: 'bind',
        target,
        read_only: true,
        ...(mount.kind === 'bind' ? { source: mount.source } : {}),
      };
      byTarget.set(target, { ...(byTarget.get(target) ?? file), ...sources.get(sourceKey(mount)) });
    }
    return [service.name, [...byTarget.values()]] as const;
  });
  const volumes = [...sources.values()].filter(({ type }) => type === 'volume').map(({ source }) => source);
  return { volumes, byService: new Map(byService) };
}

/** A missing source is replaced too, because the engine would create it. */
const needsCopy = ({ source, isReadOnly }: ComposeMount & { kind: 'bind' }): boolean =>
  !existsSync(source) || !(isReadOnly || statSync(source).isCharacterDevice());

/** Mounts with the same key share their files. */
const sourceKey = (mount: ComposeMount): string => JSON.stringify(mount, ['kind', 'name', 'source', 'text']);

/** Returns null for a mount whose files belong to its container. */
async function createSource(
  context: RunContext,
  project: ComposeProject,
  mount: ComposeMount,
  name: string,
): Promise<Source | null> {
  if (mount.kind === 'tmpfs' || (mount.kind === 'volume' && mount.name === null)) return null;
  const { parts, labels, folder } = context;
  const file = join(folder, name);
  if (mount.kind === 'text') {
    writeFileSync(file, mount.text);
    chmodSync(file, 0o444);
    return { type: 'bind', source: file };
  }
  const stats = mount.kind === 'bind' ? statSync(mount.source, { throwIfNoEntry: false }) : undefined;
  if (mount.kind === 'bind' && stats?.isFile() === true) {
    await reading(mount.source, async () => copyFileSync(mount.source, file));
    // Only root can keep another user as the owner. The run's folder is private, so the copy may be open to all.
    if (process.getuid?.() === 0) chownSync(file, stats.uid, stats.gid);
    else if (process.getuid?.() !== stats.uid) chmodSync(file, stats.mode | 0o666);
    return { type: 'bind', source: file };
  }
  const declared = mount.kind === 'volume' ? projectModel(project).volumes?.[mount.name ?? ''] : undefined;
  await parts.engine.docker.createVolume({
    Name: name,
    Labels: { ...labels },
    DriverOpts: { ...declared?.driver_opts },
  });
  if (mount.kind === 'bind' && stats !== undefined)
    await reading(mount.source, () => copyFolder(context, mount.source, name));
  return { type: 'volume', source: name };
}

/** Copies a folder with its owners and modes. The engine writes to a volume only through a container. */
async function copyFolder({ parts, labels }: RunContext, path: string, volume: string): Promise<void> {
  const container = await parts.engine.docker.createContainer({
    Image: parts.images.holder,
    Labels: labels,
    HostConfig: { NetworkMode: 'none', Mounts: [{ Type: 'volume', Source: volume, Target: '/copy' }] },
  });
  const cwd = realpathSync(path);
  const archive = createArchive({ cwd, prefix: 'copy', filter: (entry) => !isResultsFolder(join(cwd, entry)) }, ['.']);
  await new Promise((resolve, reject) => {
    archive.on('error', reject);
    container.putArchive(archive as unknown as NodeJS.ReadableStream, { path: '/' }).then(resolve, reject);
  });
  await container.remove();
}

/** The results folder is left out of a mounted project folder, because it grows with every run. */
const isResultsFolder = (path: string): boolean =>
  existsSync(join(path, 'latest/test.json')) ||
  (existsSync(join(path, 'harness.log')) && existsSync(join(path, 'test.json')));

/** Returns the time of the last change within a path, and enforces the limits on a copy. */
function lastChange(root: string): number {
  let [latest, bytes] = [0, 0];
  const paths = existsSync(root) ? [realpathSync(root)] : [];
  try {
    for (const path of paths) {
      const stats = lstatSync(path);
      if (stats.isDirectory() && isResultsFolder(path)) continue;
      if (stats.isDirectory()) for (const entry of readdirSync(path)) paths.push(join(path, entry));
      latest = Math.max(latest, stats.mtimeMs);
      bytes += stats.size;
      if (bytes > maxBytes || paths.length > maxFiles)
        throw new Error(`it has more than ${maxBytes / 2 ** 30} GiB or ${maxFiles.toLocaleString('en')} files`);
    }
  } catch (error) {
    throw copyError(root, error);
  }
  return latest;
}

async function reading(path: string, copy: () => Promise<void>): Promise<void> {
  await copy().catch((error: unknown) => {
    throw isUsageError(error) ? error : copyError(path, error);
  });
}

const copyError = (path: string, cause: unknown): UsageError =>
  new UsageError(
    `harness tests on a copy of each writable bind mount, but cannot copy ${path}: ${clauseOf(cause)}. Mount it read-only, or use a named volume.`,
    { cause },
  );
